import type { PageComponent, Routing, TeamResource } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { reportProblems } from '../../../src/alerting/warnings/report.ts';
import type { ApiClient, List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { firing } from '../../support/sources.ts';
import { BLOG, RUNNING, SHOP, buildWalls, makeJob, makePage, send } from '../../support/walls.ts';
import { isLongRun } from '../../../../../test/support/long-run.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const { database, shop, blog, blogSource, listPaged, observeShop } = await buildWalls(network);
const untouched = await observeShop();

const readTeams = async (id: string) => (await network.api.monitor(id)).teams;
const listShown = async (by: ApiClient, page: string) =>
  (
    await by.get<{ components: PageComponent[] }>(`/v1/status-pages/${page}/components`)
  ).components.map(({ id }) => id);

test("a monitor with another team's id as its name, or its group, stays out of that team", async () => {
  expect(untouched.paged).toEqual(['checkout', 'news']);
  await send(blog, 'POST', '/v1/monitors', makeJob('post', BLOG));
  for (const name of ['db', 'muted', 'patched', 'source:shop']) {
    await send(blog, 'PATCH', '/v1/monitors/post', { name, group: 'shop' });
    expect(await observeShop()).toEqual(untouched);
    expect(await listPaged('blog')).toEqual(['post']);
  }
  expect(await readTeams('post')).toEqual(['blog']);
  const places = { id: 'post', name: 'db', group: 'shop', ...BLOG };
  expect(await send(blog, 'POST', '/v1/public-places', places)).toEqual({ places: [] });
  await send(blog, 'DELETE', '/v1/monitors/post');
  expect(await observeShop()).toEqual(untouched);
});

type Edit = readonly [method: string, path: string, body?: unknown];

function drawEdit(): fc.Arbitrary<Edit> {
  const word = fc.constantFrom('db', 'checkout', 'muted', 'patched', 'shop', 'post', 'source:shop');
  const team = fc.constantFrom('shop', 'blog');
  const id = fc.constantFrom('post', 'post', 'feed', 'feed', 'db', 'news');
  const ownId = fc.constantFrom('blog', 'blog', 'diary', 'shop');
  const selector = fc.oneof(
    fc.constantFrom(BLOG, BLOG, { ...BLOG, ...SHOP }, SHOP, {}),
    id.map((one) => ({ monitors: [one] })),
    word.map((one) => ({ ...BLOG, monitors: [one, '*'] })),
  );
  const rare = fc.oneof(
    { weight: 6, arbitrary: fc.constant({}) },
    fc.record({ dependsOn: fc.tuple(fc.oneof(id, selector)) }),
    team.map((escalation) => ({ labels: { ...BLOG.labels, escalation } })),
    fc.constantFrom({ alerts: [{ notify: 'shop' }] }, { labels: {} }, { enabled: false }),
  );
  const monitor = fc
    .tuple(id, word, fc.constantFrom('shop', 'blog'), rare)
    .map(([one, name, group, more]) => makeJob(one, { ...BLOG, name, group, ...more }));
  const slo = fc.record({ name: ownId, selector, target: fc.constant(99) });
  const window = fc.record({ id: ownId, selector }).map((one) => ({ ...one, ...RUNNING }));
  const page = fc.tuple(ownId, selector).map(([one, select]) => makePage(one, select));
  const some = <T>(one: fc.Arbitrary<T>) => fc.array(one, { maxLength: 1 });
  const post = (path: string, body: fc.Arbitrary<unknown>) =>
    body.map((one): Edit => ['POST', path, one]);
  const file = fc.record({
    owner: fc.constantFrom('blog', 'shop'),
    prune: fc.boolean(),
    takeOver: fc.constant(true),
    monitors: fc.tuple(monitor),
    slos: some(slo),
    statusPages: some(page),
  });
  const alerts = fc
    .tuple(
      word,
      fc.record({ escalation: team, team, group: team }, { requiredKeys: ['escalation'] }),
    )
    .map(([name, labels]) => ({ alerts: [firing(name, labels)] }));
  return fc.oneof(
    { weight: 2, arbitrary: post(blogSource.path, alerts) },
    { weight: 3, arbitrary: monitor.map((one): Edit => ['PUT', `/v1/monitors/${one.id}`, one]) },
    { weight: 2, arbitrary: post('/v1/apply', file) },
    id.map((one): Edit => ['DELETE', `/v1/monitors/${one}`]),
    slo.map((one): Edit => ['PUT', `/v1/slos/${one.name}`, one]),
    page.map((one): Edit => ['PUT', `/v1/status-pages/${one.id}`, one]),
    post('/v1/maintenance', window),
    post(
      '/v1/silences',
      selector.map((match) => ({ match, ...RUNNING })),
    ),
    post(
      '/v1/bulk',
      selector.map((match) => ({ match, action: 'move', group: 'shop', includeOwned: true })),
    ),
    post('/v1/moves', fc.record({ ids: fc.tuple(id), teams: fc.subarray(['blog', 'shop']) })),
    fc
      .tuple(fc.constantFrom('slos', 'maintenance', 'status-pages'), ownId)
      .map(([kind, one]): Edit => ['DELETE', `/v1/${kind}/${one}`]),
  );
}

async function emptyBlog(): Promise<void> {
  await send(blog, 'POST', '/v1/bulk', {
    action: 'delete',
    match: { monitors: ['*'] },
    includeOwned: true,
  });
  // Only its file deletes an applied SLO.
  for (const owner of ['blog', 'shop']) {
    await send(blog, 'POST', '/v1/apply', { owner, prune: true, monitors: [], slos: [] });
  }
  for (const kind of ['slos', 'maintenance', 'status-pages', 'silences']) {
    const query = kind === 'silences' ? '?state=open' : '';
    const { data } = await blog.get<List<{ id: string }>>(`/v1/${kind}${query}`);
    for (const { id } of data) await send(blog, 'DELETE', `/v1/${kind}/${id}`);
  }
}

test("nothing that one team's editor does changes what another sees, may edit or is notified of", async () => {
  const statuses: number[] = [];
  await fc.assert(
    fc.property(fc.array(drawEdit(), { maxLength: 14, size: 'max' }), async (edits) => {
      for (const [method, path, body] of edits) {
        const { status, text } = await blog.call(method, path, { body });
        expect(status < 429 ? '' : text).toBe('');
        statuses.push(status);
      }
      expect(await observeShop()).toEqual(untouched);
    }),
    { numRuns: isLongRun ? 300 : 15, plugins: [fc.afterEach(emptyBlog)] },
  );
  // Refusals alone would prove nothing.
  expect(statuses.filter((status) => status < 300).length).toBeGreaterThan(statuses.length / 5);
});

test("an SLO's history is its team's alone", async () => {
  const count = async (by: ApiClient) =>
    (await by.get<List<unknown>>('/v1/slos/posts/changes')).data.length;
  await send(blog, 'POST', '/v1/slos', {
    name: 'posts',
    selector: { ...BLOG, ...SHOP },
    target: 99,
  });
  expect([await count(blog), await count(shop)]).toEqual([1, 0]);
  await send(blog, 'DELETE', '/v1/slos/posts');
});

test('each team has its own warning about a shared subject', async () => {
  await send(blog, 'POST', '/v1/monitors', makeJob('post', BLOG));
  const problems = [{ subject: 'example.com', summary: 'It expires', reason: 'soon' }];
  const warnings = await database.transaction(async (tx) => {
    for (const id of ['db', 'post', 'checkout']) {
      const report = { kind: { name: 'domain' }, monitor: await api.monitor(id), problems };
      await reportProblems(tx, { ...report, atMs: Date.now() }, api.url);
    }
    return tx.query(
      'select array_agg(monitor order by monitor) as ids from warning_monitor group by warning order by 1',
    );
  });
  expect(warnings.rows).toEqual([{ ids: ['checkout', 'db'] }, { ids: ['post'] }]);
});

test("a rule that pages a team's people skips another team's monitor in its group", async () => {
  const person = 'cy@example.com';
  await joined(api, person, { role: 'viewer' }, { role: 'responder', team: 'shop' });
  const channel = { id: 'phone', type: 'ntfy', topic: 'cy', url: api.url };
  await send(api, 'POST', '/v1/apply', {
    monitors: [],
    rotations: [{ id: 'duty', timezone: 'UTC', people: [person], start: '2026-01-05T09:00' }],
    personalChannels: [{ id: 'cy', person, by: 'channel', channel }],
  });
  await send(blog, 'POST', '/v1/monitors', makeJob('stray', { ...BLOG, group: 'shop' }));
  const rules: Routing[] = [
    { notify: ['rotation:duty'] },
    { notify: ['shop', `person:${person}`] },
    { routes: [{ severity: ['critical'], notify: ['rotation:duty'] }] },
  ];
  for (const rule of rules) {
    const tree = { routes: [{ match: SHOP, ...rule }] };
    expect(await listPaged('cy', tree)).toEqual(untouched.paged);
    expect(await listPaged('blog', tree)).toContain('stray');
  }
  await send(blog, 'DELETE', '/v1/monitors/stray');
});

describe('a move', async () => {
  const both = await joined(
    api,
    'both@example.com',
    { role: 'editor', team: 'shop' },
    { role: 'editor', team: 'blog' },
  );
  const move = (by: ApiClient, ids: string[], teams: string[], kind = 'monitor') =>
    by.call('POST', '/v1/moves', { body: { kind, ids, teams } });

  test('needs rights in both teams, and takes along what names only that monitor', async () => {
    await send(blog, 'POST', '/v1/monitors', makeJob('ads', BLOG));
    await send(
      blog,
      'PUT',
      '/v1/status-pages/blog',
      makePage('blog', { monitors: ['ads', 'post'] }),
    );
    await send(blog, 'POST', '/v1/maintenance', {
      id: 'ads',
      selector: { monitors: ['ads'] },
      ...RUNNING,
    });
    const refused = [
      await move(blog, ['ads'], ['shop']),
      await move(blog, ['ads'], []),
      await move(shop, ['ads'], ['shop']),
      await move(both, ['ads', 'none'], ['shop']),
      await move(api, ['ads'], ['none']),
    ];
    expect(refused.map(({ status }) => status)).toEqual([403, 403, 404, 404, 422]);
    expect((await move(both, ['ads'], ['shop'])).body).toEqual({ moved: ['ads'], teams: ['shop'] });
    expect(await blog.status('/v1/monitors/ads')).toBe(404);
    expect(await listShown(blog, 'blog')).toEqual(['post']);
    expect(await shop.get('/v1/maintenance/ads')).toMatchObject({ teams: ['shop'] });
    // It still has blog's label, which does not move it back.
    await send(api, 'PUT', '/v1/teams/blog', { name: 'Blog', selector: BLOG, channels: ['blog'] });
    for (const [by, name] of [
      [shop, 'Ads'],
      [api, 'Adverts'],
    ] as const) {
      expect(await send(by, 'PATCH', '/v1/monitors/ads', { name })).toMatchObject({
        teams: ['shop'],
        inMaintenance: { window: 'ads' },
      });
    }
    expect(
      await sql.rows(`select subject, detail from audit where action = 'team.moved'`),
    ).toMatchObject([{ subject: 'ads', detail: { from: ['blog'], to: ['shop'] } }]);
  });

  test('leaves no channel and no dependency in the other team', async () => {
    await send(
      blog,
      'POST',
      '/v1/monitors',
      makeJob('cache', { ...BLOG, alerts: [{ notify: 'blog' }] }),
    );
    await send(blog, 'POST', '/v1/monitors', makeJob('search', { ...BLOG, dependsOn: ['cache'] }));
    expect((await move(both, ['cache'], ['shop'])).text).toContain('cache notifies blog');
    await send(blog, 'PATCH', '/v1/monitors/cache', { alerts: null });
    for (const id of ['cache', 'search']) {
      expect((await move(both, [id], ['shop'])).text).toContain('search depends on cache');
    }
    expect((await move(both, ['cache', 'search'], ['shop'])).status).toBe(200);
  });

  test('by a new label still works with rights in both teams, and pages go on showing the monitor', async () => {
    for (const id of ['mail', 'smtp']) await send(blog, 'POST', '/v1/monitors', makeJob(id, BLOG));
    await send(
      blog,
      'PUT',
      '/v1/status-pages/mail',
      makePage('mail', { monitors: ['mail', 'smtp'] }),
    );
    const body = makeJob('mail', { group: 'shop' });
    expect((await blog.call('PUT', '/v1/monitors/mail', { body })).status).toBe(403);
    await send(both, 'PUT', '/v1/monitors/mail', body);
    expect(await readTeams('mail')).toEqual(['shop']);
    expect(await listShown(both, 'mail')).toEqual(['mail', 'smtp']);
    expect(await shop.status('/v1/status-pages/mail')).toBe(404);
  });

  test('gives a team a page that a name has made ambiguous', async () => {
    await send(api, 'PUT', '/v1/status-pages/posts', makePage('posts', { monitors: ['post'] }));
    expect(await blog.status('/v1/status-pages/posts')).toBe(404);
    expect((await move(api, ['posts'], ['shop'], 'status_page')).status).toBe(409);
    expect((await move(api, ['posts'], ['blog'], 'status_page')).status).toBe(200);
    expect(await listShown(blog, 'posts')).toEqual(['post']);
  });
});

test('a team around another has its monitors and pages, until it is deleted', async () => {
  const team = await send(api, 'PUT', '/v1/teams/sales', {
    selector: { groups: ['shop', 'leads'] },
  });
  expect(team).toMatchObject({ statusPages: ['shop'], slos: ['shop', 'shop-all'] });
  await send(shop, 'POST', '/v1/monitors', makeJob('cart', { group: 'shop' }));
  await send(api, 'POST', '/v1/monitors', makeJob('crm', { group: 'leads', name: 'db' }));
  expect(await readTeams('cart')).toEqual(['sales', 'shop']);
  const shown = await listShown(shop, 'shop');
  expect([shown.includes('cart'), shown.includes('crm')]).toEqual([true, false]);
  await send(api, 'DELETE', '/v1/teams/sales');
  expect([await readTeams('cart'), await readTeams('crm')]).toEqual([['shop'], undefined]);
  expect(await listShown(shop, 'shop')).toEqual(shown);
});

test('what an earlier release stored gets the teams that it has there', async () => {
  await send(api, 'PUT', '/v1/status-pages/sales', makePage('sales', SHOP));
  await send(api, 'PUT', '/v1/status-pages/joint', makePage('joint', SHOP, BLOG));
  await send(api, 'PUT', '/v1/status-pages/all', makePage('all', {}));
  // Whatever name the random edits gave it would count here, even after its deletion.
  await send(blog, 'PUT', '/v1/monitors/feed', makeJob('feed', BLOG));
  await network.stop();
  await sql.rows('delete from conversion');
  await sql.rows('update monitor set teams = null');
  for (const table of [
    'slo',
    'silence',
    'status_page',
    'maintenance_window',
    'maintenance_occurrence',
  ]) {
    await sql.rows(`update ${table} set claim = null`);
  }
  await network.start();
  expect(await Promise.all(['db', 'post', 'news', 'crm'].map(readTeams))).toEqual([
    ['shop'],
    ['blog'],
    ['blog', 'shop'],
    undefined,
  ]);
  expect(
    await sql.rows(
      `select id, claim from status_page where id in ('all', 'joint', 'sales') order by id`,
    ),
  ).toEqual([
    { id: 'all', claim: { teams: [] } },
    { id: 'joint', claim: { teams: ['blog', 'shop'], isJoint: true } },
    { id: 'sales', claim: { teams: ['shop'] } },
  ]);
  const { data } = await network.api.get<List<TeamResource>>('/v1/teams');
  expect(data.map(({ slos }) => slos)).toEqual([[], ['shop-all']]);
  expect(await network.api.get('/v1/silences?state=open')).toMatchObject({
    data: [{ teams: ['shop'] }],
  });
});
