/** A page's periods, badges and own CSS on a running coordinator. */
import { DAY_MS, HOUR_MS, type StatusPageFiles, type Uptime } from '@trustmonitor/protocol';
import { beforeAll, expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';
import { visitorOf } from '../../support/visitor.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const { publish, visit, write } = visitorOf(network);
const groups = [
  {
    name: 'All',
    select: { monitors: ['shop', 'near', 'young'] },
    components: [{ id: 'help', name: 'Help' }],
  },
];
const readBadge = async (path: string) => (await visit(`badges/${path}`)).body;

beforeAll(async () => {
  for (const id of ['shop', 'near', 'young', 'hidden']) await network.watch(id);
  const nowMs = Date.now();
  const outages = [
    ['shop', 10, 1 * HOUR_MS],
    ['shop', 60, 9 * HOUR_MS],
    ['shop', 300, 90 * HOUR_MS],
    ['near', 200, 1_000],
  ] as const;
  const changes = [
    ...['shop', 'near'].map((id) => `('${id}', ${nowMs - 400 * DAY_MS}, 'up')`),
    ...outages.flatMap(([id, days, ms]) => [
      `('${id}', ${nowMs - days * DAY_MS}, 'down')`,
      `('${id}', ${nowMs - days * DAY_MS + ms}, 'up')`,
    ]),
  ];
  await sql.rows(
    `update monitor set created_at = now() - interval '400 days' where id in ('shop', 'near')`,
  );
  await sql.rows(`insert into timeline (monitor, at_ms, state) values ${changes.join()}`);
  await publish({ groups });
});

// 1 of 720 hours, 10 of 2,160, and 100 of 8,760.
test.each([
  [30, '30 days', '99.861 %'],
  [90, '90 days', '99.537 %'],
  [365, '1 year', '98.858 %'],
])('page and badge have the same figure for %d days', async (days, name, figure) => {
  expect((await visit(`${days}-days.html`)).text).toMatch(
    new RegExp(`aria-current="page">${name}<.*<b>shop</b></p><span class="uptime"><b>${figure}<`),
  );
  expect(await readBadge(`shop/uptime.json?days=${days}`)).toMatchObject({
    schemaVersion: 1,
    label: `uptime (${name})`,
    message: figure,
  });
  const { text, headers } = await visit(`badges/shop/uptime.svg?days=${days}`);
  expect([headers.get('content-type'), text.includes(figure)]).toEqual(['image/svg+xml', true]);
});

test.each([
  [1, '24 hours'],
  [7, '7 days'],
])('a badge covers %d days, and no cache keeps it for long', async (days, name) => {
  const { body, headers } = await visit(`badges/shop/uptime.json?days=${days}`);
  expect(body).toMatchObject({ label: `uptime (${name})`, message: '100 %' });
  expect(headers.get('cache-control')).toBe('public, max-age=15, stale-if-error=60');
});

test('that is the figure of the API, and `days` sets the default', async () => {
  const { quorum } = await api.get<Uptime>('/v1/monitors/shop/uptime?window=30d');
  expect(quorum?.uptime).toBeCloseTo(0.998_61, 5);
  expect((await visit()).text).toContain('99.537 %');
  await publish({ days: 30 });
  expect((await visit()).text).toContain('99.861 %');
  expect(await readBadge('shop/uptime.json')).toMatchObject({ message: '99.861 %' });
});

test('the foot counts the regions that check the page now', async () => {
  // An agent counts as lost ten seconds after its last keepalive.
  const read = async () => {
    await Promise.all(network.agents.map((agent) => agent.beat()));
    await publish();
    return (await visit()).text;
  };
  await expect.poll(read, { interval: 500 }).toContain('Checked every 1 d from 3 regions.');
  const [{ region } = {}] = await sql.rows<{ region?: string }>('select region from agent_status');
  await write('PUT', `/v1/regions/${region}/drain`, { force: true });
  await expect.poll(read, { interval: 500 }).toContain('Checked every 1 d from 2 regions.');
});

test('a badge neither rounds up nor claims more time than was measured', async () => {
  expect(await readBadge('near/uptime.json?days=365')).toMatchObject({ message: '99.999 %' });
  expect(await readBadge('near/uptime.json?days=90')).toMatchObject({ message: '100 %' });
  expect((await readBadge('young/uptime.json?days=365'))['label']).toMatch(/\(\d+ min of data\)/);
});

test('badges exist only for what the page shows', async () => {
  for (const path of ['hidden/uptime.svg', 'help/uptime.svg', 'shop/response-time.svg'])
    expect([path, (await visit(`badges/${path}`)).status]).toEqual([path, 404]);
  expect(await readBadge('shop/uptime.json?days=8')).toMatchObject({
    code: 'input.invalid',
    detail: expect.stringContaining('30, 90, 365') as string,
  });
});

test('a badge of the response time has the median of its period', async () => {
  const rollup = (level: string, ago: string, bucket: number, count: number) =>
    sql.rows(
      `insert into rollup_${level} (monitor, region, at, up, down, abstain, slow, total_us, buckets, counts)
       values ('near', 'r', date_trunc('${level}', now(), 'UTC') - interval '${ago}', ${count}, 0, 0, 0, 1, '{${bucket}}', '{${count}}')`,
    );
  await rollup('hour', '3 hours', 300, 100);
  await rollup('day', '20 days', 320, 1_000);
  await rollup('day', '200 days', 340, 10_000);
  await publish({ responseTimes: true });
  const badges = await Promise.all(
    ['', '?days=30', '?days=365'].map((query) => readBadge(`near/response-time.json${query}`)),
  );
  // A bucket is 4 % wider than the one before.
  expect(await readBadge('near/response-time.json?days=7')).toMatchObject({ message: '160 ms' });
  expect(badges).toMatchObject([
    { label: 'median response (24 hours)', message: '160 ms' },
    { label: 'median response (30 days)', message: expect.stringMatching(/^35\d ms$/) as string },
    { label: 'median response (1 year)', message: expect.stringMatching(/^7[89]\d ms$/) as string },
  ]);
});

test('own CSS is a file of the page and its export, and never reaches the verifier or a password', async () => {
  const css = ':root { --radius: 0 }';
  await publish({ css, evidence: true, updates: { webhooks: true } });
  const { files } = await write<StatusPageFiles>(
    'GET',
    '/v1/status-pages/shop/files?base=https://status.example/',
  );
  expect(files).toContainEqual({
    path: 'custom.css',
    type: 'text/css; charset=utf-8',
    text: `${css}\n`,
  });
  expect(files.filter(({ text }) => text.includes('custom.css')).map(({ path }) => path)).toEqual([
    'index.html',
    '30-days.html',
    '90-days.html',
    '365-days.html',
    'about.html',
    'history.html',
  ]);
  expect((await visit('subscribe')).text).toContain('custom.css');
  expect((await visit('style.css')).text).not.toContain(css);
  await publish({ access: 'password', password: 'correct horse' });
  const gate = await api.as(null).call('GET', '/status/shop/custom.css');
  expect([gate.status, gate.text.includes('href="/status/shop/custom.css')]).toEqual([401, false]);
});
