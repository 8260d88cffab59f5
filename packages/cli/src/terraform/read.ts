/**
 * Refreshes and imports. The state holds a resource as its author wrote it, and the server says
 * whether that still means what is stored: `60s` is `1m`, and a replaced secret is drift.
 */
import { at } from '@trustmonitor/import/monitors-file';
import { mapValues, TrustMonitorError } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import type { Wire } from './cty.ts';
import type { ResourceType } from './schema.ts';
import { isObjection, type Session } from './session.ts';
import { takeChanged, toInput, toWire } from './values.ts';

/** Null if it was deleted. */
export async function refresh(
  session: Session,
  type: ResourceType,
  state: Wire,
): Promise<Wire | null> {
  const { kind, fields } = type;
  // First, so that a wrong URL's 404 is an error instead of a deletion.
  const change = await compare(session, type, state);
  if (change === null) return state;
  const shown = await session.show(kind, state['id'] as string);
  if (shown === null) return null;
  // A token that may only read is not shown the addresses.
  const issued = mapValues(readIssued(type, shown), (value, name) => value ?? state[name]);
  if (change?.action === 'unchanged') return { ...state, ...issued, owner: change.previousOwner };

  const stored = readStored(type, shown) ?? toWire(fields, at(shown, ['spec']));
  const paths = (change?.fields ?? []).map(({ field }) => field.split('.'));
  const merged = takeChanged(fields, state, stored, paths);
  // The server may name a field that the author wrote in another place, such as a password in the URL.
  const showsDrift = !isDeepStrictEqual(toInput(fields, merged), toInput(fields, state));
  const owned = change ?? (await compare(session, type, stored));
  const owner = owned ? owned.previousOwner : (at(shown, ['owner']) ?? state['owner']);
  return { ...(showsDrift ? merged : stored), ...issued, owner };
}

/** Undefined if the server would no longer accept it, for example since its channel is gone. */
async function compare(session: Session, { kind, fields }: ResourceType, state: Wire) {
  try {
    return await session.preview(kind, toInput(fields, state));
  } catch (error) {
    if (isObjection(error)) return undefined;
    throw error;
  }
}

/** Terraform refreshes it next, which adds the outputs. */
export async function importResource(
  session: Session,
  type: ResourceType,
  id: string,
): Promise<Wire> {
  const shown = id === '' ? null : await session.show(type.kind, id);
  const stored = shown && readStored(type, shown);
  if (stored !== null) return stored;
  throw new TrustMonitorError('not_found', `there is no ${type.kind.singular} "${id}" to import`, {
    hint: '`trustmonitor export --all` lists what can be imported, with the ids.',
  });
}

function readStored({ kind, fields }: ResourceType, shown: object): Wire | null {
  const definition = kind.exported(shown);
  return definition === null ? null : toWire(fields, kind.written(definition));
}

export function readIssued({ kind, fields }: ResourceType, shown: object | null): Wire {
  return toWire(
    fields.filter(({ key }) => kind.issued?.includes(key)),
    shown,
  );
}
