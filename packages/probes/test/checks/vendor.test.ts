import { closedPort, listen, STATUS_FEEDS } from '@trustmonitor/testkit/targets';
import { createServer } from 'node:http';
import { describe, expect, test } from 'vitest';
import { createGuard } from '../../src/index.ts';
import { listFeedPlaces } from '../../src/vendors/locate.ts';
import { using } from '../support/probing.ts';
import { read, sentenceOf, serve, verdictOf } from '../support/vendor-page.ts';

const SUMMARY = '/api/v2/summary.json';
const REPORTS = 'Payments reports: Elevated API errors, since 2026-01-30 03:20 UTC';

describe.each(Object.entries(STATUS_FEEDS))('%s', (host, feed) => {
  const grouped = host === 'incidentIo' ? [] : ['Europe', 'Europe / API'];

  test.each([
    ['operational', 'up', 'Payments reports no problem'],
    [
      'maintenance',
      'up',
      'Payments reports maintenance: Database upgrade, since 2026-01-30 03:20 UTC',
    ],
    ['degraded', 'degraded', REPORTS],
    ['outage', 'down', REPORTS],
  ] as const)('%s is %s', async (state, verdict, sentence) => {
    const { url } = await serve(feed(state));
    for (const components of [[], ['api'], ['Dashboard', 'API'], ...grouped.map((one) => [one])]) {
      const seen = await read(url, components);
      expect([verdictOf(seen), sentenceOf(seen)], components.join()).toEqual([verdict, sentence]);
    }
    expect(verdictOf(await read(url, ['Dashboard']))).toBe('up');
  });

  test('lists its components on request, by names that a monitor can use', async () => {
    const { url } = await serve(feed('operational'));
    const names = (await read(url, ['*'])).findings?.[1]?.values['names1'] ?? [];
    expect(names).toEqual(expect.arrayContaining(grouped.length > 0 ? grouped : ['API']));
    const monitored = names.filter((name) => !name.endsWith('Backlog'));
    expect(verdictOf(await read(url, monitored))).toBe('up');
  });

  test('is asked conditionally, only where its feed was found, and a change shows', async () => {
    const page = await serve(feed('outage'));
    const first = await read(page.url, ['API']);
    page.requests.length = 0;
    expect((await read(page.url, ['API'])).findings).toEqual(first.findings);
    expect(new Set(page.requests.map((line) => line.slice(0, 3)))).toEqual(new Set(['304']));
    page.files = feed('operational');
    expect(verdictOf(await read(page.url, ['API']))).toBe('up');
  });

  test('an unknown component is named, and hides no outage of another', async () => {
    const page = await serve(feed('operational'));
    const seen = await read(page.url, ['API', 'Apis']);
    expect(seen.outcome).toBe('abstain');
    expect(seen.failure?.detail).toMatch(
      /no component "Apis". .*Write one of these: .*Dashboard, .*API/,
    );
    page.files = feed('outage');
    expect((await read(page.url, ['API', 'Apis'])).outcome).toBe('down');
  });
});

describe('incident.io', () => {
  const COMPONENTS = '/api/v2/components.json';

  test('a second component of one name counts, although the summary has the first', async () => {
    const files = STATUS_FEEDS.incidentIo('degraded');
    const { components } = files[COMPONENTS] as { components: object[] };
    components.push({ id: 'second', name: 'Dashboard', status: 'full_outage' });
    expect(verdictOf(await read((await serve(files)).url, ['Dashboard']))).toBe('down');
  });

  test('messages say that its feed has no groups, and ties no incident to a component', async () => {
    const { url } = await serve(STATUS_FEEDS.incidentIo('outage'));
    expect((await read(url, ['Europe'])).failure?.detail).toContain('Its feed has no groups');
    expect(sentenceOf(await read(url, ['Dashboard']))).toMatch(
      /^Payments reports, without saying for which components: Elevated/,
    );
  });
});

test('a member that is not monitored is unknown only if it is chosen by itself', async () => {
  const { url } = await serve(STATUS_FEEDS.betterStack('operational'));
  expect(verdictOf(await read(url, ['Europe']))).toBe('up');
  expect((await read(url, ['Europe', 'Backlog'])).failure?.detail).toContain('not monitored');
});

test('regions are refused where the feed has none', async () => {
  const { url } = await serve(STATUS_FEEDS.statuspage('operational'));
  expect((await read(url, [], { vendorRegions: ['eu'] })).failure?.detail).toContain('no regions');
});

describe('a feed that cannot be read is no outage', () => {
  const UNREADABLE = { outcome: 'abstain', failure: { class: 'feed_unreadable' } };

  test.each([
    500,
    503,
    429,
    404,
    401,
    '',
    '<html>',
    '{"status":',
    'null',
    '[]',
    { status: { indicator: 'purple' } },
    { status: { indicator: 'minor', unknown: true } },
    { status: 7, page: [], data: null },
  ])('%j, also after an outage was read', async (answer) => {
    const page = await serve(STATUS_FEEDS.statuspage('outage'));
    await read(page.url);
    page.files = { '*': answer };
    expect(await read(page.url)).toMatchObject(UNREADABLE);
    expect(await read(page.url)).toMatchObject(UNREADABLE);
  });

  test('a closed port', async () => {
    expect(await read(`http://127.0.0.1:${await closedPort()}`)).toMatchObject(UNREADABLE);
  });

  test('a second request that hangs', async () => {
    const server = createServer(({ url }, response) => {
      if (url === SUMMARY) response.writeHead(404).end();
    });
    const { port } = await using(listen(server));
    expect((await read(`http://127.0.0.1:${port}`, [], { withinMs: 300 })).outcome).toBe('abstain');
  });

  test('an address that the agent may not probe', async () => {
    const { url, requests } = await serve(STATUS_FEEDS.statuspage('outage'));
    const seen = await read(url, [], { guard: createGuard({ allow: [] }) });
    expect([seen.failure?.class, requests]).toEqual(['blocked_target', []]);
  });
});

test('a page that moves to another host is found again', async () => {
  const page = await serve(STATUS_FEEDS.statuspage('operational'));
  await read(page.url);
  page.files = STATUS_FEEDS.betterStack('outage');
  await read(page.url);
  expect((await read(page.url)).outcome).toBe('down');
});

test('an incident of a green component is a degradation, and its title stays one short line', async () => {
  const [incident] = STATUS_FEEDS.statuspage('outage')[SUMMARY].incidents;
  const incidents = [
    { ...incident, name: `a\n\u0000\ud800${'b'.repeat(9_000)}`, created_at: 'soon' },
  ];
  const summary = { ...STATUS_FEEDS.statuspage('operational')[SUMMARY], incidents };
  const seen = await read((await serve({ [SUMMARY]: `\ufeff${JSON.stringify(summary)}` })).url, [
    'API',
  ]);
  expect(verdictOf(seen)).toBe('degraded');
  expect(sentenceOf(seen)).toMatch(/^Payments reports: a \ufffdb{100,160}(\.\.\.)?$/);
});

test.each([
  ['', ['/']],
  ['/api/v2/status.json', ['/']],
  ['/incident/12', ['/']],
  ['/de/cl4a8n307', ['/de/cl4a8n307/', '/de/', '/']],
  ['/acme/history', ['/acme/history/', '/acme/', '/']],
  ['/status/main/incidents/1.html', ['/status/main/', '/status/', '/']],
])('the feed of "%s" is sought in %j', (path, folders) => {
  const bases = listFeedPlaces(`https://status.example${path}`).map(({ base }) => base);
  expect([...new Set(bases)].map((base) => new URL(base).pathname)).toEqual(folders);
});
