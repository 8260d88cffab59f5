/** `trustmonitor channels` */
import { expect, test } from 'vitest';
import { EXIT } from '../../../../cli-base/src/exit.ts';
import { fakeApi } from '../../support/fake-api.ts';
import { tm } from '../../support/harness.ts';

const delivery = (lastError: string | null) => ({
  id: '01980f5e-2b7c-7d3a-9c41-5f0e8a6b2d17',
  channel: 'ops',
  incident: null,
  type: 'channel.test',
  state: lastError === null ? 'delivered' : 'given_up',
  attempts: 1,
  createdAt: '2026-01-31T12:00:00.000Z',
  lastError,
  nextAttemptAt: null,
  endedAt: '2026-01-31T12:00:01.000Z',
});
const REFUSED = 'HTTP 404 Not Found: no_service';

test('lists channels, tests them and shows their deliveries', async () => {
  const slack = { id: 'ops', type: 'slack', url: { secretRef: 'url' } };
  const { url, asked } = await fakeApi(({ method, url: path }) => {
    if (method === 'POST') return { body: delivery(path.includes('/bad/') ? REFUSED : null) };
    const data = path.includes('/deliveries') ? [delivery(REFUSED), delivery(null)] : [slack];
    return { body: { data, nextCursor: null } };
  });
  const env = { TM_URL: url, TM_TOKEN: 't' };
  const listed = await tm(['channels'], { env });
  expect(listed).toMatchObject({ code: EXIT.ok, stdout: 'CHANNEL  TYPE\nops      slack\n' });
  const good = await tm(['channels', 'test', 'ops'], { env });
  expect(good).toMatchObject({ code: EXIT.ok, stdout: 'ops accepted the test message.\n' });
  const bad = await tm(['channels', 'test', 'bad'], { env });
  expect([bad.code, bad.stdout]).toEqual([EXIT.failed, expect.stringContaining(REFUSED)]);
  const log = await tm(['channels', 'deliveries', 'ops', '--limit', '2'], { env });
  expect(log.stdout.split('\n').slice(1, 3)).toEqual([
    expect.stringContaining(`given up       1  ${REFUSED}`),
    expect.stringContaining('delivered      1'),
  ]);
  expect(asked.map(({ method, url: path }) => `${method} ${path.split('?')[0]}`)).toEqual([
    'GET /v1/channels',
    'POST /v1/channels/ops/test',
    'POST /v1/channels/bad/test',
    'GET /v1/channels/ops/deliveries',
  ]);
});

test('approves an email channel by writing back what it shows, and only as an admin', async () => {
  const mail = {
    id: 'mail',
    type: 'email',
    host: 'smtp.example.com',
    from: 'tm@example.com',
    to: ['ops@example.com'],
  };
  let scopes = ['channels:write'];
  const { url, asked } = await fakeApi(({ url: path }) => ({
    body: path === '/v1/session' ? { name: 't', scopes, network: 'net', expiresAt: null } : mail,
  }));
  const approve = () =>
    tm(['channels', 'approve', 'mail'], { env: { TM_URL: url, TM_TOKEN: 't' } });
  expect((await approve()).stderr).toContain('only an admin can approve');
  scopes = ['admin'];
  const approved = await approve();
  expect(approved).toMatchObject({ code: EXIT.ok, stdout: 'Approved mail for sign-in mail.\n' });
  expect(approved.stderr).toContain(mail.host);
  expect(asked.filter(({ method }) => method === 'PUT')).toHaveLength(1);
});
