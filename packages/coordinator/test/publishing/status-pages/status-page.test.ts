/** The content of a status page, and that nothing else leaks into it. */
import { describe, expect, test } from 'vitest';
import { TrustMonitorError, DAY_MS } from '@trustmonitor/protocol';
import { filesOf } from '../../../src/publishing/status-pages/export.ts';
import { wordsOf } from '../../../src/publishing/status-pages/languages/index.ts';
import { siteOf } from '../../../src/publishing/status-pages/render/site.ts';
import { pageView } from '../../../src/publishing/status-pages/view/page-view.ts';
import { percent } from '../../../src/publishing/status-pages/view/words.ts';
import {
  NOW,
  BASE,
  HOSTILE,
  monitorOf,
  dayOf,
  daysBy,
  INCIDENT,
  PAGE,
  NOTHING,
  SITE,
} from '../../support/public-page.ts';

test.each([
  [0.29, '29 %'],
  [0.999_53, '99.953 %'],
  [0.57, '57 %'],
  [0.999_999_999_999, '99.999 %'],
  [1, '100 %'],
])('a share of %d is %s: rounded down, without floating-point error', (share, words) => {
  expect(percent(share, wordsOf({}))).toBe(words);
});

describe('the files', () => {
  const window = {
    id: 'disks',
    fromMs: NOW + DAY_MS,
    untilMs: NOW + DAY_MS + 3_600_000,
    reason: `New disks, at last; ${'ä'.repeat(80)}`,
    selector: {},
    announcedAtMs: NOW - DAY_MS,
    monitors: ['api', 'web'],
  };
  const over = {
    id: 'rack',
    fromMs: NOW - 40 * DAY_MS,
    untilMs: NOW - 39 * DAY_MS,
    reason: 'New rack',
    // The monitors that it covered then, whatever the selector matches now.
    announcedAtMs: NOW - 50 * DAY_MS,
    selector: { monitors: ['web'] },
    monitors: ['api', 'x'],
  };
  const view = pageView(
    PAGE,
    {
      monitors: [monitorOf('api', 'down'), monitorOf('web')],
      days: daysBy([dayOf('api', 1), dayOf('api', 0, { down: 3_600_000 })]),
      incidents: [INCIDENT],
      windows: [window],
      past: [over],
    },
    NOW,
  );
  const site = siteOf(view, SITE);
  // This page loads only the script and the verifier.
  const textOf = (path: string): string => site.get(path)!() as string;
  const json = (path: string): unknown => JSON.parse(textOf(path));

  test('have no broken links', async () => {
    for (const [path, make] of site) {
      if (!path.endsWith('.html')) continue;
      const text = (await make()) as string;
      for (const [, link] of text.matchAll(/(?:href|src)="([^"#?]+)/g)) {
        const target = new URL(link!, `${BASE}${path}`).href.slice(BASE.length);
        expect([path, site.has(target)]).toEqual([path, true]);
      }
    }
  });

  test('show open incidents in every format', async () => {
    expect(await site.get('index.html')!()).toContain('<bdi>The api</bdi> is down');
    expect(await site.get(`incidents/${INCIDENT.id}.html`)!()).toContain('4 of 5 regions agreed');
    expect(textOf('feed.atom')).toContain(`<id>urn:uuid:${INCIDENT.id}</id>`);
    expect(textOf('feed.rss')).toContain('<title>The api is down</title>');
    expect(json('badges/api.json')).toEqual({
      schemaVersion: 1,
      label: 'The api',
      message: 'down',
      color: '#c62828',
    });
    expect(json('api/v2/status.json')).toMatchObject({
      page: { id: 'shop', url: BASE },
      status: { indicator: 'critical' },
    });
    expect(json('api/v2/summary.json')).toMatchObject({
      components: [
        { group: true, status: 'major_outage', components: ['api', 'web'] },
        { id: 'api', status: 'major_outage', group_id: 'group-1' },
        { id: 'web', status: 'operational' },
      ],
      incidents: [
        {
          id: INCIDENT.id,
          impact: 'critical',
          status: 'investigating',
          resolved_at: null,
          incident_updates: [
            { id: 'cd'.repeat(32), status: 'investigating', body: 'Changed: down' },
            { id: INCIDENT.notes[0]!.id, body: INCIDENT.notes[0]!.text },
            { status: 'investigating', id: 'ab'.repeat(32) },
          ],
          components: [{ id: 'api', group: false }],
        },
      ],
      scheduled_maintenances: [{ status: 'scheduled', scheduled_for: '2026-11-22T12:00:00.000Z' }],
    });
  });

  test('give every component all fields that typed clients of Statuspage require', () => {
    const { components, incidents } = json('api/v2/summary.json') as {
      components: object[];
      incidents: { components: object[] }[];
    };
    const all = [...components, ...incidents.flatMap((incident) => incident.components)];
    expect(all).toHaveLength(4);
    for (const component of all) {
      expect(component).toMatchObject({
        created_at: expect.stringMatching(/^\d{4}-\d\d-\d\dT/) as string,
        updated_at: expect.stringMatching(/^\d{4}-\d\d-\d\dT/) as string,
        only_show_if_degraded: false,
      });
    }
  });

  test('show changes and public updates, in every format', async () => {
    const page = (await site.get(`incidents/${INCIDENT.id}.html`)!()) as string;
    const said = 'We know why &amp; fix it.<br>\nNobody loses data.';
    const [opened, note, changed] = [
      'Outage confirmed: down for some regions',
      said,
      'Changed: down',
    ].map((words) => page.indexOf(words));
    expect(changed).toBeGreaterThan(0);
    expect(note).toBeGreaterThan(changed!);
    expect(opened).toBeGreaterThan(note!);
    expect(page.slice(opened)).toContain('4 of 5 regions agreed');
    expect(await site.get('index.html')!()).toContain(said);
    const older = { ...INCIDENT, id: '01980f5e-2b7c-7d3a-9c41-5f0e8a6b2d01' };
    const newer = { ...INCIDENT, steps: [INCIDENT.steps[0]!], notes: [] };
    const two = { ...NOTHING, monitors: [monitorOf('api')], incidents: [newer, older] };
    const [, updated] = /<updated>(.*?)</.exec(
      siteOf(pageView(PAGE, two, NOW), SITE).get('feed.atom')!() as string,
    )!;
    expect(updated).toBe(INCIDENT.steps[1]!.at);
    for (const feed of ['feed.atom', 'feed.rss']) {
      expect(textOf(feed)).toContain('Changed: down');
      expect(textOf(feed)).toContain('We know why &amp;amp; fix it.');
    }
  });

  test('show past maintenance and the monitors that it covered', async () => {
    expect(textOf('history.html')).toMatch(
      /October 2026.*Maintenance: <bdi>New rack.*: <bdi>The api</s,
    );
    expect(await site.get('index.html')!()).not.toContain('New rack');
    expect(await site.get('calendar.ics')!()).toContain('DTSTART:20261012T120000Z');
    const [, completed] = (
      json('api/v2/scheduled-maintenances.json') as { scheduled_maintenances: object[] }
    ).scheduled_maintenances;
    expect(completed).toMatchObject({
      status: 'completed',
      name: 'New rack',
      components: [{ id: 'api' }],
      created_at: '2026-10-02T12:00:00.000Z',
      resolved_at: '2026-10-13T12:00:00.000Z',
      incident_updates: [
        { status: 'completed', created_at: '2026-10-13T12:00:00.000Z' },
        { status: 'in_progress', created_at: '2026-10-12T12:00:00.000Z' },
        { status: 'scheduled', created_at: '2026-10-02T12:00:00.000Z', body: 'New rack' },
      ],
    });
    expect(json('api/v2/scheduled-maintenances/upcoming.json')).toMatchObject({
      scheduled_maintenances: [{ incident_updates: [{ status: 'scheduled' }] }],
    });
    expect(textOf('api/v2/summary.json')).not.toContain('New rack');
  });

  test('include a maintenance calendar with folded lines', async () => {
    const text = (await site.get('calendar.ics')!()) as string;
    const lines = text.split('\r\n');
    expect(lines).toContain('DTSTART:20261122T120000Z');
    expect(text.replaceAll('\r\n ', '')).toContain(
      `SUMMARY:Maintenance: New disks\\, at last\\; ${'ä'.repeat(80)}`,
    );
    expect(Math.max(...lines.map((line) => Buffer.byteLength(line)))).toBeLessThanOrEqual(75);
  });

  test('escape markup in names, titles and reasons', async () => {
    const page = {
      ...PAGE,
      title: HOSTILE,
      description: HOSTILE,
      names: { api: HOSTILE },
      groups: [{ name: HOSTILE, select: {} }],
    };
    const parts = {
      monitors: [monitorOf('api')],
      incidents: [{ ...INCIDENT, notes: [{ ...INCIDENT.notes[0]!, text: HOSTILE }] }],
      windows: [{ ...window, reason: HOSTILE }],
      past: [{ ...over, reason: HOSTILE }],
    };
    for (const [path, make] of siteOf(pageView(page, parts, NOW), SITE)) {
      if (!/\.(html|atom|rss|svg)$/.test(path)) continue;
      const text = (await make()) as string;
      expect(text).not.toContain('<script>alert');
      expect(text).not.toMatch(/="[^"]*"><script/);
    }
  });

  test('stay under 50 kB for fifty monitors with bad days, incidents and maintenance', async () => {
    const ids = Array.from({ length: 50 }, (_, i) => `service-${i}`);
    const days = ids.flatMap((id, i) =>
      Array.from({ length: 90 }, (_, ago) =>
        dayOf(id, ago, (ago + i) % 30 === 0 ? { down: 60_000 } : {}),
      ),
    );
    const monitors = ids.map((id) => monitorOf(id));
    const incidents = Array.from({ length: 500 }, (_, i) => ({
      ...INCIDENT,
      id: `01980f5e-2b7c-7d3a-9c41-${String(i).padStart(12, '0')}`,
      monitor: `service-${i % 50}`,
      openedAt: new Date(NOW - i * 14_400_000),
      resolvedAt: i < 50 ? null : new Date(NOW - i * 14_400_000 + 600_000),
      beganAtMs: NOW - i * 14_400_000,
      endedAtMs: i < 50 ? null : NOW - i * 14_400_000 + 600_000,
      // The first is long, with many updates.
      notes: Array.from({ length: i === 0 ? 60 : 1 }, (__, n) => ({
        ...INCIDENT.notes[0]!,
        id: `note-${n}`,
        text: `${n} ${'long '.repeat(200)}`,
      })),
    }));
    const past = Array.from({ length: 200 }, (_, i) => ({
      ...over,
      id: `w-${i}`,
      fromMs: NOW - i * 36_000_000,
      monitors: ids.slice(0, 20),
    }));
    const busy = { monitors, days: daysBy(days), incidents, windows: [window], past };
    for (const parts of [{ ...NOTHING, monitors, days: daysBy(days) }, busy]) {
      const large = siteOf(pageView(PAGE, parts, NOW), {
        ...SITE,
        measure: (period) => Promise.resolve(daysBy(days, period)),
      });
      expect(await large.get('index.html')!()).toContain('down on');
      for (const [path, make] of large) {
        if (!path.endsWith('.html')) continue;
        const bytes = Buffer.byteLength(await make());
        expect([path, bytes < 50_000, bytes]).toEqual([path, true, bytes]);
      }
    }
    const all = siteOf(pageView(PAGE, busy, NOW), SITE);
    const history = [...all].filter(([path]) => path.startsWith('history'));
    expect(history.length).toBeGreaterThan(4);
    const text = history.map(([, make]) => make() as string).join('');
    const listed = text.matchAll(/"><bdi>The service-\d+<\/bdi> (?:is|was) down|Maintenance: /g);
    expect([...listed]).toHaveLength(700);
    expect(await all.get('index.html')!()).toMatch(/And \d+ more/);
    expect(await all.get(`incidents/${incidents[0]!.id}.html`)!()).toMatch(
      /\d+ earlier entries are in/,
    );
  });

  test('include evidence only if it is enabled', async () => {
    const incident = `incidents/${INCIDENT.id}.html`;
    expect(await site.get(incident)!()).not.toContain('evidence/');
    expect(await site.get(incident)!()).toContain(`trustmonitor verify ${INCIDENT.id}.json`);
    for (const path of ['verify.html', 'proof.html', 'proof.json', 'root.json']) {
      expect(site.has(path)).toBe(false);
    }
    expect(await site.get('index.html')!()).not.toContain('Verify');
    const open = siteOf({ ...view, page: { ...PAGE, evidence: true } }, SITE);
    expect(await open.get(incident)!()).toContain(`../evidence/${INCIDENT.id}.json`);
    expect(await open.get('index.html')!()).toContain(
      `"proof.html?incident=${INCIDENT.id}">Verify this incident`,
    );
    expect(await open.get('index.html')!()).toContain('about.html#verify');
    expect([...open.keys()]).toEqual(
      expect.arrayContaining(['verify.html', `evidence/${INCIDENT.id}.json`]),
    );
  });

  test('are exported with a note in place of evidence that is not cosigned yet', async () => {
    const other = { ...INCIDENT, id: '01980f5e-2b7c-7d3a-9c41-5f0e8a6b2d18' };
    const lost = { ...INCIDENT, id: '01980f5e-2b7c-7d3a-9c41-5f0e8a6b2d19' };
    const parts = {
      ...NOTHING,
      monitors: [monitorOf('api', 'down')],
      incidents: [INCIDENT, other, lost],
    };
    const open = { ...PAGE, evidence: true };
    const evidence = (id: string): Promise<string> => {
      if (id === other.id) return Promise.resolve('{}');
      const code = id === lost.id ? 'internal' : 'evidence.pending';
      return Promise.reject(new TrustMonitorError(code, 'not there'));
    };
    const faults: string[] = [];
    const files = await filesOf(
      siteOf(pageView(open, parts, NOW), { ...SITE, evidence }),
      (path) => void faults.push(path),
    );
    // Other errors are reported to the operator, and the page is still written.
    expect(faults).toEqual([`evidence/${lost.id}.json`]);
    const exported = new Map(files.map(({ path, text }) => [path, text]));
    expect(exported.get('index.html')).toContain('<bdi>The api</bdi> is down');
    expect([...exported.keys()].filter((path) => path.startsWith('evidence/'))).toEqual([
      `evidence/${other.id}.json`,
    ]);
    expect(exported.get(`incidents/${INCIDENT.id}.html`)).toContain(
      'still awaits the agents’ signatures',
    );
    expect(exported.get(`incidents/${INCIDENT.id}.html`)).not.toContain('../evidence/');
    expect(exported.get(`incidents/${other.id}.html`)).toContain('../evidence/');
  });
});
