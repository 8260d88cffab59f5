/** Validates monitors, and writes their revisions. */
import { LIVES, closingOf, lifeOf, type Life } from '@trustmonitor/alerting';
import { checkDigest } from '@trustmonitor/evidence';
import {
  ONE_OFF,
  TrustMonitorError,
  isOneOff,
  isPush,
  requiredVotes,
  type Member,
  type Monitor,
  type MonitorDefaults,
  type MonitorInput,
} from '@trustmonitor/protocol';
import { validateMonitor } from '@trustmonitor/probes/validate';
import { isDeepStrictEqual } from 'node:util';
import type { Closings } from '../evidence/close-incidents.ts';
import { isSealedValue, sealSecrets, type PreparedMonitor } from './monitor-secrets.ts';
import { requireExpectable } from './heartbeats/expected.ts';
import { expectReports } from './heartbeats/expect.ts';
import type { SecretBox } from '../runtime/secret-box.ts';
import { insertAudits, type Actor, type AuditEntry } from '../store/audit.ts';
import type { Queryable } from '../store/database.ts';
import {
  lockMonitors,
  markMonitorsDeleted,
  selectMonitors,
  type LockedMonitor,
  type StoredMonitor,
} from '../store/monitors.ts';
import { insertRevisions, type NewRevision } from '../store/revisions.ts';
import { noteLastRounds } from '../store/rounds.ts';
import { digestOfState } from '../runtime/state-digest.ts';
import { membersOf } from '../loop/watch-list.ts';
import { countGroups } from '../fleet/drains/rule.ts';

export type Change = 'create' | 'update' | 'unchanged';

/**
 * Fills in defaults, and validates the type, regions and quorum against the current network. Error
 * pointers are relative to the monitor.
 */
export function prepareMonitor(
  input: MonitorInput,
  defaults: MonitorDefaults,
  enrolled: readonly Member[],
): PreparedMonitor {
  const prepared = prepareCheck(input, defaults, enrolled);
  if (isOneOff({ monitor: prepared.definition.id })) {
    throw new TrustMonitorError('input.invalid', `/id ${ONE_OFF} is reserved`, {
      where: '/id',
      hint: 'One-off checks use this id. Choose another.',
    });
  }
  return prepared;
}

/** Like `prepareMonitor`, but allows the reserved id of one-off checks. */
export function prepareCheck(
  input: MonitorInput,
  defaults: MonitorDefaults,
  enrolled: readonly Member[],
): PreparedMonitor {
  const { monitor, secrets } = validateMonitor(input, defaults);
  requirePushKey(monitor, enrolled);
  const { check } = monitor;
  if (check.type === 'heartbeat') requireExpectable(check.heartbeat, Date.now());
  requireReachableQuorum(monitor, enrolled);
  return { definition: monitor, secrets };
}

/** A reference to a missing channel would lose alerts silently. */
export function requireChannels(
  { definition }: PreparedMonitor,
  channels: readonly { readonly id: string }[],
): void {
  for (const [i, { notify }] of (definition.alerts ?? []).entries()) {
    if (channels.some(({ id }) => id === notify)) continue;
    throw new TrustMonitorError('input.invalid', `there is no channel ${notify}`, {
      where: `/alerts/${i}/notify`,
      hint: `Create it first: PUT /v1/channels/${notify}.`,
    });
  }
}

/** Only the coordinator sees pings, and it needs a key to vote. */
function requirePushKey({ check }: Monitor, enrolled: readonly Member[]): void {
  if (check.type !== 'heartbeat' || enrolled.some(isPush)) return;
  throw new TrustMonitorError(
    'input.invalid',
    'heartbeat monitors are not enabled on this server',
    {
      where: '/type',
      hint: 'Give the coordinator a vote key: TM_PUSH_KEY_FILE in docs/configuration.md.',
    },
  );
}

function requireReachableQuorum(monitor: Monitor, enrolled: readonly Member[]): void {
  const members = membersOf(monitor, enrolled);
  if (members.length === 0) {
    const probing = enrolled.filter((member) => !isPush(member));
    throw new TrustMonitorError(
      'monitor.unknown_region',
      `no enrolled region matches ${monitor.regions.join(', ')}`,
      {
        where: '/regions',
        hint: `Enrolled regions: ${probing.map(({ region }) => region).join(', ') || 'none'}.`,
      },
    );
  }
  requiredVotes(monitor.policy.quorum, countGroups(members));
}

/**
 * What writing the monitor would do. For read-only callers `box` is null and every given secret
 * counts as changed, so that "unchanged" cannot confirm a guess.
 */
export function changeOf(
  { definition, secrets }: PreparedMonitor,
  stored: StoredMonitor | null,
  box: SecretBox | null,
): Change {
  if (stored === null) return 'create';
  const isSame =
    isDeepStrictEqual(definition, stored.definition) &&
    Object.entries(secrets).every(
      ([name, value]) =>
        box !== null &&
        Object.hasOwn(stored.sealedSecrets, name) &&
        isSealedValue(box, definition.id, name, stored.sealedSecrets[name] ?? '', value),
    );
  return isSame ? 'unchanged' : 'update';
}

export interface Writer {
  readonly actor: Actor;
  /** Closes the incidents of paused or deleted monitors. */
  readonly closings: Closings;
}

export interface WriteOptions extends Writer {
  /** The revision that the caller saw; null skips the conflict check. */
  readonly expectedRevision: number | null;
}

/**
 * Locks the monitor, and writes a revision if it changed. Throws `conflict` for an unexpected
 * revision.
 */
export async function writeMonitor(
  tx: Queryable,
  prepared: PreparedMonitor,
  box: SecretBox,
  { actor, expectedRevision, closings }: WriteOptions,
): Promise<Change> {
  const { id } = prepared.definition;
  const locked = await lockMonitors(tx, [id]);
  const seen = locked.get(id);
  const revision = seen?.deleted === false ? seen.revision : 0;
  if (expectedRevision !== null && expectedRevision !== revision) {
    throw new TrustMonitorError('conflict', `${id} was changed by another request`, {
      hint: `It is at revision ${revision}: read it again, then write.`,
    });
  }
  const changes = await writeLocked(tx, [prepared], { locked, box, actor, closings });
  return changes.get(id) ?? 'unchanged';
}

export interface Writing extends Writer {
  /** The newest revisions, also of deleted monitors, by id. */
  readonly locked: ReadonlyMap<string, LockedMonitor>;
  readonly box: SecretBox;
}

/** The stored versions of these monitors, by id. */
export async function storedOf(
  db: Queryable,
  monitors: readonly PreparedMonitor[],
): Promise<Map<string, StoredMonitor>> {
  const ids = monitors.map(({ definition }) => definition.id);
  return new Map((await selectMonitors(db, ids)).map((stored) => [stored.definition.id, stored]));
}

/** Writes a revision of each changed monitor. All must be locked, with unique ids. */
export async function writeLocked(
  tx: Queryable,
  monitors: readonly PreparedMonitor[],
  { locked, box, actor, closings }: Writing,
): Promise<Map<string, Change>> {
  const stored = await storedOf(tx, monitors);
  const changes = new Map<string, Change>();
  const revisions: NewRevision[] = [];
  for (const prepared of monitors) {
    const { definition } = prepared;
    const before = stored.get(definition.id) ?? null;
    const change = changeOf(prepared, before, box);
    changes.set(definition.id, change);
    if (change === 'unchanged') continue;
    revisions.push({
      definition,
      revision: (locked.get(definition.id)?.revision ?? 0) + 1,
      checkDigest: checkDigest(definition.check),
      sealedSecrets: sealSecrets(prepared, before, box),
    });
  }
  await insertRevisions(tx, revisions);
  const definitions = revisions.map(({ definition }) => definition);
  await expectReports(tx, definitions, stored);
  const changed = definitions.flatMap((definition) => {
    const before = stored.get(definition.id);
    return before === undefined ? [] : [[before, lifeOf(definition)] as const];
  });
  await endWith(tx, changed, closings);
  await insertAudits(
    tx,
    revisions.map((revision) => entryOf(revision, stored.get(revision.definition.id), actor)),
  );
  return changes;
}

function entryOf(
  { definition, revision }: NewRevision,
  before: StoredMonitor | undefined,
  actor: Actor,
): AuditEntry {
  return {
    actor,
    action: before === undefined ? 'monitor.created' : 'monitor.updated',
    subject: definition.id,
    detail: { revision },
    before: before === undefined ? null : digestOfState(before.definition),
    after: digestOfState(definition),
  };
}

/** Deletes monitors that are locked, and closes their open incidents. */
export async function removeMonitors(
  tx: Queryable,
  monitors: readonly StoredMonitor[],
  { actor, closings }: Writer,
  detail: Readonly<Record<string, unknown>> = {},
): Promise<void> {
  const ids = monitors.map(({ definition }) => definition.id);
  await markMonitorsDeleted(tx, ids);
  const deleted = monitors.map((stored) => [stored, 'deleted'] as const);
  await endWith(tx, deleted, closings);
  const entries = monitors.map(({ definition }): AuditEntry => {
    const before = digestOfState(definition);
    return { actor, action: 'monitor.deleted', subject: definition.id, detail, before };
  });
  await insertAudits(tx, entries);
}

/** Ends the open incidents and the measured time of paused or deleted monitors. */
async function endWith(
  tx: Queryable,
  monitors: readonly (readonly [StoredMonitor, Life])[],
  closings: Closings,
): Promise<void> {
  for (const [{ openIncident }, life] of monitors) {
    const by = closingOf(life);
    if (by !== null && openIncident !== null) await closings.add(openIncident, { by });
  }
  const unmeasured = monitors.filter(([, life]) => LIVES[life].time === 'not measured');
  await noteLastRounds(
    tx,
    unmeasured.map(([{ definition }]) => definition.id),
  );
}
