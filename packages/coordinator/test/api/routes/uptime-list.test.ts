/** `GET /v1/uptime` searches, counts and sorts on the server, and returns one page. */
import { HOUR_MS, type CreatedToken, type UptimeOverview } from '@trustmonitor/protocol';
import { beforeAll, beforeEach, expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';
import { insertSpans } from '../../support/timeline.ts';
import { packMinutes } from '../../support/minutes.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());

const FROM_MS = Math.floor(Date.now() / HOUR_MS) * HOUR_MS - 5 * HOUR_MS;
const PERIOD = `from=${new Date(FROM_MS).toISOString()}&to=${new Date(FROM_MS + HOUR_MS).toISOString()}`;

beforeAll(async () => {
  await network.watch('a', { name: 'Host 10', group: 'Web', labels: { team: 'pay' } });
  await network.watch('b', { name: 'host 9', group: 'Web' });
  await network.watch('c', { name: 'Zebra', group: 'Web' }, 'down');
  await network.watch('d', { name: 'Éclair' });
  await api.create('e', { name: 'Wiki', group: 'Data', enabled: false });
  await insertSpans(sql, 'a', [['up', FROM_MS - HOUR_MS, FROM_MS + 2 * HOUR_MS]]);
  // An outage that began before the period.
  await insertSpans(sql, 'b', [['down', FROM_MS - HOUR_MS, FROM_MS + HOUR_MS / 4]]);
  await insertSpans(sql, 'b', [['up', FROM_MS + HOUR_MS / 2, FROM_MS + HOUR_MS]]);
  await insertSpans(sql, 'd', [['down', FROM_MS + 1_000, FROM_MS + 2_000]]);
});

const read = (query: string) => api.get<UptimeOverview>(`/v1/uptime?${query}`);
const ids = async (query: string) =>
  (await read(query)).data.map(({ monitor }) => monitor).join('');

test.each([
  ['limit=2', 'ab'],
  ['limit=2&offset=4', 'e'],
  ['offset=9', ''],
  ['sort=name', 'dbaec'],
  ['sort=-name', 'ceabd'],
  ['sort=state', 'cdbae'],
  ['sort=group', 'ecbad'],
  ['sort=group&offset=1&limit=3', 'cba'],
  [`sort=uptime&${PERIOD}`, 'dbaec'],
  [`sort=-uptime&${PERIOD}`, 'abdec'],
  ['search=HOST', 'ab'],
  ['search=web+team%3Dpay', 'a'],
  ['search=c.example', 'c'],
  ['search=%25', ''],
  ['shown=down&shown=paused', 'ce'],
  ['selector={"monitors":["Host*","e"]}', 'ae'],
  ['selector={"groups":["Web"],"labels":{"team":"*"}}', 'a'],
  ['ungrouped=true', 'd'],
  ['group=Web&limit=9', 'abc'],
  ['label=team%3Dpay&limit=9', 'a'],
  ['state=up&q=host&sort=name', 'ba'],
])('%s', async (query, expected) => {
  expect(await ids(query)).toBe(expected);
});

test.each(['{', '{"monitors":[]}', '[]'])('the selector %s is refused', async (selector) => {
  const { status, body } = await api.call('GET', `/v1/uptime?selector=${selector}`);
  expect([status, body.code]).toEqual([422, 'input.invalid']);
});

test('without a limit it has all monitors and no totals, and a page has the same rows', async () => {
  const whole = await read(PERIOD);
  expect(Object.keys(whole).toSorted()).toEqual(['data', 'from', 'to', 'total']);
  const strip = ({ data }: UptimeOverview) => data.map((row) => ({ ...row, latencyUs: 0 }));
  const page = await read(`${PERIOD}&offset=1&limit=2`);
  expect([page.total, strip(page)]).toEqual([5, strip(whole).slice(1, 3)]);
});

test('the totals count all monitors, the matching ones, and their groups', async () => {
  const { total, totals } = await read('totals=true&sort=group&limit=1&shown=up&shown=down');
  expect([total, totals]).toEqual([
    4,
    {
      all: { total: 5, states: { down: 1, up: 3, paused: 1 }, flapping: 0, silenced: 0 },
      states: { down: 1, up: 3 },
      groups: [
        { name: 'Web', states: { down: 1, up: 2 } },
        { name: null, states: { up: 1 } },
      ],
    },
  ]);
});

test('it sorts by the response times that its rows show', async () => {
  for (const [id, us] of Object.entries({ a: 20e9, b: 90e9, d: 1e9 })) {
    await sql.rows(
      `insert into rollup_minute (monitor, region, at, up, down, abstain, slow, total_us, buckets, counts)
       select $1, 'eu', date_bin('1 minute', last_round_at, 'epoch') + interval '1 minute', 1, 0, 0, 0, $2, '{1}', '{1}'
         from monitor_state where monitor = $1`,
      [id, us],
    );
  }
  await packMinutes(sql);
  expect(await ids('sort=-latency&shown=up&shown=paused')).toBe('bade');
  expect(await ids('sort=latency&shown=up&shown=paused')).toBe('dabe');
});

test('maintenance and silences count, and silences only for those who may read them', async () => {
  const [from, until] = [0, HOUR_MS].map((ms) => new Date(Date.now() + ms).toISOString());
  const silence = { match: { groups: ['Web'] }, until, reason: 'Test' };
  expect((await api.call('POST', '/v1/silences', { body: silence })).status).toBe(201);
  const window = { id: 'work', selector: { monitors: ['d'] }, from, until, reason: 'Test' };
  expect((await api.call('POST', '/v1/maintenance', { body: window })).status).toBe(201);
  await expect.poll(() => ids('shown=maintenance')).toBe('d');
  expect(await ids('is=silenced')).toBe('abc');
  expect((await read('totals=true')).totals?.all.silenced).toBe(3);

  const body = { name: 'narrow', scopes: ['monitors:read'] };
  const narrow = api.as((await api.call<CreatedToken>('POST', '/v1/tokens', { body })).body.token);
  expect((await narrow.get<UptimeOverview>('/v1/uptime?totals=true')).totals?.all.silenced).toBe(0);
  expect((await narrow.call('GET', '/v1/uptime?is=silenced')).status).toBe(403);
});

test('the next request has each edit, addition and deletion', async () => {
  await api.create('a', { name: 'Aardvark', enabled: false });
  await api.create('f', { name: 'Bee', enabled: false });
  await api.call('DELETE', '/v1/monitors/b');
  expect(await ids('sort=name')).toBe('afdec');
  expect(await ids('shown=paused')).toBe('aef');
  expect(await ids('search=host')).toBe('');
});

test.each(['limit=0', 'offset=-1', 'sort=size', 'ungrouped=true&group=Web'])(
  '%s is refused',
  async (query) => {
    expect((await api.call('GET', `/v1/uptime?${query}`)).status).toBe(422);
  },
);
