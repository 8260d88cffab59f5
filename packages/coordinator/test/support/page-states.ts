/** An invented shop's status page in each state that a visitor can meet, made by the page's own functions. */
import { readFile } from 'node:fs/promises';
import {
  DAY_MS,
  HOUR_MS,
  MINUTE_MS,
  type PagePeriod,
  type StatusPage,
  type UpdatePhase,
  type Verdict,
} from '@trustmonitor/protocol';
import { siteOf, type Site } from '../../src/publishing/status-pages/render/site.ts';
import { pageView } from '../../src/publishing/status-pages/view/page-view.ts';
import type { PageParts } from '../../src/publishing/status-pages/view/parts.ts';
import { BASE, DAY, INCIDENT, NOW, SITE, dayOf, daysBy } from './public-page.ts';

const SCRIPT = new URL('../../pages/status-live.js', import.meta.url);
const NAMES = { website: 'Website', shop: 'Shop', orders: 'App orders', blog: 'Blog' };

export const BAKERY: StatusPage = {
  id: 'bakery',
  title: 'Example Bakery',
  evidence: true,
  groups: [{ name: 'Services', select: { monitors: Object.keys(NAMES) } }],
  details: { shop: { description: 'Cart and payment' } },
  links: [
    { label: 'Support', url: 'mailto:help@bakery.example' },
    { label: 'Privacy', url: 'https://bakery.example/privacy' },
  ],
  updates: { channel: 'mail', webhooks: true },
};

const idOf = (n: number): string => `01980f5e-2b7c-7d3a-9c41-${String(n).padStart(12, '0')}`;
const timeOf = (ms: number): string => new Date(ms).toISOString();
const note = (agoMs: number, phase: UpdatePhase, text: string) => ({
  id: idOf(agoMs),
  at: timeOf(NOW - agoMs),
  phase,
  text,
  edits: [],
});

export function outageOf(
  n: number,
  monitor: string,
  agoMs: number,
  lengthMs: number | null,
  notes: ReturnType<typeof note>[] = [],
): PageParts['incidents'][number] {
  const beganAtMs = NOW - agoMs;
  const endedAtMs = lengthMs === null ? null : beganAtMs + lengthMs;
  const open = {
    at: timeOf(beganAtMs),
    step: 'open',
    verdict: 'down',
    digest: 'ab'.repeat(32),
  } as const;
  const end = {
    at: timeOf(endedAtMs ?? 0),
    step: 'resolve',
    verdict: null,
    digest: 'cd'.repeat(32),
  } as const;
  return {
    ...INCIDENT,
    id: idOf(n),
    monitor,
    beganAtMs,
    endedAtMs,
    openedAt: new Date(beganAtMs),
    resolvedAt: endedAtMs === null ? null : new Date(endedAtMs),
    regionsDown: 3,
    regions: 3,
    steps: endedAtMs === null ? [open] : [open, end],
    notes,
  };
}

export const declaredOf = (
  n: number,
  title: string,
  impact: 'none' | 'degraded' | 'down',
  components: string[],
  text = 'Our bank confirms payments late. **No order is lost.**',
): NonNullable<PageParts['declared']>[number] => ({
  id: idOf(n),
  title,
  impact,
  components,
  incidents: [],
  edits: [],
  openedAtMs: NOW - HOUR_MS,
  resolvedAtMs: null,
  backdatedAtMs: null,
  notes: [{ ...note(HOUR_MS, 'investigating', text), ...(impact === 'none' && { phase: null }) }],
});

const windowOf = (fromMs: number, reason: string) => ({
  id: 'move',
  fromMs,
  untilMs: fromMs + HOUR_MS,
  reason,
  selector: { monitors: ['shop'] },
  announcedAtMs: fromMs - 9 * DAY_MS,
  monitors: ['shop'],
});

const PAST = [
  outageOf(2, 'orders', 5 * DAY_MS + HOUR_MS, 18 * MINUTE_MS),
  outageOf(3, 'shop', 12 * DAY_MS + 3 * HOUR_MS, 31 * MINUTE_MS, [
    note(
      12 * DAY_MS + 170 * MINUTE_MS,
      'identified',
      'A release broke the cart. We are rolling it back.',
    ),
    note(
      11 * DAY_MS,
      'postmortem',
      '## Cause\nA setting was missing.\n\n## Changes\n- Releases now wait for a test order.\n- We roll back automatically.',
    ),
  ]),
  outageOf(4, 'website', 47 * DAY_MS, 4 * MINUTE_MS),
];
export const RESOLVED_PATH = `incidents/${idOf(3)}.html`;

interface Scene {
  readonly page?: Partial<StatusPage>;
  readonly names?: Readonly<Record<string, string>>;
  readonly verdicts?: Readonly<Record<string, Verdict>>;
  readonly parts?: Partial<PageParts>;
  readonly isLastKnown?: boolean;
}

/** The blog is three weeks old, and the other monitors more than a year. */
export function stage({
  page,
  names = NAMES,
  verdicts = {},
  parts = {},
  isLastKnown = false,
}: Scene): Site {
  const incidents = [...(parts.incidents ?? []), ...PAST];
  const ageOf = (id: string): number => (id === 'blog' ? 21 : 400);
  const monitors = Object.entries(names).map(([id, name]) => ({
    id,
    name,
    group: null,
    labels: {},
    verdict: verdicts[id] ?? 'up',
    createdAt: new Date(NOW - (ageOf(id) - 0.5) * DAY_MS),
  }));
  const days = monitors.flatMap(({ id }, i) =>
    Array.from({ length: ageOf(id) }, (_, ago) => {
      const { fromMs, toMs } = dayOf(id, ago);
      const own = incidents.find(
        (one) => one.monitor === id && one.beganAtMs >= fromMs && one.beganAtMs < toMs,
      );
      const down = own ? (own.endedAtMs ?? NOW) - own.beganAtMs : 0;
      const degraded = i > 0 && (ago + 29 * i) % 83 === 0 ? HOUR_MS : 0;
      const partial = i === 2 && ago === 61 ? HOUR_MS : 0;
      const up = (ago === 0 ? NOW - fromMs : DAY.up) - down - degraded - partial;
      return { ...dayOf(id, ago, { up, down, degraded, partial }), toMs: Math.min(toMs, NOW) };
    }),
  );
  const measure = (period?: PagePeriod) => daysBy(days, period);
  const view = pageView(
    { ...BAKERY, ...page },
    {
      monitors,
      days: measure(page?.days),
      checks: { intervalMs: [30_000, 30_000], regions: [3, 3] },
      windows: [],
      past: [windowOf(NOW - 30 * DAY_MS, 'Database upgrade')],
      ...parts,
      incidents,
    },
    NOW,
  );
  return siteOf(
    { ...view, isLastKnown, subscribeUrl: `${BASE}subscribe` },
    {
      ...SITE,
      script: () => readFile(SCRIPT, 'utf8'),
      measure: (period) => Promise.resolve(measure(period)),
    },
  );
}

const down = (text: string, reason: string): Scene => ({
  verdicts: { shop: 'down' },
  parts: {
    incidents: [
      outageOf(1, 'shop', 7 * MINUTE_MS, null, [note(2 * MINUTE_MS, 'identified', text)]),
    ],
    windows: [windowOf(NOW + 58 * HOUR_MS, reason)],
  },
});

const AREAS = ['API', 'Payments', 'Storage', 'Messaging'];
const MANY = AREAS.flatMap((area) =>
  [
    'Europe',
    'US East',
    'US West',
    'Canada',
    'Brazil',
    'India',
    'Japan',
    'Singapore',
    'Australia',
    'South Africa',
  ].map((place, i): [string, string] => [`${area.toLowerCase()}-${i}`, `${area} ${place}`]),
);
const HOURS_US = Array.from({ length: 24 }, (_, i) => 120_000 + ((i * 37) % 11) * 6_000);

export const SCENES = {
  quiet: {},
  down: down('The database ran out of disk space. We are freeing it now.', 'Server move'),
  several: {
    page: { accent: '#b3541e', responseTimes: true },
    verdicts: { shop: 'down', orders: 'down' },
    parts: {
      incidents: [
        outageOf(1, 'shop', 7 * MINUTE_MS, null),
        outageOf(5, 'orders', 3 * MINUTE_MS, null),
      ],
      declared: [
        declaredOf(
          6,
          'New delivery areas',
          'none',
          [],
          'From Monday we also deliver to the harbour.',
        ),
      ],
      responseTimes: new Map(
        Object.keys(NAMES).map((id) => [id, { medianUs: 148_000, hoursUs: HOURS_US }]),
      ),
    },
  },
  declared: {
    page: {
      description: 'Whether you can order bread right now.',
      groups: [
        ...BAKERY.groups,
        { name: 'Payments', components: [{ id: 'refunds', name: 'Refunds' }] },
      ],
    },
    parts: { declared: [declaredOf(6, 'Refunds are late', 'degraded', ['refunds'])] },
  },
  maintenance: { parts: { windows: [windowOf(NOW - 10 * MINUTE_MS, 'Server move')] } },
  unknown: { verdicts: { shop: 'unknown', blog: 'unknown' } },
  stale: { isLastKnown: true },
  forty: {
    page: {
      groups: AREAS.map((name, i) => ({
        name,
        folded: i > 0,
        select: { monitors: [`${name.toLowerCase()}-*`] },
      })),
    },
    names: Object.fromEntries(MANY),
    verdicts: { 'storage-2': 'degraded' },
  },
  arabic: {
    ...down('امتلأ قرص قاعدة البيانات. نعمل على تحرير المساحة الآن.', 'نقل الخادم'),
    page: {
      language: 'ar',
      title: 'مخبز المثال',
      groups: [{ name: 'الخدمات', select: { monitors: Object.keys(NAMES) } }],
      details: {},
      links: [],
    },
    names: { website: 'الموقع', shop: 'المتجر', orders: 'طلبات التطبيق', blog: 'المدونة' },
  },
  styled: { page: { css: ':root { --radius: 0; --font: Georgia, serif; --ok: #2a7f8f }' } },
} satisfies Record<string, Scene>;
