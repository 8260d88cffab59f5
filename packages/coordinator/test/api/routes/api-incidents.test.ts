/** Incidents and channels over the API: acknowledgements, notes, notifications and search. */
import type {
  AuditResource,
  Channel,
  DeliveryResource,
  IncidentDetail,
  IncidentNoteResource,
  IncidentResource,
  ProofLinkResource,
  RoundResource,
  SilenceResource,
} from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { startReceiver } from '../../support/receiver.ts';
import { expectVerified } from '../../support/verify.ts';

const CLOSED_PORT = await closedPort();

const receiver = await startReceiver();
const network = await testNetwork();
await network.start();
const { api } = network;
beforeEach(() => network.showLogsOnFailure());
afterAll(() => receiver.close());

const hook = { id: 'hook', type: 'webhook', url: receiver.url } as const;
const dead = { id: 'dead', type: 'webhook', url: `http://127.0.0.1:${CLOSED_PORT}/` } as const;
const deliveries = async (id: string) =>
  (await api.get<List<DeliveryResource>>(`/v1/channels/${id}/deliveries`)).data;

/** A warning unrelated to the outage. */
const WARNING = { code: 'address_slow', detail: '192.0.2.9: no connection in 250 ms' };

/** A signed finding that accompanies a vote. */
const FINDING = {
  code: 'http_says',
  detail: '/health says db: timeout',
  values: { path: ['/health'], fields: ['db: timeout'] },
};

let id = '';
beforeAll(async () => {
  expect((await api.call('POST', '/v1/channels', { body: hook })).status).toBe(201);
  network.voteAll('broken', 'up');
  await api.create('broken');
  await api.verdict('broken', 'up');
  network.behave('broken', (job, agent) => {
    const { timeoutMs } = job.check.definition;
    const down = agent.resultOf(job, { outcome: 'down' });
    const vote = { ...down, v: 2 as const, timeoutMs, warnings: [WARNING] };
    if (job.investigate !== true) return [vote];
    const beside = { final: false, attempt: 2, outcome: 'abstain' as const, failure: null };
    return [vote, { ...vote, ...beside, findings: [FINDING] }];
  });
  id = (await api.incidentOf('broken', 'open')).id;
});

describe('an incident', () => {
  test('is acknowledged once, by the first caller', async () => {
    const ack = (note: string) =>
      api.call<IncidentNoteResource>('POST', `/v1/incidents/${id}/ack`, { body: { note } });
    const [one, two] = [await ack('on it'), await ack('me too')];
    expect([one.status, two.status]).toEqual([200, 200]);
    expect(two.body).toEqual(one.body);
    const shown = { by: 'admin', at: one.body.at, note: 'on it' };
    expect((await api.incident(id)).acknowledged).toEqual(shown);
    expect((await api.incidents('broken')).data[0]?.acknowledged).toEqual(shown);
    const { data } = await api.get<List<AuditResource>>(`/v1/audit?subject=${id}`);
    expect(data.map(({ action }) => action)).toEqual(['incident.acknowledged']);
  });

  test('shows records, notes and notifications in time order', async () => {
    const body = { note: 'the database is full' };
    expect((await api.call('POST', `/v1/incidents/${id}/notes`, { body })).status).toBe(201);
    const { timeline } = await until('the message to arrive', async () => {
      const detail = await api.get<IncidentDetail>(`/v1/incidents/${id}`);
      const notified = detail.timeline.filter(
        (e) => e.type === 'notified' && e.state === 'delivered',
      );
      return notified.length === 2 ? detail : null;
    });
    expect(timeline.map(({ type }) => type).toSorted()).toEqual([
      'acknowledged',
      'noted',
      'notified',
      'notified',
      'recorded',
    ]);
    expect(timeline.map(({ at }) => at)).toEqual(timeline.map(({ at }) => at).toSorted());
    expect(timeline).toContainEqual(expect.objectContaining({ type: 'recorded', step: 'open' }));
    // Private by default.
    const noted = { type: 'noted', ...body, public: false };
    expect(timeline).toContainEqual(expect.objectContaining(noted));
  });

  test('shows warnings, and so do its rounds', async () => {
    const { warnings, regions } = await api.incident(id);
    const all = regions.toSorted().map((region) => ({ region, ...WARNING }));
    expect(warnings?.toSorted((a, b) => (a.region < b.region ? -1 : 1))).toEqual(all);
    const { data } = await api.rounds('broken');
    const votes = data.flatMap((round) => round.votes);
    for (const { vote, warnings: odd } of votes)
      expect(odd).toEqual(vote === 'up' ? [] : [WARNING]);
    expect(votes.map(({ vote }) => vote)).toContain('up');
  });

  test('shows its likely cause and the supporting findings', async () => {
    const { cause, findings, regions } = await api.incident(id);
    expect(cause).toBe('Likely the database: /health says "db: timeout" in all regions');
    expect(findings).toEqual(regions.toSorted().map((region) => ({ region, ...FINDING })));
    expect(receiver.messages.map(({ body }) => body['cause'])).toContain(cause);
  });

  test('shares its proof by link, until sharing is stopped', async () => {
    const path = `/v1/incidents/${id}/proof-link`;
    const open = (part: string) => api.as(null).call('GET', `/proof/${id}${part}`);
    expect((await open('/evidence')).status).toBe(404);
    const shared = await api.call<ProofLinkResource>('PUT', path, { body: {} });
    expect(shared.body.url).toMatch(new RegExp(`^https?://.*/proof/${id}$`));
    expect((await api.incident(id)).proofLink).toEqual(shared.body);
    expect((await api.call('PUT', path, { body: {} })).body).toEqual(shared.body);
    // 409 until the witnesses have cosigned it, which the page waits for.
    expect([200, 409]).toContain((await open('/evidence')).status);
    expect(await api.get(`/proof/${id}/root`)).toEqual(await api.get('/v1/keys/root'));
    expect(await api.get(`/proof/${id}/about`)).toEqual({ names: { broken: expect.any(String) } });
    expect((await api.call('DELETE', path)).status).toBe(204);
    expect((await open('/about')).status).toBe(404);
    expect((await open('/root')).status).toBe(404);
    expect((await api.incident(id)).proofLink).toBeNull();
  });

  test('gains findings that arrive later', async () => {
    const [agent] = network.agents;
    const job = agent!.lastJob('broken')!;
    const late = { code: 'path', detail: 'ends', values: { last: ['192.0.2.1'] } };
    const { timeoutMs } = job.check.definition;
    const found = { final: false, attempt: 16, outcome: 'abstain' as const, failure: null };
    const result = { ...agent!.resultOf(job, { outcome: 'down' }), ...found };
    agent!.send({ ...result, v: 2, timeoutMs, warnings: [], findings: [late] });
    const { findings, cause } = await until('the late finding', async () => {
      const detail = await api.incident(id);
      return detail.findings?.some(({ code }) => code === 'path') === true ? detail : null;
    });
    expect(findings).toContainEqual({ region: agent!.keys.region, ...late });
    expect(cause).toContain('the database');
  });

  test('can be filtered by opening time', async () => {
    const { openedAt } = await api.incident(id);
    const later = new Date(Date.parse(openedAt) + 1).toISOString();
    const found = async (query: string) =>
      (await api.get<List<IncidentResource>>(`/v1/incidents?monitor=broken&${query}`)).data.length;
    expect(await found(`from=${openedAt}`)).toBe(1);
    expect(await found(`from=${later}`)).toBe(0);
    expect(await found(`to=${openedAt}`)).toBe(0);
    expect(await found(`to=${later}`)).toBe(1);
    for (const time of ['2026-02-31T00:00:00Z', '2026-13-01T00:00:00Z', 'yesterday', '']) {
      expect([time, (await api.call('GET', `/v1/incidents?from=${time}`)).status]).toEqual([
        time,
        422,
      ]);
    }
  });

  test('has rounds that can be filtered by opening time', async () => {
    const all = await until('three rounds', async () => {
      const { data } = await api.rounds('broken');
      return data.length < 3 ? null : data;
    });
    const [third, second, first] = all.slice(-3);
    const page = (query: string) =>
      api.get<List<RoundResource>>(`/v1/monitors/broken/rounds?${query}`);
    const found = async (query: string) => (await page(query)).data.map((round) => round.id);
    expect(await found(`to=${second!.openedAt}`)).toEqual([first!.id]);
    expect(await found(`from=${first!.openedAt}&to=${third!.openedAt}`)).toEqual([
      second!.id,
      first!.id,
    ]);
    expect((await found(`from=${second!.openedAt}&limit=200`)).at(-1)).toBe(second!.id);
    const span = `to=${third!.openedAt}&limit=1`;
    const newest = await page(span);
    const rest = await page(`${span}&cursor=${newest.nextCursor}`);
    expect([newest, rest].map(({ data }) => data[0]?.id)).toEqual([second!.id, first!.id]);
    expect(rest.nextCursor).toBeNull();
    const wrong = await api.call('GET', '/v1/monitors/broken/rounds?from=2026-02-31T00:00:00Z');
    expect([wrong.status, wrong.body.code]).toEqual([422, 'input.invalid']);
  });

  test('that does not exist accepts no notes', async () => {
    const path = '/v1/incidents/01900000-0000-7000-8000-000000000000';
    expect((await api.call('POST', `${path}/ack`, { body: {} })).status).toBe(404);
    expect((await api.call('POST', `${path}/notes`, { body: { note: 'x' } })).status).toBe(404);
    expect((await api.call('POST', `/v1/incidents/${id}/notes`, { body: {} })).status).toBe(422);
  });
});

describe('a channel', () => {
  const shown = { ...hook, url: `${new URL(hook.url).origin}/***` };

  test('is guarded by its ETag', async () => {
    const read = await api.call<Channel>('GET', '/v1/channels/hook');
    const etag = read.headers.get('etag')!;
    expect(read.body).toEqual(shown);
    const twice = await api.call('POST', '/v1/channels', { body: hook });
    expect([twice.status, twice.body.code]).toEqual([409, 'channel.exists']);
    const put = (condition: string) =>
      api.call('PUT', '/v1/channels/hook', { body: hook, headers: { 'if-match': condition } });
    expect((await put('"other"')).status).toBe(412);
    expect((await put(etag)).status).toBe(200);
    const headers = { 'if-match': '"other"' };
    expect((await api.call('DELETE', '/v1/channels/hook', { headers })).status).toBe(412);
  });

  test("can be tested, and reports the receiver's response", async () => {
    await api.call('PUT', '/v1/channels/dead', { body: dead });
    const tested = (channel: string) =>
      api.call<DeliveryResource>('POST', `/v1/channels/${channel}/test`);
    const [good, bad] = [await tested('hook'), await tested('dead')];
    expect(good.body).toMatchObject({ type: 'channel.test', state: 'delivered', lastError: null });
    expect(bad.body).toMatchObject({ state: 'given_up', attempts: 1, nextAttemptAt: null });
    expect(bad.body.lastError).not.toBe('');
    expect((await deliveries('dead')).map(({ id: delivery }) => delivery)).toEqual([bad.body.id]);
    expect((await deliveries('hook')).map(({ type }) => type)).toEqual([
      'channel.test',
      'incident.acknowledged',
      'incident.opened',
    ]);
    expect((await deliveries('hook')).at(-1)?.subject).toMatch(/ is down/);
    expect((await api.call('POST', '/v1/channels/nobody/test')).status).toBe(404);
  });

  test('is listed in pages', async () => {
    const first = await api.get<List<Channel>>('/v1/channels?limit=1');
    expect(first.data).toEqual([dead]);
    const second = await api.get<List<Channel>>(`/v1/channels?cursor=${first.nextCursor}`);
    expect([second.data, second.nextCursor]).toEqual([[shown], null]);
  });
});

test('a silenced incident is shown as such, and notified when the silence ends', async () => {
  const until_ = '2999-01-01T00:00:00.000Z';
  const silence = (body: object) => api.call<SilenceResource>('POST', '/v1/silences', { body });
  network.voteAll('quiet', 'up');
  await api.create('quiet');
  await api.verdict('quiet', 'up');
  for (const [selected, warnings] of [
    [{ match: { monitors: ['quite'] } }, ['"quite" matches no monitor; did you mean "quiet"?']],
    [{ match: { monitors: ['*'] } }, ['this silence matches every monitor']],
    [{ match: {} }, ['this silence matches every monitor']],
    [{ match: {}, all: true }, undefined],
  ] as const) {
    const answer = await silence({ ...selected, until: until_, reason: 'x' });
    expect([answer.status, answer.body.warnings]).toEqual([201, warnings]);
    await api.call('DELETE', `/v1/silences/${answer.body.id}`);
  }
  const past = await silence({
    match: {},
    all: true,
    until: '2020-01-01T00:00:00.000Z',
    reason: 'x',
  });
  expect([past.status, past.body]).toMatchObject([422, { errors: [{ pointer: '/until' }] }]);
  const body = { match: { monitors: ['quiet*'] }, until: until_, reason: 'moving racks' };
  const { body: made } = await silence(body);
  expect(made).toMatchObject({ state: 'active', createdBy: 'admin', ...body });

  network.voteAll('quiet', 'down');
  const { id: quiet } = await api.incidentOf('quiet', 'open');
  // The page that messages link to answers a program with a token as the API does.
  expect((await api.call('GET', `/incidents/${quiet}`)).body).toMatchObject({ id: quiet });
  const alertOf = async () => (await api.incident(quiet)).alerts.find((a) => a.channel === 'hook');
  const held = await until('it to be held', alertOf);
  expect(held).toMatchObject({
    firstToldAt: null,
    held: { kind: 'silence', why: 'moving racks', by: made.id, until: until_ },
  });
  expect((await api.call('DELETE', `/v1/silences/${made.id}`)).status).toBe(204);
  await until('the notification', async () =>
    ((await alertOf())?.firstToldAt ?? null) === null ? null : true,
  );
  expect(await alertOf()).toMatchObject({ held: null });
  const { data } = await api.get<List<AuditResource>>(`/v1/audit?subject=${made.id}`);
  expect(data.map(({ action }) => action)).toEqual(['silence.ended', 'silence.created']);
  const open = await api.get<List<SilenceResource>>('/v1/silences?state=open');
  expect(open.data.map(({ id: each }) => each)).not.toContain(made.id);
});

test('the routing reads back as written, and must refer to existing channels', async () => {
  const put = (body: object) => api.call('PUT', '/v1/routing', { body });
  const tree = { groupInterval: '0s', routes: [{ severity: ['info'], notify: ['hook'] }] };
  expect((await put(tree)).status).toBe(200);
  const complete = { groupIntervalMs: 0, routes: tree.routes };
  expect(await api.get('/v1/routing')).toEqual({ ...complete, spec: tree });
  const wrong = await put({ routes: [{ escalate: [{ after: '1m', notify: ['nobody'] }] }] });
  expect([wrong.status, wrong.body]).toMatchObject([
    422,
    { errors: [{ pointer: '/routes/0/escalate/0/notify/0' }] },
  ]);
  const zone = { from: '22:00', to: '07:00', timezone: 'Mars/Base' };
  expect((await put({ quietHours: zone })).status).toBe(422);
});

describe('an incident that does not recover', () => {
  const resolve = (incident: string, reason = 'retired') =>
    api.call<IncidentResource>('POST', `/v1/incidents/${incident}/resolve`, { body: { reason } });

  test('is resolved manually, with a record that verifies', async () => {
    network.voteAll('retired', 'down');
    await api.create('retired');
    const { id: stuck } = await api.incidentOf('retired', 'open');
    expect((await resolve(stuck, ' ')).status).toBe(422);
    const resolved = await resolve(stuck);
    expect([resolved.status, resolved.body.state, resolved.body.verdict]).toEqual([
      200,
      'resolved',
      'down',
    ]);
    expect((await resolve(stuck)).status).toBe(409);
    const { records } = await api.incident(stuck);
    expect(records.map(({ step }) => step)).toEqual(['open', 'amend']);
    await expectVerified(network, stuck);
    await until('the message to arrive', async () => {
      const { timeline } = await api.get<IncidentDetail>(`/v1/incidents/${stuck}`);
      const notified = timeline.filter((e) => e.type === 'notified' && e.state === 'delivered');
      return notified.length === 2 ? true : null;
    });
    const { data } = await api.get<List<AuditResource>>(`/v1/audit?subject=${stuck}`);
    expect(data.map(({ action }) => action)).toEqual(['incident.resolved']);
  });

  test('is followed by another if the monitor still fails', async () => {
    network.voteAll('watched', 'down');
    await api.create('watched');
    const first = await api.incidentOf('watched', 'open');
    expect((await resolve(first.id)).status).toBe(200);
    const second = await until('another incident', async () => {
      const { data } = await api.incidents('watched');
      return data.find(({ state }) => state === 'open') ?? null;
    });
    expect(second.id).not.toBe(first.id);
    network.voteAll('watched', 'up');
    await api.incidentOf('watched', 'resolved');
    for (const { id: each } of [first, second]) await expectVerified(network, each);
  });
});

test('a worsened incident can be acknowledged again, and keeps the first acknowledgement', async () => {
  const { sql } = network;
  // The router reads its state again only if the version differs.
  await network.stored();
  await sql.rows(
    `with turn as (update alert_turn set version = version + 1)
     update alert set state = jsonb_set(state, '{acknowledged}', 'null') where key = $1`,
    [id],
  );
  const body = { note: 'all of it' };
  const again = await api.call<IncidentNoteResource>('POST', `/v1/incidents/${id}/ack`, { body });
  expect([again.status, again.body.note]).toEqual([200, 'all of it']);
  const acks = (await api.incident(id)).timeline.filter(({ type }) => type === 'acknowledged');
  expect(acks).toMatchObject([{ note: 'on it' }, body]);
  const about = "key = $1 and step = 'acknowledged'";
  expect(
    await sql.count('alert_event', `${about} and message ->> 'summary' like '%all of it'`, [id]),
  ).toBe(1);
  expect(await sql.count('audit', "subject = $1 and action = 'incident.acknowledged'", [id])).toBe(
    2,
  );
});

test.each([
  ['until', '2999-13-01T00:00:00.000Z'],
  ['until', '2999-02-31T00:00:00.000Z'],
  ['from', '2998-13-01T00:00:00.000Z'],
])('a silence with %s %s is refused', async (field, time) => {
  const valid = { match: {}, all: true, until: '2999-01-01T00:00:00.000Z', reason: 'x' };
  const { body } = await api.call('POST', '/v1/silences', { body: { ...valid, [field]: time } });
  expect(body).toMatchObject({ status: 422, errors: [{ pointer: `/${field}` }] });
});
