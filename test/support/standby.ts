/** PostgreSQL as providers run it: a primary, a standby, and PgBouncer. All end with the running test. */
import { execFile, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  makeAuthority,
  makeCertificate,
  startPostgres,
  type RunningPostgres,
} from '@trustmonitor/servers';
import { startFaultProxy } from '@trustmonitor/testkit/faults';
import { freePort } from '@trustmonitor/testkit/targets';
import { onTestFinished } from 'vitest';

export const hasPooler = (): boolean => spawnSync('pgbouncer', ['--version']).status === 0;

/** The standby streams through `replication`. */
export async function startPair(folder: string, mode: 'synchronous' | 'asynchronous') {
  const start = async (name: string, settings = {}) => {
    const server = await startPostgres({
      dataDirectory: join(folder, name),
      settings: { fsync: 'off', ...settings },
      log: () => undefined,
    });
    onTestFinished(() => server.stop());
    return server;
  };
  await (await start('primary')).stop();
  await promisify(execFile)('cp', ['-a', join(folder, 'primary'), join(folder, 'standby')]);
  await writeFile(join(folder, 'standby/data/standby.signal'), '');
  const primary = await start('primary', {
    synchronous_standby_names: mode === 'synchronous' ? '*' : '',
  });
  const replication = await startFaultProxy({ host: '127.0.0.1', port: primary.port });
  onTestFinished(() => replication.close());
  const standby = await start('standby', { primary_conninfo: replication.through(primary.url) });
  return { primary, standby, replication };
}

/** In transaction mode, with TLS. Its clients stay connected when it is led to another server. */
export async function startPooler(folder: string) {
  const at = (name: string) => join(folder, name);
  const issuer = makeAuthority();
  const { certificate, key } = makeCertificate({ commonName: 'db', names: ['localhost'], issuer });
  await writeFile(at('ca.pem'), issuer.certificate);
  await writeFile(at('pooler.pem'), certificate + key);
  const port = await freePort();
  let child: ChildProcess | undefined;
  onTestFinished(() => void child?.kill('SIGKILL'));
  const leadTo = async (server: RunningPostgres): Promise<void> => {
    await writeFile(
      at('pooler.ini'),
      [
        '[databases]',
        `postgres = host=127.0.0.1 port=${server.port} user=postgres password=${new URL(server.url).password}`,
        '[pgbouncer]',
        `listen_addr = 127.0.0.1\nlisten_port = ${port}\nunix_socket_dir =`,
        'auth_type = any\npool_mode = transaction\nclient_tls_sslmode = require',
        `client_tls_cert_file = ${at('pooler.pem')}\nclient_tls_key_file = ${at('pooler.pem')}`,
      ].join('\n'),
    );
    child?.kill('SIGHUP');
    const user = process.getuid?.() === 0 ? ['--user', 'nobody'] : [];
    child ??= spawn('pgbouncer', [...user, at('pooler.ini')], { stdio: 'ignore' });
  };
  return { url: `postgresql://any@localhost:${port}/postgres`, leadTo };
}
