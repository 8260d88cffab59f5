/**
 * Opens each release's data (`data/VERSION`, made by record.mjs) with the current program: nothing is lost,
 * and evidence verifies.
 */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { createTestDatabase } from '@trustmonitor/testkit';
import { closedPort, freePort, isFree } from '@trustmonitor/testkit/targets';
import pg from 'pg';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { confirmedDate, isBefore, locateRecorded, readDump, VERSIONS } from './recorded.ts';

const run = promisify(execFile);
/** Fields that keep changing or depend on the stack's address. */
const LIVE = new Set([
  'attempts',
  'lastError',
  'shown',
  'indicators',
  'lastRoundAt',
  'lastUsedAt',
  'pingUrl',
  'verdict',
]);

/** Messages that still waited in their group when the release stopped. The upgraded server must send them. */
const OWED: Readonly<Record<string, string>> = {
  '/v1/incidents/01a2bda3-2e83-7a0f-9125-eb89463250a0': 'incident.resolved',
  '/v1/incidents/01a2d42d-3b52-75dd-bfa2-7cc775603dde': 'incident.resolved',
  '/v1/incidents/01a2d969-c476-7879-a18f-ccddb50c7cff': 'incident.resolved',
  '/v1/incidents/01a2e3e7-7784-7fa1-bc21-3c354f85a81b': 'alerts.grouped',
  '/v1/incidents/01a2fb09-5a01-7e09-a9c8-00fa1fab856c': 'alerts.grouped',
  '/v1/incidents/01a2fb0b-3ef2-7b72-9a59-a4d20a0480f6': 'incident.resolved',
};

interface Incident {
  readonly timeline: readonly object[];
}

interface Monitors {
  readonly data: readonly { readonly id: string }[];
}

/** The current demo has monitors that the release's demo lacked. */
function withoutNew(now: object, before: object): object {
  const known = (before as Monitors).data.map(({ id }) => id);
  return { ...now, data: (now as Monitors).data.filter(({ id }) => known.includes(id)) };
}

describe.each(VERSIONS)('the data of %s', async (version) => {
  const BUNDLE = locateRecorded(version, 'incident.bundle.json');
  /** The recorded monitors check this port. If it is taken, `up` moves the demo and edits its monitor. */
  const DEMO_PORT = Number(
    /port: (\d+)/.exec(await readFile(locateRecorded(version, 'monitors.yaml'), 'utf8'))?.[1],
  );
  const hook = `127.0.0.1:${await closedPort()}/`;
  /** The recorded channel's port may belong to somebody on this machine. */
  const withOwnHook = (recorded: Buffer | string) =>
    recorded.toString().replaceAll('127.0.0.1:9/', hook);
  const answers = JSON.parse(
    withOwnHook(await readFile(locateRecorded(version, 'answers.json'))),
    (key, value: unknown) => {
      // The API conceals a webhook's path. The plan of the recorded file shows that it is still stored.
      if (value === `http://${hook}ops`) return `http://${hook}***`;
      return LIVE.has(key) ? undefined : value;
    },
  ) as Record<string, object>;

  const { url: databaseUrl } = await createTestDatabase();
  const folder = await mkdtemp(join(tmpdir(), 'tm-released-'));
  const env = {
    PATH: process.env['PATH'] ?? '',
    DATABASE_URL: databaseUrl,
    TM_DATA_DIR: join(folder, 'stack'),
    // The recorded timelines show deliveries, which would rightly expire after 90 days.
    TM_RETENTION_DELIVERY_DAYS: '3650',
    TM_CACHE_DIR: resolve(import.meta.dirname, '../../.cache'),
    TM_HTTP_ADDR: `127.0.0.1:${await freePort()}`,
  };
  let stack: TestProcess;
  let api: ApiClient;

  beforeAll(async () => {
    await restore();
    await until('the port of the demo target', async () => (await isFree(DEMO_PORT)) || null);
    stack = new TestProcess('up', CLI, { ...env, ...confirmedDate() }, ['up']);
    await until('the stack to start', () => {
      if (!stack.isRunning) throw new Error(stack.log);
      return stack.log.includes('first verdict') || null;
    });
    const token = await readFile(join(env.TM_DATA_DIR, 'admin.token'), 'utf8');
    api = new ApiClient(`http://${env.TM_HTTP_ADDR}`, token.trim());
  });
  afterAll(async () => {
    await stack.end('SIGINT');
    await rm(folder, { recursive: true });
  });

  /** Restores the database dump and the data folder. */
  async function restore(): Promise<void> {
    const sql = withOwnHook(readDump(version));
    const client = new pg.Client(databaseUrl);
    await client.connect();
    // Strip psql meta-commands.
    await client.query(sql.replaceAll(/^\\.*$/gm, ''));
    await client.end();
    await run('tar', ['-xzf', locateRecorded(version, 'stack.tar.gz'), '-C', folder]);
    const monitors = withOwnHook(await readFile(locateRecorded(version, 'monitors.yaml')));
    // The upgrade step for files of releases that had this name for the section.
    await writeFile(
      join(folder, 'monitors.yaml'),
      monitors.replace(/^notifications:/m, 'channels:'),
    );
  }

  test.each(Object.entries(answers).filter(([path]) => !(path in OWED)))(
    'GET %s matches the recorded response',
    async (path, before) => {
      const { status, body } = await api.call<object>('GET', path);
      expect(status).toBe(200);
      expect(path === '/v1/monitors' ? withoutNew(body, before) : body).toMatchObject(before);
    },
  );

  test.each(Object.entries(OWED).filter(([path]) => path in answers))(
    'GET %s matches the recorded response, and gains the %s that was owed',
    async (path, message) => {
      const before = answers[path] as Incident;
      const now = await until('the owed message', async () => {
        const { body } = await api.call<Incident>('GET', path);
        return body.timeline.length === before.timeline.length ? null : body;
      });
      const { timeline, ...rest } = before;
      expect(now).toMatchObject(rest);
      expect(now.timeline).toHaveLength(timeline.length + 1);
      for (const entry of [...timeline, { type: 'notified', channel: 'ops', message }]) {
        expect(now.timeline).toContainEqual(expect.objectContaining(entry));
      }
    },
  );

  function command(...args: string[]) {
    onTestFailed(() => void process.stderr.write(stack.log));
    return run(process.execPath, [CLI, ...args], { env });
  }

  test('its evidence verifies, its log passes the audit, and its file plans no change', async () => {
    const root = ['--root', join(env.TM_DATA_DIR, 'root.json')];
    await command('verify', BUNDLE, ...root);
    expect((await command('log', 'audit', ...root)).stdout).toContain('PASSED');
    const { stdout, stderr } = await command('plan', join(folder, 'monitors.yaml'));
    expect(stderr).toMatch(/^Plan: \d+ unchanged/m);
    expect(stdout).not.toMatch(/create|update|delete|Not compared/);
  });

  // Later networks are strict from the start.
  if (!isBefore(version, '0.3.0')) return;

  test('goes over to the strict rules by one command, and its evidence goes on verifying', async () => {
    const [root, again] = [join(env.TM_DATA_DIR, 'root.json'), join(folder, 'again.json')];
    const { stderr } = await command('keys', 'strict');
    const fingerprint = (await command('keys', 'root', '--fingerprint')).stdout.trim();
    expect(stderr).toContain(fingerprint);
    expect((await api.call('GET', '/v1/keys/root')).body).toEqual(
      JSON.parse(await readFile(root, 'utf8')),
    );
    const saved = await command('verify', BUNDLE, '--root', root, '--print-statement');
    const { predicate } = JSON.parse(saved.stdout) as { predicate: { incident: string } };
    await writeFile(again, await api.evidence(predicate.incident));
    expect(await readFile(again, 'utf8')).toContain('"older":');
    for (const { stderr: said } of [saved, await command('verify', again, '--root', root)]) {
      expect(said).toContain('older evidence: it was logged before key ring');
    }
    expect((await command('keys', 'strict')).stderr).toContain('strict already');
  });
});
