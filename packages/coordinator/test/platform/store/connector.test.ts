/** New connections: after a change of password, among several hosts, and through a proxy that refuses parameters. */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { startFaultProxy } from '@trustmonitor/testkit/faults';
import { closedPort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { withSession } from '../../../src/platform/backups/session.ts';
import { openListener } from '../../../src/platform/leases/listener.ts';
import { listHosts } from '../../../src/platform/store/database-url.ts';
import { openDatabase, type DatabaseOptions } from '../../../src/platform/store/database.ts';
import { DatabaseSockets } from '../../../src/platform/store/sockets.ts';
import { Sql, testStore } from '../../support/database.ts';

const store = await testStore();
const sql = new Sql(store.url);
afterAll(() => sql.close());
const real = new URL(store.url);
const urlAt = (hosts: string, query = '') => store.url.replace(real.host, hosts) + query;

async function open(options: DatabaseOptions) {
  const database = await openDatabase({ ...options, poolSize: 1 });
  onTestFinished(() => database.close());
  return database;
}

const SSL_REQUEST = Buffer.from('0000000804d2162f', 'hex');

/** Passes on what `onStartup` makes of the startup message, or nothing. Returns its address. */
async function startRelay(onStartup: (message: Buffer, client: Socket) => Buffer | null) {
  const server = createServer((client) => {
    client.on('error', () => undefined);
    client.once('data', (message: Buffer) => {
      if (message.equals(SSL_REQUEST)) {
        client.end('N');
        return;
      }
      const passed = onStartup(message, client);
      if (passed === null) return;
      const upstream = connect(Number(real.port), real.hostname);
      upstream.on('error', () => client.destroy()).write(passed);
      client.pipe(upstream).pipe(client);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function withLength(...parts: Buffer[]): Buffer {
  const message = Buffer.concat([Buffer.alloc(4), ...parts]);
  message.writeInt32BE(message.length);
  return message;
}

/** Its sessions know its name, and are read-only unless it is the primary. */
const startHost = (name: string, primary: () => string) =>
  startRelay((message) => {
    const added = `test.host\0${name}\0default_transaction_read_only\0${primary() !== name}\0\0`;
    return withLength(message.subarray(4, -1), Buffer.from(added));
  });

test('a changed password is read from its file, without a failed statement', async () => {
  const role = `rotated_${randomBytes(6).toString('hex')}`;
  const folder = await mkdtemp(join(tmpdir(), 'tm-password-'));
  await sql.rows(`create role ${role} login password 'one'`);
  onTestFinished(async () => {
    await sql.rows(`drop role ${role}`);
    await rm(folder, { recursive: true });
  });
  const urlWith = (password: string) =>
    `postgres://${role}:${password}@${real.host}${real.pathname}`;
  const address = { url: urlWith('one'), urlFile: join(folder, 'url') };
  const database = await open(address);
  await sql.rows(`alter role ${role} password 'two'`);
  await expect(database.query('select pg_terminate_backend(pg_backend_pid())')).rejects.toThrow(
    'terminating',
  );
  await expect(database.query('select')).rejects.toThrow(
    /password authentication failed.*DATABASE_URL_FILE cannot be read again/,
  );
  await writeFile(address.urlFile, `${urlWith('two')}\n`);
  expect((await database.query('select')).rowCount).toBe(1);
  await (await openListener(address, () => undefined)).close();
});

test('of several hosts, the one that takes writes is used, also after a switchover', async () => {
  let primary = 'b';
  const [a, b] = [await startHost('a', () => primary), await startHost('b', () => primary)];
  const url = urlAt(
    `127.0.0.1:${await closedPort()},${a},${b}`,
    '?target_session_attrs=read-write',
  );
  const database = await open({ url });
  const which = "select current_setting('test.host') as host";
  expect((await database.query(which)).rows).toEqual([{ host: 'b' }]);
  expect((await withSession(url, (client) => client.query(which))).rows).toEqual([{ host: 'b' }]);

  primary = 'none';
  await database.query('set default_transaction_read_only = on');
  const write = () => database.transaction((tx) => tx.query('delete from listening'));
  await expect(write()).rejects.toThrow('read-only');
  await expect(write()).rejects.toThrow(`${a}: the session is not read-write; ${b}: the session`);
  primary = 'a';
  await write();
  expect((await database.query(which)).rows).toEqual([{ host: 'a' }]);
});

const WHICH = "select current_setting('test.host') as host";
const askOurs = (url: string) =>
  withSession(url, async (client) => (await client.query<{ host: string }>(WHICH)).rows[0]!.host);
const psql = async (...args: string[]) => (await promisify(execFile)('psql', args)).stdout.trim();

const startRefusing = (code: string) =>
  startRelay((_message, client) => {
    client.end(
      Buffer.concat([Buffer.from('E'), withLength(Buffer.from(`SFATAL\0C${code}\0MNo.\0\0`))]),
    );
    return null;
  });

/** The hosts, `target_session_attrs`, and the host that is chosen. */
const CHOICES = [
  ['dead,reader,writer', '', 'reader'],
  ['reader,writer', 'any', 'reader'],
  ['reader,writer', 'read-write', 'writer'],
  ['writer,reader', 'read-only', 'reader'],
  ['reader,writer', 'primary', 'reader'],
  ['reader,writer', 'standby', 'none'],
  ['dead,writer,reader', 'prefer-standby', 'writer'],
  ['starting,writer', '', 'writer'],
  ['refusing,writer', '', 'none'],
] as const;

async function listChosen(ask: (url: string) => Promise<string>) {
  const addresses: Record<string, string> = {
    dead: `127.0.0.1:${await closedPort()}`,
    reader: await startHost('reader', () => 'writer'),
    writer: await startHost('writer', () => 'writer'),
    starting: await startRefusing('57P03'),
    refusing: await startRefusing('28P01'),
  };
  const chosen = [];
  for (const [hosts, kind] of CHOICES) {
    const query = `?sslmode=disable${kind && `&target_session_attrs=${kind}`}`;
    const url = urlAt(
      hosts.replace(/\w+/g, (name) => addresses[name]!),
      query,
    );
    chosen.push([hosts, kind, await ask(url).catch(() => 'none')]);
  }
  return chosen;
}

test('a host is chosen by the rules of libpq', async () => {
  expect(await listChosen(askOurs)).toEqual(CHOICES);
});

test('psql chooses the same', { tags: 'scenario' }, async ({ skip }) => {
  await psql('--version').catch(() => skip('psql is not installed'));
  expect(await listChosen((url) => psql('-XAtc', WHICH, url))).toEqual(CHOICES);
});

test('load_balance_hosts=random uses every host', async () => {
  const hosts = [await startHost('a', () => 'a'), await startHost('b', () => 'b')];
  const url = urlAt(hosts.join(), '?load_balance_hosts=random');
  const seen = new Set<string>();
  await until('both hosts', async () => seen.add(await askOurs(url)).size === 2);
});

test('a host that never answers is given up after connect_timeout', async () => {
  const url = urlAt(`${await startRelay(() => null)},${real.host}`, '?connect_timeout=1');
  const database = await until('the second host', () => open({ url }));
  expect((await database.query('select')).rowCount).toBe(1);
});

async function startWay() {
  const way = await startFaultProxy({ host: real.hostname, port: Number(real.port) });
  onTestFinished(() => way.close());
  return way;
}

test('a further pool begins with the host that worked last', async () => {
  const dead = await startWay();
  dead.down();
  const address = {
    url: urlAt(`${dead.host}:${dead.port},${real.host}`),
    lastHost: { name: null },
  };
  await open(address);
  const tries = dead.refused;
  expect(tries).toBeGreaterThan(0);
  expect(await (await open(address)).findConnectionFault()).toBeNull();
  expect(dead.refused).toBe(tries);
});

test('destroyed sockets fail the statements that wait for a vanished server, and no others', async () => {
  const [way, sockets] = [await startWay(), new DatabaseSockets()];
  const [lost, well] = [
    await open({ url: way.through(store.url), sockets }),
    await open({ url: store.url, sockets }),
  ];
  const readPid = async () => (await well.query('select pg_backend_pid()')).rows;
  way.down('dropped');
  const waiting = lost.query('select');
  const destroySilent = sockets.watchSilence();
  const pid = await readPid();
  destroySilent();
  await expect(waiting).rejects.toThrow('has fallen silent');
  expect(await readPid()).toEqual(pid);

  const connecting = lost.query('select');
  await until('its attempt', () => way.refused);
  sockets.end('it reloads');
  await expect(connecting).rejects.toThrow('it reloads');
  await expect(well.query('select')).rejects.toThrow('it reloads');
});

test.each(['0A000', '08P01'])(
  'a proxy that refuses parameters with %s is used without them',
  async (code) => {
    const proxy = await startRelay((message, client) => {
      if (!message.includes('statement_timeout')) return message;
      const fields = Buffer.from(`SFATAL\0C${code}\0MAny words at all.\0\0`);
      client.end(Buffer.concat([Buffer.from('E'), withLength(fields)]));
      return null;
    });
    for (const hosts of [proxy, `127.0.0.1:${await closedPort()},${proxy}`]) {
      const database = await open({ url: urlAt(hosts), statementTimeoutMs: 21_000 });
      const { rows } = await database.transaction((tx) => tx.query('show statement_timeout'));
      expect(rows).toEqual([{ statement_timeout: '21s' }]);
    }
  },
);

test.each([
  [
    'u:p,@w@a:1,[::1]/db?sslmode=require',
    ['u:p,@w@a:1/db?sslmode=require', 'u:p,@w@[::1]:5432/db?sslmode=require'],
  ],
  ['u@/db?host=a,::1,/run&port=7', ['u@a:7/db', 'u@[::1]:7/db', 'u@%2Frun:7/db']],
  ['a,b/db?port=1,2', ['a:1/db', 'b:2/db']],
  ['u@/db?host=/run', ['u@/db?host=/run']],
])('the hosts of %s', (given, urls) => {
  const { hosts } = listHosts(`postgres://${given}`);
  expect(hosts.map(({ url }) => url)).toEqual(urls.map((url) => `postgres://${url}`));
});

test.each([
  ['u:secret/x@a/db', 'percent-encode'],
  ['u:secret@a:1,b:99999/db', 'invalid host or port'],
  ['u:secret@a,b/db?port=1,2,3', 'has 3 ports'],
  ['u:secret@a,b/db?target_session_attrs=master', 'write one of any, read-write'],
])('%s is refused by name, without its password', (given, words) => {
  expect(() => listHosts(`postgres://${given}`)).toThrow(
    new RegExp(`^(?!.*secret)DATABASE_URL.*${words}`),
  );
});
