/** Real PostgreSQL and MariaDB: healthy, frozen, starting, with a wrong password, and over TLS. */
// @module-tag scenario
import { appendFileSync, chmodSync, chownSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { startPostgres } from '@trustmonitor/servers';
import { expect, onTestFinished, test } from 'vitest';
import {
  CA,
  IDENTITY,
  LOGIN,
  needs,
  openServers,
  startMariadb,
  WRONG_LOGIN,
} from '../support/real-services.ts';
import { whileFrozen } from '../support/servers.ts';
import { ask, expectDownWhileFrozen, expectTls, SHORTLY, soon } from '../support/ask-service.ts';

test('PostgreSQL', async () => {
  const { servers } = openServers();
  chmodSync(servers.folder, 0o755);
  const options = { dataDirectory: join(servers.folder, 'pg'), log: () => undefined };
  const server = await startPostgres(options);
  onTestFinished(() => server.stop());
  const { url, pid, port } = server;
  const query = (text: string, ...assertions: string[]) =>
    ask(url, { postgres: { query: text }, assertions });
  const put = (name: string, text: string): void => {
    const data = join(options.dataDirectory, 'data');
    const { uid, gid } = statSync(data);
    appendFileSync(join(data, name), text, { mode: 0o600 });
    chownSync(join(data, name), uid, gid);
  };

  expect(await ask(url)).toBe('up');
  const values = ['body == "2.50"', 'json($.value) == 2.5', 'json($.rows[1].ok) == false'];
  const rows =
    "select * from (values (2.50, true, '\\'), (3, false, ''))\n as t (total, ok, slash)";
  expect(
    await query(rows, ...values, 'json($.count) == 2', 'json($.rows[0].slash) == "\\\\"'),
  ).toBe('up');
  expect(await query('select 7', 'json($.value) < 5')).toMatch(/^down assertion_failed: .* was 7$/);
  expect(await query('create table t ()')).toMatch(/^down service_error: .*read-only transaction/);
  expect(await query('commit; create table t ()')).toMatch(/^down .*multiple commands/);
  expect(await query("select repeat('x', 2000000)")).toMatch(/^down body_too_large/);
  expect(await ask(`postgres://postgres:wrong@127.0.0.1:${port}`)).toMatch(
    /^down login_refused: password authentication failed/,
  );
  expect(await ask(`postgres://127.0.0.1:${port}`)).toMatch(/^down login_refused: .*none is given/);
  await expectDownWhileFrozen({ frozen: (work) => whileFrozen(pid, work) }, url);

  const secure = `${url}?sslmode=verify-full`;
  expect(await ask(secure)).toMatch(/^down tls_handshake: .*does not offer TLS/);
  put('server.crt', IDENTITY.certificate);
  put('server.key', IDENTITY.key);
  put('postgresql.auto.conf', 'ssl = on\n');
  process.kill(pid, 'SIGHUP');
  await soon(`${url}?sslmode=require`).toBe('up');
  await expectTls(secure, { postgres: { tls: { ca: CA } } });
  expect(await ask(url, { assertions: ['tls.version >= "1.2"'] })).toBe('up');

  // A standby without `hot_standby` stays in recovery. Promoting it lets the start end.
  await server.stop();
  put('standby.signal', '');
  const starting = startPostgres({ ...options, port, settings: { hot_standby: 'off' } });
  try {
    await soon(url).toMatch(
      /^down service_error: the database system is (?:starting|not accepting)/,
    );
  } finally {
    put('promote', '');
    const postmaster = Number.parseInt(servers.read('pg/data/postmaster.pid'), 10);
    await soon(url).toMatch(/^up|not accepting/);
    process.kill(postmaster, 'SIGUSR1');
    await (await starting).stop();
  }
});

needs('mariadbd')('MariaDB', async () => {
  const { service, port } = await startMariadb('do sleep(3);');
  const at = (login: string) => `mysql://${login}@127.0.0.1:${port}/shop-prod`;
  const url = at(LOGIN);
  const query = (text: string, ...assertions: string[]) =>
    ask(url, { mysql: { query: text }, assertions });

  await soon(url, {}, SHORTLY).toMatch(/^down read_timeout/);
  await soon(url).toBe('up');
  const values = ['body == "2.50"', 'json($.value) == 2.5', 'json($.rows[0].state) == "new"'];
  expect(await query('select total, state from orders', ...values)).toBe('up');
  expect(await query('select null', 'body == ""', 'json($.value) == null')).toBe('up');
  for (const writing of ['delete from orders', 'drop table orders']) {
    expect(await query(writing)).toMatch(/^down service_error: .*READ ONLY/);
  }
  expect(await query('select 1; select 2')).toMatch(/^down service_error: .*syntax/);
  expect(await query("select repeat('x', 2000000)")).toMatch(/^down body_too_large/);
  expect(await ask(at(WRONG_LOGIN))).toMatch(/^down login_refused: Access denied for user/);
  await expectDownWhileFrozen(service, url);
  await expectTls(`${url}?ssl-mode=VERIFY_IDENTITY`, { mysql: { tls: { ca: CA } } });
  const cipher = { query: "show status like 'Ssl_version'" };
  const isPlain = ['json($.rows[0].Value) == ""'];
  expect(await ask(`${url}?ssl-mode=DISABLED`, { mysql: cipher, assertions: isPlain })).toBe('up');
  expect(await ask(url, { mysql: cipher, assertions: isPlain })).toMatch(
    /was another value, which is not quoted$/,
  );
});
