/** The regions' diagnostic findings, and the start of a failure. */
import { DAY_MS, uuid7Time, type Result, type Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import {
  selectResults,
  selectRound,
  selectRoundPage,
  selectRounds,
} from '../../platform/store/rounds/index.ts';

/** Confirmation takes a few rounds, or more if regions disagree for long. */
const ROUNDS_BACK = 32;
const MAX_RESULTS = 200;
/** Every down vote ends its findings with its machine, which is none. */
const HAS_FINDINGS = /"findings":\[\{"code":"(?!machine")/;

/** The first round of the run of failures that ends with `last`. A round in which no region saw a failure begins none. */
export async function selectFirstFailed(
  db: Queryable,
  monitor: string,
  last: Uuid7,
): Promise<Uuid7> {
  const own = await selectRound(db, last);
  const page = { from: null, to: null, before: last };
  const earlier = await selectRoundPage(db, monitor, page, ROUNDS_BACK - 1);
  const rounds = own === null ? earlier : [own, ...earlier];
  const well = rounds.findIndex(({ verdict }) => verdict === 'up' || verdict === 'degraded');
  const first = (well === -1 ? rounds : rounds.slice(0, well)).findLast(
    ({ verdict, votes }) => verdict !== 'unknown' || votes.some(({ vote }) => vote === 'down'),
  );
  return first?.id ?? last;
}

/** A monitor's results with findings from round `first` on, oldest first. */
export async function selectWithFindings(
  db: Queryable,
  monitor: string,
  first: Uuid7,
): Promise<Result[]> {
  const fromMs = uuid7Time(first);
  const rounds = await selectRounds(db, monitor, { fromMs, beforeMs: fromMs + DAY_MS });
  const ids = rounds.flatMap(({ id }) => (id >= first ? id : [])).slice(0, ROUNDS_BACK);
  return (await selectResults(db, ids))
    .flatMap(({ leaf, result }) =>
      result.monitor === monitor && HAS_FINDINGS.test(leaf) ? result : [],
    )
    .slice(0, MAX_RESULTS);
}
