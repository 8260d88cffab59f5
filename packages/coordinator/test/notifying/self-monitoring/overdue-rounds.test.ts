import { beforeEach, expect, test } from 'vitest';
import { OverdueRounds } from '../../../src/notifying/self-monitoring/notices/overdue-rounds.ts';
import type { Queryable } from '../../../src/platform/store/database.ts';
import { testStore } from '../../support/database.ts';
import { T0 } from '../../support/scheduled.ts';

const { database } = await testStore();

let statements = 0;
const counted: Queryable = {
  query(text, values) {
    statements += 1;
    return database.query(text, values);
  },
};

beforeEach(async () => {
  await database.query('update monitor set deleted_at = now()');
  statements = 0;
});

async function create(id: string, intervalMs: number, atMs: number): Promise<void> {
  await database.query('insert into monitor (id, revision, shard) values ($1, 1, 0)', [id]);
  await database.query(
    `insert into monitor_revision (monitor, revision, definition, check_digest, created_at)
     values ($1, 1, $2, $3, $4)`,
    [id, { enabled: true, intervalMs }, Buffer.alloc(32), new Date(atMs)],
  );
}

/** Looks every second, and returns the seconds since `T0` of the first notice. */
async function firstNoticeAt(rounds: OverdueRounds): Promise<number | null> {
  for (let seconds = 0; seconds < 200; seconds += 1) {
    if ((await rounds.findNotices(T0 + seconds * 1_000)).length > 0) return seconds;
  }
  return null;
}

test('a monitor is reported as soon as it is overdue', async () => {
  await create('silent', 30_000, T0);
  expect(await firstNoticeAt(new OverdueRounds(counted))).toBe(91);
});

test('so is the quickest monitor that is created just after a count', async () => {
  const rounds = new OverdueRounds(counted);
  expect(await rounds.findNotices(T0)).toEqual([]);
  await create('quick', 1_000, T0);
  expect(await firstNoticeAt(rounds)).toBe(33);
});

test('while none is about to be overdue, monitors are read every half minute', async () => {
  await create('hourly', 3_600_000, T0);
  expect(await firstNoticeAt(new OverdueRounds(counted))).toBeNull();
  expect(statements).toBe(7);
});

test('a count from a clock that was ahead is not relied on', async () => {
  const rounds = new OverdueRounds(counted);
  expect(await rounds.findNotices(T0 + 3_600_000)).toEqual([]);
  await create('after-the-step', 1_000, T0);
  expect(await firstNoticeAt(rounds)).toBe(33);
});

test('the last rounds are read once for all monitors, even if the planner prefers loops', async () => {
  for (const id of ['one', 'two', 'three']) await create(id, 30_000, T0);
  const plan = await database.transaction(async (tx) => {
    await tx.query('set local enable_hashjoin = off; set local enable_mergejoin = off');
    await tx.query('set local enable_material = off');
    const lines: string[] = [];
    const explaining: Queryable = {
      async query(text, values) {
        const { rows } = await tx.query<{ 'QUERY PLAN': string }>(
          `explain analyze ${text}`,
          values,
        );
        lines.push(...rows.map((row) => row['QUERY PLAN']));
        return { rows: [], rowCount: 0 };
      },
    };
    await new OverdueRounds(explaining).findNotices(T0);
    return lines;
  });
  expect(plan.find((line) => line.includes('on monitor_state'))).toContain('loops=1)');
});
