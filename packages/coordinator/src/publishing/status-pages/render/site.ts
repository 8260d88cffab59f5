/**
 * A page as a folder of files, which are served individually or exported together. Links between
 * them are relative, so that both work the same.
 */
import {
  BADGE_PERIODS,
  PAGE_PERIODS,
  type BadgePeriod,
  type RootFile,
} from '@trustmonitor/protocol';
import { aboutOnPage } from '../about-proof.ts';
import { PromiseCache } from '../../../platform/runtime/promise-cache.ts';
import { aboutPage } from './about.ts';
import {
  drawBadge,
  nameBasis,
  responseTimeBadge,
  stateBadge,
  toShield,
  uptimeBadge,
  type Badge,
} from './badges.ts';
import { atomFeed, calendar, rssFeed } from './feeds.ts';
import { historyPages } from './history.ts';
import { declaredPage, incidentPage, type Proof } from './incident-page.ts';
import { LOGO_FIELDS, findOperatorLogo, ownLogoOf } from '../definitions/logo.ts';
import { OWN_CSS_PATH } from '../definitions/own-css.ts';
import { indexPage } from './page.ts';
import { HOURS } from '../response-times.ts';
import { periodPath } from './services.ts';
import { STATUSPAGE_FILES, pageOf } from './statuspage-api.ts';
import { styleSheet } from './style.ts';
import type { MeasuredDays } from '../view/day-view.ts';
import { offersEvidence } from '../view/incidents.ts';
import { withPeriod } from '../view/page-view.ts';
import type { State } from '../view/state.ts';
import { listComponents, type IncidentView, type PageView } from '../view/view.ts';
import { formatHours } from '../view/words.ts';
import { publicIdOf } from '../view/rows.ts';

/** The render function of each file, by relative path. Files are rendered on demand. */
export type Site = ReadonlyMap<string, Render>;

/** Only the badges of figures heed `period`. */
type Render = (period?: BadgePeriod) => Content | Promise<Content>;

export type Content = string | Uint8Array;

export interface SiteParts {
  /** The folder's URL with a trailing slash; feeds need absolute URLs. */
  readonly base: string;
  /** The script that refreshes a page in the browser. */
  readonly script: () => Promise<string>;
  /** The verifier as a page. */
  readonly verifier: () => Promise<string>;
  /** The page that fetches, verifies and shows one incident's evidence. */
  readonly proofPage: () => Promise<string>;
  readonly root: RootFile;
  /** The figures of the page's monitors over another period, at the time of the view. */
  readonly measure: (period: BadgePeriod) => Promise<ReadonlyMap<string, MeasuredDays>>;
  readonly medianUs: (monitor: string, period: BadgePeriod) => Promise<number | null>;
  /** The bundle of an incident. Throws `evidence.pending` while the witnesses have not cosigned it. */
  readonly evidence: (incident: string) => Promise<string>;
  /** Whether the incident's latest record in the view is cosigned. */
  readonly isProven: (incident: IncidentView) => Promise<boolean>;
}

export function siteOf(view: PageView, parts: SiteParts): Site {
  const { base, script, verifier, proofPage, root } = parts;
  const { page, incidents } = view;
  const { bundle, proofOf } = provingOf(view, parts);
  const measure = measureOnce(view, parts);
  const json = (value: object): string => `${JSON.stringify(value)}\n`;
  const files = new Map<string, Render>();
  files.set('index.html', () => indexPage(view));
  for (const period of PAGE_PERIODS) {
    files.set(periodPath(period), async () =>
      indexPage(view.isLastKnown ? view : withPeriod(view, period, await measure(period))),
    );
  }
  files.set('about.html', () => aboutPage(view, base));
  for (const [path, render] of historyPages(view)) files.set(path, render);
  // Before the incident pages, which link only to evidence that is available.
  if (page.evidence === true) {
    files.set('verify.html', verifier);
    files.set('proof.html', proofPage);
    files.set('proof.json', () => json(aboutOnPage(view)));
    files.set('root.json', () => json(root));
    for (const { id } of incidents.filter((one) => offersEvidence(page, one)))
      files.set(`evidence/${id}.json`, () => bundle(id));
  }
  for (const one of incidents) {
    files.set(`incidents/${one.id}.html`, async () => incidentPage(view, one, await proofOf(one)));
  }
  for (const one of view.declared) {
    files.set(`incidents/${one.id}.html`, () => declaredPage(view, one));
  }
  files.set('style.css', () => styleSheet(page));
  if (page.css !== undefined) files.set(OWN_CSS_PATH, () => `${page.css ?? ''}\n`);
  files.set('live.js', async () =>
    (await script()).replace("'{lastKnown}'", () => JSON.stringify(view.words.page.lastKnown)),
  );
  for (const logo of LOGO_FIELDS.flatMap((field) => ownLogoOf(page, field) ?? [])) {
    files.set(logo.path, () => logo.bytes);
  }
  const operatorLogo = findOperatorLogo(view.operator);
  if (operatorLogo !== null) files.set(operatorLogo.path, () => operatorLogo.bytes);
  files.set('feed.atom', () => atomFeed(view, base));
  files.set('feed.rss', () => rssFeed(view, base));
  files.set('calendar.ics', () => calendar(view, base));
  for (const [path, render] of Object.entries(STATUSPAGE_FILES)) {
    files.set(`api/v2/${path}`, () => json({ page: pageOf(view, base), ...render(view, base) }));
  }
  for (const [path, make] of listBadges(view, measure, parts)) {
    files.set(`${path}.svg`, (period) => after(make(period), drawBadge));
    files.set(`${path}.json`, (period) => after(make(period), (badge) => json(toShield(badge))));
  }
  return files;
}

const after = <T>(value: T | Promise<T>, render: (value: T) => string) =>
  value instanceof Promise ? value.then(render) : render(value);

type Measure = SiteParts['measure'];

/** The view has the page's own period. Each other one is read when it is first asked for. */
function measureOnce(view: PageView, { measure }: SiteParts): Measure {
  const periods = new PromiseCache<Awaited<ReturnType<Measure>>>(BADGE_PERIODS.length);
  const own = () =>
    Promise.resolve(new Map(listComponents(view).map(({ id, measured }) => [id, measured])));
  return (period) =>
    periods.get(String(period), 0, period === view.period ? own : () => measure(period));
}

type MakeBadge = (period?: BadgePeriod) => Badge | Promise<Badge>;

/** By path without its extension. A badge has no room to say that it is old, so the last known view has no values. */
function listBadges(view: PageView, measure: Measure, parts: SiteParts): Map<string, MakeBadge> {
  const { page, words, isLastKnown = false } = view;
  const medians = new PromiseCache<number | null>(Infinity);
  const ofState = (label: string, state: State) => () =>
    stateBadge(label, isLastKnown ? 'unknown' : state, words);
  const badges = new Map<string, MakeBadge>([['badge', ofState(page.title, view.state)]]);
  for (const component of listComponents(view)) {
    const { id, name, state, isMonitored, responseTimes } = component;
    const path = `badges/${publicIdOf(component)}`;
    badges.set(path, ofState(name, state));
    if (!isMonitored) continue;
    const read = async (period: BadgePeriod) =>
      isLastKnown ? undefined : (await measure(period)).get(id);
    badges.set(`${path}/uptime`, async (period = view.period) =>
      uptimeBadge(await read(period), period, words),
    );
    if (page.responseTimes !== true) continue;
    const readUs = (period?: BadgePeriod) =>
      period === undefined
        ? (responseTimes?.medianUs ?? null)
        : medians.get(`${id} ${period}`, 0, () => parts.medianUs(id, period));
    badges.set(`${path}/response-time`, async (period) => {
      const basis =
        period === undefined
          ? formatHours(HOURS, words)
          : nameBasis(await read(period), period, words);
      return responseTimeBadge(isLastKnown ? null : await readUs(period), basis, words);
    });
  }
  return badges;
}

/**
 * An ongoing incident may be signed again during rendering, so the page links only to bundles that
 * were actually fetched.
 */
function provingOf({ page }: PageView, { evidence, isProven }: SiteParts) {
  const missing = new Set<string>();
  return {
    bundle: async (id: string): Promise<string> => {
      try {
        const text = await evidence(id);
        missing.delete(id);
        return text;
      } catch (error) {
        missing.add(id);
        throw error;
      }
    },
    proofOf: async (incident: IncidentView): Promise<Proof> => {
      if (!offersEvidence(page, incident)) return 'on request';
      return !missing.has(incident.id) && (await isProven(incident)) ? 'here' : 'to follow';
    },
  };
}
