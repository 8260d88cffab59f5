/** A log with expired batches shrinks and still returns the same data. */
import { TILE_WIDTH } from '@trustmonitor/evidence';
import type { Envelope } from '@trustmonitor/protocol';
import { afterAll, expect, test } from 'vitest';
import { appendToLog } from '../../../src/core/signing/log.ts';
import { QUIET_HEAD_EVERY_MS, isCheckpointDue } from '../../../src/history/evidence/log/pace.ts';
import { batchProofsFor, consistencyPath } from '../../../src/history/evidence/log/proofs.ts';
import { applyRetention, archiveLog } from '../../../src/history/retention/drop-expired.ts';
import { packDue } from '../../../src/history/rollups/pack-rounds.ts';
import {
  selectLogEntries,
  selectLogIndexes,
  selectTiles,
} from '../../../src/platform/store/log.ts';
import { DAY_MS } from '../../../src/platform/store/partitions.ts';
import { insertBatches } from '../../../src/platform/store/batches.ts';
import { Sql, testStore } from '../../support/database.ts';
import { insertLogEntries, batchOf, resultOf } from '../../support/rows.ts';

const KEEP = { rawDays: 14, minuteDays: 7, hourDays: 180, deliveryDays: 90 };
const SIZE = 2 * TILE_WIDTH + 9;
const RECORD = 7;

const { database, url } = await testStore();
const sql = new Sql(url);
afterAll(() => sql.close());

const batches = Array.from({ length: SIZE }, () => batchOf(resultOf()).batch);
const digests = batches.map(({ digest }) => digest);

/** Runs in a transaction to bypass the caches. */
const answers = () =>
  database.transaction(async (tx) => {
    const tiles = await selectTiles(
      tx,
      [0, 1, 2, 3].map((index) => ({ level: 0, index, width: 1 })),
    );
    const entries = await selectLogEntries(tx, 3, 1_000);
    return {
      tiles: new Map([...tiles].map(([key, bytes]) => [key, hex(bytes)])),
      entries: entries.map((entry) => ({ ...entry, body: hex(entry.body) })),
      indexes: await selectLogIndexes(tx, digests),
      inclusion: await batchProofsFor(tx, 'eu-1', { from: SIZE, size: SIZE }, [digests[300]!]),
      consistency: (await consistencyPath(tx, 100, SIZE)).map(hex),
    };
  });
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

test('expired tiles are archived in order', async () => {
  await insertBatches(database, batches.toSpliced(RECORD, 1));
  const leaves = batches.map(({ digest, envelope }, i) => ({
    kind: i === RECORD ? ('record' as const) : ('batch' as const),
    digest,
    envelope: JSON.parse(envelope) as Envelope,
    publicKeys: [new Uint8Array(32)],
  }));
  await database.transaction((tx) => appendToLog(tx, leaves));
  const before = await answers();
  expect(before.entries).toHaveLength(SIZE - 3);
  await packDue(database, Date.now() + DAY_MS);
  await sql.rows("update log_leaves set received_at = now() - interval '20 days' where tile = 0");
  await applyRetention(database, KEEP, Date.now());

  await archiveLog(database);
  expect(await sql.count('log_entry')).toBe(SIZE - TILE_WIDTH + 1);
  expect(await answers()).toEqual(before);

  await applyRetention(database, KEEP, Date.now() + 20 * DAY_MS);
  await archiveLog(database);
  expect(await sql.count('log_entry')).toBe(SIZE - 2 * TILE_WIDTH + 1);
  expect(await sql.count('log_tile', 'level = 0')).toBe(0);
  expect(await answers()).toEqual(before);
});

test('a digest that only shares the mark of an archived one is not found', async () => {
  const twin = `${digests[0]!.slice(0, 16)}${'0'.repeat(32)}${digests[0]!.slice(48)}`;
  expect(await selectLogIndexes(database, [twin])).toEqual(new Map());
});

test('an archived batch that is sent again is not stored a second time', async () => {
  const stored = await sql.count('batch');
  const { batch } = batchOf(resultOf());
  expect(await insertBatches(database, [batches[0]!, batch, batches[400]!])).toEqual(
    new Set([batch.digest]),
  );
  expect(await sql.count('batch')).toBe(stored + 1);
});

test('batches share a checkpoint, and a record gets one at once', async () => {
  async function isDue(cosignedSize: number, size: number, elapsedMs = 0) {
    await database.query('update log_state set size = $1', [size]);
    return isCheckpointDue(database, cosignedSize, elapsedMs);
  }
  const body = new Uint8Array(1);
  await insertLogEntries(database, [
    { index: 50_000, kind: 'batch', digest: 'a'.repeat(64), body },
    { index: 50_001, kind: 'record', digest: 'b'.repeat(64), body },
  ]);
  expect(await isDue(50_000, 50_001)).toBe(false);
  expect(await isDue(50_000, 50_001, QUIET_HEAD_EVERY_MS)).toBe(true);
  expect(await isDue(50_000, 50_002)).toBe(true);
  expect(await isDue(50_002, 50_002, QUIET_HEAD_EVERY_MS)).toBe(false);
  expect(await isDue(50_002, 50_300)).toBe(true);
  expect(await isDue(2, 3)).toBe(true);
  expect(await isDue(50_002, 50_001)).toBe(true);
});
