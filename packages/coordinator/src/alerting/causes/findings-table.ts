/** The regions' diagnostic findings, and the start of a failure. */
import { DAY_MS, uuid7Time, type Result, type Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import {
  selectResults,
  selectRoundPages,
  selectRounds,
  type StoredRound,
} from '../../platform/store/rounds/index.ts';

/** Confirmation takes a few rounds, or more if regions disagree for long. */
const ROUNDS_BACK = 32;
const MAX_RESULTS = 200;

/** By heartbeat monitor, the newest output that its job has sent since its last success. */
export async function selectJobOutputs(
  db: Queryable,
  monitors: readonly string[],
): Promise<Map<string, string>> {
  if (monitors.length === 0) return new Map();
  const { rows } = await db.query<{ monitor: string; output: string }>(
    `select distinct on (monitor) monitor, output from ping p
      where monitor = any($1::text[]) and output is not null
        and not exists (select from ping later where later.monitor = p.monitor and later.kind = 'ok' and later.id >= p.id)
      order by monitor, id desc`,
    [monitors],
  );
  return new Map(rows.map(({ monitor, output }) => [monitor, output]));
}
/** Neither the machine, with which every down vote ends its findings, nor a monitor's value explains a failure. */
const HAS_FINDINGS = /"findings":\[\{"code":"(?!machine"|value")/;

interface Failure {
  readonly monitor: string;
  readonly last: Uuid7;
  readonly good: readonly Pick<Result, 'round'>[];
}

/**
 * Each monitor's run of failures that ends with `last`, oldest first. A round in which no region saw a failure begins none.
 * A commit waits for this, so it reads nothing before the newest of the `good` results.
 */
export async function selectFailedRounds(
  db: Queryable,
  failures: readonly Failure[],
): Promise<Map<string, Uuid7[]>> {
  const filters = failures.map(({ monitor, last, good }) => {
    const from = new Date(Math.max(0, ...good.map(({ round }) => uuid7Time(round) + 1)));
    return [monitor, { from, to: null, before: last }] as const;
  });
  // The round that ends a run of failures is never steady, so steady ones cannot change the run.
  const pages = await selectRoundPages(db, new Map(filters), ROUNDS_BACK - 1, {
    skipsJournal: true,
  });
  return new Map(failures.map(({ monitor, last }) => [monitor, listRun(last, pages.get(monitor))]));
}

function listRun(last: Uuid7, earlier: readonly StoredRound[] = []): Uuid7[] {
  const well = earlier.findIndex(({ verdict }) => verdict === 'up' || verdict === 'degraded');
  const first = (well === -1 ? earlier : earlier.slice(0, well)).findLastIndex(
    ({ verdict, votes }) => verdict !== 'unknown' || votes.some(({ vote }) => vote === 'down'),
  );
  return [last, ...earlier.slice(0, first + 1).map(({ id }) => id)].toReversed();
}

/** Oldest first. */
export async function selectLaterRounds(
  db: Queryable,
  monitor: string,
  round: Uuid7,
): Promise<Uuid7[]> {
  const fromMs = uuid7Time(round);
  const rounds = await selectRounds(db, monitor, { fromMs, beforeMs: fromMs + DAY_MS });
  return rounds.flatMap(({ id }) => (id > round ? id : []));
}

/** Each monitor's results with findings in the first of its rounds, oldest first. */
export async function selectWithFindings(
  db: Queryable,
  rounds: ReadonlyMap<string, readonly Uuid7[]>,
): Promise<Map<string, Result[]>> {
  const monitorOf = new Map(
    [...rounds].flatMap(([monitor, ids]) =>
      ids.slice(0, ROUNDS_BACK).map((id) => [id, monitor] as const),
    ),
  );
  const results = (await selectResults(db, [...monitorOf.keys()])).flatMap(({ leaf, result }) =>
    result.monitor === monitorOf.get(result.round) && HAS_FINDINGS.test(leaf) ? result : [],
  );
  const byMonitor = [...Map.groupBy(results, ({ monitor }) => monitor)];
  return new Map(byMonitor.map(([monitor, own]) => [monitor, own.slice(0, MAX_RESULTS)]));
}
