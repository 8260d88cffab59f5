/** Previews or atomically applies one change to many monitors. */
import { assignMonitors, requireClient, withOwner } from '../../platform/clients/index.ts';
import {
  findClientGroup,
  TrustMonitorError,
  INPUT_LIMITS,
  describeExcess,
  MONITOR_KIND,
  isSelected,
  isTrustMonitorError,
  ESCALATION_LABEL,
  parseRecipient,
  type BulkInput,
  type BulkResult,
  type Monitor,
  type Routing,
} from '@trustmonitor/protocol';
import { addEscalation, findEscalation } from '../../notifying/coverage/escalation-fix.ts';
import { readRoutingConfig } from '../../notifying/routing/config.ts';
import { listEscalations, requireOwnEscalation } from '../../notifying/routing/escalations.ts';
import { isDeepStrictEqual } from 'node:util';
import { requireDependencies, requireUnneeded } from '../../notifying/routing/dependencies.ts';
import { changeSigned } from '../../alerting/incidents/signed-change.ts';
import { selectSelectable } from '../../platform/store/selectable-table.ts';
import { newlyPublished } from '../../publishing/status-pages/definitions/places.ts';
import { shareLock } from '../../platform/store/advisory-locks.ts';
import { selectChannels } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import {
  lockMonitors,
  selectMonitors,
  withTeams,
  type StoredMonitor,
} from '../../platform/store/monitors.ts';
import { partsOf } from '../../platform/runtime/parts.ts';
import type { MonitorChangeDeps } from './change.ts';
import { removeMonitors, writeLocked, type Writer } from './monitors.ts';
import {
  requireOwnRegions,
  requireWritable,
  placeMonitors,
  type Reach,
} from '../../platform/teams/index.ts';
import { requireCallees } from '../../recipients/on-call/own-alerts.ts';
import type { Applying, Run } from '../../platform/resources/index.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import { lockClaims } from '../../platform/teams/review.ts';
import { readBefore, reviewEdit, withMonitors, type Review } from '../references/review.ts';
import { misfit } from './bulk-input.ts';
import { reschedule } from './bulk-schedule.ts';
import { GroupRename } from './rename-group.ts';

/** The limit of a monitor's `alerts`. */
const MAX_ALERTS = 16;

type Changes = BulkResult['monitors'];

/** With the routing, if its escalations are to be added. */
type Edit = BulkInput & { readonly tree?: Routing };

type Selection = Pick<BulkInput, 'match' | 'ids'>;

/** Sorted. Throws `input.invalid` if one of `ids` does not exist or is out of reach. */
export async function selectedIds(
  db: Queryable,
  { match = {}, ids }: Selection,
  reach: Reach,
): Promise<string[]> {
  const all = await selectSelectable(db);
  const selected = all
    .filter((monitor) => reach.has(monitor) && isSelected(monitor, match))
    .map(({ id }) => id);
  if (ids === undefined) return selected.toSorted();
  const known = new Set(selected);
  const at = ids.findIndex((id) => !known.has(id));
  if (at < 0) return [...new Set(ids)].toSorted();
  const detail = `there is no monitor ${ids[at]} that you may change`;
  throw new TrustMonitorError('input.invalid', detail, {
    fields: [{ pointer: `/ids/${at}`, detail }],
    hint: 'Nothing was changed. Leave it out and try again.',
  });
}

type Outcome = Pick<BulkResult, 'monitors' | 'carried'>;

/** What the change would do and take away, and which status pages would begin to show monitors. */
export async function previewBulk(
  db: Queryable,
  given: BulkInput,
  run: Run,
): Promise<Outcome & Pick<BulkResult, 'published'> & { readonly review: Review }> {
  const { reach, nowMs } = run;
  const input = await readEdit(db, given, reach);
  const ids = await selectedIds(db, input, reach);
  const before = await readBefore(db, { monitors: ids, settings: false });
  const stored: StoredMonitor[] = [];
  for (const part of partsOf(ids)) stored.push(...(await selectMonitors(db, part)));
  if (input.action === 'delete') {
    await requireUnneeded(db, { written: [], removed: ids, reach });
    requireUnowned(stored, input);
    const review = await reviewEdit(db, before, await withMonitors(before, []), nowMs);
    return { monitors: ids.map((id) => ({ id, change: 'delete' })), review };
  }
  await requireKnownChannels(db, input, reach);
  const rename = input.renameGroup === true && (await GroupRename.prepare(db, ids, input, run));
  const assign = await assignMonitors(db);
  const edited = (await prepareAll(stored, input, run)).map(({ definition }, i) => {
    const was = stored[i] && withTeams(stored[i]);
    // The client of a renamed group follows it.
    return rename ? withOwner(definition, was?.client ?? null) : assign(definition, was);
  });
  const placed = await placeMonitors(db, reach, edited);
  if (input.regions !== undefined) await requireOwnRegions(db, reach, placed);
  const published = await newlyPublished(
    db,
    stored.map(withTeams),
    placed.filter((one) => reach.has(one)),
  );
  return {
    monitors: stored.map(({ definition, client }, i) => ({
      id: definition.id,
      change: isDeepStrictEqual(withOwner(definition, client), edited[i]) ? 'unchanged' : 'update',
    })),
    ...(published.length > 0 && { published }),
    ...(rename && { carried: rename.carried }),
    // Whatever selects a renamed group follows it.
    review: rename
      ? { opened: [], losses: [] }
      : await reviewEdit(db, before, await withMonitors(before, placed), nowMs),
  };
}

export interface Caller extends Applying {
  /** Asked last before the commit: a long change may outlive its permission. */
  readonly confirm: (tx: Queryable) => Promise<void> | undefined;
}

export async function changeMonitors(
  deps: MonitorChangeDeps,
  given: BulkInput,
  run: Run,
  { actor, requireScope, confirm }: Caller,
): Promise<Outcome> {
  const outcome = await changeSigned(deps, actor, async (tx, by): Promise<Outcome> => {
    // Keeps channels and teams as they are meanwhile, and for a rename also all selectors.
    await (given.renameGroup === true ? lockClaims(tx) : shareLock(tx, 'telling'));
    const input = await readEdit(tx, given, run.reach);
    await requireKnownChannels(tx, input, run.reach);
    const ids = await selectedIds(tx, input, run.reach);
    const rename = input.renameGroup === true && (await GroupRename.prepare(tx, ids, input, run));
    const write = () => applyBulk(tx, ids, input, run, by);
    const monitors = await (rename ? rename.apply({ ...by, requireScope }, write) : write());
    await confirm(tx);
    return { monitors, ...(rename && { carried: rename.carried }) };
  });
  const carried = (outcome.carried ?? []).filter(({ kind }) => kind === MONITOR_KIND.name);
  deps.loop.monitorsChanged([...outcome.monitors, ...carried].map(({ id }) => id));
  return outcome;
}

export async function applyBulk(
  tx: Queryable,
  ids: readonly string[],
  input: Edit,
  run: Run,
  by: Writer,
): Promise<Changes> {
  const { box, reach } = run;
  if (input.action === 'move' && input.renameGroup !== true)
    await requireAcyclic(tx, ids, input, reach);
  const isDeletion = input.action === 'delete';
  if (isDeletion) await requireDependencies(tx, { written: [], removed: ids, reach });
  const locked = await lockMonitors(tx, ids);
  const changes: Changes = [];
  for (const part of partsOf(ids)) {
    const stored = (await selectMonitors(tx, part)).filter((one) => reach.has(one));
    if (isDeletion) {
      requireUnowned(stored, input);
      await removeMonitors(tx, stored, by);
      changes.push(...stored.map(({ definition: { id } }) => ({ id, change: 'delete' as const })));
    } else {
      const prepared = await prepareAll(stored, input, run);
      for (const { definition } of prepared) {
        await requireWritable(tx, reach, definition);
        await requireOwnEscalation(tx, reach, definition);
      }
      const written = await writeLocked(tx, prepared, { ...by, locked, box, reach });
      for (const [id, change] of written) {
        changes.push({ id, change: change === 'unchanged' ? change : 'update' });
      }
    }
  }
  return changes;
}

async function readEdit(db: Queryable, input: BulkInput, reach: Reach): Promise<Edit> {
  if (typeof input.client === 'string' && input.group === undefined) {
    const group = findClientGroup((await requireClient(db, input.client)).definition);
    return { ...input, ...(group !== undefined && { group }) };
  }
  if (input.withEscalation !== true) return input;
  if (reach.isLimited) {
    const hint = 'Add the rotations of your team one by one.';
    throw misfit('/withEscalation', 'needs a role for all teams, whose people it may name', hint);
  }
  // The tree is the same at any time.
  return { ...input, tree: (await readRoutingConfig(db, 0)).tree };
}

async function prepareAll(stored: readonly StoredMonitor[], input: Edit, run: Run) {
  const prepared = await mapInSlices(stored, (one) =>
    input.action === 'set-schedule'
      ? reschedule(one, input, run)
      : { definition: changed(one, input), secrets: {} },
  );
  requireUnowned(
    stored.filter((one, i) => !isDeepStrictEqual(prepared[i]?.definition, one.definition)),
    input,
  );
  return prepared;
}

/** Dependencies can select by group. */
async function requireAcyclic(
  tx: Queryable,
  ids: readonly string[],
  input: BulkInput,
  reach: Reach,
) {
  const written: Monitor[] = [];
  for (const part of partsOf(ids)) {
    const stored = await selectMonitors(tx, part);
    written.push(...stored.map((one) => changed(one, input)));
  }
  await requireDependencies(tx, { written, removed: [], reach });
}

async function requireKnownChannels(
  db: Queryable,
  { channels, recipient, escalation = null }: BulkInput,
  reach: Reach,
): Promise<void> {
  if (
    escalation !== null &&
    (await listEscalations(db, reach)).every(({ id }) => id !== escalation)
  ) {
    throw misfit(
      '/escalation',
      'is not an escalation that you may use',
      'GET /v1/escalations lists them.',
    );
  }
  if (recipient !== undefined) await requireRecipient(db, recipient, reach);
  if (channels === undefined || channels === null) return;
  const known = new Set((await selectChannels(db)).flatMap(({ id, only }) => (only ? [] : id)));
  const at = channels.findIndex((id) => !known.has(id) || !reach.hasChannel(id));
  if (at < 0) return;
  const hint = 'Add the channel first.';
  throw misfit(
    `/channels/${at}`,
    `names ${channels[at]}, which is not a channel that you may use`,
    hint,
  );
}

async function requireRecipient(db: Queryable, notify: string, reach: Reach): Promise<void> {
  const isChannel = parseRecipient(notify).kind === 'channel';
  const isUsable = isChannel
    ? reach.hasChannel(notify) &&
      (await selectChannels(db)).some(({ id, only }) => id === notify && !only)
    : await requireCallees(db, reach, [{ notify }], null).then(
        () => true,
        (error: unknown) => {
          if (isTrustMonitorError(error, 'input.invalid')) return false;
          throw error;
        },
      );
  if (isUsable) return;
  const detail = `names ${notify}, which is not a recipient that you may use`;
  throw misfit('/recipient', detail, 'Name a channel, person:EMAIL or rotation:ID that exists.');
}

/**
 * The owner's next apply would silently undo a change of these monitors. Pausing and resuming are exempt, as they are for
 * a single monitor: they are meant to be temporary, and are needed quickly.
 */
function requireUnowned(changing: readonly StoredMonitor[], { action, includeOwned }: Edit): void {
  if (includeOwned === true || action === 'pause' || action === 'resume') return;
  const held = changing.find(({ owner }) => owner !== null);
  if (held === undefined) return;
  const message = `the monitor ${held.definition.id} belongs to the owner "${held.owner}"`;
  throw new TrustMonitorError('monitor.owned', message, {
    hint: 'Nothing was changed. Edit its file, leave it out, or set includeOwned to change it until the next apply.',
  });
}

function changed(stored: StoredMonitor, input: Edit): Monitor {
  const { definition } = stored;
  const { action, labels = {}, group = definition.group, client, channels = null } = input;
  if (action === 'move') return { ...definition, group, ...(client !== undefined && { client }) };
  if (action === 'set-channels') {
    const { escalation } = input;
    const chosen = escalation === undefined ? {} : { [ESCALATION_LABEL]: escalation };
    return {
      ...withLabels(definition, chosen),
      alerts: channels && alertsTo(channels, definition),
    };
  }
  if (input.recipient !== undefined) return withRecipient(stored, input.recipient, input.tree);
  if (action !== 'label') return { ...definition, enabled: action === 'resume' };
  return withLabels(definition, labels);
}

/** Giving own recipients to a monitor that follows the routing would take it out of the routing. */
function withRecipient(stored: StoredMonitor, notify: string, tree: Routing = {}): Monitor {
  const { definition } = stored;
  const { id, alerts } = definition;
  if (alerts === null) {
    const hint = 'Leave it out, and name the recipient in its routing rule.';
    throw misfit('/recipient', `cannot be added to ${id}, which follows the routing`, hint);
  }
  const steps = findEscalation(withTeams(stored), tree, notify);
  if (steps.length === 0 && alerts.some((one) => one.notify === notify)) return definition;
  const next =
    steps.length > 0 ? addEscalation(alerts, steps) : [...alerts, { notify, onResolve: true }];
  if (next !== null && next.length > MAX_ALERTS) {
    throw misfit('/recipient', `would give ${id} more than ${MAX_ALERTS} alerts`, 'Remove one.');
  }
  return { ...definition, alerts: next };
}

function withLabels(definition: Monitor, labels: NonNullable<BulkInput['labels']>): Monitor {
  const kept = Object.entries(definition.labels).filter(([name]) => !Object.hasOwn(labels, name));
  const given = Object.entries(labels).filter((one): one is [string, string] => one[1] !== null);
  if (given.length > 0 && kept.length + given.length > INPUT_LIMITS.labels.value) {
    const problem = `would give ${definition.id} ${describeExcess('labels')}`;
    throw misfit('/labels', problem, 'Remove some of its labels, by setting them to null.');
  }
  return { ...definition, labels: Object.fromEntries([...kept, ...given]) };
}

/** People and rotations stay. A channel that stays keeps its delay and reminders. */
function alertsTo(channels: readonly string[], { id, alerts }: Monitor): Monitor['alerts'] {
  const kept = (alerts ?? []).filter(
    ({ notify }) => channels.includes(notify) || parseRecipient(notify).kind !== 'channel',
  );
  const added = [...new Set(channels)].filter((one) => !kept.some(({ notify }) => notify === one));
  if (kept.length + added.length > MAX_ALERTS) {
    throw misfit('/channels', `would give ${id} more than ${MAX_ALERTS} alerts`, 'Choose fewer.');
  }
  return [...kept, ...added.map((notify) => ({ notify, onResolve: true }))];
}
