/** Loads what a page's subscribers may have to be notified of. */
import { DAY_MS, uuid7Time, type StatusPage } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { loadIncidents, loadOutages, notePublished } from '../view/load-view.ts';
import { pageView } from '../view/page-view.ts';
import { named } from '../view/view.ts';
import { selectOccurrencesAround } from './maintenance-table.ts';
import { NOTICE_MS } from './maintenance-news.ts';
import { topicsOf, type Topic } from './news.ts';
import { keepOwnMaintenance } from '../view/own-past.ts';

/** Flapping is replayed from so far back. */
const MEMORY_MS = DAY_MS;
const MAX_REMEMBERED = 2_000;

interface Loaded {
  readonly topics: readonly Topic[];
  /** False while an incident waits for its first record, which will carry an earlier time. */
  readonly isComplete: boolean;
}

export async function loadNews(
  db: Queryable,
  page: StatusPage,
  sinceMs: number,
  nowMs: number,
): Promise<Loaded> {
  const {
    ids,
    incidents: recent,
    ...parts
  } = await loadIncidents(db, page, new Date(sinceMs), nowMs);
  const troubled = [...new Set(recent.map(({ monitor }) => monitor))];
  const since = new Date(sinceMs - MEMORY_MS);
  const also = recent.map(({ id }) => id);
  const remembered = await loadOutages(
    db,
    troubled,
    { since, also, page: page.id },
    nowMs,
    MAX_REMEMBERED,
  );
  // A recovery answers the message about its outage, whatever was corrected in between.
  const incidents = remembered.incidents.map(({ corrections: _corrections, ...one }) => one);
  const view = pageView(page, { ...parts, ...remembered, incidents, windows: [], past: [] }, nowMs);
  await notePublished(db, view, parts);
  const shown = view.groups
    .flatMap(({ components }) => components)
    .filter((one) => one.isMonitored);
  const names = new Map(shown.map((one) => [one.id, one]));
  const rows = await selectOccurrencesAround(db, ids, {
    fromMs: since.getTime(),
    toMs: nowMs + NOTICE_MS,
  });
  const occurrences = (await keepOwnMaintenance(db, page.id, rows))
    .map(({ monitors, extension, ...row }) => ({
      ...row,
      announcedAtMs: uuid7Time(row.id),
      ...(extension !== null && { extendedAtMs: uuid7Time(extension) }),
      components: named(monitors, names),
    }))
    .filter(({ components }) => components.length > 0);
  return {
    topics: topicsOf(view, occurrences),
    isComplete: recent.every(({ steps, unsigned }) => steps.length > 0 || unsigned === 'all'),
  };
}
