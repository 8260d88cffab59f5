// `trustmonitor up` with three regions, on the quickened clock.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '@trustmonitor/testkit/until';
import { ROOT } from '../steps.mjs';

export async function startStack(folder, { ports }, clock) {
  const url = `http://127.0.0.1:${ports.api}`;
  const env = {
    ...process.env,
    ...clock.env,
    TM_DATA_DIR: join(folder, 'data'),
    TM_CACHE_DIR: join(ROOT, '.cache'),
    TM_HTTP_ADDR: new URL(url).host,
    TM_RDAP_BOOTSTRAP_URL: 'off',
    NODE_OPTIONS: `--import=${new URL('agent-hook.mjs', import.meta.url).href}`,
    // All checks come at once after a jump, on a machine that may be busy.
    TM_LOOP_DELAY_LIMIT_MS: '10000',
  };
  // With a file, `up` starts the demo's regions without its monitors.
  const file = join(folder, 'channels.yaml');
  const mail = { type: 'email', host: '127.0.0.1', port: ports.mail, security: 'none' };
  const channels = [
    { id: 'ops-mail', ...mail, from: 'alerts@acme.example', to: ['ops@acme.example'] },
  ];
  await writeFile(file, JSON.stringify({ apiVersion: 'trustmonitor/v1', channels }));
  // Not the bundle, in which no module can be replaced.
  const args = [join(ROOT, 'packages/cli/src/main.ts'), 'up', '--monitors', file];
  const child = spawn(process.execPath, args, { env });
  const ended = once(child, 'exit');
  let log = '';
  for (const output of [child.stdout, child.stderr]) output.on('data', (text) => (log += text));
  const stop = async () => {
    child.kill('SIGINT');
    await ended;
  };
  const isRunning = () => log.includes('TrustMonitor is running');
  await until('the stack', () => isRunning() || child.exitCode !== null, 300_000).catch(stop);
  if (!isRunning()) throw new Error(`the stack did not start:\n${log}`);
  const token = (await readFile(join(env.TM_DATA_DIR, 'admin.token'), 'utf8')).trim();
  return { url, stop, call: clientOf(url, { authorization: `Bearer ${token}` }) };
}

/** Calls the API. Resolves to the answer's body, and for a sign-in to a client with that session. */
function clientOf(url, credentials) {
  return async (method, path, body) => {
    const response = await fetch(url + path, {
      method,
      headers: {
        ...credentials,
        'x-trustmonitor-console': '1',
        ...(body && { 'content-type': 'application/json' }),
      },
      ...(body && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    const cookie = response.headers.getSetCookie().map((one) => one.split(';')[0]);
    if (cookie.length > 0) return clientOf(url, { cookie: cookie.join('; ') });
    return text === '' ? null : JSON.parse(text);
  };
}
