/** What each region sees now. Only the engine's confirmed state says "down"; results add the reason and the latency. */
import { countOf } from '@trustmonitor/alerting';
import {
  HOUR_MS,
  MINUTE_MS,
  describeFailure,
  failureWords,
  shownLatencyUsOf,
  type RegionComparison,
} from '@trustmonitor/protocol';
import { countFailures } from '../../platform/store/latency.ts';
import type { Queryable } from '../../platform/store/database.ts';
import {
  WIDTH_MS,
  longestOf,
  readStored,
  replaceDue,
  type RegionRow,
  type Stretch,
} from '../../platform/store/rollups/index.ts';
import { selectResults, selectRoundPages } from '../../platform/store/rounds/index.ts';
import { tabulate, type Compared, type Figures } from './compared.ts';

/** Rollups are up to a minute late and lack details. So rounds are read too, for this many monitors that are new or not up. */
const MAX_DETAILED = 100;
const DETAILED_ROUNDS = 3;

/** By monitor and region. */
type Latest = Map<string, Figures>;

/** `voting`: the regions that have an agent at work. */
export async function compareNow(
  db: Queryable,
  monitors: readonly Compared[],
  voting: ReadonlySet<string>,
  nowMs: number,
): Promise<RegionComparison> {
  const latest: Latest = new Map();
  const stretches = await replaceDue(
    db,
    monitors.map((one) => lastTurns(one, nowMs)),
  );
  const timesMs = new Map<string, number>();
  for await (const { monitor, regions } of readStored(db, stretches, 'regions')) {
    for (const row of regions) {
      const key = `${monitor} ${row.region}`;
      if (row.atMs < (timesMs.get(key) ?? 0)) continue;
      timesMs.set(key, row.atMs);
      latest.set(key, summarise(row));
    }
  }
  const isNew = ({ monitor, regions }: Compared) =>
    regions.every((region) => !latest.has(`${monitor} ${region}`));
  const detailed = [
    ...monitors.filter(({ verdict }) => verdict !== 'up'),
    ...monitors.filter(isNew),
  ];
  await addResults(db, detailed.slice(0, MAX_DETAILED), latest, nowMs);
  const data = await tabulate(monitors, (one, region) =>
    voting.has(region)
      ? confirm(one, region, latest.get(`${one.monitor} ${region}`))
      : { state: 'unknown' },
  );
  return { data };
}

/** Long enough for every region to have had its turn. */
function lastTurns({ monitor, intervalMs, regions }: Compared, nowMs: number): Stretch {
  const reachMs = intervalMs * (regions.length + 1) + 2 * MINUTE_MS;
  const level = reachMs > 2 * HOUR_MS ? 'hour' : 'minute';
  const floor = (atMs: number): number => atMs - (atMs % WIDTH_MS[level]);
  return { monitor, level, fromMs: floor(nowMs - reachMs), toMs: floor(nowMs) + WIDTH_MS[level] };
}

function summarise(row: RegionRow): Figures {
  const [commonest] = Object.entries(countFailures(row)).toSorted(([, a], [, b]) => b - a);
  const why = commonest && { reason: failureWords(commonest[0]) };
  if (row.up === 0) return { state: row.down > 0 ? 'down' : 'unknown', ...why };
  const latencyUs = Math.round(longestOf(row).totalUs / Math.max(1, countOf(row)));
  return { state: row.slow > 0 ? 'degraded' : 'up', ...(countOf(row) > 0 && { latencyUs }) };
}

async function addResults(
  db: Queryable,
  monitors: readonly Compared[],
  latest: Latest,
  nowMs: number,
): Promise<void> {
  if (monitors.length === 0) return;
  const since = (one: Compared) => ({
    from: new Date(lastTurns(one, nowMs).fromMs),
    to: null,
    before: null,
  });
  const pages = await selectRoundPages(
    db,
    new Map(monitors.map((one) => [one.monitor, since(one)])),
    DETAILED_ROUNDS,
  );
  const rounds = new Map([...pages.values()].flat().map((round) => [round.id, round]));
  for (const { result } of await selectResults(db, [...rounds.keys()])) {
    const { monitor, region, outcome, failure } = result;
    const round = rounds.get(result.round);
    if (!result.final || round?.monitor !== monitor) continue;
    const isSlow = round.votes.some((vote) => vote.slow && vote.region === region);
    const latencyUs = shownLatencyUsOf(result);
    const why = failure && { reason: describeFailure(failure) };
    latest.set(
      `${monitor} ${region}`,
      outcome === 'up'
        ? { state: isSlow ? 'degraded' : 'up', ...(latencyUs !== null && { latencyUs }) }
        : { state: outcome === 'down' ? 'down' : 'unknown', ...why },
    );
  }
}

function confirm(
  { verdict, state }: Compared,
  region: string,
  seen: Figures = { state: 'pending' },
): Figures {
  const confirmed = state?.regional?.regions.find((one) => one.region === region)?.state ?? null;
  if (seen.state === 'unknown') return seen;
  if (confirmed === 'down' || confirmed === 'refused')
    return seen.state === 'down' ? seen : { state: 'down' };
  if (seen.state !== 'down' || verdict === 'down') return seen;
  // The failure is over, or is not confirmed yet.
  return verdict === 'up' ? { state: 'up' } : { ...seen, state: 'degraded' };
}
