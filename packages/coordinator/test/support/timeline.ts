/** Timelines for tests that invent a past. */
import { uuid7Time, type Verdict } from '@trustmonitor/protocol';
import type { Queryable } from '../../src/platform/store/database.ts';
import { insertRounds, type StoredRound } from '../../src/platform/store/rounds/index.ts';
import { insertChanges, type MonitorChange } from '../../src/platform/store/timeline.ts';
import type { Sql } from './database.ts';

/** Spans in order of time, before the monitor's first round. */
export async function insertSpans(
  sql: Pick<Sql, 'rows'> | Queryable,
  monitor: string,
  spans: readonly (readonly [verdict: Verdict, fromMs: number, toMs: number])[],
): Promise<void> {
  const db = 'query' in sql ? sql : ({ query: sql.rows.bind(sql) } as unknown as Queryable);
  const changes = spans.flatMap(([state, fromMs, toMs]): MonitorChange[] => [
    { monitor, atMs: fromMs, state },
    { monitor, atMs: toMs, state: 'unwatched' },
  ]);
  await insertChanges(db, changes);
}

/** One monitor's next rounds. Each verdict stands until the next round, and for two intervals at most. */
export async function insertTimedRounds(
  db: Queryable,
  rounds: readonly StoredRound[],
  intervalMs: (round: StoredRound) => number = () => 30_000,
): Promise<void> {
  const [first] = rounds;
  if (first === undefined) return;
  await insertRounds(db, rounds);
  const starts = rounds.map(({ id }) => uuid7Time(id));
  await db.query('delete from timeline where monitor = $1 and at_ms >= $2', [
    first.monitor,
    starts[0],
  ]);
  const spans = rounds.map((round, i) => {
    const toMs = Math.min(starts[i + 1] ?? Infinity, starts[i]! + 2 * intervalMs(round));
    return [round.verdict, starts[i]!, toMs] as const;
  });
  await insertSpans(db, first.monitor, spans);
  await db.query(
    `insert into monitor_state (monitor, state, last_round_at, traced_at) values ($1, '{}', $2, $2)
     on conflict do nothing`,
    [first.monitor, new Date(starts[0]!)],
  );
}
