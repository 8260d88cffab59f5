/** The regions' diagnostic findings, and the start of a failure. */
import { DAY_MS, resultParser, uuid7Time, type Result, type Uuid7 } from '@trustmonitor/protocol';
import { selectPacked, selectPackedRounds } from '../../platform/store/blocks/blocks-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectRound, selectRoundPage } from '../../platform/store/rounds.ts';

/** Confirmation takes a few rounds, or more if regions disagree for long. */
const ROUNDS_BACK = 32;
const MAX_RESULTS = 200;
/** Every down vote ends its findings with its machine, which is none. */
const HAS_FINDINGS = /"findings":\[\{"code":"(?!machine")/;

/** The first round of the run of failures that ends with `last`. */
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
  return (well === -1 ? rounds : rounds.slice(0, well)).at(-1)?.id ?? last;
}

/** A monitor's results with findings from round `first` on, oldest first. */
export async function selectWithFindings(
  db: Queryable,
  monitor: string,
  first: Uuid7,
): Promise<Result[]> {
  const fromMs = uuid7Time(first);
  const [inRows, inBlocks] = await Promise.all([
    db.query<{ id: Uuid7 }>(
      'select id from round where monitor = $1 and id >= $2 order by id limit $3',
      [monitor, first, ROUNDS_BACK],
    ),
    selectPackedRounds(db, monitor, { fromMs, beforeMs: fromMs + DAY_MS }),
  ]);
  const ids = [...inRows.rows, ...inBlocks]
    .flatMap(({ id }) => (id >= first ? id : []))
    .toSorted()
    .slice(0, ROUNDS_BACK);
  const packed = new Set(inBlocks.map(({ id }) => id));
  const { results } = await selectPacked(
    db,
    ids.filter((id) => packed.has(id)),
  );
  const { rows } = await db.query<{ leaf: string }>(
    `select leaf from result
      where round = any($2::uuid[]) and monitor = $1 and leaf ~ $4
      order by round, agent, attempt limit $3`,
    [monitor, ids.filter((id) => !packed.has(id)), MAX_RESULTS, HAS_FINDINGS.source],
  );
  return [...results.filter(({ leaf }) => HAS_FINDINGS.test(leaf)), ...rows]
    .map(({ leaf }) => resultParser.parseJson(leaf, 'stored result'))
    .toSorted((a, b) => (a.round < b.round ? -1 : a.round > b.round ? 1 : 0))
    .slice(0, MAX_RESULTS);
}
