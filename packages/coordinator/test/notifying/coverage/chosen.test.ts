/** What a person has chosen sends no notice, and a plan names the channels that it leaves out. */
import { CONFIRM_GAPS, type PlanResult } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { afterAll, expect, test } from 'vitest';
import { PagingGaps } from '../../../src/notifying/self-monitoring/notices/paging-gaps.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { dailyTurns, describeGaps, idle } from '../../support/gaps.ts';
import { testNetwork } from '../../support/network.ts';
import { invite } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const receiver = await startReceiver();
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => Promise.all([receiver.close(), database.close()]));

const hook = (id: string) => ({ id, type: 'webhook', url: `${receiver.url}/${id}` });
const CONFIRMED = { prefer: CONFIRM_GAPS, 'if-match': '*' };

async function send(method: string, path: string, body: object, headers = {}) {
  const answer = await api.call<PlanResult>(method, path, { body, headers });
  expect(answer.status, answer.text).toBeLessThan(300);
  return answer.body;
}

async function listNotices(): Promise<string[]> {
  const gaps = new PagingGaps(database, pino({ level: 'silent' }), 600_000);
  return (await gaps.findNotices([], Date.now())).map(({ detail }) => detail);
}

test('a plan names each channel that would get no more outages', async () => {
  const channels = ['chat', 'mail', 'ops'].map(hook);
  await send('POST', '/v1/apply', { channels, monitors: ['blog', 'shop'].map((id) => idle(id)) });
  const plan = async (file: object) =>
    (await send('POST', '/v1/plan', { monitors: [], ...file })).pagingNotes ?? [];
  expect(await plan({ routing: { notify: ['chat'] } })).toEqual([
    expect.stringMatching(/^mail, ops no longer get outages\./),
  ]);
  const later = { notify: ['chat', 'mail'], escalate: [{ after: '10m', notify: ['ops'] }] };
  expect(await plan({ routing: later })).toEqual([]);
  const own = (id: string) => idle(id, { alerts: [{ notify: 'chat' }, { notify: 'mail' }] });
  expect(await plan({ monitors: [own('blog')] })).toEqual([]);
  expect(await plan({ monitors: [own('blog'), own('shop')] })).toEqual([
    expect.stringMatching(/^ops no longer gets outages\./),
  ]);
});

test('a confirmed gap is listed without a notice, and hides no other', async () => {
  await listNotices();
  await send('PATCH', '/v1/monitors/blog', { alerts: [] }, CONFIRMED);
  await send('POST', '/v1/apply', { monitors: [idle('lab', { alerts: [] })] }, CONFIRMED);
  expect(await describeGaps(api)).toEqual(['2 monitors notify nobody (blog, lab)']);
  expect(await listNotices()).toEqual([]);
  await send('POST', '/v1/monitors', idle('wiki', { alerts: [] }));
  expect(await listNotices()).toEqual(['1 monitor notifies nobody (wiki)']);
  await send('POST', '/v1/bulk', {
    action: 'delete',
    ids: ['blog', 'lab', 'wiki'],
    includeOwned: true,
  });
});

test('nor does a confirmed shift of somebody who cannot be reached send one', async () => {
  await invite(api, 'ada@example.com', { role: 'responder' });
  const file = {
    monitors: [],
    rotations: [dailyTurns('primary', ['ada@example.com'])],
    routing: { notify: ['chat', 'rotation:primary'] },
  };
  await send('POST', '/v1/apply', file, CONFIRMED);
  expect(await describeGaps(api)).toEqual([expect.stringContaining('ada has no personal channel')]);
  expect(await listNotices()).toEqual([]);
  await database.query('delete from known_gap');
  expect(await listNotices()).toEqual([expect.stringContaining('ada')]);
});
