/** The regions' diagnostic findings, and the start of a failure. */
import { DAY_MS, uuid7Time, type Result, type Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectResults, selectRoundPage, selectRounds } from '../../platform/store/rounds/index.ts';

/** Confirmation takes a few rounds, or more if regions disagree for long. */
const ROUNDS_BACK = 32;
const MAX_RESULTS = 200;
/** Every down vote ends its findings with its machine, which is none. */
const HAS_FINDINGS = /"findings":\[\{"code":"(?!machine")/;

/**
 * The run of failures that ends with `last`, oldest first. A round in which no region saw a failure begins none.
 * A commit waits for this, so it reads nothing before the newest of the `good` results.
 */
export async function selectFailedRounds(
  db: Queryable,
  monitor: string,
  last: Uuid7,
  good: readonly Pick<Result, 'round'>[],
): Promise<Uuid7[]> {
  const from = new Date(Math.max(0, ...good.map(({ round }) => uuid7Time(round) + 1)));
  const earlier = await selectRoundPage(
    db,
    monitor,
    { from, to: null, before: last },
    ROUNDS_BACK - 1,
  );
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

/** A monitor's results with findings in the first of these rounds, oldest first. */
export async function selectWithFindings(
  db: Queryable,
  monitor: string,
  rounds: readonly Uuid7[],
): Promise<Result[]> {
  return (await selectResults(db, rounds.slice(0, ROUNDS_BACK)))
    .flatMap(({ leaf, result }) =>
      result.monitor === monitor && HAS_FINDINGS.test(leaf) ? result : [],
    )
    .slice(0, MAX_RESULTS);
}
