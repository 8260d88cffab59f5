import { expect, test } from 'vitest';
import { completeMonitor } from '@trustmonitor/protocol';
import { monitor, page, tmWith, type Asked } from '../../support/fake-api.ts';

const ROUND = {
  id: '01900000-0000-7000-8000-000000000001',
  monitor: 'shop',
  revision: 1,
  traceId: 'ab'.repeat(16),
  traceUrl: null,
  openedAt: '2026-01-31T12:00:00.000Z',
  closedAt: '2026-01-31T12:00:01.000Z',
  verdict: 'up',
  required: 2,
  members: [{ region: 'eu-west', group: 'a' }],
  votes: [
    {
      region: 'eu-west',
      agent: 'eu-west-1',
      vote: 'up',
      slow: false,
      warnings: [{ code: 'address_failed', detail: '192.0.2.9: refused' }],
    },
  ],
};

const WITHOUT = { ...ROUND.votes[0], region: 'us-east', warnings: [] };

const byVerdict = (up: number, down: number) => ({ up, degraded: 0, partial: 0, down, unknown: 0 });
const MEASURED = {
  rounds: byVerdict(179, 1),
  timeMs: byVerdict(10_740_000, 60_000),
  measuredMs: 10_800_000,
  unknownShare: 0.875,
  uptime: 179 / 180,
  latency: null,
};

/** The answers that `monitors show` asks for. Only the last 30 days were measured. */
const showing =
  (shown: { id: string }, rounds: object[]) =>
  ({ url }: Asked) => {
    if (url.includes('/rounds')) return { body: { data: rounds, nextCursor: null } };
    const window = /\/uptime\?window=(\w+)/.exec(url)?.[1];
    if (window === undefined) return { body: shown };
    const period = { window, from: ROUND.openedAt, to: ROUND.openedAt };
    const quorum = window === '30d' ? MEASURED : null;
    return { body: { monitor: shown.id, ...period, quorum, regions: {} } };
  };

test('one monitor is shown with its uptime, its last check and its warnings', async () => {
  const answer = showing(monitor('shop'), [{ ...ROUND, votes: [...ROUND.votes, WITHOUT] }]);
  const { stdout, code } = await tmWith(['monitors', 'show', 'shop'], answer);
  expect(code).toBe(0);
  expect(stdout).toContain('Target      https://shop.example/\nVerdict     up\n');
  expect(stdout).toMatch(
    /\nUptime +not measured in the last 24 hours\n +99\.444 % in the last 30 days \(3 h measured\)\n/,
  );
  expect(stdout).toMatch(
    /\neu-west {2}up\n {9}warning address_failed: 192\.0\.2\.9: refused\nus-east {2}up\n$/,
  );
  const asJson = await tmWith(['monitors', 'show', 'shop', '--json'], answer);
  expect(JSON.parse(asJson.stdout)).toMatchObject({ id: 'shop', lastRound: { id: ROUND.id } });
});

test('check waits for the first round after its request, and fails if that does', async () => {
  const requestedAt = '2026-01-31T12:00:05.000Z';
  const requested = { ...ROUND, openedAt: requestedAt, verdict: 'down' };
  const confirming = { ...ROUND, openedAt: '2026-01-31T12:00:06.000Z' };
  const polls = [[ROUND], [confirming, requested, ROUND]];
  const { stdout, code } = await tmWith(['monitors', 'check', 'shop'], ({ method, url }) => {
    if (method === 'POST') return { status: 202, body: { requestedAt } };
    if (url.includes('/rounds')) return { body: { data: polls.shift(), nextCursor: null } };
    return { body: monitor('shop') };
  });
  expect([code, stdout]).toEqual([1, expect.stringMatching(/^This check +down\n/)]);
});

test('a heartbeat is shown with its ping URL', async () => {
  const pingUrl = 'https://monitor.example/ping/job/token';
  const answer = showing(monitor('job', { pingUrl }), []);
  const { stdout } = await tmWith(['monitors', 'show', 'job'], answer);
  expect(stdout).toContain(`\nPing URL    ${pingUrl}\n`);
});

test('neither a heartbeat nor a single location speaks of regions', async () => {
  const { check } = completeMonitor(
    { name: 'job', type: 'heartbeat', heartbeat: { period: '1h' } },
    {},
  );
  const data = [
    monitor('job', { check, unconfirmed: true }),
    monitor('shop', { unconfirmed: true }),
  ];
  const { stdout } = await tmWith(['monitors'], () => ({ body: { data, nextCursor: null } }));
  expect(stdout).toMatch(/\njob +up +its pings .*\nshop +up +one location /);
});

test('rounds shows the response time of each vote', async () => {
  const check = {
    round: ROUND.id,
    at: ROUND.openedAt,
    region: 'eu-west',
    agent: 'eu-west-1',
    result: 'up',
    status: 200,
    address: null,
    latencyUs: 12_300,
    phases: null,
    reason: null,
  };
  const { stdout } = await tmWith(['rounds', 'shop'], ({ url }) => {
    if (url.includes('/rounds')) return page(ROUND);
    return url.includes('/results') ? page(check) : page();
  });
  expect(stdout).toMatch(/up +up 12\.3ms /);
});
