/** PgBouncer in transaction mode, which ends with the running test. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort, makeAuthority, makeCertificate } from '@trustmonitor/testkit/targets';
import { onTestFinished } from 'vitest';

/** Resolves with its URL, or null where PgBouncer is not installed. */
export async function startPgBouncer(
  url: string,
  { tls = 'disable', poolSize = 2 } = {},
): Promise<string | null> {
  const target = new URL(url);
  const folder = await mkdtemp(join(tmpdir(), 'tm-pgbouncer-'));
  // PgBouncer does not run as root, and must be able to read its settings.
  await chmod(folder, 0o755);
  const port = await freePort();
  const [host, own] = [target.hostname, target.port];
  const auth = `user=${target.username} password=${decodeURIComponent(target.password)}`;
  const pem = join(folder, 'server.pem');
  const { certificate, key } = makeCertificate({ commonName: 'db', issuer: makeAuthority() });
  await writeFile(pem, certificate + key, { mode: 0o644 });
  const settings = [
    '[databases]',
    `* = host=${host} port=${own} ${auth}`,
    '[pgbouncer]',
    `listen_addr = 127.0.0.1\nlisten_port = ${port}\nunix_socket_dir =`,
    `auth_type = any\npool_mode = transaction\ndefault_pool_size = ${poolSize}`,
    `client_tls_sslmode = ${tls}\nclient_tls_cert_file = ${pem}\nclient_tls_key_file = ${pem}`,
  ];
  await writeFile(join(folder, 'pgbouncer.ini'), settings.join('\n'), { mode: 0o644 });
  const isRoot = process.getuid?.() === 0;
  const child = spawn('pgbouncer', [join(folder, 'pgbouncer.ini')], {
    stdio: 'ignore',
    ...(isRoot ? { uid: 65_534, gid: 65_534 } : {}),
    cwd: '/',
  });
  const isThere = await once(child, 'spawn').then(
    () => true,
    () => false,
  );
  onTestFinished(async () => {
    if (isThere && child.exitCode === null) {
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
    await rm(folder, { recursive: true });
  });
  return isThere ? `postgresql://any@127.0.0.1:${port}${target.pathname}` : null;
}
