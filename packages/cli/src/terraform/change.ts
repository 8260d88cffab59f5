/** Plans, writes and destroys one resource. */
import {
  describeGap,
  isTrustMonitorError,
  monitorIdOf,
  TrustMonitorError,
  type GapResource,
  type ResourceKind,
} from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { hasUnknown, isUnknown, UNKNOWN, type Wire } from './cty.ts';
import { describeError, warn } from './diagnostics.ts';
import type { Diagnostic } from './messages.ts';
import { readIssued, refresh } from './read.ts';
import type { ResourceType } from './schema.ts';
import { isObjection, type Session } from './session.ts';
import { keepEqual, toInput, type Input } from './values.ts';

const GAP = 'Gap in who is notified';

const explainGap = (gap: GapResource): string => `${describeGap(gap)}.\n\n${gap.remedy}`;

interface Outcome {
  readonly state: Wire | null;
  readonly diagnostics?: readonly Diagnostic[];
}

/**
 * Does not ask the server, which would refuse references to what the same run creates.
 * `session` is null while the provider's own settings are unknown.
 */
export function planChange(
  session: Session | null,
  type: ResourceType,
  prior: Wire | null,
  config: Wire,
): Wire {
  const { kind, fields } = type;
  if (session !== null && prior !== null)
    requireOwn(session, kind, prior['id'] as string, prior['owner']);
  // A renamed resource keeps its id, and so its history.
  const id = config['id'] ?? prior?.['id'] ?? deriveId(toInput(fields, config));
  // An address stays known while it cannot change, so that what uses it is left alone.
  const keepsIssued = prior !== null && id === prior['id'] && config['type'] === prior['type'];
  const issued = Object.keys(readIssued(type, null)).map(
    (name) => [name, keepsIssued ? prior[name] : UNKNOWN] as const,
  );
  return {
    ...(prior === null ? config : keepEqual(fields, prior, config)),
    ...Object.fromEntries(issued),
    id,
    owner: session?.owner ?? UNKNOWN,
  };
}

/** A warning for each gap that a planned write would open. */
export async function reviewPlanned(
  session: Session | null,
  { kind, fields }: ResourceType,
  prior: Wire | null,
  planned: Wire,
): Promise<Diagnostic[]> {
  const input = toInput(fields, planned);
  const isSame = prior !== null && isDeepStrictEqual(input, toInput(fields, prior));
  if (session === null || isSame || hasUnknown(input)) return [];
  try {
    return (await session.foreseeGaps(kind, input)).map((gap) =>
      warn(
        'This change would open a gap in who is notified',
        `${explainGap(gap)}\n\nThe plan's other changes were not considered.`,
      ),
    );
  } catch (error) {
    // The same run may create what it names, or even the server. The apply reports any real fault.
    if (isTrustMonitorError(error)) return [];
    throw error;
  }
}

function deriveId(input: Input): unknown {
  const { name } = input;
  if (typeof name === 'string') return monitorIdOf({ name });
  return hasUnknown(input) ? UNKNOWN : monitorIdOf(input);
}

const isOthers = (session: Session, owner: unknown): owner is string =>
  typeof owner === 'string' && owner !== session.owner;

function requireOwn(session: Session, kind: ResourceKind, id: string, owner: unknown): void {
  if (session.takesOver || !isOthers(session, owner)) return;
  throw new TrustMonitorError(
    'monitor.owned',
    `${kind.singular} ${id} belongs to the owner "${owner}"`,
    {
      hint: `To move it to "${session.owner}", apply once with take_over = true in the provider block. To leave it there, remove the resource from this configuration.`,
    },
  );
}

export async function writeResource(
  session: Session,
  type: ResourceType,
  planned: Wire,
  isNew: boolean,
): Promise<Outcome> {
  const { kind, fields } = type;
  const [id, input] = [planned['id'] as string, toInput(fields, planned)];
  const refuseId = (detail: string) =>
    new TrustMonitorError('conflict', detail, {
      fields: [{ pointer: `/${kind.planKey}/0/id`, detail }],
    });
  if (isNew) {
    const path = `${kind.path}/${id}`;
    if (session.created.has(path))
      throw refuseId(`two ${kind.plural} have the id ${id}. Give one another id.`);
    session.created.add(path);
  }
  const change = await session.preview(kind, input);
  if (change === null) {
    return {
      state: planned,
      diagnostics: [warn(`${kind.singular} ${id} is in the past`, 'It has no effect.')],
    };
  }
  if (change.id !== id)
    throw refuseId(`the server takes ${id} for ${change.id}. Choose an id without a number.`);
  if (change.action !== 'create') {
    if (isNew)
      throw refuseId(
        `${kind.singular} ${id} already exists. Choose another id, or import it: tofu import ${type.name}.NAME ${id}`,
      );
    requireOwn(session, kind, id, change.previousOwner);
  }
  const diagnostics = (await session.write(kind, input)).map((gap) => warn(GAP, explainGap(gap)));
  if (!Object.values(planned).some(isUnknown)) return { state: planned, diagnostics };
  try {
    return {
      state: { ...planned, ...readIssued(type, await session.show(kind, id)) },
      diagnostics,
    };
  } catch (error) {
    // It exists now, so the state must have it.
    return {
      state: { ...planned, ...readIssued(type, null) },
      diagnostics: [...diagnostics, ...describeError(type, error)],
    };
  }
}

export async function destroyResource(
  session: Session,
  type: ResourceType,
  prior: Wire,
): Promise<Outcome> {
  const id = prior['id'] as string;
  // A saved plan may be older than a change of owner.
  const owner = (await refresh(session, type, prior))?.['owner'];
  if (isOthers(session, owner)) {
    const detail = `It belongs to the owner "${owner}", so it was only removed from the state.`;
    return {
      state: null,
      diagnostics: [warn(`${type.kind.singular} ${id} was not deleted`, detail)],
    };
  }
  try {
    const gaps = await session.delete(type.kind, id);
    return { state: null, diagnostics: gaps.map((text) => warn(GAP, text)) };
  } catch (cause) {
    if (!isObjection(cause)) throw cause;
    throw new TrustMonitorError(cause.code, cause.message, {
      hint: 'Terraform deletes before it updates. Remove the references and apply, then remove this resource.',
      cause,
    });
  }
}
