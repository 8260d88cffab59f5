import { expect, test } from 'vitest';
import { completeMonitor } from '@trustmonitor/protocol';
import { monitor, tmWith, type Asked } from '../../support/fake-api.ts';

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

/** Older servers respond in this form too. */
const WITHOUT = { ...ROUND.votes[0], region: 'us-east', warnings: undefined };

test('one monitor is shown with its last check and its warnings', async () => {
  const votes = [...ROUND.votes, WITHOUT];
  const answer = ({ url }: Asked) =>
    url.startsWith('/v1/monitors/shop/rounds')
      ? { body: { data: [{ ...ROUND, votes }], nextCursor: null } }
      : { body: monitor('shop') };
  const { stdout, code } = await tmWith(['monitors', 'show', 'shop'], answer);
  expect(code).toBe(0);
  expect(stdout).toContain('Target      https://shop.example/\nVerdict     up\n');
  expect(stdout).toMatch(
    /\neu-west {2}up\n {9}warning address_failed: 192\.0\.2\.9: refused\nus-east {2}up\n$/,
  );
  const asJson = await tmWith(['monitors', 'show', 'shop', '--json'], answer);
  expect(JSON.parse(asJson.stdout)).toMatchObject({ id: 'shop', lastRound: { id: ROUND.id } });
});

test('a heartbeat is shown with its ping URL', async () => {
  const pingUrl = 'https://monitor.example/ping/job/token';
  const answer = ({ url }: Asked) =>
    url.startsWith('/v1/monitors/job/rounds')
      ? { body: { data: [], nextCursor: null } }
      : { body: monitor('job', { pingUrl }) };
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
