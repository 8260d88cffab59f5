/** PostgreSQL in production setups: behind PgBouncer, during a backup, and as a standby. */
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { openDatabase, type Database } from '../../../src/platform/store/database.ts';
import { onNetworkTime } from '../../../src/platform/store/network-time.ts';
import { RewindGuard } from '../../../src/platform/store/rewind-guard.ts';
import { ensurePartitions } from '../../../src/platform/store/partitions.ts';
import { Sql, testStore } from '../../support/database.ts';
import { startPgBouncer } from '../../support/pgbouncer.ts';

const store = await testStore();
const sql = new Sql(store.url);
afterAll(() => sql.close());

test(
  'sslmode=require accepts a provider’s certificate, even on an installed server',
  { tags: 'scenario' },
  async (context) => {
    const base = await startPgBouncer(store.url, { tls: 'require' });
    if (base === null) return context.skip('pgbouncer is not installed (Debian package pgbouncer)');
    onTestFinished(() => void vi.unstubAllEnvs());
    const open = async (url: string) => (await openDatabase({ url })).close().then(() => true);
    const untrusted = { hint: expect.stringContaining('sslrootcert=') as string };
    vi.stubEnv('NODE_EXTRA_CA_CERTS', '');
    await until('PgBouncer', () => open(`${base}?sslmode=require`));
    // An installed server always sets this for its broker.
    vi.stubEnv('NODE_EXTRA_CA_CERTS', 'broker-ca.pem');
    for (const query of ['?sslmode=require', '?sslmode=allow', ''])
      expect(await open(base + query)).toBe(true);
    await expect(open(`${base}?sslmode=verify-full`)).rejects.toMatchObject(untrusted);
  },
);

test(
  'behind PgBouncer in transaction mode, limits are set per transaction',
  { tags: 'scenario' },
  async (context) => {
    const url = await startPgBouncer(store.url);
    if (url === null) return context.skip('pgbouncer is not installed (Debian package pgbouncer)');
    const opened = await until('PgBouncer', () =>
      openDatabase({ url, statementTimeoutMs: 900 }).catch(() => null),
    );
    onTestFinished(() => opened.close());
    const limits = await opened.transaction(async (tx) => {
      const { rows } = await tx.query(
        "select current_setting('statement_timeout') as statement, current_setting('jit') as jit",
      );
      return rows;
    });
    expect(limits).toEqual([{ statement: '900ms', jit: 'off' }]);
    // The settings do not leak to other users of the session.
    const { rows } = await opened.query("select current_setting('statement_timeout') as statement");
    expect(rows).toEqual([{ statement: '0' }]);
  },
);

/** How many statements the session keeps after two runs of one that may be prepared. */
async function countPrepared(url: string): Promise<unknown> {
  const guard = new RewindGuard('me', null, () => undefined);
  const pool = await until('a connection', () => openDatabase({ url, guard, poolSize: 1 }));
  onTestFinished(() => pool.close());
  let nowMs = 0;
  const clock = () => (nowMs += 1_000);
  const dated = onNetworkTime(pool, { clock, settled: clock, isDatabaseOff: false });
  const text = 'select count(*)::int as count, $now from pg_prepared_statements';
  await dated.query(text, [], { isPrepared: true });
  return (await dated.query<{ count: number }>(text, [], { isPrepared: true })).rows[0]?.count;
}

test('a direct connection prepares a statement once, whatever the time', async () => {
  expect(await countPrepared(store.url)).toBe(1);
});

test('behind PgBouncer, nothing is prepared', { tags: 'scenario' }, async (context) => {
  const url = await startPgBouncer(store.url);
  if (url === null) return context.skip('pgbouncer is not installed (Debian package pgbouncer)');
  expect(await countPrepared(url)).toBe(0);
});

test('a backup’s locks delay only the creation of partitions', async () => {
  const inAMonth = Date.now() + 30 * 86_400_000;
  const release = await sql.lock('result_default', 'access share');
  let failed = 0;
  const counting: Database = {
    ...store.database,
    transaction: (work) =>
      store.database.transaction(work).catch((error: unknown) => {
        failed += 1;
        throw error;
      }),
  };
  expect(await ensurePartitions(counting, inAMonth)).toBe(9);
  // Writers wait behind each attempt.
  expect(failed).toBe(1);
  await release();
  expect(await ensurePartitions(store.database, inAMonth)).toBe(0);
});

test('a standby is reported, and the connection is replaced to reach the new primary', async () => {
  await sql.rows('create table written (n int)');
  const { pathname } = new URL(store.url);
  await sql.rows(`alter database "${pathname.slice(1)}" set default_transaction_read_only = on`);
  const database = await store.open({ poolSize: 1 });
  const write = () => database.transaction((tx) => tx.query('insert into written values (1)'));
  await expect(write()).rejects.toMatchObject({
    code: 'postgres.unavailable',
    hint: expect.stringContaining('read-only standby') as string,
  });
  const admin = 'set default_transaction_read_only = off; alter database';
  await sql.rows(`${admin} "${pathname.slice(1)}" reset default_transaction_read_only`);
  // Succeeds only on a new connection: the old one is still read-only.
  await write();
});
