/** Fetching from hosted services, against servers that page as their API documents say. */
import { mkdir, truncate, writeFile } from 'node:fs/promises';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { scratchFolder, tm } from '../../support/harness.ts';

const url = 'https://shop.example/';
const IDS = Array.from({ length: 110 }, (_, i) => i + 1);
const pageOf = (page: number, size: number) => IDS.slice((page - 1) * size, page * size);

/** By path. The links name another host, to which no token may go. */
const LISTS: Readonly<
  Record<string, (query: URLSearchParams, headers: IncomingHttpHeaders) => unknown>
> = {
  '/v1/checks': (query, headers) =>
    headers['x-checkly-account'] === 'acme' &&
    pageOf(Number(query.get('page') ?? 1), Number(query.get('limit') ?? 10)).map((id) => ({
      id,
      name: `m${id}`,
      checkType: 'URL',
      groupId: 1,
      request: { url },
    })),
  '/v1/check-groups': () => [{ id: 1, name: 'Web' }],
  '/api/v2/monitors': (query) => {
    const page = Number(query.get('page') ?? 1);
    const link = (to: number) =>
      to < 1 || to > 3 ? null : `https://other.invalid/api/v2/monitors?page=${to}`;
    const data = pageOf(page, 50).map((id) => ({
      id,
      type: 'monitor',
      attributes: { url, monitor_group_id: 1 },
    }));
    return { data, pagination: { first: link(1), prev: link(page - 1), next: link(page + 1) } };
  },
  '/api/v2/monitor-groups': () => ({
    data: [{ id: 1, type: 'monitor_group', attributes: { name: 'Web' } }],
  }),
  '/v3/monitors': (query) => {
    const ids = IDS.filter((id) => id > Number(query.get('cursor'))).slice(0, 50);
    const nextLink =
      ids.at(-1) === IDS.length ? null : `https://other.invalid/v3/monitors?cursor=${ids.at(-1)}`;
    return { nextLink, data: ids.map((id) => ({ id, url, type: 'HTTP', groupId: 1 })) };
  },
  '/v3/monitor-groups': () => ({ data: [{ id: 1, name: 'Web' }] }),
};

/** Its second request is over the rate limit. */
async function startService(own: Readonly<Record<string, object | number>> = {}): Promise<string> {
  let requests = 0;
  const server = createServer(({ url: path = '', headers }, response) => {
    const { pathname, searchParams } = new URL(path, 'http://localhost');
    const answer = own[pathname];
    if (headers.authorization !== 'Bearer planted') response.writeHead(401).end();
    else if (++requests === 2) response.writeHead(429, { 'retry-after': '0' }).end();
    else if (typeof answer === 'number') response.writeHead(answer).end();
    else if (answer !== undefined) response.end(JSON.stringify(answer));
    else response.end(JSON.stringify(LISTS[pathname]?.(searchParams, headers) ?? { data: [] }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.each([
  ['checkly', { CHECKLY_API_KEY: 'planted', CHECKLY_ACCOUNT_ID: 'acme' }],
  ['better-stack', { BETTERUPTIME_API_TOKEN: 'planted' }],
  ['uptime-robot', { UPTIMEROBOT_API_KEY: 'planted' }],
])('%s: fetches every page, and the groups', async (tool, env) => {
  const args = ['import', tool, '--api-url', await startService(), '--json', '--strict'];
  const { code, stdout, stderr } = await tm(args, { env });
  expect(stderr).toContain('Imported 110 monitors');
  expect(code).toBe(EXIT.ok);
  expect(stdout.match(/"group": "Web"/g)).toHaveLength(110);
  expect(stdout + stderr).not.toContain('planted');
});

test('a missing or wrong token imports nothing', async () => {
  const args = ['import', 'uptime-robot', '--api-url', await startService()];
  expect((await tm(args)).stderr).toContain('UPTIMEROBOT_API_KEY is not set');
  const { code, stdout, stderr } = await tm(args, { env: { UPTIMEROBOT_API_KEY: 'wrong' } });
  expect([code === EXIT.ok, stdout]).toEqual([false, '']);
  expect(stderr).toMatch(/HTTP 401[^]*check UPTIMEROBOT_API_KEY/);
});

test('--strict fails on a missing page', async () => {
  const file = join(await scratchFolder(), 'page.json');
  await writeFile(file, JSON.stringify(LISTS['/v3/monitors']?.(new URLSearchParams(), {})));
  const { code, stderr } = await tm(['import', 'uptime-robot', file, '--strict']);
  expect(code).toBe(EXIT.failed);
  expect(stderr).toContain('The input is incomplete');
  expect(stderr).toContain('and 49 more (see --json): group_id was left out');
});

test.each(['gatus', 'uptime-kuma', 'list'])('%s refuses a file of 200 MB', async (tool) => {
  const file = join(await scratchFolder(), 'large');
  await writeFile(file, '');
  await truncate(file, 200_000_000);
  expect((await tm(['import', tool, file])).stderr).toContain('(limit import-bytes)');
});

const SCHEDULES = {
  data: [
    { id: '7', type: 'on_call_calendar', attributes: { name: null, team_name: 'Production' } },
    { id: '8', type: 'on_call_calendar', attributes: { name: 'Tier 2', slack_group_handle: 't2' } },
  ],
};
const ROTATION = {
  rotation_length: 2,
  rotation_interval: 'week',
  start_rotations_at: '2027-07-04T22:30:00.000Z',
  end_rotations_at: '2029-01-01T00:00:00.000Z',
  timezone: 'Europe/Prague',
  users: ['Ben@example.com', "o'hara@example.com"],
  working_hours: [{ day: 'monday', start_time: '09:00', end_time: '17:00' }],
};
const TIER_2 = {
  id: 'tier-2',
  name: 'Tier 2',
  timezone: 'Europe/Prague',
  people: ['ben@example.com', "o'hara@example.com"],
  start: '2027-07-05T00:30',
  every: '14d',
};

async function fetchBetterStack(own: Parameters<typeof startService>[0]) {
  const args = ['import', 'better-stack', '--api-url', await startService(own)];
  return tm(args, { env: { BETTERUPTIME_API_TOKEN: 'planted' } });
}

async function importSaved(responses: Readonly<Record<string, object>>) {
  // The folder's number is also a schedule's.
  const folder = join(await scratchFolder(), 'export-7');
  await mkdir(folder);
  for (const [name, response] of Object.entries(responses)) {
    await writeFile(join(folder, name), JSON.stringify(response));
  }
  return tm([
    'import',
    'better-stack',
    ...Object.keys(responses).map((name) => join(folder, name)),
  ]);
}

test('better-stack: fetches schedules as rotations, and says what to do first', async () => {
  const { code, stdout, stderr } = await fetchBetterStack({
    '/api/v2/on-calls': SCHEDULES,
    '/api/v2/on-calls/7/rotation': 404,
    '/api/v2/on-calls/8/rotation': ROTATION,
  });
  expect(code).toBe(EXIT.ok);
  expect(parse(stdout)).toMatchObject({ rotations: [TIER_2] });
  expect(stderr).toMatch(/schedule 7 "Production": was left out.*`ical`/);
  expect(stderr).toContain('working_hours was left out');
  expect(stderr).toContain('slack_group_handle was left out');
  expect(stderr).toContain("notify: ['rotation:tier-2']");
  expect(stderr).toContain('users add --role responder ben@example.com\n');
  expect(stderr).toContain(String.raw`-- 'o'\''hara@example.com'`);
});

test('better-stack: a token that may not read schedules still brings the monitors', async () => {
  const { stderr } = await fetchBetterStack({ '/api/v2/on-calls': 403 });
  expect(stderr).toMatch(/on-call schedules: were not read[^]*Imported 110 monitors/);
});

test('better-stack: saved rotations find their schedule, and give a valid file', async () => {
  const { stdout } = await importSaved({
    'on-calls.json': SCHEDULES,
    'rotation-8.json': ROTATION,
    'rotation-nights.json': {
      ...ROTATION,
      timezone: null,
      rotation_length: 8,
      rotation_interval: 'hour',
    },
  });
  const nights = { id: 'rotation-nights', timezone: 'UTC', start: '2027-07-04T22:30', every: '8h' };
  expect(parse(stdout)).toMatchObject({ rotations: [TIER_2, nights] });
  const file = join(await scratchFolder(), 'trustmonitor.yaml');
  await writeFile(file, stdout);
  expect(await tm(['validate', file])).toMatchObject({ code: EXIT.ok });
});

test.each([
  ['Prague', 'Europe/Prague'],
  ['Eastern Time (US & Canada)', 'America/New_York'],
  [null, 'UTC'],
])('better-stack: a rotation in the zone %s gets %s', async (written, timezone) => {
  const { stdout, stderr } = await importSaved({
    'rotation.json': { ...ROTATION, timezone: written },
  });
  expect(parse(stdout)).toMatchObject({ rotations: [{ timezone }] });
  expect(stderr.includes('hands over in UTC')).toBe(written === null);
});

test.each([
  [{ rotation_interval: 'hour' }, 'every'],
  [{ rotation_length: 5 }, 'every'],
  [{ timezone: 'Mars/Olympus' }, 'timezone'],
  [{ start_rotations_at: 'soon' }, 'start'],
  [{ users: [] }, 'people'],
])('better-stack: a rotation with %j is left out', async (change, field) => {
  const { stderr } = await importSaved({ 'rotation.json': { ...ROTATION, ...change } });
  expect(stderr).toMatch(new RegExp(`was left out: ${field} .*calendar feed`));
});
