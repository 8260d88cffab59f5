/** Filtering, sorting and counting lists; the uptime overview; bulk changes. */
import type {
  BulkResult,
  IncidentResource,
  MonitorResource,
  Problem,
  RegionComparison,
  UptimeOverview,
} from '@trustmonitor/protocol';
import { beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { invite } from '../../support/people.ts';
import { insertSpans } from '../../support/timeline.ts';
import { packMinutes } from '../../support/minutes.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());

beforeAll(async () => {
  network.voteAll('cart', 'up');
  network.voteAll('search', 'down');
  await api.create('cart', { name: 'Zebra', group: 'Shop', labels: { team: 'pay' } });
  await api.create('search', { name: 'apple', group: 'Shop', labels: { team: 'find' } });
  await api.create('wiki', { name: 'Mango', group: 'Inside', enabled: false });
  await api.verdict('cart', 'up');
  await api.incidentOf('search', 'open');
});

const ids = async (query: string) =>
  (await api.get<List<MonitorResource>>(`/v1/monitors?${query}`)).data.map(({ id }) => id);

describe('monitors', () => {
  test.each([
    ['q=ZEBRA', ['cart']],
    ['q=search.example', ['search']],
    ['q=shop', ['cart', 'search']],
    ['state=paused', ['wiki']],
    ['state=down&state=up', ['cart', 'search']],
    ['group=Shop&label=team=pay', ['cart']],
    ['sort=name', ['search', 'wiki', 'cart']],
    ['sort=-name', ['cart', 'wiki', 'search']],
    ['sort=state', ['search', 'cart', 'wiki']],
    ['sort=-createdAt', ['wiki', 'search', 'cart']],
  ])('%s', async (query, expected) => {
    expect(await ids(query)).toEqual(expected);
  });

  test('are counted, and paginated in any sort order', async () => {
    type Page = List<MonitorResource> & { total?: number };
    const first = await api.get<Page>('/v1/monitors?sort=name&limit=2&total=true&q=example');
    expect([first.total, first.data.map(({ name }) => name)]).toEqual([3, ['apple', 'Mango']]);
    const cursor = encodeURIComponent(first.nextCursor ?? '');
    expect(await ids(`sort=name&limit=2&cursor=${cursor}`)).toEqual(['cart']);
  });
});

test('incidents are found by the monitor’s group, labels and text, sorted and counted', async () => {
  type Page = List<IncidentResource> & { total?: number };
  const list = (query: string) => api.get<Page>(`/v1/incidents?${query}`);
  expect((await list('group=Shop&label=team=find&total=true')).total).toBe(1);
  expect((await list('group=Inside&total=true')).total).toBe(0);
  expect((await list('q=APPLE&sort=openedAt')).data).toMatchObject([{ monitor: 'search' }]);
  expect((await list('q=nonsense')).data).toEqual([]);
});

test('the comparison shows what each region sees, and no vote of one without an agent', async () => {
  const compare = async (query: string): Promise<string[]> => {
    for (const name of ['eu-1', 'us-1']) await network.agent(name).beat();
    const { data } = await api.get<RegionComparison>(`/v1/region-comparison?${query}`);
    return data.map(
      ({ monitor, regions }) => `${monitor}: ${regions.map(({ state }) => state).join()}`,
    );
  };
  await expect
    .poll(() => compare('view=now'))
    .toEqual(['cart: unknown,up,up', 'search: unknown,down,down']);
  expect(await compare('group=Inside')).toEqual([]);
});

test('the overview shows state, uptime and last latency', async () => {
  const half = new Date(Math.floor(Date.now() / 3_600_000) * 3_600_000 - 7_200_000);
  const atMs = half.getTime();
  await insertSpans(sql, 'cart', [
    ['up', atMs, atMs + 2_700_000],
    ['down', atMs + 2_700_000, atMs + 3_600_000],
  ]);
  const from = new Date(half.getTime()).toISOString();
  const to = new Date(half.getTime() + 3_600_000).toISOString();
  const { data, total } = await api.get<UptimeOverview>(`/v1/uptime?from=${from}&to=${to}`);
  expect([total, data.map(({ monitor }) => monitor)]).toEqual([3, ['cart', 'search', 'wiki']]);
  expect(data[0]).toMatchObject({ uptime: 0.75, downMs: 900_000, state: 'up', group: 'Shop' });
  expect(data[2]).toMatchObject({ uptime: null, measuredMs: 0, state: 'paused', latencyUs: null });
  expect((await api.get<UptimeOverview>('/v1/uptime?state=down')).data).toHaveLength(1);
  await sql.rows(
    `insert into rollup_minute (monitor, region, at, up, down, abstain, slow, total_us, buckets, counts)
     select 'cart', 'eu', date_bin('1 minute', last_round_at, 'epoch'), 2, 0, 0, 0, 5000, '{1}', '{2}'
       from monitor_state where monitor = 'cart'`,
  );
  await packMinutes(sql);
  const { data: now } = await api.get<UptimeOverview>('/v1/uptime?q=zebra');
  expect(now[0]?.latencyUs).toBeGreaterThan(0);
});

test.each([
  ['hour', 60_000, 3_600_000],
  ['day', 3_600_000, 86_400_000],
])('the uptime of one %s omits an outage just before it', async (_name, rowMs, spanMs) => {
  const fromMs = Math.floor(Date.now() / spanMs) * spanMs - 3 * spanMs + 5 * rowMs;
  await insertSpans(sql, 'search', [
    ['down', fromMs - rowMs, fromMs],
    ['up', fromMs, fromMs + rowMs],
  ]);
  const [from, to] = [fromMs, fromMs + spanMs].map((ms) => new Date(ms).toISOString());
  const overview = await api.get<UptimeOverview>(`/v1/uptime?from=${from}&to=${to}`);
  expect(overview).toMatchObject({ from, to });
  expect(overview.data[1]).toMatchObject({ monitor: 'search', measuredMs: rowMs, uptime: 1 });
});

describe('monitors in bulk', () => {
  const bulk = <T = BulkResult>(body: unknown) => api.call<T>('POST', '/v1/bulk', { body });
  const shop = { groups: ['Shop'] };

  test('a dry run lists the changes without making them', async () => {
    const before = await sql.count('audit');
    const { body } = await bulk({ match: shop, action: 'pause', dryRun: true });
    expect(body).toEqual({
      dryRun: true,
      matched: 2,
      changed: 2,
      silence: null,
      monitors: [
        { id: 'cart', change: 'update' },
        { id: 'search', change: 'update' },
      ],
    });
    expect(await sql.count('audit')).toBe(before);
  });

  const edit = async (ids: string[], change: object) => {
    const { status, body } = await bulk<Problem>({ ids, ...change });
    return status === 200 ? body : status === 422 ? body.errors[0]?.pointer : body.code;
  };

  test('are moved all or none, and a dry run names the pages that would show them', async () => {
    const move = { action: 'move', group: 'Public' };
    const groups = [{ name: 'All', select: { groups: ['Public'] } }];
    await api.call('PUT', '/v1/status-pages/open', { body: { id: 'open', title: 'Open', groups } });
    expect(await edit(['wiki'], { ...move, dryRun: true })).toMatchObject({
      published: [{ page: 'open', title: 'Open', monitors: ['wiki'] }],
    });
    expect(await edit(['cart', 'gone'], move)).toBe('/ids/1');
    await sql.rows(`update monitor set owner = 'infra' where id = 'wiki'`);
    expect(await edit(['cart', 'wiki'], move)).toBe('monitor.owned');
    expect(await ids('group=Public')).toEqual([]);
    await edit(['wiki'], { ...move, includeOwned: true });
    expect(await api.monitor('wiki')).toMatchObject({ group: 'Public', owner: 'infra' });
    const { data } = await api.get<UptimeOverview>('/v1/uptime?group=Public');
    expect(data).toMatchObject([{ owner: 'infra', flapping: null }]);
    expect(data[0]?.expectedMs).toBeLessThan(3_600_000);
  });

  test('get channels, and one that stays keeps its delay', async () => {
    for (const id of ['ops', 'dev']) {
      const body = { id, type: 'webhook', url: 'http://127.0.0.1:9/' };
      await api.call('POST', '/v1/channels', { body });
    }
    await api.create('wiki', { enabled: false, alerts: [{ notify: 'ops', after: '5m' }] });
    const set = (channels: string[] | null) =>
      edit(['wiki'], { action: 'set-channels', channels, includeOwned: true });
    const alerts = async () => (await api.monitor('wiki')).spec.alerts;
    expect(await set(['dev', 'nobody'])).toBe('/channels/1');
    await set(['dev', 'ops', 'dev']);
    expect(await alerts()).toEqual([{ notify: 'ops', after: '5m' }, { notify: 'dev' }]);
    await set([]);
    expect(await alerts()).toEqual([]);
    await set(null);
    expect(await alerts()).toBeUndefined();
  });

  test('go on paging a person when their channels are set', async () => {
    await invite(api, 'ada@example.com', { role: 'responder' });
    const person = { notify: 'person:ada@example.com' };
    await api.create('wiki', { enabled: false, alerts: [person, { notify: 'ops' }] });
    await edit(['wiki'], { action: 'set-channels', channels: ['dev'], includeOwned: true });
    expect((await api.monitor('wiki')).spec.alerts).toEqual([person, { notify: 'dev' }]);
  });

  test.each([
    { action: 'label', labels: { tier: 'gold' } },
    { action: 'delete' },
    { action: 'delete', dryRun: true },
  ])('that a file manages refuse %j, and so do the others with them', async (change) => {
    await sql.rows(`update monitor set owner = 'infra' where id = 'wiki'`);
    const before = await sql.count('audit');
    expect(await edit(['cart', 'wiki'], change)).toBe('monitor.owned');
    expect(await sql.count('audit')).toBe(before);
  });

  test('that a file manages are resumed and paused, as a single one is', async () => {
    await sql.rows(`update monitor set owner = 'infra' where id = 'wiki'`);
    for (const action of ['resume', 'pause'])
      expect(await edit(['wiki'], { action })).toMatchObject({ changed: 1 });
  });

  test('are labelled, silenced, paused, resumed and deleted', async () => {
    await bulk({ match: shop, action: 'label', labels: { tier: 'gold', team: null } });
    expect((await api.monitor('cart')).labels).toEqual({ tier: 'gold' });
    const until = '2999-01-01T00:00:00.000Z';
    const quiet = await bulk({ match: shop, action: 'silence', until, reason: 'switches' });
    expect(quiet.body.silence).not.toBeNull();
    expect((await bulk({ match: shop, action: 'pause' })).body.changed).toBe(2);
    expect((await bulk({ match: shop, action: 'pause' })).body.changed).toBe(0);
    expect(await ids('state=paused')).toEqual(['cart', 'search', 'wiki']);
    expect(
      (await bulk({ match: { labels: { tier: 'gold' } }, action: 'resume' })).body.changed,
    ).toBe(2);
    const all = { match: { monitors: ['*'] }, action: 'delete', includeOwned: true };
    expect((await bulk(all)).body.changed).toBe(3);
    expect(await ids('')).toEqual([]);
  });

  test.each([
    [{ match: {}, action: 'delete' }, '/match'],
    [{ match: { labels: {} }, action: 'delete' }, '/match'],
    [{ action: 'delete' }, '/match'],
    [{ match: shop, ids: ['cart'], action: 'delete' }, '/ids'],
    [{ match: shop, action: 'move' }, '/group'],
    [{ match: shop, action: 'pause', channels: [] }, '/channels'],
    [{ match: shop, action: 'label' }, '/labels'],
    [{ match: shop, action: 'silence', until: '2999-01-01T00:00:00.000Z' }, '/reason'],
  ])('are refused: %j', async (body, pointer) => {
    const answer = await api.call('POST', '/v1/bulk', { body });
    expect([answer.status, answer.body.errors[0]?.pointer]).toEqual([422, pointer]);
  });
});
