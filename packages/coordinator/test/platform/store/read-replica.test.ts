/** Reads from a real streaming replica, while it is current, lagging, foreign and gone. */
import { execFileSync } from 'node:child_process';
import { chmod, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startPostgres } from '@trustmonitor/servers';
import { expect, onTestFinished, test } from 'vitest';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { ReadReplica } from '../../../src/platform/store/read-replica.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
const me = { id: 'me' };

async function startPair() {
  const folder = await mkdtemp(join(tmpdir(), 'tm-replica-'));
  await chmod(folder, 0o711);
  onTestFinished(() => rm(folder, { recursive: true }));
  const start = async (name: string, more: Record<string, string> = {}) => {
    const settings = { synchronous_commit: 'on', ...more };
    const server = await startPostgres({
      dataDirectory: join(folder, name),
      durability: 'none',
      settings,
      log: () => undefined,
    });
    const db = await openDatabase({ url: server.url });
    onTestFinished(() => db.close().then(() => server.stop()));
    return { ...server, db };
  };
  await (await start('primary')).stop();
  execFileSync('cp', ['-a', join(folder, 'primary'), join(folder, 'standby')]);
  await writeFile(join(folder, 'standby/data/standby.signal'), '', { mode: 0o666 });
  const primary = await start('primary');
  return {
    primary,
    standby: await start('standby', { primary_conninfo: primary.url, log_statement: 'all' }),
  };
}

test('a server that is not a standby is not used', async () => {
  const database = await openDatabase({ url: network.config.databaseUrl });
  const url = Object.assign(new URL(network.config.databaseUrl), { pathname: '/postgres' }).href;
  const replica = new ReadReplica(url, { database, me, clock: () => 0, log: network.log() });
  onTestFinished(() => replica.close().then(() => database.close()));
  await replica.check();
  const which = 'select current_database()';
  expect((await replica.query(which)).rows).toEqual((await database.query(which)).rows);
  expect(JSON.stringify(network.logs)).toContain('it is not a standby');
});

test(
  'the replica answers only while it is current, without the functions that Aurora lacks',
  { tags: 'scenario' },
  async () => {
    const { primary, standby } = await startPair();
    let nowMs = 0;
    await primary.db.query(`
    alter function pg_last_wal_replay_lsn rename to gone_1;
    alter function pg_current_wal_flush_lsn rename to gone_2;
    create table coordinator as select 'me' as id, 'host' as name;
    create table clock_anchor as select 'host' as coordinator, 0::bigint as at_ms`);
    const open = (url: string, id = me.id) => {
      const replica = new ReadReplica(url, {
        database: primary.db,
        me: { id },
        clock: () => nowMs,
        log: network.log(),
      });
      onTestFinished(() => replica.close());
      return async () => {
        await replica.check();
        return (await replica.query<{ used: boolean }>('select pg_is_in_recovery() as used'))
          .rows[0]?.used;
      };
    };
    const isUsed = open(standby.url);
    await expect.poll(isUsed).toBe(true);
    expect(await open(standby.url.replace(/postgres$/, 'template1'))()).toBe(false);
    expect(await open(standby.url, 'of another database')()).toBe(false);

    await standby.db.query('select pg_wal_replay_pause()');
    const state = async () =>
      (await standby.db.query('select pg_get_wal_replay_pause_state() as state')).rows;
    await expect.poll(state).toEqual([{ state: 'paused' }]);
    await primary.db.query('update clock_anchor set at_ms = 5000');
    nowMs += 9_000;
    expect(await isUsed()).toBe(true);
    nowMs += 2_000;
    expect(await isUsed()).toBe(false);
    await standby.db.query('select pg_wal_replay_resume()');
    await expect.poll(isUsed).toBe(true);
  },
);

test(
  'the API reads history from the replica and survives its loss',
  { tags: 'scenario' },
  async () => {
    const { primary, standby } = await startPair();
    // The test network writes its routing to its own database, which needs the schema.
    await network.stop(await network.start());
    network.logs.length = 0;
    await network.start({ databaseUrl: primary.url, replicaUrl: standby.url });
    onTestFinished(() => network.stop());
    await network.api.create('shop', { slo: { target: 99 } });
    await expect
      .poll(() => JSON.stringify(network.logs))
      .toContain('reading history from the replica');
    const reads = {
      '/v1/monitors/shop/history': 'rollup_hour',
      '/v1/monitors/shop/uptime?window=24h': 'verdict_hour',
      '/v1/uptime': 'timeline',
      '/v1/traffic/shop': 'traffic_step',
    };
    for (const [path, table] of Object.entries(reads)) {
      const before = (await readFile(standby.logFile, 'utf8')).length;
      await network.api.get(path);
      const statements = (await readFile(standby.logFile, 'utf8')).slice(before);
      expect([path, statements.includes(table), statements.includes('ERROR')]).toEqual([
        path,
        true,
        false,
      ]);
    }
    await standby.stop();
    for (const path of Object.keys(reads))
      expect((await network.api.call('GET', path)).status).toBe(200);
  },
);
