/** Loads what pages and subscribers both show: monitors, and measured and declared incidents. */
import { uuid7Time, type StatusPage, type StatusUpdate } from '@trustmonitor/protocol';
import {
  findSelector,
  selectCountedMonitors,
  type WholeOccurrence,
} from '../../../history/maintenance/occurrences-table.ts';
import { addOutages } from '../../../history/timeline/outages.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import {
  selectPublicIncidents,
  selectPublicMonitors,
  type PublicNote,
} from '../tables/status-pages-table.ts';
import { selectPublicDeclared } from '../tables/declared-table.ts';
import { readGroupUpdates } from './group-updates.ts';
import { selectedFor } from './rows.ts';
import type { PublicWindow } from './parts.ts';
import type { PageView } from './view.ts';
import { selectPublished, upsertPublished } from '../tables/published-table.ts';
import { findPublicPasts, listNewlyPublished } from './public-past.ts';
import { keepEverOwn, keepOwnIncidents } from './own-past.ts';

const MAX_INCIDENTS = 500;

/** Incidents that are open, or were open or updated after `since`. `ids` are the page's monitors, or those `among` some. */
export async function loadIncidents(
  db: Queryable,
  page: StatusPage,
  since: Date,
  nowMs: number,
  among: readonly string[] | null = null,
) {
  const monitors = await selectPublicMonitors(db, page, among);
  const ids = selectedFor(page, monitors).flatMap((some) => some.map(({ id }) => id));
  const declared = await selectPublicDeclared(db, page.id, since, MAX_INCIDENTS);
  const also = declared.flatMap(({ incidents }) => incidents);
  const published = await keepEverOwn(db, page, await selectPublished(db, page.id, among));
  const pasts = findPublicPasts(page, monitors, published);
  const before = new Map(
    [...pasts].flatMap(([id, { untilMs }]) =>
      untilMs === Infinity ? [] : [[id, new Date(untilMs)] as const],
    ),
  );
  const which = { since, also, before, page: page.id };
  const outages = await loadOutages(db, [...pasts.keys()], which, nowMs);
  return { monitors, ids, declared, published, pasts, ...outages };
}

/** Call it before anybody gets the view. */
export async function notePublished(
  db: Queryable,
  { page, incidents, past, maintenance }: PageView,
  { pasts, published }: Pick<Awaited<ReturnType<typeof loadIncidents>>, 'pasts' | 'published'>,
): Promise<void> {
  if (page.draft === true) return;
  const shown = [
    ...incidents.map(({ component, openedAtMs }) => ({ monitor: component.id, atMs: openedAtMs })),
    ...[...past, ...maintenance.filter(({ stage }) => stage === 'in_progress')].flatMap(
      ({ components, fromMs }) => components.map(({ id }) => ({ monitor: id, atMs: fromMs })),
    ),
  ];
  await upsertPublished(db, page.id, listNewlyPublished(pasts, published, shown));
}

/** Whole groups, as far as they have these monitors, with their updates. With a `page`, only what is for its readers. */
export async function loadOutages(
  db: Queryable,
  monitors: readonly string[],
  { page, ...which }: Parameters<typeof selectPublicIncidents>[2] & { readonly page?: string },
  nowMs: number,
  limit = MAX_INCIDENTS,
) {
  const stored =
    monitors.length === 0 ? [] : await selectPublicIncidents(db, monitors, which, limit);
  const all = await addOutages(db, stored, nowMs);
  const incidents = page === undefined ? all : await keepOwnIncidents(db, page, all);
  const { updates } = await readGroupUpdates(
    db,
    incidents.map(({ id }) => id),
    page === undefined ? null : { page },
  );
  return {
    incidents,
    updates: new Map([...updates].map(([group, some]) => [group, some.map(withoutAuthors)])),
  };
}

const withoutAuthors = ({ id, at, phase, text, edits }: StatusUpdate): PublicNote => ({
  id,
  at,
  phase,
  text,
  edits: edits.map((edit) => ({ at: edit.at, before: edit.before })),
});

export async function loadWindows(
  db: Queryable,
  occurrences: readonly WholeOccurrence[],
): Promise<PublicWindow[]> {
  const counted = await selectCountedMonitors(
    db,
    occurrences.flatMap(({ id, extension }) => (extension === null ? [] : id)),
  );
  return occurrences.map((occurrence) => {
    const { id, window, definition, startsAtMs, endsAtMs, monitors, extension } = occurrence;
    return {
      id: window,
      selector: findSelector(occurrence),
      reason: definition.reason,
      monitors,
      fromMs: startsAtMs,
      untilMs: endsAtMs,
      announcedAtMs: uuid7Time(id),
      ...(extension !== null && {
        extended: { atMs: uuid7Time(extension), countedFor: counted.get(id) ?? [] },
      }),
    };
  });
}
