/** Three coordinators as processes share rollups and packing, and one is killed in the middle of its part. */
// @module-tag scenario
// @module-tag soak
import { HOUR_MS, SHARD_COUNT, shardOf } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { openDatabase } from '../../packages/coordinator/src/platform/store/database.ts';
import {
  named,
  recordWrites,
  ROUNDS_OF_HOUR,
  writePastHour,
} from '../../packages/coordinator/test/support/past-hour.ts';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { startNetwork } from '../support/network.ts';

/** Passes are 20 s apart, and a lease lasts 10 s. */
const LIMIT_MS = 180_000;
const NAMES = ['first', 'second', 'held'];

const unused = [...NAMES];
const network = await startNetwork({
  members: [{ region: 'eu-west', group: 'eu' }],
  env: (_name, { DATABASE_URL: url }) =>
    url === undefined ? {} : { DATABASE_URL: named(url, unused.shift() ?? '') },
});
await network.startReplica();
const held = await network.startReplica();
const sql = new Sql(network.databaseUrl);
const database = await openDatabase({
  url: network.databaseUrl,
  idleInTransactionMs: 2 * LIMIT_MS,
});
afterAll(() => Promise.all([sql.close(), database.close()]));

const ids = Array.from({ length: 200 }, (_, i) => `past-${i}`);
const monitors = Array.from({ length: SHARD_COUNT }, (_, shard) =>
  ids.find((id) => shardOf(id) === shard)!,
).toSorted();

const written = async (what: string): Promise<string[]> =>
  (await sql.rows<{ monitor: string }>('select monitor from written where what = $1', [what]))
    .map(({ monitor }) => monitor)
    .toSorted();

test(
  'the hour of every shard is rolled up and packed exactly once',
  { timeout: 3 * LIMIT_MS },
  async () => {
    const owners = () => sql.rows('select distinct owner from shard where owner is not null');
    await until('all three to hold shards', async () => (await owners()).length === 3 || null);
    await recordWrites(sql);
    const hourMs = (Math.floor(Date.now() / HOUR_MS) - 5) * HOUR_MS;

    const release = await sql.hold('select pg_advisory_xact_lock(1)');
    try {
      await writePastHour(database, monitors, hourMs);
      const isWaiting = `locktype = 'advisory' and objid = 1 and objsubid = 1 and not granted
      and database = (select oid from pg_database where datname = current_database())`;
      await until(
        'one to be writing its hours',
        async () => (await sql.count('pg_locks', isWaiting)) > 0 || null,
      );
      await held.process.end('SIGKILL');
    } finally {
      await release();
    }
    await until(
      'every hour to be packed',
      async () => (await written('round_block')).length >= monitors.length || null,
    );

    expect(await written('rollup_hour')).toEqual(monitors);
    expect(await written('round_block')).toEqual(monitors);
    expect(await sql.count('rollup_hour', 'up = $1', [ROUNDS_OF_HOUR])).toBe(monitors.length);
    expect(await sql.count('written', "writer = 'held' and what = 'minute_sheet'")).toBeGreaterThan(
      0,
    );
    expect(await sql.count('written', "writer = 'held' and what <> 'minute_sheet'")).toBe(0);
  },
);
