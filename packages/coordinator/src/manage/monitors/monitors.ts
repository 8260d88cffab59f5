/** Validates monitors, and writes their revisions. */
import { assignMonitors, withOwner } from '../../platform/clients/index.ts';
import { closingOf, lifeOf } from '@trustmonitor/alerting';
import { checkDigest } from '@trustmonitor/evidence';
import {
  aboutField,
  parseRecipient,
  DEFAULT_MAX_REDIRECTS,
  MONITOR_KIND,
  ONE_OFF,
  TrustMonitorError,
  isOneOff,
  isPush,
  requireSloRegions,
  requiredVotes,
  isProbed,
  type EnrolledRegion,
  type Monitor,
  type MonitorDefaults,
  type MonitorInput,
  JUDGEMENT_NAMES,
  checkKindOf,
  writeChoices,
} from '@trustmonitor/protocol';
import { validateMonitor } from '@trustmonitor/probes/validate';
import { isDeepStrictEqual } from 'node:util';
import type { Closings } from '../../alerting/incidents/close-incidents.ts';
import { isByAdmin } from '../../platform/accounts/tokens-table.ts';
import { sealSecrets, type PreparedMonitor } from './monitor-secrets.ts';
import { requireExpectable } from '../../fleet/heartbeats/expected.ts';
import { expectReports, type Before } from '../../fleet/heartbeats/expect.ts';
import { auditedFields, type View } from '../../platform/resources/index.ts';
import { type SecretBox, isSealedValue } from '../../platform/runtime/secret-box.ts';
import { insertAudits, type Actor, type AuditEntry } from '../../platform/store/audit.ts';
import { whyNotRoutable } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import {
  lockMonitors,
  markMonitorsDeleted,
  selectMonitors,
  withTeams,
  type LockedMonitor,
  type StoredMonitor,
} from '../../platform/store/monitors.ts';
import { insertRevisions, type NewRevision } from '../../platform/store/revisions.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { listMembers } from '../../core/rounds/scheduler.ts';
import { countGroups } from '../../fleet/drains/rule.ts';
import {
  placeMonitors,
  storePlaces,
  requireOwnRegions,
  type Reach,
} from '../../platform/teams/index.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import { requireRecordable } from '../../core/signing/record-limits.ts';
import { detachNamesakes } from '../references/namesakes.ts';

export type Change = 'create' | 'update' | 'unchanged';

/**
 * Fills in defaults, and validates the type, regions and quorum against the current network. Error
 * pointers are relative to the monitor.
 */
export function prepareMonitor(
  input: MonitorInput,
  defaults: MonitorDefaults,
  enrolled: readonly EnrolledRegion[],
): PreparedMonitor {
  const prepared = prepareCheck(input, defaults, enrolled);
  requireSloRegions(prepared.definition.slo, listMembers(prepared.definition, enrolled), '/slo');
  if (isOneOff({ monitor: prepared.definition.id })) {
    throw new TrustMonitorError('input.invalid', aboutField('/id', `${ONE_OFF} is reserved`), {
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
  enrolled: readonly EnrolledRegion[],
): PreparedMonitor {
  const { monitor, secrets } = validateMonitor(input, defaults);
  requireDirectHttp2(monitor);
  requireExpectable(monitor.check, Date.now());
  requireCheckable(monitor, enrolled);
  // A region that has no agent yet may be private too.
  const privateRegions = monitor.regions.filter(
    (name) =>
      !/[*!]/.test(name) && !enrolled.some((one) => one.private !== true && one.region === name),
  );
  return { definition: monitor, secrets, ...(privateRegions.length > 0 && { privateRegions }) };
}

/** A reference to a missing channel would lose alerts silently. */
export function requireChannels(
  { definition }: PreparedMonitor,
  channels: Parameters<typeof whyNotRoutable>[1],
): void {
  for (const [i, { notify }] of (definition.alerts ?? []).entries()) {
    const why = parseRecipient(notify).kind === 'channel' ? whyNotRoutable(notify, channels) : null;
    if (why === null) continue;
    throw new TrustMonitorError('input.invalid', why, {
      where: `/alerts/${i}/notify`,
      ...(!channels.some(({ id }) => id === notify) && { hint: 'Add the channel first.' }),
    });
  }
}

/** Throws if today's network cannot check a monitor that was valid when it was written. */
export function requireCheckable(monitor: Monitor, enrolled: readonly EnrolledRegion[]): void {
  requirePushKey(monitor, enrolled);
  requireReachableQuorum(monitor, enrolled);
}

/** The coordinator judges pings and members, and it needs a key to vote. */
function requirePushKey({ check }: Monitor, enrolled: readonly EnrolledRegion[]): void {
  if (isProbed(check) || enrolled.some(isPush)) return;
  throw new TrustMonitorError(
    'input.invalid',
    `${checkKindOf(check).type} monitors are not enabled on this server`,
    {
      where: '/type',
      hint: 'Give the coordinator a vote key: TM_PUSH_KEY_FILE in docs/configuration.md.',
    },
  );
}

/** Proxies take plain requests only in HTTP/1.1. */
function requireDirectHttp2(monitor: Monitor): void {
  const requests = checkKindOf(monitor.check).requestsOf?.(monitor.check) ?? [];
  const i = requests.findIndex(
    ({ url, http }) =>
      http.version === '2' && http.proxy !== undefined && url.startsWith('http://'),
  );
  if (i < 0) return;
  const where = requests[i]?.name === undefined ? '/http/version' : `/steps/${i}/request/version`;
  throw new TrustMonitorError(
    'input.invalid',
    aboutField(
      where,
      'cannot be 2 for an http:// URL behind a proxy: use https://, or leave out `version`',
    ),
    { where },
  );
}

function requireReachableQuorum(monitor: Monitor, enrolled: readonly EnrolledRegion[]): void {
  const members = listMembers(monitor, enrolled);
  if (members.length === 0) {
    const probing = enrolled.filter((member) => !isPush(member) && member.private !== true);
    // They may be another team's, so they are not listed.
    const more = enrolled.some((one) => one.private)
      ? ' A private region needs its exact name.'
      : '';
    throw new TrustMonitorError(
      'monitor.unknown_region',
      `no enrolled region matches ${monitor.regions.join(', ')}`,
      {
        where: '/regions',
        hint: `Enrolled regions: ${probing.map(({ region }) => region).join(', ') || 'none'}.${more}`,
      },
    );
  }
  requiredVotes(monitor.policy.quorum, countGroups(members));
  requireRecordable(monitor.id, monitor.policy, members.length);
}

const IMPLIED = { maxRedirects: DEFAULT_MAX_REDIRECTS, ...writeChoices(JUDGEMENT_NAMES, true) };

/** Secrets are compared in their sealed form. */
export const viewOf = ({ definition, client, sealedSecrets }: StoredMonitor): View<Monitor> => ({
  definition: withOwner(definition, client),
  hidden: sealedSecrets,
  implied: IMPLIED,
});

/** The monitor once it is written. A secret that keeps its value equals the stored one. */
export function viewAfter(
  { definition, secrets }: PreparedMonitor,
  stored: StoredMonitor | null,
  box: SecretBox,
): View<Monitor> {
  const sealed = new Map(Object.entries(stored?.sealedSecrets ?? {}));
  for (const [name, value] of Object.entries(secrets)) {
    const old = sealed.get(name);
    if (old === undefined || !isSealedValue(box, definition.id, name, old, value)) {
      sealed.set(name, 'changed');
    }
  }
  return { definition, hidden: Object.fromEntries(sealed), implied: IMPLIED };
}

/** What writing the monitor would do. */
function changeOf(prepared: PreparedMonitor, stored: StoredMonitor | null, box: SecretBox): Change {
  if (stored === null) return 'create';
  return isDeepStrictEqual(viewOf(stored), viewAfter(prepared, stored, box))
    ? 'unchanged'
    : 'update';
}

export interface Writer {
  readonly actor: Actor;
  /** Closes the incidents of paused or deleted monitors. */
  readonly closings: Closings;
}

/** Locks the monitor, and writes a revision if it changed. */
export async function writeMonitor(
  tx: Queryable,
  prepared: PreparedMonitor,
  box: SecretBox,
  by: Omit<Writing, 'locked' | 'box'>,
): Promise<Change> {
  const { id } = prepared.definition;
  const locked = await lockMonitors(tx, [id]);
  const changes = await writeLocked(tx, [prepared], { ...by, locked, box });
  return changes.get(id) ?? 'unchanged';
}

export interface Writing extends Writer {
  /** The newest revisions, also of deleted monitors, by id. */
  readonly locked: ReadonlyMap<string, Pick<LockedMonitor, 'revision'>>;
  readonly box: SecretBox;
  readonly reach: Reach;
}

/** Writes a revision of each changed monitor. All must be locked, with unique ids. */
export async function writeLocked(
  tx: Queryable,
  monitors: readonly PreparedMonitor[],
  writing: Writing,
): Promise<Map<string, Change>> {
  const ids = monitors.map(({ definition }) => definition.id);
  const rows = new Map((await selectMonitors(tx, ids)).map((row) => [row.definition.id, row]));
  const assign = await assignMonitors(tx);
  const all = monitors.map((written) => {
    const stored = rows.get(written.definition.id) ?? null;
    const item = {
      ...written,
      definition: assign(written.definition, stored ? withTeams(stored) : undefined),
    };
    return { item, stored, change: changeOf(item, stored, writing.box) };
  });
  const changed = all.filter(({ change }) => change !== 'unchanged');
  await writeRevisions(tx, changed, writing);
  return new Map(all.map(({ item, change }) => [item.definition.id, change]));
}

interface Changed {
  readonly item: PreparedMonitor;
  readonly stored: StoredMonitor | null;
  /** It was deleted, and returns with the check that it had. */
  readonly isRestored?: boolean;
}

/** Writes a revision of each. All must be locked, with unique ids, and have their clients. */
export async function writeRevisions(
  tx: Queryable,
  changed: readonly Changed[],
  writing: Writing,
): Promise<void> {
  const hasSecrets = changed.some(
    ({ stored }) => Object.keys(stored?.sealedSecrets ?? {}).length > 0,
  );
  const keeping = { box: writing.box, isAdmin: hasSecrets && (await isByAdmin(tx, writing.actor)) };
  const revisions = changed.map(({ item, stored }): NewRevision => ({
    definition: item.definition,
    revision: nextRevision(item, writing),
    checkDigest: checkDigest(item.definition.check),
    sealedSecrets: sealSecrets(item, stored, keeping),
  }));
  const definitions = revisions.map(({ definition }) => definition);
  const placed = await placeMonitors(tx, writing.reach, definitions);
  await requireOwnRegions(tx, writing.reach, placed);
  const added = changed.flatMap(({ item, stored }) => (stored === null ? item.definition : []));
  await detachNamesakes(tx, added, writing.actor);
  await insertRevisions(tx, revisions);
  await storePlaces(tx, placed, writing);
  await expectReports(tx, definitions, new Map(changed.flatMap(listBefore)));
  for (const one of changed) noteStop(one, writing.closings);
  const entries = await mapInSlices(changed, (one) => entryOf(one, writing));
  await insertAudits(tx, entries);
}

/** A restored heartbeat goes on like one that was paused, so it keeps its pings. */
function listBefore({ item: { definition }, stored, isRestored }: Changed): [string, Before][] {
  const paused = { definition: { ...definition, enabled: false }, openIncident: null };
  const before = isRestored === true ? paused : stored;
  return before === null ? [] : [[definition.id, before]];
}

function noteStop({ item: { definition }, stored }: Changed, closings: Closings): void {
  if (stored === null) return;
  const by = closingOf(lifeOf(definition));
  const changesShard = isProbed(stored.definition.check) !== isProbed(definition.check);
  if (by !== null || changesShard) closings.stop(definition.id, by);
}

const nextRevision = ({ definition }: PreparedMonitor, { locked }: Writing): number =>
  (locked.get(definition.id)?.revision ?? 0) + 1;

function entryOf({ item, stored, isRestored }: Changed, writing: Writing): AuditEntry {
  const { definition } = item;
  const after = viewAfter(item, stored, writing.box);
  const added = isRestored === true ? 'monitor.restored' : 'monitor.created';
  return {
    actor: writing.actor,
    action: stored === null ? added : 'monitor.updated',
    subject: definition.id,
    detail: {
      revision: nextRevision(item, writing),
      // Without a version: the revision is that.
      fields: auditedFields(MONITOR_KIND, stored && viewOf(stored), after).fields,
    },
    before: stored && digestOfState(stored.definition),
    after: digestOfState(withOwner(definition, null)),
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
  for (const id of ids) closings.stop(id, 'deleted');
  const entries = monitors.map((stored): AuditEntry => ({
    actor,
    action: 'monitor.deleted',
    subject: stored.definition.id,
    detail: { ...detail, ...auditedFields(MONITOR_KIND, viewOf(stored), null) },
    before: digestOfState(stored.definition),
  }));
  await insertAudits(tx, entries);
}
