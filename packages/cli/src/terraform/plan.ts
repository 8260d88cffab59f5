/** Validates and plans one resource. */
import { at, type Path } from '@trustmonitor/import/monitors-file';
import {
  isReferenceGap,
  isTrustMonitorError,
  TrustMonitorError,
  type GapResource,
} from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { hasUnknown, listLeaves, UNKNOWN, type Wire } from './cty.ts';
import { describeFault, explainGap, warn } from './diagnostics.ts';
import { nameOne, type Comparison, type Fault, type Kind } from './kinds/kind.ts';
import { listEmptyRegions } from './kinds/region.ts';
import type { Memo } from './memo.ts';
import type { Diagnostic } from './messages.ts';
import { planOwner } from './owners.ts';
import { findMissing } from './references.ts';
import type { ResourceType } from './resource-types.ts';
import { findPlainFaults, keepImported, listSecrets, warnOfPrinted } from './secrets.ts';
import type { Run } from './run.ts';
import type { Session } from './session.ts';
import { toInput, type Input } from './values.ts';

/** `session` is null while the provider's own settings are unknown. */
export interface Planning {
  readonly session: Session | null;
  readonly type: ResourceType;
  readonly prior: Wire | null;
  readonly memo: Memo;
}

/** Terraform asks again when unknown values are known. */
function findFaults({ kind }: ResourceType, input: Input): readonly Fault[] {
  const what =
    'This number is too large to be stored exactly. Put it in quotes. For a number in JSON, write that JSON as text in a body.';
  const large = listLeaves(input).filter(({ value }) => typeof value === 'bigint');
  if (large.length > 0) return large.map(({ path }) => ({ path, what }));
  return hasUnknown(input) ? [] : kind.check(input);
}

/** Only a plan knows whether a missing secret is kept from an import, so such faults are left to it. */
export function validate(type: ResourceType, config: Wire): Diagnostic[] {
  const { fields } = type;
  const input = toInput(fields, config);
  const faults = findFaults(type, input);
  const unset = faults.length === 0 ? [] : listSecrets(fields, config, false);
  const mayLack = (path: Path, secret: string) =>
    at(input, path) === undefined || path.every((step, i) => step === secret.split('.')[i]);
  const isCertain = ({ path }: Fault) => !unset.some((secret) => mayLack(path, secret));
  return [...findPlainFaults(fields, config), ...faults.filter(isCertain)].map(({ path, what }) =>
    describeFault(fields, path, what),
  );
}

/** The state and the memo after the change. Each configured value keeps its type, as Terraform demands. */
export function planChange({ session, type, prior, memo }: Planning, config: Wire) {
  const { kind, fields } = type;
  const owner = kind.hasOwner ? planOwner(session, kind, prior) : {};
  const kept = listKept(type, prior, config, memo);
  const inputs = prior === null ? config : keepImported(fields, prior, config, kept);
  // A renamed resource keeps its id, and so its history.
  const former = kind.key === 'id' ? prior?.['id'] : null;
  const id = config['id'] ?? former ?? kind.deriveId?.(toInput(fields, config));
  // An address stays known while it cannot change, so that what uses it is left alone.
  const keepsIssued = prior !== null && id === prior['id'] && config['type'] === prior['type'];
  const issued = fields
    .filter(({ key }) => kind.issued?.[key] !== undefined)
    .map(({ name }) => [name, keepsIssued ? prior[name] : UNKNOWN] as const);
  const state: Wire = { ...inputs, ...Object.fromEntries(issued), id, ...owner };
  return { state: prior === null ? state : keepClient(type, prior, state), memo: { kept } };
}

/**
 * The server keeps an omitted `client`, so one that an import has found is no change. With any other change it stays
 * omitted, because a monitor's new group may bring another client.
 */
function keepClient({ fields }: ResourceType, prior: Wire, planned: Wire): Wire {
  if (planned['client'] !== null) return planned;
  const kept = { ...planned, client: prior['client'] };
  return isDeepStrictEqual(toInput(fields, kept), toInput(fields, prior)) ? kept : planned;
}

/** None if the configuration is valid only without them, for example after a change to another kind of login. */
function listKept(type: ResourceType, prior: Wire | null, config: Wire, { kept = [] }: Memo) {
  const { fields } = type;
  if (prior === null || kept.length === 0) return [];
  const unset = listSecrets(fields, config, false).filter((path) => kept.includes(path));
  const isValid = (wire: Wire) => findFaults(type, toInput(fields, wire)).length === 0;
  return !isValid(keepImported(fields, prior, config, unset)) && isValid(config) ? [] : unset;
}

/** The errors and warnings of a planned change. Throws if its id is taken. */
export async function reviewChange({ session, type, prior }: Planning, planned: Wire) {
  const { kind, fields } = type;
  const [id, input] = [planned['id'], toInput(fields, planned)];
  const before = prior === null ? {} : toInput(fields, prior);
  const describe = (faults: readonly Fault[]): Diagnostic[] =>
    faults.map(({ path, what }) => describeFault(fields, path, what));
  const isNew = id !== prior?.['id'];
  if (session !== null) {
    if (isNew && prior !== null) giveUp(session.run, type, prior);
    register(session, type, id, isNew);
  }
  if (!isNew && isDeepStrictEqual(input, before)) return [];
  const faults = findFaults(type, input);
  const printed = warnOfPrinted(fields, planned);
  if (session === null || faults.length > 0) return [...describe(faults), ...printed];

  const [comparison, refused] = await ask(session, kind, input, id);
  if (isNew && typeof id === 'string') await requireFree(session, type, id, comparison);
  const missing = [...refused, ...(await findMissing(session, kind, before, input))];
  const gaps = (await comparison?.listGaps().catch(nullIfRefused)) ?? [];
  const open = gaps.filter((gap) => !isClosedByRun(session, gap, input));
  const reviewed = (comparison && (await kind.review?.(session, input, comparison))) ?? [];
  return [...describe(missing), ...printed, ...reviewed, ...open.map(warnOfPlannedGap)];
}

/** Two addresses with one id would overwrite each other. */
function register({ run }: Session, type: ResourceType, id: unknown, isNew: boolean): void {
  const { kind } = type;
  if (typeof id !== 'string') return void run.unnamed.add(kind.name);
  const entry = run.entry(kind.name, id);
  if (entry.isCreated || (isNew && entry.isKept))
    throw refuseId(`two resources are ${nameOne(kind, id)}. Give one another id, or remove it.`);
  if (isNew) entry.isCreated = true;
  else entry.isKept = true;
  refuseMove(run, type, id);
}

/** Notes that the plan deletes it. Throws if another address wants it. */
export function giveUp(run: Run, type: ResourceType, prior: Wire): void {
  const id = prior['id'] as string;
  run.entry(type.kind.name, id).isGivenUp = true;
  refuseMove(run, type, id);
}

/**
 * Terraform would delete it at once, and create it later or never. Both addresses are planned before
 * anything is applied, so whichever comes second stops the run.
 */
function refuseMove(run: Run, { name, kind }: ResourceType, id: string): void {
  const { isGivenUp, isCreated, isKept } = run.entry(kind.name, id);
  if (!isGivenUp || !(isCreated || isKept)) return;
  const hint = isKept
    ? 'Another address has it too. Forget the old one instead: tofu state rm OLD_ADDRESS'
    : 'Its address or its for_each key has changed. To keep it, add this block with both addresses:\n\n' +
      `  moved {\n    from = ${name}.NAME["OLD KEY"]\n    to   = ${name}.NAME["NEW KEY"]\n  }`;
  const message = `this plan would delete ${nameOne(kind, id)}, which is still configured`;
  throw new TrustMonitorError('conflict', message, { hint });
}

/** The same run may create what it names, or even the server, so only a missing region counts as a fault. */
async function ask(session: Session, kind: Kind, input: Input, id: unknown) {
  if (typeof id !== 'string' || hasUnknown(input)) return [null, []] as const;
  try {
    return [await kind.compare(session, input, id), []] as const;
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    const regions = error.fields.filter(({ pointer }) => pointer === '/regions');
    if (regions.length > 0 && (await listEmptyRegions(session, input)).length > 0)
      return [null, []] as const;
    return [null, regions.map(({ detail }) => ({ path: ['regions'], what: detail }))] as const;
  }
}

/** An id that exists is free only if this workspace's state has it, which is how a tainted resource is planned. */
async function requireFree(
  session: Session,
  type: ResourceType,
  id: string,
  comparison: Comparison | null,
): Promise<void> {
  const { kind } = type;
  const entry = session.run.entry(kind.name, id);
  if (!(await exists(session, kind, id, comparison))) return;
  if (!kind.isIrreplaceable && (await session.run.waitFor(() => entry.isInState))) return;
  throw refuseTaken(type, id);
}

async function exists(session: Session, kind: Kind, id: string, comparison: Comparison | null) {
  if (comparison !== null) return comparison.action !== 'create' && comparison.isVacant !== true;
  const stored = await kind.show(session, id).catch(nullIfRefused);
  return Object.keys(stored?.input ?? {}).length > 0;
}

function nullIfRefused(error: unknown): null {
  if (isTrustMonitorError(error)) return null;
  throw error;
}

export const refuseId = (detail: string): TrustMonitorError =>
  new TrustMonitorError('conflict', detail, { fields: [{ pointer: '/id', detail }] });

export const refuseTaken = ({ name, kind }: ResourceType, id: string): TrustMonitorError =>
  refuseId(
    `${nameOne(kind, id)} already exists. If its address or its for_each key has changed, add a moved block. ` +
      `If it is somebody else's, ${kind.key === null ? '' : `choose another ${kind.key}, `}read it with a data source, ` +
      `or import it: tofu import ${name}.NAME ${id}`,
  );

function isClosedByRun({ run }: Session, { kind }: GapResource, input: Input): boolean {
  const { escalation } = (input['labels'] ?? {}) as Readonly<Record<string, string>>;
  return kind === 'unknown_escalation' && run.entry('escalation', escalation ?? '').isCreated;
}

/** Terraform shows only the first of the warnings that share a summary, so a misspelt name has its own. */
const warnOfPlannedGap = (gap: GapResource): Diagnostic =>
  warn(
    gap.kind === 'unknown_escalation' || isReferenceGap(gap)
      ? gap.summary
      : 'This change would leave alerts that reach nobody',
    `${explainGap(gap)}\n\nThe plan's other changes were not considered.`,
  );
