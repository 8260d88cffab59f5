/**
 * Records an outage of a composite that was over before its members' results from a gap were counted. If it outlasted
 * the gap, the coordinator has voted on it under an earlier incident that was held open, and that vote opens its chain.
 * Otherwise it is unsigned.
 */
import { isRepeated, overlap, type Span } from '@trustmonitor/evidence';
import { MEMBERS_FINDING, PUSH, sharesTeam, targetOf, type Uuid7 } from '@trustmonitor/protocol';
import { newRoundId } from '../../core/rounds/round-id.ts';
import {
  loadSignedVotes,
  signSteps,
  type RecordingDeps,
} from '../../core/signing/record-incident.ts';
import { selectKnownIncidents, selectRules } from '../../history/late-rounds/gap-table.ts';
import { signRestatement } from '../../history/late-rounds/redate.ts';
import { Replay, type Episode } from '../../history/late-rounds/replay.ts';
import type { CountedComposite } from '../../platform/store/composites.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { insertIncidents, type IncidentSummary } from '../../platform/store/incidents.ts';
import type { Loggable } from '../../platform/store/log.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { selectRoundPage, type StoredRound } from '../../platform/store/rounds/index.ts';
import type { ClosingDeps } from '../incidents/close-incidents.ts';

const MAX_LINKED = 32;
/** The last rounds of an outage may be undecided. */
const LAST_ROUNDS = 5;

export type CompositeDeps = ClosingDeps & Omit<RecordingDeps, 'announcer'>;
export type Signed = Pick<Loggable, 'digest' | 'envelope'>;

export interface PastOutage extends Span {
  readonly isEndUnseen: boolean;
}

/** `signed` are the records to log. */
export async function recordPastOutage(
  tx: Queryable,
  composite: CountedComposite,
  outage: PastOutage,
  deps: CompositeDeps,
): Promise<{ incident: Uuid7; verdict: 'down' | 'up'; signed: Signed[] }> {
  const { fromMs, toMs, isEndUnseen } = outage;
  const [opening] =
    deps.signer === null || isEndUnseen ? [] : await findOpening(tx, composite, outage);
  const { id = newRoundId(fromMs), openedAt = fromMs } = opening?.effect.incident ?? {};
  const unsigned = { part: opening === undefined ? 'all' : 'ends', sinceMs: deps.clock() } as const;
  const summary = { ...(await summariseOutage(tx, composite, outage)), unsigned };
  const verdict = isEndUnseen ? 'down' : 'up';
  const times = { openedAtMs: openedAt, resolvedAtMs: toMs };
  await insertIncidents(tx, [
    { id, monitor: composite.monitor.id, kind: 'down', verdict, summary, ...times },
  ]);
  if (opening === undefined) return { incident: id, verdict, signed: [] };
  const signed = [
    ...(await signSteps(tx, await loadSignedVotes(tx, [opening]), deps)),
    ...(await signRestatement(tx, id, { fromMs, toMs, keepsOpen: false }, deps)),
  ];
  return { incident: id, verdict, signed };
}

/** The step that the composite's last vote in the outage would have made, had no incident been open. */
async function findOpening(
  db: Queryable,
  composite: CountedComposite,
  outage: Span,
): Promise<Episode['steps']> {
  const { id } = composite.monitor;
  const [voted] = await selectLastFailures(db, id, outage);
  const rule = (await selectRules(db, id, outage.fromMs)).find(
    ({ revision }) => revision === voted?.revision,
  );
  if (voted === undefined || rule === undefined || !(await wasSeenLive(db, composite, outage)))
    return [];
  const replay = new Replay({
    fromMs: outage.fromMs,
    rounds: [{ ...voted, rule }],
    lastMs: voted.openedAtMs,
    incidents: [],
    timeline: [],
    pauses: [],
    reach: {},
    frontierMs: Infinity,
  });
  Array.from(replay.run());
  return replay.episodes[0]?.steps ?? [];
}

/** Within a gap, a composite only repeats what it knew before, which proves nothing. */
async function wasSeenLive(
  db: Queryable,
  { members }: CountedComposite,
  outage: Span,
): Promise<boolean> {
  for (const { id: monitor } of members) {
    const rules = await selectRules(db, monitor, outage.fromMs);
    const isLive = ({ id: round }: StoredRound): boolean =>
      rules.every(({ checkDigest: check }) => !isRepeated({ round, monitor, check }));
    if ((await selectLastFailures(db, monitor, outage)).some(isLive)) return true;
  }
  return false;
}

/** Newest first. */
async function selectLastFailures(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<StoredRound[]> {
  const filter = { from: new Date(fromMs), to: new Date(toMs), before: null };
  const rounds = await selectRoundPage(db, monitor, filter, LAST_ROUNDS);
  return rounds.filter(({ verdict, closedAtMs }) => verdict === 'down' && closedAtMs <= toMs);
}

/** Names the members that failed. */
async function summariseOutage(
  tx: Queryable,
  { monitor, members }: CountedComposite,
  outage: PastOutage,
): Promise<IncidentSummary> {
  const failed = [];
  for (const member of members) {
    const own = (await selectKnownIncidents(tx, member.id, outage.fromMs)).find(
      (one) => overlap({ fromMs: one.beganAtMs, toMs: one.resolvedAtMs ?? Infinity }, outage) > 0,
    );
    if (own !== undefined) failed.push({ member, incident: own.id });
  }
  const linked = failed
    .filter(({ member }) => monitor.teams.length === 0 || sharesTeam(monitor, member))
    .slice(0, MAX_LINKED);
  const names =
    linked.length === 0 ? '' : `: ${linked.map(({ member }) => member.name).join(', ')}`;
  const reason = `${failed.length} of ${members.length} down${names}`;
  const values = {
    monitors: linked.map(({ member }) => member.id),
    incidents: linked.map(({ incident }) => incident),
  };
  const check = (await selectMonitor(tx, monitor.id))?.definition.check;
  const regions = [PUSH.region];
  return {
    monitorName: monitor.name,
    target: check === undefined ? monitor.id : targetOf(check),
    regions,
    regionsDown: regions,
    reason,
    explanation: {
      cause: null,
      findings: [{ code: MEMBERS_FINDING, detail: reason, values, region: null }],
      addresses: [],
      failedAtMs: outage.fromMs,
    },
    beganAtMs: outage.fromMs,
    ...(outage.isEndUnseen && { unobserved: regions }),
  };
}
