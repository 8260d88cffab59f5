/** Wordings in a running coordinator: saved, inherited, sent and previewed. */
import type { CreatedToken, PlanResult, WordingPreview } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { readSnapshot } from '../../../src/notifying/in-memory/snapshot.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { THREE, testNetwork } from '../../support/network.ts';
import { PROVIDERS } from '../../support/providers.ts';
import { startReceiver } from '../../support/receiver.ts';
import { callOk } from '../../support/sources.ts';

const receiver = await startReceiver();
const network = await testNetwork(THREE);
await network.start();
const { api } = network;
afterAll(() => receiver.close());

const gotify = (id: string, more = {}) => ({
  id,
  type: 'gotify',
  url: `${receiver.url}/${id}`,
  token: 'token',
  ...more,
});
const preview = async (body: object) =>
  (await api.call<WordingPreview>('POST', '/v1/wording/preview', { body })).body;
const title =
  '{% if status == "resolved" %}Behoben{% else %}Störung{% endif %}: {{ monitor.name }}';
const wrong = { wording: { title: '{{ nme }}' } };

test.each([
  ['PUT', '/v1/channels/c', gotify('c', wrong), '/wording/title'],
  ['PUT', '/v1/channels/c', gotify('c', { wording: { up: wrong.wording } }), '/wording/up/title'],
  ['PUT', '/v1/routing', wrong, '/wording/title'],
  ['POST', '/v1/apply', { monitors: [], routing: wrong }, '/routing/wording/title'],
  [
    'POST',
    '/v1/apply',
    { monitors: [], channels: [gotify('c', wrong)] },
    '/channels/0/wording/title',
  ],
  ['POST', '/v1/wording/preview', wrong, '/wording/title'],
  [
    'PUT',
    '/v1/channels/c',
    { ...PROVIDERS.twilio.channel(receiver.url), wording: { text: 'x' } },
    '/wording/text',
  ],
  [
    'PUT',
    '/v1/channels/c',
    { id: 'c', type: 'webhook', url: receiver.url, wording: {} },
    '/wording',
  ],
])('%s %s refuses %j', async (method, path, body, pointer) => {
  expect(await api.call(method, path, { body })).toMatchObject({
    status: 422,
    body: { errors: [{ pointer }] },
  });
});

test('without an outage, the preview shows an example', async () => {
  expect(await preview({ wording: { title } })).toMatchObject({
    incident: null,
    outage: { title: 'Störung: Shop' },
    recovery: { title: 'Behoben: Shop' },
  });
});

test('a plan says which messages a field at the top is for', async () => {
  const channels = [
    gotify('a', { wording: { text: 'Call us' } }),
    gotify('b', { wording: { down: { title } } }),
  ];
  const body = { monitors: [], channels, routing: { wording: { title } } };
  expect((await api.call<PlanResult>('POST', '/v1/plan', { body })).body.pagingNotes).toEqual([
    'wording.title of the routing is for outages, and their recoveries. wording.text of a is for outages only. To choose the messages, write it under down, up or warning.',
  ]);
});

test('channels inherit what they leave out, and the preview shows what was sent', async () => {
  const own = {
    text: '{{ monitor.group }} {{ monitor.labels.floor }} {{ monitor.type }}\nTel. 110',
  };
  await callOk(api, 'POST', '/v1/apply', {
    monitors: [],
    channels: [gotify('all'), gotify('own', { wording: own })],
    routing: { groupInterval: '0s', wording: { title, text: 'Für alle' } },
  });
  const sent = (id: string, index: number) =>
    until(
      'a message',
      () =>
        receiver
          .of(`/hook/${id}/message`)
          .filter(({ body }) => /kasse/i.test(JSON.stringify(body)))[index]?.body,
    );
  await network.watch('kasse', { group: 'Laden', labels: { floor: '2' } });
  await network.trigger('kasse', 'down');
  const { id: incident } = await api.incidentOf('kasse', 'open');
  for (const [id, text] of Object.entries({ all: 'Für alle', own: 'Laden 2 http\nTel. 110' }))
    expect(await sent(id, 0)).toMatchObject({
      title: 'Störung: kasse',
      message: expect.stringMatching(`^${text}\nReason: .*\nAcknowledge: http`) as string,
    });
  await network.trigger('kasse', 'up');
  expect(await sent('own', 1)).toMatchObject({ title: 'Behoben: kasse' });
  expect(await preview({ wording: own })).toEqual({
    incident,
    outage: {
      title: 'Störung: kasse',
      text: expect.stringMatching(/^Laden 2 http\nTel. 110\nReason: /) as string,
    },
    recovery: {
      title: 'Behoben: kasse',
      text: expect.stringMatching(/^The outage began/) as string,
    },
    warning: {
      title: 'version of kasse changed: "1.9" → "1.10"',
      text: expect.stringMatching(/^Since/) as string,
    },
    scopes: { text: 'outages only' },
  });
  expect((await preview({ wording: own, inherit: false })).outage.title).toMatch(/^kasse is down/);

  await callOk(api, 'PUT', '/v1/teams/pay', { id: 'pay', selector: { labels: { team: 'pay' } } });
  const body = { name: 'pay', scopes: ['incidents:read'], team: 'pay' };
  const { token } = (await api.call<CreatedToken>('POST', '/v1/tokens', { body })).body;
  const ofTeam = await api.as(token).call('POST', '/v1/wording/preview', { body: { wording: {} } });
  expect(ofTeam).toMatchObject({ status: 200, body: { incident: null } });

  // What is kept for the time without a database.
  const database = await openDatabase({ url: network.config.databaseUrl });
  onTestFinished(() => database.close());
  const { routing, noticeChannels } = await readSnapshot(database, Date.now());
  for (const channels of [routing.channels, noticeChannels])
    expect(channels.map(({ definition }) => definition.wording)).toEqual([
      { title, text: 'Für alle' },
      { title, ...own },
    ]);
  expect((await api.call('GET', '/v1/channels/all')).body).not.toHaveProperty('wording');
});
