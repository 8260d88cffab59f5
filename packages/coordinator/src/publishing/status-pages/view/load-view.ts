/** Loads what pages and subscribers both show: monitors, and measured and declared incidents. */
import { uuid7Time, confine, type StatusPage, type StatusUpdate } from '@trustmonitor/protocol';
import type { StoredOccurrence } from '../../../history/maintenance/occurrences-table.ts';
import { addOutages } from '../../../history/timeline/outages.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import {
  selectPublicIncidents,
  selectPublicMonitors,
  type PublicNote,
} from '../tables/status-pages-table.ts';
import { selectPublicDeclared } from '../tables/declared-table.ts';
import { readGroupUpdates } from './group-updates.ts';
import { findReplaced, selectedFor } from './rows.ts';
import type { PublicWindow } from './view.ts';

const MAX_INCIDENTS = 500;

/** Incidents that are open, or were open or updated after `since`. `ids` are the page's monitors, or those `among` some. */
export async function loadIncidents(
  db: Queryable,
  page: StatusPage,
  since: Date,
  nowMs: number,
  among: readonly string[] | null = null,
) {
  const monitors = await selectPublicMonitors(db, page.id, among);
  const ids = selectedFor(page, monitors).flatMap((some) => some.map(({ id }) => id));
  const declared = await selectPublicDeclared(db, page.id, since, MAX_INCIDENTS);
  const also = declared.flatMap(({ incidents }) => incidents);
  const before = findReplaced(page, monitors);
  const outages = await loadOutages(db, [...ids, ...before.keys()], { since, also, before }, nowMs);
  return { monitors, ids, declared, ...outages };
}

/** Whole groups, as far as they have these monitors, with their updates. */
export async function loadOutages(
  db: Queryable,
  monitors: readonly string[],
  which: Parameters<typeof selectPublicIncidents>[2],
  nowMs: number,
  limit = MAX_INCIDENTS,
) {
  const stored =
    monitors.length === 0 ? [] : await selectPublicIncidents(db, monitors, which, limit);
  const { updates } = await readGroupUpdates(
    db,
    stored.map(({ id }) => id),
  );
  return {
    incidents: await addOutages(db, stored, nowMs),
    updates: new Map([...updates].map(([group, all]) => [group, all.map(withoutAuthors)])),
  };
}

const withoutAuthors = ({ id, at, phase, text, edits }: StatusUpdate): PublicNote => ({
  id,
  at,
  phase,
  text,
  edits: edits.map((edit) => ({ at: edit.at, before: edit.before })),
});

export function publicWindow(occurrence: StoredOccurrence): PublicWindow {
  const { id, window, definition, startsAtMs: fromMs, endsAtMs: untilMs, monitors } = occurrence;
  const [selector, { reason }] = [confine(definition.selector, occurrence.claim), definition];
  return { id: window, selector, reason, monitors, fromMs, untilMs, announcedAtMs: uuid7Time(id) };
}
