/**
 * Refreshes, imports, and reads data sources. The state holds a resource as its author wrote it, and the
 * server says whether that still means what is stored: `60s` is `1m`, and a replaced secret is drift.
 */
import { at } from '@trustmonitor/import/monitors-file';
import { mapValues, TrustMonitorError } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import type { Wire } from './cty.ts';
import { warn } from './diagnostics.ts';
import { NEVER_APPLIED } from './owners.ts';
import type { ResourceType } from './resource-types.ts';
import { snakeCase } from './schema.ts';
import { listSecrets } from './secrets.ts';
import { isObjection, type Session } from './session.ts';
import { takeChanged, toInput, toWire, type Input } from './values.ts';

/** Null if it was deleted. */
export async function refresh(
  session: Session,
  type: ResourceType,
  state: Wire,
): Promise<Wire | null> {
  const { kind, fields } = type;
  const [id, input] = [state['id'] as string, toInput(fields, state)];
  const ownedBy = (owner: unknown) =>
    kind.hasOwner ? { owner, applied_as: state['applied_as'] } : {};
  // First, so that a wrong URL's 404 is an error instead of a deletion.
  const change = await compare(session, type, input, id);
  if (change === null) return state;
  const isSame = change?.action === 'unchanged';
  if (isSame && kind.showsIssued?.(input) !== true) return { ...state, ...ownedBy(change.owner) };
  const found = change?.action === 'create' ? null : await kind.show(session, id);
  if (found === null) return null;
  // A token that may only read is not shown the addresses.
  const issued = mapValues(readIssued(type, found.shown), (value, name) => value ?? state[name]);
  if (isSame) return { ...state, ...issued, ...ownedBy(change.owner) };

  const stored = toWire(fields, found.input ?? found.full);
  const merged = takeChanged(fields, state, stored, change?.paths ?? []);
  // The server may name a field that the author wrote in another place, such as a password in the URL.
  const showsDrift = !isDeepStrictEqual(toInput(fields, merged), input);
  const owned = change ?? (await compare(session, type, toInput(fields, stored), id));
  const owner = owned ? owned.owner : (at(found.shown, ['owner']) ?? state['owner']);
  return { ...(showsDrift ? merged : stored), ...issued, id, ...ownedBy(owner) };
}

/** Undefined if the server would no longer accept it, for example since its channel is gone. */
async function compare(session: Session, { kind }: ResourceType, input: Input, id: string) {
  try {
    return await kind.compare(session, input, id);
  } catch (error) {
    if (isObjection(error)) return undefined;
    throw error;
  }
}

/** Terraform refreshes it next, which adds the outputs. */
export async function importResource(session: Session, { kind, fields }: ResourceType, id: string) {
  const input = id === '' ? null : (await kind.show(session, id))?.input;
  if (!input) {
    throw new TrustMonitorError('not_found', `there is no ${kind.singular} "${id}" to import`, {
      hint: '`trustmonitor export --all`, `teams` and `users` list what can be imported, with the ids.',
    });
  }
  const state = {
    ...toWire(fields, input),
    id: input['id'] ?? kind.deriveId?.(input),
    ...(kind.hasOwner && NEVER_APPLIED),
  };
  const kept = listSecrets(fields, state, true);
  const detail = `A generated configuration cannot have ${kept.map(snakeCase).join(', ')}. The stored values stay until you set them.`;
  return {
    state,
    memo: { kept },
    diagnostics: kept.length === 0 ? [] : [warn(`${kind.singular} ${id} has secrets`, detail)],
  };
}

export async function readDataSource(session: Session, type: ResourceType, config: Wire) {
  const { kind, dataFields } = type;
  const key = kind.key === null ? kind.name : (config[kind.key] as string);
  const found = key === '' ? null : await kind.show(session, key);
  if (found === null) {
    throw new TrustMonitorError('not_found', `there is no ${kind.singular} "${key}"`, {
      hint: 'If this configuration creates it, refer to its resource instead.',
    });
  }
  const issued = mapValues(kind.issued ?? {}, (_schema, name) => at(found.shown, [name]));
  const id = found.full['id'] ?? kind.deriveId?.(found.full);
  const asked = kind.key === null ? {} : { [kind.key]: key };
  return toWire(dataFields, { ...found.full, ...issued, id, ...asked });
}

export function readIssued({ kind, fields }: ResourceType, shown: object | null | undefined): Wire {
  return toWire(
    fields.filter(({ key }) => kind.issued?.[key] !== undefined),
    shown,
  );
}
