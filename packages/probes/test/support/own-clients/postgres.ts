import { chmodSync, chownSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startPostgres } from '@trustmonitor/servers';
import { closedPort, freePort, makeCertificate } from '@trustmonitor/testkit/targets';
import { onTestFinished } from 'vitest';
import { openServers, PASSWORD } from '../real-services.ts';
import { administer, latencyRow, row, type Pair, type Subject } from './row.ts';

const psql = (url: string, query = 'select 1'): string => `psql -Xw '${url}' -c "${query}"`;
const at = (port: number | string, rest = 'postgres', user = 'app'): string =>
  `postgres://${user}:${PASSWORD}@127.0.0.1:${port}/${rest}`;
const pair = (url: string, query?: string): Pair => ({
  monitor: { url, ...(query !== undefined && { postgres: { query } }) },
  client: psql(url, query),
});

async function start() {
  const { servers } = openServers();
  chmodSync(servers.folder, 0o755);
  const options = { dataDirectory: join(servers.folder, 'pg'), log: () => undefined };
  let server = await startPostgres(options);
  onTestFinished(() => server.stop());
  const { port, url } = server;
  await administer(
    psql(
      url,
      ['app', 'plain'].map((user) => `create user ${user} password '${PASSWORD}';`).join(''),
    ),
  );
  const restartWith = async (files: Readonly<Record<string, string>>): Promise<void> => {
    await server.stop();
    const data = join(options.dataDirectory, 'data');
    const { uid, gid } = statSync(data);
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(join(data, name), text, { mode: 0o600 });
      chownSync(join(data, name), uid, gid);
    }
    server = await startPostgres({ ...options, port });
  };
  return { servers, port, restartWith };
}

export const POSTGRES_SUBJECTS: readonly Subject[] = [
  {
    name: 'PostgreSQL beside psql',
    type: 'postgres',
    programs: ['psql'],
    async rows() {
      const { servers, port, restartWith } = await start();
      const { certificate: ca, key } = makeCertificate({
        commonName: 'instance',
        names: ['other.test'],
      });
      const rules =
        'local all all trust\nhostssl all plain all reject\nhost all all all scram-sha-256\n';
      await restartWith({
        'server.crt': ca,
        'server.key': key,
        'postgresql.auto.conf': 'ssl = on\n',
        'pg_hba.conf': rules,
      });
      const writing = { ...pair(at(port)), fully: psql(at(port), 'create temporary table t ()') };
      await row('healthy', 'up', writing);
      await latencyRow(port, (one) => pair(at(one), 'select 2'));
      await row('admitted only without TLS', 'up', pair(at(port, 'postgres', 'plain')));
      await row(
        'the same, with TLS required',
        'down',
        pair(at(port, 'postgres?sslmode=require', 'plain')),
        { words: /pg_hba/ },
      );
      const verifying = (mode: string, trusted: string): Pair => ({
        monitor: { url: at(port, `postgres?sslmode=${mode}`), postgres: { tls: { ca: trusted } } },
        client: psql(
          at(port, `postgres?sslmode=${mode}&sslrootcert=${servers.write('root.pem', trusted)}`),
        ),
      });
      await row('verify-ca, another name', 'up', verifying('verify-ca', ca));
      await row('verify-full, another name', 'down', verifying('verify-full', ca), {
        words: /not for 127/,
      });
      await row('verify-ca, another CA', 'down', verifying('verify-ca', servers.read('ca.pem')), {
        words: /self-signed/,
      });
      const hosts = `${await closedPort()},127.0.0.1:${port}`;
      const cluster = (wanted: string) =>
        pair(at(hosts, `postgres?target_session_attrs=${wanted}`));
      await row('the second host takes writes', 'up', cluster('read-write'));
      await row('no host is a standby', 'down', cluster('standby'), {
        words: /ECONNREFUSED.*read-write primary/,
      });
      await restartWith({ 'postgresql.auto.conf': 'default_transaction_read_only = on\n' });
      await row('read-only', 'warns', writing, { words: /refuses writes/ });
      await restartWith({ 'standby.signal': '' });
      await row('a standby without its primary', 'warns', writing, { words: /no primary/ });
      await row('no host takes writes', 'down', cluster('read-write'), {
        words: /read-only standby/,
      });
    },
  },
  {
    name: 'PgBouncer beside psql',
    type: 'postgres',
    programs: ['psql', 'pgbouncer'],
    async rows() {
      const { servers, port: backend } = await start();
      const port = await freePort();
      const users = servers.write('users', `"app" "${PASSWORD}"\n`);
      chmodSync(users, 0o644);
      const config = `[databases]\npostgres = host=127.0.0.1 port=${backend}\nlost = host=127.0.0.1 port=${await closedPort()}
[pgbouncer]\nlisten_addr = 127.0.0.1\nlisten_port = ${port}\nunix_socket_dir =\nauth_type = scram-sha-256
auth_file = ${users}\nstats_users = app\npool_mode = statement\nclient_login_timeout = 2\n`;
      servers.start([
        'pgbouncer',
        ...(process.getuid?.() === 0 ? ['-u', 'nobody'] : []),
        servers.write('pgbouncer.ini', config),
      ]);
      const counting = pair(at(port), 'select 2; ');
      await row('statement mode', 'up', {
        ...counting,
        monitor: { ...counting.monitor, assertions: ['body == "2"'] },
      });
      await row(
        'a query that writes',
        'down',
        pair(at(port), 'create temporary table if not exists t ()'),
        { words: /read-only/, differs: ['up', 'A check never writes.'] },
      );
      await row('a semicolon in statement mode', 'abstain', pair(at(port), "select ';'"), {
        words: /without a semicolon/,
        differs: ['up', 'It could end the read-only transaction.'],
      });
      const pools = pair(at(port, 'pgbouncer'), 'SHOW POOLS');
      await row('its own database', 'up', pools);
      await row('the same without a query', 'up', {
        ...pools,
        monitor: { url: at(port, 'pgbouncer') },
      });
      await row('its server is gone', 'down', pair(at(port, 'lost'), 'select 2'));
    },
  },
];
