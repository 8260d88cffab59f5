/** Loads a page's data and builds its site. */
import { readFile } from 'node:fs/promises';
import { intersection } from '@trustmonitor/evidence';
import { readProofPage, readVerifyPage } from '@trustmonitor/evidence/node';
import {
  TrustMonitorError,
  DAY_MS,
  pickQualifiers,
  type Qualifiers,
  type EnrolledRegion,
  type BadgePeriod,
  type StatusPage,
} from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { Clock } from '../../platform/runtime/clock.ts';
import { bundleOf } from '../../history/evidence/evidence.ts';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { Database } from '../../platform/store/database.ts';
import { selectCosignedPlaces } from '../../platform/store/checkpoints.ts';
import { selectOperator } from '../../platform/store/operator.ts';
import { selectAnnounced, selectPast } from '../../history/maintenance/occurrences-table.ts';
import { loadIncidents, notePublished, loadWindows } from './view/load-view.ts';
import { selectMedianUs, selectResponseTimes } from './response-times.ts';
import type { Site } from './render/site.ts';
import { addressOf } from './definitions/address.ts';
import { selectImportedHistory } from '../../history/imported/imported-table.ts';
import { readTimelines } from '../../history/timeline/timelines.ts';
import { readChecks } from './view/checks.ts';
import {
  DAYS,
  listBars,
  measureDays,
  measureWithin,
  withoutDegraded,
  type MeasuredDays,
} from './view/day-view.ts';
import { selectOccurrencesAround } from './subscribers/maintenance-table.ts';
import { AHEAD_MS } from './view/maintenance.ts';
import { pageView } from './view/page-view.ts';
import { listComponents, type PageView } from './view/view.ts';
import { selectedFor } from './view/rows.ts';
import { formatDay } from './view/words.ts';
import { findDay, findDayStartMs } from './view/zone.ts';
import { projectWindows } from './view/project-windows.ts';
import { awaitSlice, mapInSlices } from '../../platform/runtime/yield.ts';
import { Tenures } from '../../platform/store/tenures/index.ts';
import {
  endAtDeparture,
  keepOwnMaintenance,
  keepOwnWindows,
  readWindowMask,
  withholdShared,
} from './view/own-past.ts';

const MAX_PAST_WINDOWS = 500;
const SCRIPT = new URL('../../../pages/status-live.js', import.meta.url);

export interface LoadDeps {
  readonly database: Database;
  readonly keyRings: KeyRings;
  readonly clock: Clock;
  readonly log: Logger;
  readonly settings: { readonly publicUrl: string };
}

/** `base` is the URL of the page's folder, with a trailing slash. */
export async function loadSite(page: StatusPage, base: string, deps: LoadDeps): Promise<Site> {
  const { database, clock, keyRings } = deps;
  return buildSite(await loadView(database, page, clock(), keyRings.members), base, deps);
}

/** Of a view that is only the last known, every file but the evidence is made without the database. */
export async function buildSite(
  loaded: PageView,
  base: string,
  { database, keyRings, settings }: LoadDeps,
): Promise<Site> {
  const { page } = loaded;
  const view = {
    ...loaded,
    ...(page.updates === undefined
      ? {}
      : { subscribeUrl: `${addressOf(page, settings.publicUrl)}subscribe` }),
  };
  // Loaded on demand, with the Markdown parser.
  const { siteOf } = await import('./render/site.ts');
  await awaitSlice();
  return siteOf(view, {
    base,
    script: () => readFile(SCRIPT, 'utf8'),
    verifier: async () => Buffer.from(await readVerifyPage()).toString('utf8'),
    proofPage: async () => Buffer.from(await readProofPage()).toString('utf8'),
    root: keyRings.root,
    measure: (period) => {
      const monitored = listComponents(view).filter(({ isMonitored }) => isMonitored);
      return loadDays(database, page, monitored, period, view.atMs);
    },
    medianUs: async (monitor, period) => {
      const starts = await readStarts(database, page.id, [monitor]);
      return selectMedianUs(database, monitor, period, view.atMs, starts.get(monitor));
    },
    evidence: async (incident) => {
      const bundle = await bundleOf(database, incident, keyRings);
      if (bundle === null) throw new TrustMonitorError('not_found', 'the incident is gone');
      return Buffer.from(bundle).toString('utf8');
    },
    isProven: async ({ steps }) => {
      if (view.isLastKnown === true) return false;
      if (keyRings.current.ring.document.policy.witness === null) return true;
      const digests = steps.slice(-1).map(({ digest }) => digest);
      const [place] = (await selectCosignedPlaces(database, digests)).values();
      return place !== undefined && place.checkpoint !== null;
    },
  });
}

/** Without the network's `regions`, the view does not say how it is checked. */
export async function loadView(
  database: Database,
  page: StatusPage,
  nowMs: number,
  regions: readonly EnrolledRegion[] = [],
): Promise<PageView> {
  const from = new Date(findDayStartMs(findDay(nowMs, page.timezone) - DAYS + 1, page.timezone));
  const { ids, ...shown } = await loadIncidents(database, page, from, nowMs);
  const own = selectedFor(page, shown.monitors).flat();
  const monitors = own.map(({ id, rule }) => ({ id, isComposite: Boolean(rule) }));
  const days = await loadDays(database, page, monitors, page.days ?? DAYS, nowMs);
  const checks = await readChecks(database, ids, regions);
  const unfinished = await selectAnnounced(database, nowMs);
  const announced = await loadWindows(database, unfinished);
  const projected = await projectWindows(database, own, announced, nowMs);
  const windows = await keepOwnWindows(database, page.id, own, [...announced, ...projected]);
  const span = { fromMs: from.getTime(), toMs: nowMs };
  const everShown = [...shown.pasts.keys()];
  const ended = await selectPast(database, everShown, span, MAX_PAST_WINDOWS);
  const left = unfinished.filter(({ departed }) => departed.length > 0).toReversed();
  const ownPast = await keepOwnMaintenance(database, page.id, [...left, ...ended]);
  const past = await loadWindows(database, endAtDeparture(ownPast, everShown, nowMs));
  const cancelled = await loadCancelled(database, page.id, ids, nowMs);
  const incidents = await withholdShared(database, page, shown, nowMs);
  const mask = await readWindowMask(database, own, [...windows, ...past]);
  const starts = await readStarts(database, page.id, ids);
  const times =
    page.responseTimes === true
      ? { responseTimes: await selectResponseTimes(database, ids, nowMs, starts) }
      : {};
  await awaitSlice();
  const view = pageView(
    page,
    {
      ...shown,
      ...times,
      incidents,
      checks,
      days,
      starts,
      windows: windows.map(mask),
      past: past.map(mask),
      cancelled,
    },
    nowMs,
  );
  // A database that cannot be written must not take the page down. The next rendering tries again.
  await notePublished(database, view, shown).catch(() => undefined);
  return { ...view, operator: await selectOperator(database) };
}

/** When those of the monitors came to the page that were another client's before. */
async function readStarts(database: Database, page: string, ids: readonly string[]) {
  const tenures = await Tenures.readMoved(database, ids);
  return new Map(
    ids.flatMap((id) => {
      const fromMs = tenures.listOwn({ page }, id).at(-1)?.fromMs ?? -Infinity;
      return fromMs === -Infinity ? [] : [[id, fromMs] as const];
    }),
  );
}

/** By monitor, over the time that it was the page's. Every figure of a page and of its badges comes from here. */
async function loadDays(
  database: Database,
  { id: page, timezone }: StatusPage,
  monitors: readonly { readonly id: string; readonly isComposite: boolean }[],
  period: BadgePeriod,
  nowMs: number,
): Promise<Map<string, MeasuredDays>> {
  const ids = monitors.map(({ id }) => id);
  const startsMs = listBars(period, nowMs, timezone).map(({ fromMs }) => fromMs);
  const whole = { fromMs: nowMs - period * DAY_MS, toMs: nowMs };
  const tenures = await Tenures.readMoved(database, ids);
  const listOwn = (id: string) => tenures.listOwn({ page }, id);
  const { measure, qualify } = await readTimelines(database, ids, whole, nowMs, {
    cutsMs: (id) => [...startsMs, ...listOwn(id).flatMap(({ fromMs, toMs }) => [fromMs, toMs])],
  });
  const others = await selectImportedHistory(
    database,
    ids,
    formatDay(Math.min(...startsMs), timezone),
  );
  const imported = new Map(others.map(({ monitor, days }) => [monitor, days]));
  return new Map(
    await mapInSlices(monitors, ({ id, isComposite }) => {
      const spans = listOwn(id);
      const before = spans[0]?.fromMs === -Infinity ? (imported.get(id) ?? []) : [];
      const own = measureDays(
        measureWithin(spans, (part) => measure(id, part)),
        before,
        nowMs,
        period,
        timezone,
      );
      const qualifiers = spans
        .map((span) => intersection(span, whole))
        .filter(({ fromMs, toMs }) => fromMs < toMs)
        .map((part) => qualify([id], part));
      const sum = (field: keyof Qualifiers) =>
        qualifiers.reduce((ms, one) => ms + (one[field] ?? 0), 0);
      const qualified = pickQualifiers(sum('unmeasuredMs'), sum('correctedMs'));
      return [id, { ...(isComposite ? withoutDegraded(own) : own), ...qualified }] as const;
    }),
  );
}

/** An edit that keeps the start cancels only for the monitors that it leaves out. */
async function loadCancelled(
  database: Database,
  page: string,
  ids: readonly string[],
  nowMs: number,
) {
  const span = { fromMs: nowMs - DAY_MS, toMs: nowMs + AHEAD_MS };
  const all = await keepOwnMaintenance(
    database,
    page,
    await selectOccurrencesAround(database, ids, span),
  );
  return all.flatMap(({ id, window, fromMs, untilMs, cancelledAtMs, monitors: covered }) => {
    if (cancelledAtMs === null || fromMs > cancelledAtMs + AHEAD_MS) return [];
    const kept = all
      .filter((one) => one.window === window && one.fromMs === fromMs && one.id > id)
      .flatMap((one) => one.monitors);
    const monitors = covered.filter((one) => ids.includes(one) && !kept.includes(one));
    return monitors.length === 0 ? [] : { id, fromMs, untilMs, cancelledAtMs, monitors };
  });
}
