/** Maintenance from the command line, and in monitors files. */
import { closedPort } from '@trustmonitor/testkit/targets';
import { expect, test } from 'vitest';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { loadMonitors } from '../../../../cli-base/src/monitors-file/load.ts';
import { fakeApi } from '../../support/fake-api.ts';
import { tm } from '../../support/harness.ts';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const CLOSED_PORT = await closedPort();

const WINDOW = {
  id: 'db',
  selector: { groups: ['shop'] },
  reason: 'upgrade',
  uptime: 'excluded',
  schedule: { type: 'once', from: '2026-12-01T01:00:00.000Z', until: '2026-12-01T03:00:00.000Z' },
  owner: null,
  state: 'planned',
  occurrences: [],
  nextAt: '2026-12-01T01:00:00.000Z',
  createdAt: '2026-01-31T12:00:00.000Z',
  spec: {
    id: 'db',
    selector: { groups: ['shop'] },
    reason: 'upgrade',
    from: '2026-12-01T01:00:00.000Z',
    until: '2026-12-01T03:00:00.000Z',
  },
};

test('windows are listed, added and ended', async () => {
  const { url, asked } = await fakeApi(({ method, url: path }) => {
    if (method === 'GET') return { body: { data: [WINDOW], nextCursor: null } };
    if (path.endsWith('/preview'))
      return { body: { dependents: [{ id: 'shop', name: 'Shop' }], ofOtherTeams: false } };
    return { body: method === 'DELETE' ? null : { ...WINDOW, state: 'over' }, path };
  });
  const env = { TM_URL: url, TM_TOKEN: 't' };
  const listed = await tm(['maintenance'], { env });
  expect(listed.stdout).toContain('db      planned  2026-12-01 01:00:00Z');
  const add = ['maintenance', 'add', 'db', '--reason', 'upgrade', '--label', 'team=shop'];
  const once = await tm([...add, '--from', '2026-12-01T01:00:00Z', '--for', '2h'], { env });
  expect(once.code).toBe(EXIT.ok);
  expect(once.stderr).toContain('also holds the pages of dependent monitors: Shop.');
  const cron = ['--cron', '0 3 * * 0', '--for', '1h', '--timezone', 'Europe/Berlin', '--counted'];
  expect((await tm([...add, ...cron], { env })).code).toBe(EXIT.ok);
  expect((await tm(['maintenance', 'end', 'db'], { env })).stderr).toContain('db has ended');
  expect(asked.map(({ method, url: path }) => `${method} ${path.split('?')[0]}`)).toEqual([
    'GET /v1/maintenance',
    'POST /v1/maintenance',
    'POST /v1/silences/preview',
    'POST /v1/maintenance',
    'POST /v1/silences/preview',
    'POST /v1/maintenance/db/end',
  ]);
  const about = { id: 'db', selector: { labels: { team: 'shop' } }, reason: 'upgrade' };
  expect([asked[1]?.body, asked[3]?.body]).toEqual([
    { ...about, from: '2026-12-01T01:00:00Z', until: '2026-12-01T03:00:00.000Z' },
    {
      ...about,
      cron: '0 3 * * 0',
      duration: '1h',
      timezone: 'Europe/Berlin',
      uptime: 'counted',
    },
  ]);
});

test('a window that matches no monitor is refused for now, and comes with a warning for later', async () => {
  const { from: startsAt, until: endsAt } = WINDOW.schedule;
  const id = '019c1406-1a00-7000-8000-000000000000';
  const occurrences = [
    { id, startsAt, endsAt, announcedAt: startsAt, monitors: 0, statements: ['0'.repeat(64)] },
  ];
  const { url, asked } = await fakeApi(() => ({ body: { ...WINDOW, occurrences } }));
  const args = 'maintenance add db --reason x --group shpo --for 1h'.split(' ');
  const env = { TM_URL: url, TM_TOKEN: 't' };
  const refused = await tm(args, { env });
  expect([refused.code, refused.stderr]).toEqual([
    EXIT.notFound,
    expect.stringContaining('group shpo'),
  ]);
  expect(asked.map((one) => one.url)).toEqual(['/v1/maintenance?dryRun=true']);
  const { stderr } = await tm([...args, '--from', '2099-01-01T00:00:00Z'], { env });
  expect(stderr).toContain('db matches no monitor');
});

test.each([
  ['without monitors', ['--for', '1h'], '--monitor must say which monitors to cover'],
  ['without an end', ['--all'], '--until must say when it ends'],
  ['with a label of no name', ['--label', 'shop', '--for', '1h'], '--label must say'],
  ['for no time', ['--all', '--for', '1s'], 'shorter than a minute'],
])('a window %s is refused', async (_, args, why) => {
  const refused = await tm(['maintenance', 'add', 'db', '--reason', 'x', ...args], {
    env: { TM_URL: `http://127.0.0.1:${CLOSED_PORT}`, TM_TOKEN: 't' },
  });
  expect([refused.code, refused.stderr]).toEqual([EXIT.usage, expect.stringContaining(why)]);
});

async function load(text: string) {
  const file = join(await mkdtemp(join(tmpdir(), 'tm-maintenance-')), 'm.yaml');
  await writeFile(file, `apiVersion: trustmonitor/v1\n${text}`);
  return loadMonitors(file, {});
}

test('a file has windows at the top, and inside of its monitors', async () => {
  const result = await load(`
maintenance:
  - id: db
    selector: { groups: [shop] }
    from: "2026-12-01T01:00:00Z"
    until: "2026-12-01T03:00:00+01:00"
    reason: upgrade
monitors:
  - name: Check Out
    url: https://shop.example/
    maintenance:
      - { cron: "0 3 * * 0", duration: 1h, timezone: UTC, reason: restart }
`);
  if (!result.ok) throw new Error(JSON.stringify(result.faults));
  const { monitors, maintenance } = result.loaded.body;
  expect(monitors).toEqual([{ name: 'Check Out', url: 'https://shop.example/' }]);
  expect(maintenance).toMatchObject([
    { id: 'db', selector: { groups: ['shop'] } },
    { id: 'check-out-m1', selector: { monitors: ['check-out'] }, cron: '0 3 * * 0' },
  ]);
});

test('errors are reported with their lines', async () => {
  const result = await load(`maintenance:
  - id: db
    selector: {}
    from: "2026-12-01T01:00:00Z"
    until: "2026-12-01T00:00:00Z"
    reason: upgrade
monitors:
  - name: A
    url: https://a.example/
    maintenance:
      - { cron: "0 3 * * 0", duration: soon, timezone: UTC, reason: restart }
`);
  const faults = result.ok ? [] : result.faults;
  expect(faults.map(({ line, field, what }) => `${line} ${field}: ${what}`)).toEqual([
    expect.stringMatching(/^6 maintenance\[0\]\.until: .*is not after from/),
    expect.stringMatching(/^12 monitors\[0\]\.maintenance\[0\]\.duration: .*is not a duration/),
  ]);
});
