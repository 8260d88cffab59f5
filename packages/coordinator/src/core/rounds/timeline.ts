/**
 * What a turn's rounds change in their monitors' timelines.
 *
 *     a round closes                       -> its verdict applies from its start
 *     no round follows for two intervals   -> unwatched, also during an incident
 *     an incident is down                  -> down, whatever a decided round says
 *     two rounds in a row are undecided    -> unknown from the second on, also during an incident
 *     rounds end an incident               -> their verdicts apply after all, as the signed record proves
 *     a second opinion refutes a failure   -> the rounds that led up to it were not down
 *     a region's state changes             -> see `timeline-regions.ts`
 */
import { UPTIME_POLICY } from '@trustmonitor/evidence';
import { uuid7Time, type Monitor, type Verdict } from '@trustmonitor/protocol';
import { isVetoed, type ClosedRound } from '@trustmonitor/quorum';
import type { Queryable } from '../../platform/store/database.ts';
import {
  confirmOpenSpans,
  endOpenSpan,
  insertChanges,
  isUnobserved,
  selectMarkedChanges,
  selectOpenSpans,
  type Change,
  type MonitorChange,
  type OpenSpan,
} from '../../platform/store/timeline.ts';
import type { Decisions } from './decisions.ts';
import type { IncidentEffect } from './effects.ts';
import type { ScheduledMonitor } from './scheduler.ts';
import { applyStates, markRegions } from './timeline-regions.ts';

/** A check of an outage that is late by less than this leaves no gap. */
export const SHORTEST_GAP_MS = 5_000;
/** Nor does its wait for the pacer, which is our own choice. A longer wait may be a process that stood still. */
const LONGEST_WAIT_MS = 300_000;

/** A monitor as the turn found it, and the rounds that it closed. */
interface Closed {
  readonly scheduled: ScheduledMonitor;
  readonly rounds: ClosedRound[];
}

/** By the round that decided them. */
type Steps = ReadonlyMap<string | undefined, IncidentEffect>;

/** Where a commit left a monitor's timeline. */
export interface TimelineEnd {
  readonly spanState: Verdict;
  readonly lastRoundAtMs: number;
  readonly standsUntilMs: number;
}

/** Call before the turn's states and incidents are stored. `ends` only saves reads: the database checks each. */
export async function extendTimelines(
  tx: Queryable,
  decisions: Pick<Decisions, 'rounds' | 'incidents' | 'regions'>,
  ends: ReadonlyMap<string, TimelineEnd>,
): Promise<void> {
  const byMonitor = new Map<string, Closed>();
  let nowMs = 0;
  for (const { scheduled, effect } of decisions.regions) {
    byMonitor.set(scheduled.definition.id, { scheduled, rounds: [] });
    nowMs = Math.max(nowMs, effect.at);
  }
  for (const { scheduled, effect } of decisions.rounds) {
    const earlier = byMonitor.get(scheduled.definition.id)?.rounds ?? [];
    byMonitor.set(scheduled.definition.id, { scheduled, rounds: [...earlier, effect.round] });
    nowMs = Math.max(nowMs, effect.round.closedAt);
  }
  const steps = new Map(
    decisions.incidents.map(({ effect }) => [effect.rounds.at(-1)?.id, effect]),
  );
  const regions = Map.groupBy(decisions.regions, ({ scheduled }) => scheduled.definition.id);
  const recalled = [...byMonitor].flatMap(([monitor, closed]) => {
    const changesPast =
      regions.has(monitor) || closed.rounds.some((one) => steps.has(one.id) || isRefuted(one));
    return changesPast ? [] : recallOpenSpan(closed, ends.get(monitor));
  });
  const confirmed = await confirmOpenSpans(tx, recalled, nowMs);
  const others = [...byMonitor.keys()].filter((monitor) => !confirmed.has(monitor));
  const spans = [
    ...recalled.filter(({ monitor }) => confirmed.has(monitor)),
    ...(await selectOpenSpans(tx, others, nowMs)),
  ];
  const recovering = await selectRecovering(tx, spans, decisions.incidents);
  const extensions = spans.flatMap((open) => {
    const closed = byMonitor.get(open.monitor);
    if (closed === undefined) return [];
    return {
      open,
      changes: listChanges(open, closed, steps, recovering.get(open.monitor)),
      known: closed.scheduled.state.regional?.regions ?? [],
      changed: regions.get(open.monitor)?.flatMap(({ effect }) => effect.changes) ?? [],
    };
  });
  await insertChanges(tx, await markRegions(tx, extensions, nowMs));
}

/** By monitor: the stored changes since its recovery began. It reads only where they are more than the open span. */
async function selectRecovering(
  tx: Queryable,
  spans: readonly OpenSpan[],
  incidents: Decisions['incidents'],
): Promise<Map<string, Change[]>> {
  const recoveries = Map.groupBy(
    incidents.filter(({ effect }) => effect.step !== 'open' && effect.verdict !== 'down'),
    ({ scheduled }) => scheduled.definition.id,
  );
  const ranges = spans.flatMap(({ monitor, atMs: toMs }) => {
    const first = recoveries.get(monitor)?.[0]?.effect.rounds[0];
    const fromMs = first === undefined ? toMs : uuid7Time(first.id);
    return fromMs < toMs ? { monitor, fromMs, toMs } : [];
  });
  return Map.groupBy(await selectMarkedChanges(tx, ranges), ({ monitor }) => monitor);
}

/** The part of the open span from the turn's first round on, unless it had expired by then. */
function recallOpenSpan(
  { scheduled, rounds: [first] }: Closed,
  end: TimelineEnd | undefined,
): OpenSpan[] {
  if (end === undefined || first === undefined) return [];
  const { spanState: state, standsUntilMs } = end;
  const [atMs, lastRoundAtMs] = [uuid7Time(first.id), Math.trunc(end.lastRoundAtMs)];
  if (standsUntilMs < atMs) return [];
  const span = {
    monitor: scheduled.definition.id,
    atMs,
    state,
    regions: applyStates({ state }, scheduled.state.regional?.regions ?? []),
    standsUntilMs,
    lastRoundAtMs,
    tracedAtMs: lastRoundAtMs,
    hasLooseEnd: false,
    revision: null,
  };
  return [span];
}

/** `isConfirmed`: whether an incident is down after this round. */
export const toSpanState = (round: ClosedRound, isConfirmed: boolean): Verdict =>
  isConfirmed && round.verdict !== 'unknown' ? 'down' : (round.countsAs ?? round.verdict);

/** When a verdict from this time expires, unless a round follows. */
export const expireAt = (atMs: number, { intervalMs }: Monitor): number =>
  atMs + UPTIME_POLICY.holdIntervals * intervalMs;

/** When the state that a round gives its span expires. Failing rounds may wait for several timeouts, so theirs runs from their end. */
export const findExpiryMs = (
  { id, closedAt }: Pick<ClosedRound, 'id' | 'closedAt'>,
  state: Verdict,
  monitor: Monitor,
): number => expireAt(state === 'down' ? Math.trunc(closedAt) : uuid7Time(id), monitor);

function listChanges(
  found: OpenSpan,
  { scheduled, rounds }: Closed,
  steps: Steps,
  earlier: readonly Change[] = [],
): MonitorChange[] {
  // These rounds were under way when the monitor was paused.
  if (found.state === 'paused' && found.revision !== scheduled.revision) return [];
  const { definition, state: before } = scheduled;
  const changes = endLooseSpan(found);
  let open = { ...found, isConfirmed: before.incident?.kind === 'down' };
  for (const [i, round] of rounds.entries()) {
    const step = steps.get(round.id);
    const atMs = Math.max(uuid7Time(round.id), open.atMs);
    const isConfirmed = step === undefined ? open.isConfirmed : step.verdict === 'down';
    const isOutage = open.isConfirmed && open.state === 'down';
    const excusedMs = SHORTEST_GAP_MS + Math.min(round.waitedMs ?? 0, LONGEST_WAIT_MS);
    const ended = endOpenSpan(open, isOutage ? atMs - excusedMs : atMs);
    // The engine repeats a first undecided round at once.
    const followsDecided = i === 0 ? before.unknown === null : rounds[i - 1]?.verdict !== 'unknown';
    const goesOn = isOutage && ended.length === 0 && round.verdict === 'unknown' && followsDecided;
    const own = toSpanState(round, isConfirmed);
    const state = goesOn ? 'down' : own;
    changes.push(...ended, ...endIfClockWentBack(open, round));
    if (step !== undefined && open.isConfirmed && !isConfirmed) {
      const written = [...earlier, found, ...changes];
      changes.push(...applyRecovery(listRecovery(step.rounds, definition), written));
    }
    if (isRefuted(round)) {
      changes.push(
        ...listRefuted([...(before.streak?.rounds ?? []), ...rounds.slice(0, i)], round),
      );
    }
    if (state !== (ended[0] ?? open).state) changes.push({ atMs, state });
    const times = {
      lastRoundAtMs: atMs,
      tracedAtMs: atMs,
      standsUntilMs: Math.max(expireAt(atMs, definition), findExpiryMs(round, own, definition)),
    };
    open = { ...open, ...times, atMs, state, isConfirmed };
  }
  return changes.map((change) => ({ ...change, monitor: found.monitor }));
}

/** Nothing is deleted, because either date may be the wrong one. */
function endIfClockWentBack({ tracedAtMs }: OpenSpan, { closedAt }: ClosedRound): Change[] {
  return tracedAtMs !== null && tracedAtMs > closedAt
    ? [{ atMs: tracedAtMs, state: 'unwatched' }]
    : [];
}

function endLooseSpan({ hasLooseEnd, standsUntilMs }: OpenSpan): Change[] {
  return hasLooseEnd && standsUntilMs !== null ? [{ atMs: standsUntilMs, state: 'unwatched' }] : [];
}

/** A record lists the first round and the latest ones. Verifiers let each stand for this long (`provenDown`). */
export function listRecovery(rounds: readonly ClosedRound[], monitor: Monitor): Change[] {
  return rounds.flatMap(({ id, verdict, closedAt }, i): Change[] => {
    const change = { atMs: uuid7Time(id), state: verdict };
    const untilMs = expireAt(closedAt, monitor) + monitor.policy.confirmAfterMs;
    const isInterrupted = uuid7Time(rounds[i + 1]?.id ?? id) > untilMs;
    return isInterrupted ? [change, { atMs: untilMs, state: 'down' }] : [change];
  });
}

/** The changes that put a recovery in place of the `down` that was written meanwhile. Unobserved time stays so. */
function applyRecovery(recovery: readonly Change[], written: readonly Change[]): Change[] {
  const findState = (changes: readonly Change[], atMs: number) =>
    changes.toSorted((a, b) => a.atMs - b.atMs).findLast((one) => one.atMs <= atMs)?.state;
  const resumed = written.flatMap(({ atMs }): Change[] => {
    const state = findState(recovery, atMs);
    return state !== undefined && findState(written, atMs) === 'down' ? [{ atMs, state }] : [];
  });
  const listed = recovery.filter(
    ({ atMs, state }) => state !== 'down' || !isUnobserved(findState(written, atMs)),
  );
  return [...resumed, ...listed];
}

const isRefuted = (round: ClosedRound): boolean =>
  isVetoed(round) && round.second?.own === 'down' && round.second.outvotesFunctions !== true;

function listRefuted(streak: readonly ClosedRound[], { verdict: state }: ClosedRound): Change[] {
  return streak.flatMap(({ id, verdict }) =>
    verdict === 'down' ? { atMs: uuid7Time(id), state } : [],
  );
}
