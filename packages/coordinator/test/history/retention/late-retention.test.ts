/** Retention after a long downtime, and beside the creation of partitions. */
import { formatTimestamp, type UptimePredicate } from '@trustmonitor/protocol';
import { createTestDatabase } from '@trustmonitor/testkit';
import { pino } from 'pino';
import { afterAll, expect, test } from 'vitest';
import { PartitionManager } from '../../../src/history/retention/partition-manager.ts';
import { applyRetention } from '../../../src/history/retention/drop-expired.ts';
import {
  estimateSlaRetention,
  selectKeptFromMs,
} from '../../../src/history/retention/kept-results.ts';
import { rollUp, rollUpMinutes } from '../../../src/history/rollups/roll-up.ts';
import { FULL_SPEED } from '../../../src/platform/offload/task.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { DAY_MS, ensurePartitions } from '../../../src/platform/store/partitions.ts';
import { insertRounds } from '../../../src/platform/store/rounds/index.ts';
import { describeAuditable } from '../../../src/publishing/documents/report/auditable.ts';
import { selectSla, upsertSla } from '../../../src/publishing/reports/sla-table.ts';
import { Sql, template } from '../../support/database.ts';
import { insertMonitor, newId, roundRow } from '../../support/rows.ts';

const { url } = await createTestDatabase({ template });
const database = await openDatabase({ url });
const sql = new Sql(url);
afterAll(() => Promise.all([database.close(), sql.close()]));

const retention = { rawDays: 3, minuteDays: 2, hourDays: 180, deliveryDays: 90 };
const STOPPED = Date.UTC(2026, 5, 15, 9);

const insertRoundAt = (atMs: number) =>
  insertRounds(database, [roundRow({ id: newId(atMs), openedAtMs: atMs, closedAtMs: atMs + 10 })]);

async function startAt(nowMs: number): Promise<void> {
  const [clock, log] = [() => nowMs, pino({ level: 'silent' })];
  const manager = new PartitionManager({ database, clock, settled: clock, log, retention });
  await manager.start();
  await manager.stop();
}

test('the last hours before a long downtime are rolled up before they are dropped', async () => {
  await ensurePartitions(database, STOPPED);
  await insertRoundAt(STOPPED);
  await database.query(
    `insert into batch (digest, agent, seq, envelope, leaf_hashes, received_at)
     select sha256(seq::text::bytea), 'eu-1', seq, '{}', '', $1 from generate_series(1, 3) as seq`,
    [new Date(STOPPED)],
  );
  const clock = (): number => STOPPED + 20 * DAY_MS;
  const drop = async (): Promise<number> => {
    await startAt(clock());
    return sql.count('round');
  };
  expect(await drop()).toBe(1);
  expect(await sql.count('batch'), 'results that wait may be an incident’s evidence').toBe(3);
  await rollUp(database, retention, clock());
  expect(await sql.count('verdict_day', "at = '2026-06-15Z'")).toBe(1);
  expect(await drop()).toBe(0);
  expect(await sql.count('batch')).toBe(1);
});

test('partitions are created while others are dropped', async () => {
  for (let days = 30; days <= 50; days += 10) {
    const nowMs = STOPPED + days * DAY_MS;
    const both = [ensurePartitions(database, nowMs), applyRetention(database, retention, nowMs)];
    for (const outcome of await Promise.allSettled(both)) {
      // On a busy machine a lock may time out, which the next run makes up for.
      if (outcome.status === 'rejected') {
        expect(outcome.reason).toMatchObject({ cause: { code: '55P03' } });
      }
    }
  }
});

test('rounds without a partition, as after a long suspend, outlast any number of starts', async () => {
  const [wokeMs, nowMs] = [STOPPED + 100 * DAY_MS, STOPPED + 200 * DAY_MS];
  await insertRoundAt(wokeMs);
  await startAt(nowMs);
  await startAt(nowMs);
  await rollUp(database, retention, nowMs);
  expect(await sql.count('verdict_day', "at = '2026-09-23Z'")).toBe(1);
});

test('minutes wait for their hour after their rounds are dropped', async () => {
  const [stoppedMs, nowMs] = [STOPPED + 200 * DAY_MS, STOPPED + 300 * DAY_MS];
  await insertRoundAt(stoppedMs);
  await rollUpMinutes(database, retention, stoppedMs + 120_000, FULL_SPEED);
  await startAt(nowMs);
  await startAt(nowMs);
  expect(await sql.count('round')).toBe(0);
  await rollUp(database, retention, nowMs);
  expect(await sql.count('verdict_day', "at = '2027-01-01Z'")).toBe(1);
});

test('an SLA can keep the results of its month, and the report says until when', async () => {
  const [fromMs, toMs] = [Date.UTC(2028, 0), Date.UTC(2028, 1)];
  const report = { from: formatTimestamp(fromMs), to: formatTimestamp(toMs) } as UptimePredicate;
  const sayAt = (nowMs: number) =>
    describeAuditable({ database, retention, clock: () => nowMs }, [report]);
  const keep = (keepResults: boolean) =>
    upsertSla(database, 'billed', { credits: [], keepResults }, fromMs);
  await insertMonitor(database, 'billed', { interval: '1m', mode: 'rotate' });
  expect(await estimateSlaRetention(database, retention, { agents: 3, regions: 3 })).toEqual({
    defaultDays: 3,
    keptDays: 46,
    extraBytes: 43 * 1_440 * 1_790,
  });
  await keep(true);
  expect((await selectSla(database, 'billed'))?.definition).toEqual({
    credits: [],
    keepResults: true,
  });
  await startAt(fromMs);
  await startAt(toMs);
  expect(await sayAt(toMs)).toMatch(/^It can be audited .* until 15 February 2028\.$/);

  await keep(false);
  await startAt(toMs);
  expect(await selectKeptFromMs(database, 46, toMs)).toBe(toMs - DAY_MS);
  expect(await sayAt(toMs)).toMatch(/^The part from 31 January 2028 .* until 3 February 2028\.$/);
  expect(await sayAt(toMs + 3 * DAY_MS)).toMatch(/can no longer be audited/);
});
