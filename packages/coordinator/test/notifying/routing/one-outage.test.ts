/** What a phone, a pager and a webhook get while an outage grows and shrinks, a group ends, or a channel is corrected. */
import type { IncidentDetail, WarningResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { pruneFormers } from '../../../src/recipients/channels/former-table.ts';
import type { List } from '../../support/api-client.ts';
import { failAt } from '../../support/fail-at.ts';
import { startInboxes } from '../../support/inboxes.ts';
import { THREE, testNetwork } from '../../support/network.ts';
import { status } from '../../support/receiver.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
const { api, sql } = network;
const { receiver, phone, pager, webhook, texts, pages, types } = await startInboxes();
beforeEach(() => network.showLogsOnFailure());
afterEach(() => api.pauseAll());

const ALL = { quorum: 'all' };
const TWO = { ap: 'up', eu: 'down', us: 'down' } as const;
const like = (...patterns: RegExp[]): unknown[] =>
  patterns.map((one): unknown => expect.stringMatching(one));

async function call(method: string, path: string, body?: object): Promise<void> {
  const answer = await api.call(method, path, { body });
  expect(answer.status, answer.text).toBeLessThan(300);
}

async function write(...channels: { id: string }[]): Promise<void> {
  for (const one of channels) await call('PUT', `/v1/channels/${one.id}`, one);
}

const route = (notify: string[], more = {}) =>
  call('PUT', '/v1/routing', { notify, groupInterval: '0s', ...more });

async function delivered(): Promise<void> {
  await network.stored();
  await until('an empty outbox', async () => !(await sql.count('outbox_turn')));
}

async function recover(ids: string | string[]): Promise<void> {
  await network.trigger(ids, 'up');
  await until(
    'all alerts to end',
    async () =>
      !(await sql.count('alert', "ended_at is null and state #>> '{facts,monitor,id}' = any($1)", [
        [ids].flat(),
      ])),
  );
  await delivered();
}

async function failInRegions(ids: string[]): Promise<void> {
  for (const id of ids) await network.watch(id, ALL);
  await network.trigger(ids, TWO);
  await network.fastForwardUntil(
    'regional outages',
    async () =>
      (await sql.count('warning', "severity = 'critical' and subject = any($1)", [ids])) ===
      ids.length,
  );
  await delivered();
}

test('an outage that grows and shrinks has one acknowledgement, one key and one recovery', async () => {
  await write(phone('sms', 1), pager('pd', 'a'), webhook('hook'));
  await route(['sms', 'pd', 'hook']);
  await failInRegions(['shop']);
  const [warning] = (await api.get<List<WarningResource>>('/v1/warnings?monitor=shop')).data;
  await call('POST', `/v1/warnings/${warning!.id}/ack`, {});
  await network.trigger('shop', 'down');
  await until(
    'its incident to be acknowledged',
    async () => (await api.incidents('shop')).data[0]?.acknowledged,
  );
  expect((await api.get<List<object>>('/v1/alerts?monitor=shop')).data).toHaveLength(1);
  await network.trigger('shop', TWO);
  await recover('shop');
  expect(texts(1)).toEqual(
    like(
      /shop.* is down from eu and us: (?!eu)/,
      /acknowledged/,
      /shop.* is up again after \d+ min/,
    ),
  );
  expect(Object.entries(pages('a'))).toEqual([
    [`warning/${warning!.id}`, ...like(/^trigger acknowledge resolve$/)],
  ]);
  expect(
    types('hook')
      .filter((type) => /opened|resolved/.test(type))
      .toSorted(),
  ).toEqual(['incident.opened', 'incident.resolved', 'warning.opened', 'warning.resolved']);
});

test('regional outages behind one edge page once, and the last message says what was paused', async () => {
  await write(phone('sms', 2));
  await route(['sms']);
  await failInRegions(['web', 'blog', 'api']);
  const [first] = (await api.get<List<WarningResource>>('/v1/warnings?monitor=web')).data;
  await call('POST', `/v1/alerts/${first!.id}/ack`, {});
  await network.stored();
  expect(await sql.count('warning', 'resolved_at is null and acknowledged is not null')).toBe(3);
  await api.create('blog', { ...ALL, enabled: false });
  await network.fastForwardUntil('its end', () =>
    sql.count('warning', "resolution = 'blog was paused'"),
  );
  await recover(['web', 'api']);
  expect(texts(2)).toEqual(
    like(
      /is down from eu and us/,
      /acknowledged/,
      /(web|api).* is up again after .+, and 1 monitor with it; blog was paused/,
    ),
  );
});

test('a regional outage that begins a minute after an acknowledged one pages', async () => {
  await write(phone('sms', 9));
  await route(['sms']);
  await failInRegions(['wiki']);
  const [first] = (await api.get<List<WarningResource>>('/v1/warnings?monitor=wiki')).data;
  await call('POST', `/v1/alerts/${first!.id}/ack`, {});
  await network.fastForward(5_000);
  await failInRegions(['till']);
  expect(texts(9)).toEqual(like(/wiki.* is down/, /acknowledged/, /till.* is down/));
  await recover(['wiki', 'till']);
});

test('a composite recovers once every region reaches a member', async () => {
  await route(['hook']);
  for (const id of ['n1', 'n2']) await network.watch(id, ALL);
  await call('PUT', '/v1/monitors/site', {
    name: 'site',
    type: 'composite',
    members: ['n1', 'n2'],
  });
  await network.trigger(['n1', 'n2'], 'down');
  await api.incidentOf('site', 'open');
  await network.trigger(['n1', 'n2'], TWO);
  await network.trigger('site');
  expect((await api.incidents('site')).data).toMatchObject([{ state: 'open' }]);
  // A region's recovery takes two checks.
  for (let i = 0; i < 2; i += 1) {
    await network.trigger('n1', { ...TWO, eu: 'up' });
    await network.trigger('n2', { ...TWO, us: 'up' });
  }
  await network.trigger('site');
  await api.incidentOf('site', 'resolved');
  await recover(['n1', 'n2']);
});

test('a new destination gets the open alert, and a former or deleted one its end', async () => {
  await write(
    phone('sms', 3),
    phone('crew', 5, 6),
    phone('same', 8),
    pager('pd', 'b'),
    pager('gone', 'd'),
  );
  await route(['sms', 'crew', 'same', 'pd', 'gone']);
  await network.watch('cart', ALL);
  await network.trigger('cart', 'down');
  await delivered();
  const rotated = { ...phone('same', 8), authToken: '1'.repeat(32), timezone: 'Europe/Berlin' };
  await write(phone('sms', 4), phone('crew', 5, 7), rotated, pager('pd', 'c'));
  await route(['sms', 'crew', 'same', 'pd']);
  await call('DELETE', '/v1/channels/gone');
  const { id } = await api.incidentOf('cart', 'open');
  await until('the page of the new service', () => pages('c')[id]);
  await sql.inSnapshot(pruneFormers);
  await recover('cart');
  for (const number of [3, 4, 5, 6, 7, 8])
    expect(texts(number), `phone ${number}`).toEqual(like(/cart.* is down/, /cart.* is up again/));
  for (const letter of 'bcd') expect(pages(letter)).toEqual({ [id]: 'trigger resolve' });
  const { alerts } = await api.get<IncidentDetail>(`/v1/incidents/${id}`);
  expect(alerts.map(({ channel }) => channel)).toContain('gone');
  await sql.inSnapshot(pruneFormers);
  expect(await sql.count('former_destination')).toBe(0);
});

test('a page that never arrived goes to the corrected address once', async () => {
  receiver.always('/typo', status(503));
  await write({ ...webhook('typo'), id: 'fixed' });
  await route(['fixed']);
  await network.watch('mail', ALL);
  await network.trigger('mail', 'down');
  await until('its failure', () =>
    sql.count('outbox', "channel = 'fixed' and last_error is not null"),
  );
  await write(webhook('fixed'));
  await recover('mail');
  expect(types('fixed')).toEqual(['incident.opened', 'incident.resolved']);
  expect(types('typo')).not.toContain('incident.resolved');
});

test('one fault is one incident at each pager, which names its members and is closed with the last', async () => {
  const apiUrl = new URL(receiver.url).origin;
  const opsgenie = { id: 'genie', type: 'opsgenie', apiKey: 'a'.repeat(32), apiUrl };
  await write(pager('pd-rack', '9'), opsgenie, webhook('hook-rack'));
  await route(['pd-rack', 'genie', 'hook-rack']);
  const ids = ['rack-1', 'rack-2', 'rack-3'];
  for (const id of ids) await network.watch(id);
  const keys: string[] = [];
  for (const id of ids) {
    network.behave(id, failAt('192.0.2.77'));
    await network.trigger(id);
    keys.push((await api.incidentOf(id, 'open')).id);
    await delivered();
  }
  const triggers = receiver.messages.filter(({ body }) => body['dedup_key'] === keys[0]);
  expect(triggers.at(-1)!.body).toMatchObject({
    payload: { custom_details: { 'Also down': 'rack-2, rack-3' } },
  });
  const notes = receiver.messages.filter(({ path }) => path.includes(`${keys[0]}/notes`));
  expect(notes.at(-1)!.body['note']).toContain('Also down: rack-2, rack-3');

  await network.trigger('rack-1', 'up');
  await api.verdict('rack-1', 'up');
  await delivered();
  await call('POST', `/v1/alerts/${keys[1]}/ack`, {});
  await delivered();
  await recover(ids);
  expect(pages('9')).toEqual({ [keys[0]!]: 'trigger trigger trigger acknowledge resolve' });
  const closed = receiver.messages.filter(({ path }) => /\/v2\/alerts\/.*\/close/.test(path));
  expect(closed.map(({ path }) => path.split('/')[3])).toEqual([keys[0]]);
  expect(types('hook-rack').filter((type) => type === 'incident.opened')).toHaveLength(3);
});
