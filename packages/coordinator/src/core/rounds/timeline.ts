/**
 * What a turn's rounds change in their monitors' timelines.
 *
 *     a round closes                       -> its verdict applies from its start
 *     no round follows for two intervals   -> unwatched
 *     an incident is down                  -> down, whatever the rounds say and whether there are any
 *     rounds end that                      -> their verdicts apply after all, as the signed record proves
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
  selectOpenSpans,
  type Change,
  type MonitorChange,
  type OpenSpan,
} from '../../platform/store/timeline.ts';
import { addUnobserved } from '../../platform/store/unobserved-table.ts';
import type { Decisions } from './decisions.ts';
import type { IncidentEffect } from './effects.ts';
import type { ScheduledMonitor } from './scheduler.ts';
import { applyStates, markRegions } from './timeline-regions.ts';
import { listUnobserved } from './unobserved.ts';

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
  const extensions = spans.flatMap((open) => {
    const closed = byMonitor.get(open.monitor);
    if (closed === undefined) return [];
    return {
      open,
      changes: listChanges(open, closed, steps),
      known: closed.scheduled.state.regional?.regions ?? [],
      changed: regions.get(open.monitor)?.flatMap(({ effect }) => effect.changes) ?? [],
    };
  });
  await insertChanges(tx, await markRegions(tx, extensions, nowMs));
  const unobserved = spans.flatMap(({ monitor, lastRoundAtMs }) => {
    const closed = byMonitor.get(monitor);
    return closed === undefined
      ? []
      : listUnobserved(closed.scheduled, closed.rounds, lastRoundAtMs);
  });
  await addUnobserved(tx, unobserved);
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
    isConfirmed: scheduled.state.incident?.kind === 'down',
    revision: null,
  };
  return [span];
}

/** `isConfirmed`: whether an incident is down after this round. */
export const toSpanState = (round: ClosedRound, isConfirmed: boolean): Verdict =>
  isConfirmed ? 'down' : (round.countsAs ?? round.verdict);

/** When a verdict from this time expires, unless a round follows. */
export const expireAt = (atMs: number, { intervalMs }: Monitor): number =>
  atMs + UPTIME_POLICY.holdIntervals * intervalMs;

function listChanges(
  found: OpenSpan,
  { scheduled, rounds }: Closed,
  steps: Steps,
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
    const state = toSpanState(round, isConfirmed);
    const ended = endOpenSpan(open, atMs);
    changes.push(...ended, ...endIfClockWentBack(open, round));
    if (step !== undefined && open.isConfirmed && !isConfirmed) {
      changes.push(...listRecovery(step.rounds, definition));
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
      standsUntilMs: expireAt(atMs, definition),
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

const isRefuted = (round: ClosedRound): boolean =>
  isVetoed(round) && round.second?.own === 'down' && round.second.outvotesFunctions !== true;

function listRefuted(streak: readonly ClosedRound[], { verdict: state }: ClosedRound): Change[] {
  return streak.flatMap(({ id, verdict }) =>
    verdict === 'down' ? { atMs: uuid7Time(id), state } : [],
  );
}
