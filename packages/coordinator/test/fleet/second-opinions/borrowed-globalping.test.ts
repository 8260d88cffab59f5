/** One region and Globalping, on a real coordinator. The own agent is scripted; the relay's probes make real requests. */
import { verifyBundle } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type {
  BorrowedPlacesResource,
  IncidentStatement,
  Observation,
  ResultV1,
  RootFile,
} from '@trustmonitor/protocol';
import { closedPort, startHttpTarget } from '@trustmonitor/testkit/targets';
import { readFile } from 'node:fs/promises';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, afterEach, beforeEach, expect, test } from 'vitest';
import { emptyObservation } from '../../../../probes/src/observation.ts';
import type { List } from '../../support/api-client.ts';
import { failed, runTest } from '../../support/globalping-probe.ts';
import { GlobalpingServer } from '../../support/globalping.ts';
import { testNetwork } from '../../support/network.ts';
import { startReceiver } from '../../support/receiver.ts';

const broken = new Set<string>();
const target = await startHttpTarget(({ url = '' }, response) => {
  if (url === '/moved') response.writeHead(302, { location: '/arrived' }).end();
  else if (url === '/cached') response.writeHead(200, { age: '120' }).end('shop');
  else response.writeHead(broken.has(url.slice(1)) ? 503 : 200).end('shop');
});
const globalping = await GlobalpingServer.start();
const receiver = await startReceiver();
afterAll(() => Promise.all([target.close(), globalping.close(), receiver.close()]));

const network = await testNetwork([{ agent: 'home-1', region: 'home', group: 'home' }]);
const borrowed = {
  ...network.config.borrowed,
  globalpingUrl: globalping.url,
  targets: ['127.0.0.1', '198.19.0.0/16'],
};
await network.start({ borrowed });
const channel = { id: 'pager', type: 'webhook', url: receiver.url };
expect((await network.api.call('PUT', '/v1/channels/pager', { body: channel })).status).toBe(200);

const watched: string[] = [];
/** The paths of earlier tests' monitors, whose last request can arrive after their deletion. */
const deleted = new Set<string | undefined>();
const listMeasured = () =>
  globalping.measured.filter(
    ({ measurementOptions }) => !deleted.has(measurementOptions.request?.path),
  );
beforeEach(() => network.showLogsOnFailure());
afterEach(async () => {
  for (const id of watched.splice(0)) {
    await network.api.call('DELETE', `/v1/monitors/${id}`);
    deleted.add(`/${id}`);
  }
  Object.assign(globalping, { mode: 'working', probe: runTest, asns: [64_500, 64_501] });
  globalping.measured.length = 0;
  expect(globalping.violations).toEqual([]);
});

const SILENCE = {
  class: 'connect_unreachable',
  attribution: 'target',
  detail: 'no route',
} as const;
const at = (address: string): Observation => ({
  ...emptyObservation(),
  address,
  addresses: [address],
});

function says(id: string, changes: Partial<ResultV1>): void {
  network.behave(id, (job, agent) => [agent.resultOf(job, changes)]);
}

/** A monitor that the own agent sees down from its first check on. */
async function fails(
  id: string,
  settings: object = {},
  seen: Partial<ResultV1> = {},
): Promise<void> {
  says(id, { outcome: 'down', ...seen });
  watched.push(id);
  await network.api.create(id, {
    url: new URL(id, target.url).href,
    timeout: '900ms',
    alerts: [{ notify: 'pager' }],
    ...settings,
  });
}

const paged = (id: string, type = 'incident.opened') =>
  until(`${type} of ${id}`, () =>
    receiver.messages
      .map(({ body }) => body)
      .find((body) => body['type'] === type && (body['monitor'] as { id: string }).id === id),
  );
const opinionOf = (id: string) =>
  until(`an opinion on ${id}`, async () => (await network.api.monitor(id)).secondOpinion);
const state = async () =>
  (await network.api.get<BorrowedPlacesResource>('/v1/borrowed-places')).globalping;
const turn = (enabled: boolean) => network.api.call('PUT', '/v1/globalping', { body: { enabled } });

async function gradeOf(incident: string) {
  const root = JSON.parse(await readFile(network.keys.rootFile, 'utf8')) as RootFile;
  const report = verifyBundle(await network.api.evidence(incident), root, {
    verifier: nodeVerifier,
  });
  expect(report.checks.filter(({ ok }) => !ok)).toEqual([]);
  return report.grade!;
}

const predicatesOf = async (incident: string) =>
  (await network.api.incident(incident)).records.map(
    ({ envelope }) => (JSON.parse(atob(envelope.payload)) as IncidentStatement).predicate,
  );

let ownGrade = 0;

test('it is off by default, and a failure from one region is notified as unconfirmed', async () => {
  await fails('alone');
  const message = await paged('alone');
  expect(message['summary']).toBe(`alone is down: ${String(message['reason'])}`);
  ownGrade = (await gradeOf(message['incident'] as string)).level;
  expect(globalping.requests).toBe(0);
  expect(await state()).toMatchObject({ enabled: false, fixed: false });
  expect(await turn(true)).toMatchObject({
    status: 200,
    body: { enabled: true, lastProblem: null },
  });
  expect(await network.sql.count('audit', "action = 'globalping.enabled'")).toBe(1);
});

test('an outage and its end are confirmed by three groups, for four tests, at the same grade', async () => {
  broken.add('shop');
  await fails('shop');
  expect((await paged('shop'))['summary']).toBe(
    'shop is down: 3 of 3 networks agree, 2 of them relayed by Globalping',
  );
  const { id, secondOpinion } = await network.api.incidentOf('shop', 'open');
  expect(secondOpinion?.relayed).toMatchObject([
    { group: 'as64500', vote: 'down', measurement: 'm1' },
    { group: 'as64501', vote: 'down', measurement: 'm1' },
  ]);
  await until('a longer outage', async () => (await network.api.rounds('shop')).data.length > 3);
  broken.delete('shop');
  says('shop', { outcome: 'up' });
  expect((await paged('shop', 'incident.resolved'))['summary']).toContain(
    'up again: 3 of 3 networks',
  );
  expect(globalping.used).toBe(4);

  const predicates = await predicatesOf(id);
  expect(
    predicates.map(({ members, relayed }) => [members.length, relayed?.map(({ vote }) => vote)]),
  ).toEqual([
    [1, ['down', 'down']],
    [1, ['up', 'up']],
  ]);
  const grade = await gradeOf(id);
  expect(grade.level).toBe(ownGrade);
  expect(grade.notes[0]).toContain("relayed from globalping are the operator's word");
});

test('when the probes reach the target, nobody is paged, and one warning names the own link', async () => {
  const soon = { warnings: { region: '0s' } };
  await Promise.all([fails('fine', soon), fails('moved', soon)]);
  for (const id of ['fine', 'moved']) {
    expect(await opinionOf(id)).toMatchObject({
      outcome: 'overruled',
      relayed: [{ vote: 'up' }, { vote: 'up' }],
    });
  }
  const open = () =>
    network.api.get<List<{ summary: string; severity: string }>>('/v1/warnings?state=open');
  await expect
    .poll(async () => (await open()).data)
    .toMatchObject([
      {
        summary: 'The link of home has a problem: external probes reach what fails from there',
        severity: 'warning',
      },
    ]);
  expect((await network.api.incidents('fine')).data).toEqual([]);
  // The redirect is followed by the same probes.
  expect(
    listMeasured()
      .map(({ locations }) => typeof locations)
      .toSorted(),
  ).toEqual(['object', 'object', 'string']);
  says('fine', { outcome: 'up' });
  await network.api.verdict('fine', 'up');
  expect((await network.api.monitor('fine')).secondOpinion).toBeUndefined();
});

test('a cached answer does not hold back the page for an origin that fails', async () => {
  const failure = { class: 'assertion_failed', attribution: 'target', detail: 'HTTP 502' } as const;
  await fails('cached', {}, { failure, response: { ...at('127.0.0.1'), status: 502 } });
  expect((await paged('cached'))['summary']).toMatch(/is down: unconfirmed .*came from a cache/);
});

test('two probes in one network are one voting group', async () => {
  globalping.asns = [64_500, 64_500];
  broken.add('twins');
  await fails('twins');
  expect((await paged('twins'))['summary']).toContain('2 of 2 networks agree, 1 of them');
});

test('the record that closes an incident by hand repeats no relayed votes', async () => {
  broken.add('retired');
  await fails('retired');
  const { id } = await network.api.incidentOf('retired', 'open');
  await network.api.call('POST', `/v1/incidents/${id}/resolve`, { body: { reason: 'retired' } });
  expect((await predicatesOf(id)).map(({ step, relayed }) => [step, relayed?.length])).toEqual([
    ['open', 2],
    ['amend', undefined],
  ]);
  expect((await gradeOf(id)).notes.join()).toContain('relayed from globalping');
});

test('secrets, bodies and private targets are never sent', async () => {
  const named = { url: 'http://wiki.corp.test/' };
  const cases: [string, object, Partial<ResultV1>, string][] = [
    ['bearer', { http: { auth: { bearer: 'hunter2hunter2' } } }, {}, 'has a secret'],
    ['query', { url: `${target.url}?token=hunter2hunter2` }, {}, 'has a secret'],
    ['bot', { url: `${target.url}/bot12:q7Zx3Kd9Lm2Vb8Nw4Rt6Yp1Hs5/getMe` }, {}, 'like a secret'],
    ['uuid', { url: `${target.url}/p/5f0c1d7e-3b1a-4c2d-9e8f-0a1b2c3d4e5f` }, {}, 'like a secret'],
    ['posted', { http: { method: 'POST', body: 'order=1' } }, {}, 'measurements are public'],
    ['address', { url: 'http://10.0.0.7/' }, {}, 'the target is private'],
    ['local', { url: 'http://nas.lan/' }, {}, 'the target is private'],
    ['split', named, { response: at('10.0.0.7') }, 'the target is private'],
    ['unresolved', named, {}, 'not known to be public'],
  ];
  for (const [id, settings, seen] of cases) await fails(id, settings, seen);
  for (const [id, , , why] of cases)
    expect((await paged(id))['summary']).toMatch(new RegExp(`unconfirmed \\(.*${why}`));
  await fails('pinned', { regions: ['home'] });
  expect((await paged('pinned'))['summary']).toBe(
    'pinned is down: HTTP 5xx (expected 200, got 503)',
  );
  expect(listMeasured()).toEqual([]);
});

test.each([
  ['no-probe', { asns: [] }, 'HTTP 422'],
  ['gateway', { mode: 'broken' }, 'HTTP 502'],
  ['away', { mode: 'away' }, 'cannot be reached'],
  [
    'internal',
    { probe: () => Promise.resolve(failed('internal', 'Request timeout.')) },
    'Request timeout',
  ],
])('its own failure is an abstention: %s', async (id, fault, why) => {
  Object.assign(globalping, fault);
  await fails(id);
  expect((await paged(id))['summary']).toMatch(
    new RegExp(`is down: unconfirmed \\(Globalping: .*${why}`),
  );
});

test('silence everywhere is a cut link, also after a restart, until another public target answers', async () => {
  globalping.mode = 'away';
  await network.stop();
  await network.start({ borrowed });
  await fails('cut', {}, { failure: SILENCE });
  await fails('cut-secret', { http: { auth: { bearer: 'hunter2hunter2' } } }, { failure: SILENCE });
  for (const id of ['cut', 'cut-secret']) expect((await opinionOf(id)).outcome).toBe('own_link');
  await fails('printer', { url: 'http://10.0.0.9/' }, { outcome: 'up', response: at('10.0.0.9') });
  await until('more checks', async () => (await network.api.rounds('printer')).data.length > 2);
  expect((await network.api.incidents('cut')).data).toEqual([]);
  expect((await network.api.monitor('cut')).verdict).toBe('unknown');

  says('printer', { outcome: 'up', response: at('198.19.255.9') });
  expect((await paged('cut'))['summary']).toContain('unconfirmed');
});

test('a message that a hosted service takes shows that the link is not cut', async () => {
  globalping.mode = 'away';
  const body = { id: 'duty', type: 'pagerduty', routingKey: 'a'.repeat(32), apiUrl: receiver.url };
  expect((await network.api.call('PUT', '/v1/channels/duty', { body })).status).toBe(200);
  await fails('lonely', {}, { failure: SILENCE });
  expect((await opinionOf('lonely')).outcome).toBe('own_link');
  expect(await network.api.call('POST', '/v1/channels/duty/test')).toMatchObject({
    body: { state: 'delivered' },
  });
  expect((await paged('lonely'))['summary']).toContain('unconfirmed');
});

test('a place that refuses the connection is no sign of a cut link', async () => {
  await network.stop();
  const globalpingUrl = `http://127.0.0.1:${await closedPort()}`;
  await network.start({ borrowed: { ...borrowed, globalpingUrl } });
  await fails('refused', {}, { failure: SILENCE });
  expect((await paged('refused'))['summary']).toContain('connection refused');
  await network.stop();
  await network.start({ borrowed });
});

test(
  'a hundred outages at once are all notified, and leave most of the allowance',
  { tags: 'scenario' },
  async () => {
    globalping.used = 0;
    const ids = Array.from({ length: 100 }, (_, i) => `many-${i}`);
    for (const id of ids) {
      broken.add(id);
      await fails(id, { interval: '1m', timeout: '5s' });
    }
    await until(
      'all incidents',
      async () => (await network.sql.count('incident', "monitor like 'many-%'")) === 100,
    );
    const confirmed = await network.sql.count(
      'incident',
      "monitor like 'many-%' and summary::text like '%3 of 3%'",
    );
    expect(confirmed).toBeGreaterThanOrEqual(30);
    expect(globalping.used).toBeLessThanOrEqual(80);
  },
);

test('a 429 is an abstention, and nothing more is sent before the reset', async () => {
  await network.stop();
  await network.start({ borrowed: { ...borrowed, globalping: true } });
  globalping.used = globalping.limit;
  await fails('limited');
  expect((await paged('limited'))['summary']).toContain('unconfirmed (Globalping: HTTP 429');
  const { requests } = globalping;
  await fails('resting');
  expect((await paged('resting'))['summary']).toContain('its budget is spent');
  expect(globalping.requests).toBe(requests);
  expect(await turn(false)).toMatchObject({ status: 422, body: { detail: 'TM_GLOBALPING is on' } });
});
