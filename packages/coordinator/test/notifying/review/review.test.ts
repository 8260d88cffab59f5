/** The review, from real outages and the messages that really arrived. */
import {
  ALERTS_CSV,
  DAY_MS,
  HOUR_MS,
  formatCsvTable,
  formatTimestamp,
  type AlertResource,
  type AlertReview,
  type ReviewedAlert,
  type UserResource,
} from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { writeDigest } from '../../../src/messages/kinds/digest.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { readWeek } from '../../../src/publishing/digest/week.ts';
import type { ApiClient, List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { invite, joined } from '../../support/people.ts';
import { startReceiver, status } from '../../support/receiver.ts';
import { addSource, callOk, firing, resolved } from '../../support/sources.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const receiver = await startReceiver();
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => Promise.all([receiver.close(), database.close()]));
beforeEach(() => network.showLogsOnFailure());

const put = (path: string, body: object) => callOk(api, 'PUT', `/v1/${path}`, body);
const url = (id: string): string => `${receiver.url}/${id}`;
const read = (query = '', by: ApiClient = api) => by.get<AlertReview>(`/v1/alert-review?${query}`);
const listBehind = async (query: string, by: ApiClient = api) =>
  (await by.get<List<ReviewedAlert>>(`/v1/alert-review/alerts?${query}`)).data;
const listRows = ({ data }: AlertReview) =>
  data.map((row) => [row.name, row.pages, row.atNight, row.unanswered, row.incidents].join(' '));

const delivered = () =>
  until('all messages to end', async () => {
    await network.stored();
    return (await sql.count('outbox', 'delivered_at is null and given_up_at is null')) === 0;
  });

async function fail(monitor: string, meanwhile?: (id: string) => Promise<unknown>) {
  await network.trigger(monitor, 'down');
  const { id } = await api.incidentOf(monitor, 'open');
  await delivered();
  await meanwhile?.(id);
  await network.trigger(monitor, 'up');
  await delivered();
  return id;
}

/** A zone in which it is this hour now. */
function findZone(hour: number): string {
  const ahead = ((hour - new Date().getUTCHours() + 36) % 24) - 12;
  return `Etc/GMT${ahead > 0 ? '-' : '+'}${Math.abs(ahead)}`;
}
const [BY_NIGHT, BY_DAY] = [findZone(2), findZone(14)];

await put('channels/chat', { id: 'chat', type: 'slack', url: url('chat'), timezone: BY_DAY });
await put('routing', { notify: ['chat'], groupInterval: '0s' });
await put('teams/pay', { selector: { labels: { team: 'pay' } } });
await network.watch('wiki', { name: '=Wiki' });
await network.watch('shop', { name: 'Shop', labels: { team: 'pay' } });
await network.watch('blog', { name: 'Blog' });
let ada: ApiClient;

test('where only chats exist, their first messages count', async () => {
  await fail('wiki');
  const review = await read();
  expect(listRows(review)).toEqual(['=Wiki 1 0 1 1']);
  expect(review.notes).toEqual([expect.stringContaining('While no channel wakes anybody')]);
});

test('counts each waking once, in the night of the person, with its answer', async () => {
  ada = await joined(api, 'ada@example.com', { role: 'responder', team: 'pay' });
  await invite(api, 'ben@example.com', { role: 'editor' });
  const personalChannels = [['ada-first', BY_NIGHT], ['ada-second'], ['ben']].map(
    ([id = '', timezone]) => ({
      id,
      person: `${id.slice(0, 3)}@example.com`,
      by: 'channel',
      channel: { id, type: 'webhook', url: url(id), timezone },
    }),
  );
  await callOk(api, 'POST', '/v1/apply', { owner: 'phones', monitors: [], personalChannels });
  const start = '2020-01-01T00:00';
  await put('rotations/day', { id: 'day', timezone: BY_DAY, people: ['ben@example.com'], start });
  const escalate = [{ after: '1h', notify: ['rotation:day'] }];
  await put('routing', {
    notify: ['chat', 'rotation:day'],
    groupInterval: '0s',
    routes: [{ match: { monitors: ['shop'] }, notify: ['person:ada@example.com'], escalate }],
  });
  receiver.react('/hook/ada-first', status(503));
  const answered = await fail('shop', async (id) => {
    await callOk(api, 'POST', `/v1/alerts/${id}/escalate`);
    await delivered();
    await callOk(api, 'POST', `/v1/alerts/${id}/ack`, {});
  });
  const unanswered = await fail('shop');

  const review = await read();
  // The chat's page of the time without phones stays one, and its later messages are none.
  expect(review).toMatchObject({ pages: 4, atNight: 2, unanswered: 2, isCut: false });
  expect(review.atNightBy).toMatchObject([{ name: 'ada', pages: 2 }]);
  expect(listRows(review)).toEqual(['Shop 3 2 1 2', '=Wiki 1 0 1 1']);
  const byPerson = await read('by=person');
  expect(listRows(byPerson)).toEqual(['ada 2 2 1 2', 'chat 1 0 1 1', 'ben 1 0 0 1']);
  expect(byPerson.data.map(({ timezone }) => timezone)).toEqual([BY_NIGHT, BY_DAY, BY_DAY]);
  const { data } = await api.get<{ data: { downMs: number }[] }>('/v1/uptime?q=shop');
  expect(review.data[0]!.downMs).toBe(data[0]!.downMs);

  const listIds = async (query: string) => (await listBehind(query)).map(({ id }) => id);
  expect(await listIds('figure=unanswered&subject=monitor:shop')).toEqual([unanswered]);
  expect(await listIds(`recipient=${byPerson.data[2]!.id}`)).toEqual([answered]);
  expect(await listIds('figure=incidents&subject=monitor:shop')).toEqual([unanswered, answered]);
  expect(await listBehind('figure=answerMs')).toMatchObject([
    { id: answered, title: 'Shop is down', pages: [{ to: 'ada', answerMs: review.answerMs }] },
  ]);
  for (const [weekday, hours] of review.grid.entries())
    for (const [hour, count] of [...hours.entries()].filter(([, pages]) => pages > 0)) {
      const alerts = await listBehind(`weekday=${weekday}&hour=${hour}`);
      expect(alerts.flatMap(({ pages }) => pages)).toHaveLength(count);
    }
  expect(review.grid.flat().reduce((a, b) => a + b)).toBe(4);
});

test('a message that never arrived is no page, and is mentioned', async () => {
  receiver.react('/hook/ben', status(410));
  await fail('blog');
  const review = await read();
  expect(listRows(review)).toContain('Blog 0 0 0 1');
  expect(review.notes).toContain('Not counted: 1 message that could not be delivered.');
});

test('one message about the alerts of a source is one page', async () => {
  await put('channels/push', { id: 'push', type: 'ntfy', url: url('push'), topic: 'ops' });
  await put('routing', { notify: ['push'], groupWait: '1s' });
  const source = await addSource(api, 'prometheus');
  const alerts = ['Disk', 'Memory'].map((name) => firing(name, { severity: 'critical' }));
  await source.send(...alerts);
  await until('the page', async () => (await read()).pages === 5);
  await source.send(...alerts.map(resolved));
  await delivered();
  expect(listRows(await read(`timezone=${encodeURIComponent(BY_NIGHT)}`))).toContain(
    'prometheus 1 1 1 0',
  );
  expect(await listBehind('subject=source:prometheus')).toMatchObject([
    { record: 'warning' },
    { record: 'warning' },
  ]);
});

test('a team sees only its own alerts and people', async () => {
  const review = await read('', ada);
  expect(review).toMatchObject({ pages: 3, notes: [] });
  expect(listRows(review)).toEqual(['Shop 3 2 1 2']);
  expect(listRows(await read('by=person', ada))).toEqual([
    'ada 2 2 1 2',
    'Outside your teams 1 0 0 1',
  ]);
  expect(JSON.stringify(await listBehind('', ada))).not.toMatch(/\bben\b|Disk/);
  expect(await listBehind('figure=incidents', ada)).toHaveLength(2);
  expect(await listBehind('figure=incidents&subject=monitor:wiki', ada)).toEqual([]);
});

test('the digest names the noisiest monitor', async () => {
  const { sections = [] } = writeDigest(await readWeek(database, Date.now()), 'https://tm.example');
  expect(sections.flatMap(({ facts = [] }) => facts)).toContainEqual(
    expect.objectContaining({ label: 'Noisiest monitor', value: 'Shop: 3 of 5 pages, 2 at night' }),
  );
});

test('deleted monitors, channels and people keep their pages', async () => {
  await put('routing', { notify: ['chat'] });
  await put('channels/other', { id: 'other', type: 'ntfy', url: url('other'), topic: 'ops' });
  const users = await api.get<List<UserResource>>('/v1/users');
  const ben = users.data.find(({ name }) => name === 'ben')!;
  for (const path of ['monitors/shop', 'channels/push', 'rotations/day', `users/${ben.id}`])
    await callOk(api, 'DELETE', `/v1/${path}`);
  expect((await read()).data[0]).toMatchObject({ name: 'Shop', pages: 3, isDeleted: true });
  const { data } = await read('by=person');
  expect(data.map(({ name, pages, isDeleted }) => `${name} ${pages} ${isDeleted}`)).toEqual([
    'ada 2 false',
    'chat 1 false',
    'ben 1 true',
    'push 1 true',
  ]);
});

test('answers as CSV, in which names stay text', async () => {
  // Ben's rotation is deleted, so his night is now that of the reader.
  const query = `format=csv&timezone=${encodeURIComponent(BY_DAY)}`;
  const { text } = await api.call('GET', `/v1/alert-review?${query}`);
  expect(text).toMatch(/name,kind,pages,at night,.*\r\nShop,deleted monitor,3,2,1,2,/);
  expect(text).toContain("\r\n'=Wiki,monitor,1,");
});

test('a false alarm is marked among past alerts, and its pages count as noise', async () => {
  const id = (await listBehind('subject=monitor:wiki'))[0]!.id;
  const mark = (kind: string | null) =>
    callOk(api, 'POST', `/v1/incidents/${id}/corrections`, { kind, reason: 'mistyped URL' });
  const readRow = async () => (await read()).data.find(({ monitor }) => monitor === 'wiki');
  const readPast = async () =>
    (await api.get<List<AlertResource>>('/v1/alerts?state=resolved&monitor=wiki')).data;
  await mark('false_alarm');
  expect(await readRow()).toMatchObject({ pages: 1, falseAlarms: 1, incidents: 0, downMs: 0 });
  expect(await listBehind('figure=falseAlarms')).toMatchObject([{ id, markedAs: 'false_alarm' }]);
  expect(await listBehind('figure=incidents&subject=monitor:wiki')).toEqual([]);
  expect(formatCsvTable(ALERTS_CSV, await readPast())).toContain(`${id},false_alarm\r\n`);
  await mark(null);
  expect(await readRow()).toMatchObject({ falseAlarms: 0, incidents: 1 });
  expect((await readPast())[0]).not.toHaveProperty('markedAs');
});

test('a period beyond what is kept says so, and a wrong one is refused', async () => {
  const ago = (ms: number): string => formatTimestamp(Date.now() - ms);
  expect(await read(`from=${ago(90 * DAY_MS)}`)).toMatchObject({ isCut: false });
  const long = await read(`from=${ago(200 * DAY_MS)}`);
  expect(long).toMatchObject({ isCut: true, pages: 5 });
  expect(long.notes[0]).toMatch(/kept for 90 days, so the review begins on/);
  const old = await read(`from=${ago(200 * DAY_MS)}&to=${ago(100 * DAY_MS)}`);
  expect(old).toMatchObject({ data: [], notes: [expect.stringContaining('this period is older')] });
  expect(await read(`to=${ago(HOUR_MS)}`)).toMatchObject({ pages: 0, data: [] });
  for (const query of [`from=${ago(-HOUR_MS)}`, 'timezone=Mars', 'by=team'])
    expect((await api.call('GET', `/v1/alert-review?${query}`)).status).toBe(422);
});

test('today’s settings decide only about messages that 0.11.0 has queued, which have no record', async () => {
  await sql.rows('update outbox set owed = null');
  const review = await read();
  expect([review.pages, listRows(review)]).toEqual([4, expect.arrayContaining(['=Wiki 0 0 0 1'])]);
});
