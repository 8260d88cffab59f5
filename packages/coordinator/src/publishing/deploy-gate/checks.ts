/** The checks of a service's monitors during a watch, and what was usual for them before it. */
import {
  BASELINE_CHECKS,
  rolloutEndMs,
  weighChecks,
  type ChangedMonitor,
  type CheckFacts,
  type CheckFailure,
  type FailedChecks,
  type PastCheck,
} from '@trustmonitor/alerting';
import { cut } from '@trustmonitor/channels';
import { parseGateStatement, payloadOf, type Span } from '@trustmonitor/evidence';
import {
  DAY_MS,
  MINUTE_MS,
  PAYLOAD_TYPES,
  SERVICE_LABEL,
  isAboutWatchedChecks,
  isProbed,
  type Result,
} from '@trustmonitor/protocol';
import { reasonIn } from '../../messages/reason.ts';
import { selectDeploymentsWithin } from '../../history/deployments/deployments-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import {
  selectResults,
  selectRoundPage,
  selectRoundPages,
  type StoredRound,
} from '../../platform/store/rounds/index.ts';
import {
  selectDecisionPage,
  selectNewlyIntermittent,
  selectOutages,
  selectRevisionsSince,
  type GateViewMonitor,
} from './gate-table.ts';
import { findChange, isWatching, type WatchPeriod } from './monitor-changes.ts';

const BASELINE_MS = DAY_MS;
/** Their results are read for each answer. So many show a monitor's share of failures well enough. */
const BASELINE_FAILURES = 100;
/** An hour's checks at the shortest interval. */
const MAX_WATCHED_CHECKS = 3_600;
const MAX_ROLLOUTS = 1_000;
/** Checks fail for a moment before an outage is confirmed, and after a canary is refused. */
const MARGIN_MS = MINUTE_MS;
const MAX_REASON_CHARS = 400;

/** `enabled` are the service's monitors now. Those that have left it since the start count too. */
export async function collectChecks(
  db: Queryable,
  service: string,
  enabled: readonly GateViewMonitor[],
  period: WatchPeriod,
): Promise<CheckFacts> {
  const { startMs } = period;
  const [from, start] = [new Date(startMs - BASELINE_MS), new Date(startMs)];
  const revisions = await selectRevisionsSince(db, SERVICE_LABEL, service, start);
  const probed = [...enabled, ...revisions.filter(isWatching)].filter(({ check }) =>
    isProbed(check),
  );
  const monitors = [...new Set(probed.map(({ monitor }) => monitor))];
  const filter = { from: start, to: null, before: null };
  const filters = new Map(monitors.map((monitor) => [monitor, filter]));
  const pages =
    filters.size === 0 ? [] : [...(await selectRoundPages(db, filters, MAX_WATCHED_CHECKS))];
  const failing = pages.filter(([, rounds]) => rounds.some(hasFailed));
  const rollouts = failing.length === 0 ? [] : await listRollouts(db, service, from, start);
  const failures: FailedChecks[] = [];
  for (const [monitor, rounds] of failing) {
    const outages = await selectOutages(db, monitor, from, start);
    if (wasDownAt(outages, startMs)) continue;
    const page = await selectRoundPage(
      db,
      monitor,
      { ...filter, from, to: start },
      BASELINE_CHECKS,
    );
    const baseline = page.filter((round) => !isWithin(rollouts, round));
    const before = await readChecks(db, limitFailures(baseline), outages.map(widen));
    const found = weighChecks({ monitor, before, during: await readChecks(db, rounds, []) });
    if (found !== null) failures.push(found);
  }
  const changed: ChangedMonitor[] = [];
  for (const [monitor, own] of Map.groupBy(revisions, (one) => one.monitor)) {
    const change = findChange(own, period);
    if (change !== null && !wasDownAt(await selectOutages(db, monitor, from, start), startMs))
      changed.push(change);
  }
  return {
    count: pages.reduce((sum, [, rounds]) => sum + rounds.filter(isMeasured).length, 0),
    failures,
    intermittent: await selectNewlyIntermittent(db, monitors, from, start),
    changed,
  };
}

/** Such a monitor did not pass before the watch, and its incident speaks for it. */
const wasDownAt = (earlier: readonly Span[], startMs: number): boolean =>
  earlier.some(({ toMs }) => toMs > startMs);

/** What an earlier canary broke is not usual, or a second try would pass. `gate --watch` leaves only its decision. */
async function listRollouts(db: Queryable, service: string, from: Date, to: Date): Promise<Span[]> {
  const deployments = await selectDeploymentsWithin(db, service, from, to, MAX_ROLLOUTS);
  const filter = { service, outcome: 'refused', from, to, before: null } as const;
  const refusals = (await selectDecisionPage(db, filter, MAX_ROLLOUTS)).flatMap(
    ({ envelope, decidedAt }) => {
      const { predicate } = parseGateStatement(payloadOf(envelope, PAYLOAD_TYPES.record));
      if (!predicate.reasons.some(isAboutWatchedChecks)) return [];
      const toMs = decidedAt.getTime();
      return widen({ fromMs: toMs - (predicate.facts.traffic?.windowMs ?? 0), toMs });
    },
  );
  return [
    ...refusals,
    ...deployments.map(({ deployedAt, finishedAt, outcome }) => {
      const deployedAtMs = deployedAt.getTime();
      const toMs = rolloutEndMs({ deployedAtMs, finishedAtMs: finishedAt?.getTime(), outcome });
      return { fromMs: deployedAtMs, toMs };
    }),
  ];
}

/** `rounds` are newest first. */
function limitFailures(rounds: readonly StoredRound[]): readonly StoredRound[] {
  const oldest = rounds.filter(hasFailed)[BASELINE_FAILURES];
  return oldest === undefined ? rounds : rounds.slice(0, rounds.indexOf(oldest));
}

/** Takes the rounds newest first, and returns their checks oldest first. */
async function readChecks(
  db: Queryable,
  rounds: readonly StoredRound[],
  outages: readonly Span[],
): Promise<PastCheck[]> {
  const ids = rounds.filter(hasFailed).map(({ id }) => id);
  const results = ids.length === 0 ? [] : await selectResults(db, ids);
  const votes = Map.groupBy(
    results.filter(({ counted, result }) => counted && result.outcome === 'down'),
    ({ result }) => result.round,
  );
  return rounds
    .filter(isMeasured)
    .toReversed()
    .map((round) => ({
      failures: (votes.get(round.id) ?? []).map(({ result }) => readFailure(result)),
      isOutage: isWithin(outages, round),
    }));
}

/** Each assertion is a kind. All else is one, because a bad network times out as readily as it resets. */
function readFailure(result: Result): CheckFailure {
  const reason = reasonIn(result) ?? 'no reason reported';
  const [assertion = ''] =
    result.failure?.class === 'assertion_failed' ? reason.split(', but ') : [];
  return { kind: assertion, reason: cut(reason, MAX_REASON_CHARS) };
}

const hasFailed = ({ votes }: StoredRound): boolean => votes.some(({ vote }) => vote === 'down');

const isMeasured = ({ votes }: StoredRound): boolean =>
  votes.some(({ vote }) => vote !== 'abstain');

const widen = ({ fromMs, toMs }: Span): Span => ({
  fromMs: fromMs - MARGIN_MS,
  toMs: toMs + MARGIN_MS,
});

const isWithin = (spans: readonly Span[], { openedAtMs }: StoredRound): boolean =>
  spans.some(({ fromMs, toMs }) => openedAtMs >= fromMs && openedAtMs < toMs);
