// Records the previous release: its data, which every later version must open, and its documented surface.
//
//     DATABASE_URL=postgres://... node test/released/record.mjs
//
// Use an empty database on the oldest PostgreSQL that must read the dump. Requires `pg_dump` and `psql`.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { Decrypter } from 'age-encryption';
import { SPELLED_MONITORS } from '../../packages/protocol/test/support/spelled-monitors.ts';
import { installPreviousRelease, PREVIOUS } from '../../scripts/judges/releases.mjs';
import { readApiShapes } from './api-shapes.ts';
import { listDocumentedNames } from './names.ts';

const LIMIT_MS = 600_000;
const databaseUrl = process.env.DATABASE_URL;
const checkout = await installPreviousRelease();
const cli = join(checkout, 'bin/trustmonitor.js');
const out = join(import.meta.dirname, 'data', PREVIOUS);
mkdirSync(out, { recursive: true });
const folder = mkdtempSync(join(tmpdir(), 'tm-record-'));
const data = join(folder, 'stack');
const port = 18_443;
const env = {
  ...process.env,
  TM_DATA_DIR: data,
  TM_RDAP_BOOTSTRAP_URL: 'off',
  TM_HTTP_ADDR: `127.0.0.1:${port}`,
};

const run = (...args) => execFileSync(process.execPath, [cli, ...args], { env, encoding: 'utf8' });

async function call(method, path, body) {
  const token = readFileSync(join(data, 'admin.token'), 'utf8').trim();
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const request = { method, headers, body: body && JSON.stringify(body) };
  const answer = await fetch(`http://127.0.0.1:${port}${path}`, request);
  const text = await answer.text();
  if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`);
  return text === '' ? null : JSON.parse(text);
}

async function until(what, look) {
  const end = Date.now() + LIMIT_MS;
  while (Date.now() < end) {
    const found = await look().catch(() => undefined);
    if (found) return found;
    await pause(500);
  }
  throw new Error(`${what}: not in ${LIMIT_MS} ms`);
}

/** Creates one resource of each kind. */
async function furnish() {
  const { url } = JSON.parse(run('demo', 'status', '--json'));
  const monitors = `apiVersion: trustmonitor/v1
owner: acme/shop
regions: { everywhere: ['*'] }
defaults: { interval: 10s, regions: [everywhere] }
channels:
  - { id: ops, type: webhook, url: 'http://127.0.0.1:9/ops', secrets: ['whsec_${'C'.repeat(40)}'] }
routing: { notify: [ops] }
monitors:
  - name: Checkout
    url: ${url}
    labels: { team: shop }
    http: { headers: { authorization: { secret: 'Bearer kept' } } }
    slo: { target: 99.9, window: 30d }
  - { name: Port, type: tcp, host: 127.0.0.1, port: ${new URL(url).port}, dependsOn: [checkout] }
  - { name: Nightly backup, type: heartbeat, heartbeat: { period: 1d, grace: 30m } }
`;
  writeFileSync(join(out, 'monitors.yaml'), monitors);
  run('apply', join(out, 'monitors.yaml'));
  const far = '2999-01-01T00:00:00.000Z';
  await call('POST', '/v1/silences', {
    match: { monitors: ['nightly-backup'] },
    until: far,
    reason: 'known',
  });
  await call('POST', '/v1/deployments', { service: 'shop', version: '1.0' });
  await call('POST', '/v1/tokens', { name: 'reader', scopes: ['read'] });
  await call('PUT', '/v1/status-pages/shop', {
    id: 'shop',
    title: 'Shop',
    groups: [{ name: 'Web', select: { monitors: ['checkout'] } }],
  });
  await call('PUT', '/v1/slos/web', {
    id: 'web',
    name: 'Web',
    selector: { labels: { team: 'shop' } },
    target: 99,
    window: '30d',
  });
}

async function incident() {
  run('demo', 'break');
  const found = await until('an incident', async () => {
    const { data: open } = await call('GET', '/v1/incidents');
    return open.length >= 2 ? open : null;
  });
  await call('POST', `/v1/incidents/${found[0].id}/notes`, { note: 'We look into it.' });
  await call('POST', `/v1/incidents/${found[0].id}/ack`, {});
  run('demo', 'restore');
  const isOver = async () =>
    (await call('GET', '/v1/incidents')).data.every(({ resolvedAt }) => resolvedAt !== null);
  await until('its end', isOver);
  return found.map(({ id }) => id);
}

/** API responses for resources that change only when edited. */
async function answers(incidents) {
  const paths = [
    ...['monitors', 'channels', 'routing', 'silences', 'slos', 'status-pages', 'tokens'],
    ...['deployments', 'keys/root', 'monitors/checkout', 'monitors/checkout/revisions'],
    ...incidents.map((id) => `incidents/${id}`),
  ];
  const all = {};
  for (const path of paths) all[`/v1/${path}`] = await call('GET', `/v1/${path}`);
  return all;
}

async function recordSurface() {
  const write = (name, text) =>
    writeFileSync(join(import.meta.dirname, 'surface', name), `${text}\n`);
  write('api.json', JSON.stringify(readApiShapes(await call('GET', '/openapi.json'))));
  write('names.txt', (await listDocumentedNames(checkout)).join('\n'));
}

/** Each type and spelling of a check, as the release signs it. */
async function recordDefinitions() {
  const protocol = await import(pathToFileURL(join(checkout, 'packages/protocol/dist/index.js')));
  const lines = Object.values(SPELLED_MONITORS)
    .flat()
    .map((spelled) => {
      const input = { name: 'Shop', ...spelled };
      const { check } = protocol.completeMonitor(protocol.monitorInputParser.parse(input), {});
      return `${JSON.stringify({ input, check })}\n`;
    });
  writeFileSync(join(out, 'definitions.jsonl'), lines.join(''));
}

/**
 * A test cannot edit a backup, so its channel is moved to port 0, on which nobody can listen. The archive is kept without its
 * encryption, because it then compresses to a sixth.
 */
async function recordBackup(sql) {
  const input = `drop schema public cascade; create schema public;\n${sql.toString().replaceAll('127.0.0.1:9/', '127.0.0.1:0/')}`;
  execFileSync('psql', ['--set=ON_ERROR_STOP=1', databaseUrl], { input });
  run('server', 'backup', join(folder, 'backup.age'), '--data', data);
  const decrypter = new Decrypter();
  decrypter.addIdentity(/^AGE-.*/m.exec(readFileSync(join(data, 'backup.key'), 'utf8'))[0]);
  const archive = await decrypter.decrypt(readFileSync(join(folder, 'backup.age')));
  writeFileSync(join(out, 'backup.tar.gz'), gzipSync(archive, { level: 9 }));
}

await recordDefinitions();
const stack = spawn(process.execPath, [cli, 'up'], { env, stdio: 'inherit' });
const ended = once(stack, 'exit');
try {
  await until('the first verdict', async () => await call('GET', '/v1/monitors/demo-shop'));
  await recordSurface();
  await furnish();
  const ids = await incident();
  // Cosigned by the agents, so that the bundle is complete.
  const bundle = join(out, 'incident.bundle.json');
  await until('evidence', async () => run('evidence', ids[0], '--output', bundle) !== null);
  writeFileSync(join(out, 'answers.json'), JSON.stringify(await answers(ids)));
} finally {
  stack.kill('SIGINT');
  await ended;
}
const sql = execFileSync(
  'pg_dump',
  ['--no-owner', '--no-privileges', '--inserts', '--rows-per-insert=100', databaseUrl],
  { maxBuffer: 2 ** 30 },
);
writeFileSync(join(out, 'database.sql.gz'), gzipSync(sql, { level: 9 }));
execFileSync('tar', [
  '-czf',
  join(out, 'stack.tar.gz'),
  '--exclude=logs',
  '--exclude=backups',
  '-C',
  folder,
  'stack',
]);
await recordBackup(sql);
rmSync(folder, { recursive: true });
