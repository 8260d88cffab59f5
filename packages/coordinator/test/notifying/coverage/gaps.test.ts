/** One team's way from a chat channel to a rotation, and the gaps that it meets. Each test closes its own. */
import {
  describeGap,
  type OnCallResource,
  type PlanResult,
  type RoutingPreview,
} from '@trustmonitor/protocol';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import type { List } from '../../support/api-client.ts';
import { change, dailyTurns, describeGaps, idle, listGaps, twilioAt } from '../../support/gaps.ts';
import { testNetwork } from '../../support/network.ts';
import { invite, joined } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';
import { startSmtp } from '../../support/smtp.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const receiver = await startReceiver();
afterAll(() => receiver.close());

const STRICT = { prefer: 'handling=strict', 'if-match': '*' };
const hook = (id: string) => ({ id, type: 'webhook', url: `${receiver.url}/${id}` });
const mail = (name: string) => `${name}@example.com`;
const push = (name: string) => ({
  id: `${name}-push`,
  person: mail(name),
  by: 'channel',
  channel: hook(name),
});
const write = (method: string, path: string, body?: unknown) => change(api, method, path, body);
const gaps = () => describeGaps(api);

/** Plans the file, applies it, and expects both to name the same gaps. */
async function apply(file: object): Promise<string[]> {
  const said: string[][] = [];
  for (const path of ['/v1/plan', '/v1/apply']) {
    const answer = await api.call<PlanResult>('POST', path, { body: { monitors: [], ...file } });
    expect(answer.status < 300 ? '' : answer.text).toBe('');
    said.push((answer.body.gaps ?? []).map(describeGap));
  }
  expect(said[0]).toEqual(said[1]);
  return said[0] ?? [];
}

const ESCALATION = {
  name: 'DB',
  match: { labels: { escalation: 'db' } },
  notify: ['person:ben@example.com'],
};
const ROUTING = { notify: ['rotation:primary'], routes: [ESCALATION] };

test('a team whose one chat channel gets everything sees nothing', async () => {
  expect(await apply({ monitors: [idle('shop')] })).toEqual([]);
  expect(await gaps()).toEqual(['1 monitor notifies nobody: there is no channel (shop)']);
  expect(await write('PUT', '/v1/channels/chat', hook('chat'))).toBe('');
  const imported = ['blog', 'wiki'].map((id) => idle(id, { alerts: [{ notify: 'chat' }] }));
  expect(await apply({ monitors: imported })).toEqual([]);
  await write('PUT', '/v1/sources/kuma', { id: 'kuma', type: 'alertmanager' });
  expect(await gaps()).toEqual([]);
});

test('a monitor that notifies nobody is a gap, unless it is paused or meant to be silent', async () => {
  expect(await write('POST', '/v1/monitors', idle('lab', { alerts: [] }))).toBe(
    '1 monitor notifies nobody (lab).',
  );
  await write('PATCH', '/v1/monitors/lab', { enabled: false });
  expect(await gaps()).toEqual([]);
  await write('PATCH', '/v1/monitors/lab', { enabled: true, labels: { silent: 'intended' } });
  expect(await gaps()).toEqual([]);
});

test('an outage that reaches nobody is counted in its gap', async () => {
  network.voteAll('mute', 'down');
  await api.create('mute', { alerts: [] });
  await expect
    .poll(() => listGaps(api))
    .toMatchObject([{ kind: 'nobody', monitors: ['mute'], unreachedAlerts: 1 }]);
  await write('DELETE', '/v1/monitors/mute');
});

test('a first step that waits for hours is a gap, but a later one is none', async () => {
  const slow = (...alerts: object[]) => ({ monitors: [idle('slow', { alerts })] });
  const later = { notify: 'chat', after: '12h' };
  expect(await apply(slow(later))).toEqual([
    '1 monitor notifies nobody for the first 12 h of an alert (slow)',
  ]);
  await apply(slow({ notify: 'chat', after: '10m' }, later));
  expect(await gaps()).toEqual([]);
  await write('DELETE', '/v1/monitors/slow');
});

test('removing the last person of a rotation does not end "page nobody on call"', async () => {
  await invite(api, mail('solo'), { role: 'responder' });
  await write('PUT', '/v1/rotations/solo', dailyTurns('solo', [mail('solo')]));
  const { data } = await api.get<{ data: { id: string; email: string }[] }>('/v1/users');
  await write('DELETE', `/v1/users/${data.find(({ email }) => email === mail('solo'))!.id}`);
  expect((await listGaps(api)).map(({ kind }) => kind)).toContain('not_on_call');
  await write('DELETE', '/v1/rotations/solo');
});

test('imported monitors do not page a new rotation, until the fix adds it', async () => {
  const names = ['ada', 'ben', 'cy', 'hal'];
  for (const name of names) await invite(api, mail(name), { role: 'responder' });
  const rotations = [{ ...dailyTurns('primary', names.slice(0, 3).map(mail)), name: 'Primary' }];
  expect(await apply({ rotations, personalChannels: names.map(push), routing: ROUTING })).toEqual(
    [],
  );
  const [gap, ...others] = await listGaps(api);
  expect([gap, others]).toMatchObject([
    {
      summary: '2 monitors page nobody on call',
      monitors: ['blog', 'wiki'],
      fix: { recipient: 'rotation:primary', name: 'Primary' },
    },
    [],
  ]);
  const fix = { action: 'add-recipient', recipient: gap?.fix?.recipient, includeOwned: true };
  for (const body of [{ ids: ['shop'] }, { ids: ['blog'], recipient: 'rotation:nosuch' }]) {
    expect((await api.call('POST', '/v1/bulk', { body: { ...fix, ...body } })).status).toBe(422);
  }
  await write('POST', '/v1/bulk', { ...fix, ids: gap?.monitors });
  expect(await gaps()).toEqual([]);
});

test('the fix adds a whole escalation, and keeps the own channels', async () => {
  const escalate = [{ after: '5m', notify: ['person:hal@example.com'] }];
  await write('PUT', '/v1/channels/own', hook('own'));
  await apply({
    routing: { notify: ['chat', 'rotation:primary'], escalate },
    monitors: ['chat', 'own'].map((notify) => idle(`to-${notify}`, { alerts: [{ notify }] })),
  });
  const [gap] = await listGaps(api);
  const { name: _name, ...fix } = gap!.fix!;
  const body = { action: 'add-recipient', ids: gap!.monitors, includeOwned: true, ...fix };
  expect(await write('POST', '/v1/bulk', body)).toBe('');
  expect((await api.monitor('to-chat')).alerts).toBeNull();
  expect((await api.monitor('to-own')).alerts).toMatchObject([
    { notify: 'own' },
    { notify: 'chat' },
    { notify: 'rotation:primary' },
    { notify: 'person:hal@example.com', afterMs: 300_000 },
  ]);
  for (const path of ['monitors/to-chat', 'monitors/to-own', 'channels/own'])
    await write('DELETE', `/v1/${path}`);
  expect([await apply({ routing: ROUTING }), await gaps()]).toEqual([[], []]);
});

test('an escalation that pages only after hours is a gap, although a chat gets it at once', async () => {
  const escalate = [{ after: '12h', notify: ['rotation:primary'] }];
  expect(await apply({ routing: { notify: ['chat'], escalate } })).toEqual([
    '1 monitor and 1 source page nobody for the first 12 h of an alert (shop, source kuma)',
  ]);
  expect([await apply({ routing: ROUTING }), await gaps()]).toEqual([[], []]);
});

test('a strict write that would stop a page is refused, and changes nothing', async () => {
  const body = { alerts: [{ notify: 'chat' }] };
  const refused = await api.call('PATCH', '/v1/monitors/shop', { body, headers: STRICT });
  expect([refused.status, refused.body]).toMatchObject([
    409,
    { code: 'gap.opened', errors: [{ detail: '1 monitor pages nobody on call (shop)' }] },
  ]);
  expect(await api.get('/v1/monitors/shop')).toMatchObject({ alerts: null });
  const harmless = { body: { name: 'Shop' }, headers: STRICT };
  expect((await api.call('PATCH', '/v1/monitors/shop', harmless)).status).toBe(200);
});

test('a renamed escalation names the monitors and sources that still choose it', async () => {
  const labels = { escalation: 'db' };
  const sources = [{ id: 'prom', type: 'alertmanager', labels }];
  expect(await apply({ monitors: [idle('orders', { labels })], sources })).toEqual([]);
  const renamed = { ...ESCALATION, match: { labels: { escalation: 'database' } } };
  const said = [
    '1 monitor and 1 source have the label escalation=db, which chooses nothing (orders, source prom)',
  ];
  expect(await apply({ routing: { ...ROUTING, routes: [renamed] } })).toEqual(said);
  expect(await gaps()).toEqual(said);
  expect(await apply({ routing: ROUTING })).toEqual([]);
  expect(await apply({ monitors: [idle('orders', { labels: { escalation: 'nösuch' } })] })).toEqual(
    ['1 monitor has the label escalation=nösuch, which chooses nothing (orders)'],
  );
  expect(
    await write('PATCH', '/v1/monitors/orders', { labels: { escalation: '100% 数' } }),
  ).toContain('escalation=100% 数,');
  await write('DELETE', '/v1/monitors/orders');
  await write('DELETE', '/v1/sources/prom');
});

test('deleting the channel that carries calls names the people who lose them', async () => {
  const call = { id: 'ada-call', person: mail('ada'), by: 'call', to: '+4930555555', after: '20s' };
  const file = { owner: 'phones', channels: [twilioAt(receiver.url)], personalChannels: [call] };
  expect(await apply(file)).toEqual([]);
  const said = 'ada gets no SMS or calls, because there is no twilio channel';
  const prune = { monitors: [], owner: 'phones', channels: [], pruneChannels: true };
  const planned = await api.call<PlanResult>('POST', '/v1/plan', { body: prune });
  expect(planned.body.gaps).toMatchObject([{ summary: said }]);
  expect((await api.call('DELETE', '/v1/channels/phone', { headers: STRICT })).status).toBe(409);
  expect(await write('DELETE', '/v1/channels/phone')).toBe(`${said}.`);
  expect(await gaps()).toEqual([said]);
  await apply({ owner: 'phones', personalChannels: [], prune: true });
  expect(await gaps()).toEqual([]);
});

test('a later shift of somebody without a channel is listed with its time', async () => {
  await invite(api, mail('dee'), { role: 'responder' });
  const from = new Date(Date.now() + 9 * 86_400_000).toISOString();
  const until = new Date(Date.parse(from) + 3_600_000).toISOString();
  const override = { person: mail('dee'), from, until };
  expect(await write('POST', '/v1/rotations/primary/overrides', override)).toContain(
    'dee has no personal channel',
  );
  expect(await listGaps(api)).toMatchObject([
    { kind: 'unreachable', from, monitors: ['blog', 'shop', 'wiki'], sources: ['kuma'] },
  ]);
  await write('DELETE', `/v1/users/${mail('dee')}`);
  expect(await gaps()).toEqual([]);
});

test('removing a person ends their override, and their turns go to the next member', async () => {
  const paged = async () =>
    (
      await api.call<RoutingPreview>('POST', '/v1/routing/preview', { body: { monitor: 'shop' } })
    ).body.recipients.map(({ person, channel }) => person ?? channel);
  const from = new Date(Date.now() - 60_000).toISOString();
  const until = new Date(Date.now() + 3_600_000).toISOString();
  await write('POST', '/v1/rotations/primary/overrides', { person: mail('hal'), from, until });
  expect(await paged()).toEqual(['hal']);
  expect(await write('DELETE', `/v1/users/${mail('hal')}`)).toBe('');
  await invite(api, mail('hal'), { role: 'responder' });
  expect(await paged()).toEqual(['ada']);

  expect(await write('DELETE', `/v1/users/${mail('ada')}`)).toBe(
    'The rotation Primary names ada@example.com, who has no account.',
  );
  const [rotation] = (await api.get<List<OnCallResource>>('/v1/on-call')).data;
  const turns = rotation?.shifts.slice(0, 4).map(({ people }) => people[0]?.name);
  expect([await paged(), turns]).toEqual([['ben'], ['ben', 'ben', 'cy', 'ben']]);
  expect(await write('DELETE', `/v1/users/${mail('ben')}`)).toContain(
    'The routing names ben@example.com, who has no account.',
  );
  await apply({
    rotations: [dailyTurns('primary', [mail('cy')])],
    routing: { notify: ['rotation:primary'] },
  });
  expect(await gaps()).toEqual([]);
});

test('a step for the next on call is a gap once all others have left the rotation', async () => {
  await invite(api, mail('eve'), { role: 'responder' });
  const alerts = [{ notify: 'rotation:pair' }, { notify: 'rotation:pair/next', after: '5m' }];
  const withPeople = (...names: string[]) => ({ rotations: [dailyTurns('pair', names.map(mail))] });
  const file = { monitors: [idle('pair', { alerts })], personalChannels: [push('eve')] };
  expect(await apply({ ...file, ...withPeople('cy', 'eve') })).toEqual([]);
  expect(await write('DELETE', `/v1/users/${mail('eve')}`)).toContain('Nobody is next in pair');
  // In a rotation of one, nobody is meant to be next.
  await apply(withPeople('cy'));
  expect(await gaps()).toEqual([]);
  await write('DELETE', '/v1/monitors/pair');
});

test('a handover between two is no gap, and its backup is next', async () => {
  const alerts = [{ notify: 'rotation:pair' }, { notify: 'rotation:pair/next', after: '5m' }];
  for (const name of ['sam', 'kim']) await invite(api, mail(name), { role: 'responder' });
  await apply({
    monitors: [idle('pair', { alerts })],
    personalChannels: [push('sam'), push('kim')],
    rotations: [dailyTurns('pair', [mail('sam'), mail('kim')])],
  });
  const [from, until] = [-60_000, 3_600_000].map((ms) => new Date(Date.now() + ms).toISOString());
  const cover = async (more: object) => {
    const override = { person: mail('kim'), from, until, ...more };
    expect(await write('POST', '/v1/rotations/pair/overrides', override)).toBe('');
    expect(await gaps()).toEqual([]);
    const body = { monitor: 'pair' };
    const preview = await api.call<RoutingPreview>('POST', '/v1/routing/preview', { body });
    return preview.body.recipients.map(({ person, channel }) => person ?? channel);
  };
  expect(await cover({})).toEqual(['kim', 'chat']);
  expect(await cover({ backup: mail('sam') })).toEqual(['kim', 'sam']);
  for (const backup of [mail('kim'), mail('nobody')]) {
    const body = { person: mail('kim'), from, until, backup };
    expect((await api.call('POST', '/v1/rotations/pair/overrides', { body })).text).toContain(
      '/backup',
    );
  }
  await write('DELETE', '/v1/monitors/pair');
  await apply({ rotations: [dailyTurns('pair', [mail('cy')])] });
  for (const name of ['sam', 'kim']) await write('DELETE', `/v1/users/${mail(name)}`);
});

test('deleting the channel of a status page names its subscribers', async () => {
  const smtp = await startSmtp();
  onTestFinished(() => smtp.close());
  const channel = { ...smtp.channel, id: 'news' };
  const page = { id: 'shop', title: 'Shop', groups: [{ name: 'All', select: {} }] };
  await apply({ channels: [channel], statusPages: [{ ...page, updates: { channel: 'news' } }] });
  const said =
    'The subscribers of the status page shop get no email, because there is no channel news';
  expect(await write('DELETE', '/v1/channels/news')).toBe(`${said}.`);
  expect(await gaps()).toEqual([said]);
  await apply({ statusPages: [page] });
  expect(await gaps()).toEqual([]);
});

test('hours that no rotation covers are a gap, but days and nights together are none', async () => {
  const within = (id: string, from: string, to: string) => ({
    ...dailyTurns(id, [mail('cy')]),
    hours: [{ from, to }],
  });
  const rotations = [within('days', '08:00', '20:00'), within('nights', '20:00', '08:00')];
  const night = (...names: string[]) =>
    idle('night', { alerts: names.map((notify) => ({ notify })) });
  expect(await apply({ rotations, monitors: [night('rotation:days', 'rotation:nights')] })).toEqual(
    [],
  );
  expect((await apply({ monitors: [night('rotation:days')] })).join()).toContain(
    '1 monitor pages nobody outside the rotations’ hours',
  );
  await write('DELETE', '/v1/monitors/night');
});

test('somebody in a team sees only its gaps, without the names of others', async () => {
  await write('PUT', '/v1/teams/pay', { selector: { labels: { team: 'pay' } } });
  const eve = await joined(api, mail('eve'), { role: 'editor', team: 'pay' });
  const alerts = [{ notify: 'person:hal@example.com' }];
  const monitors = [idle('till', { labels: { team: 'pay' }, alerts }), idle('hr', { alerts })];
  expect(await apply({ monitors })).toEqual([
    '2 monitors cannot reach the person to page: hal has no personal channel (till, hr)',
  ]);
  expect(await describeGaps(eve)).toEqual(['1 monitor cannot reach the person to page (till)']);
  expect((await eve.call('GET', '/v1/gaps')).text).not.toMatch(/hal|"hr"/);
  await write('POST', '/v1/bulk', { ids: ['till', 'hr'], action: 'delete', includeOwned: true });
});

test('a source whose warnings would reach only pagers is a gap', async () => {
  await write('POST', '/v1/bulk', { ids: ['blog', 'wiki'], action: 'delete', includeOwned: true });
  await write('PUT', '/v1/channels/phone', twilioAt(receiver.url));
  const sms = { id: 'cy-push', person: mail('cy'), by: 'sms', to: '+4930555555' };
  await apply({ personalChannels: [sms] });
  expect(await write('DELETE', '/v1/channels/chat')).toBe(
    '1 source notifies nobody of warning or info alerts (source kuma).',
  );
});
