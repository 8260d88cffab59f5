/** The review of a period: who was paged how often, and by what. */
import type { Span } from '@trustmonitor/evidence';
import {
  DAY_MS,
  HOUR_MS,
  formatTimestamp,
  measureOutage,
  type AlertReview,
  type ReviewRow,
} from '@trustmonitor/protocol';
import { addOutages } from '../../history/timeline/outages.ts';
import { readTimelines } from '../../history/timeline/timelines.ts';
import { ALERT_DAYS, type Retention } from '../../platform/retention-periods.ts';
import { partsOf } from '../../platform/runtime/parts.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { Figures, narrow } from './figures.ts';
import type { Party } from './recipients.ts';
import { countIncidents } from './review-table.ts';
import { loadPages, type Asked, type StoredPage, type StoredPages } from './stored-pages.ts';

export interface Period extends Span {
  /** Null unless the period that was asked for begins before what is kept. */
  readonly keptDays: number | null;
}

/** A page's "last 90 days" begin when it is opened, and what has just expired is still there. */
const GRACE_MS = HOUR_MS;

/** The part of a period for which both deliveries and alerts are kept. */
export function keepPeriod({ fromMs, toMs }: Span, retention: Retention, nowMs: number): Period {
  const keptDays = Math.min(retention.deliveryDays, ALERT_DAYS);
  const keptFromMs = nowMs - keptDays * DAY_MS;
  if (fromMs >= keptFromMs - GRACE_MS) return { fromMs, toMs, keptDays: null };
  return { fromMs: Math.min(keptFromMs, toMs), toMs, keptDays };
}

/** The figures of each party, by its id. */
class Tallies extends Map<string, { readonly party: Party; readonly figures: Figures }> {
  open(party: Party): Figures {
    const known = this.getOrInsertComputed(party.id, () => ({ party, figures: new Figures() }));
    return known.figures;
  }
}

/** A page about several subjects counts for each. */
export async function tallySubjects(pages: readonly StoredPage[]): Promise<Tallies> {
  const tallies = new Tallies();
  await mapInSlices(pages, (page) => {
    for (const [id, subject] of new Map(page.alerts.map(({ subject }) => [subject.id, subject])))
      tallies.open(subject).add(narrow(page, (one) => one.subject.id === id) ?? page);
  });
  return tallies;
}

export async function loadReview(
  db: Queryable,
  asked: Asked & Period & Pick<AlertReview, 'by'>,
): Promise<AlertReview> {
  const stored = await loadPages(db, asked);
  const [total, recipients] = [new Figures(), new Tallies()];
  const grid = Array.from({ length: 7 }, () => Array.from({ length: 24 }, () => 0));
  await mapInSlices(stored.pages, (page) => {
    total.add(page);
    recipients.open(page.recipient).add(page);
    const hours = grid[page.weekday] ?? [];
    hours[page.hour] = (hours[page.hour] ?? 0) + 1;
  });
  const rows =
    asked.by === 'monitor'
      ? await listSubjects(db, asked, stored)
      : await listRecipients(db, asked, recipients);
  return {
    from: formatTimestamp(asked.fromMs),
    to: formatTimestamp(asked.toMs),
    by: asked.by,
    ...total.read(),
    atNightBy: [...recipients.values()]
      .map(({ party: { id, name }, figures }) => ({ id, name, pages: figures.read().atNight }))
      .filter(({ pages }) => pages > 0)
      .toSorted((a, b) => b.pages - a.pages)
      .slice(0, 3),
    grid,
    isCut: asked.keptDays !== null,
    notes: listNotes(asked, stored),
    data: rows.toSorted(
      (a, b) => b.pages - a.pages || b.incidents - a.incidents || (a.id < b.id ? -1 : 1),
    ),
  };
}

/** Each that paged somebody or had an incident. */
async function listSubjects(
  db: Queryable,
  asked: Asked,
  { pages, monitors }: StoredPages,
): Promise<ReviewRow[]> {
  if (asked.fromMs === asked.toMs) return [];
  const tallies = await tallySubjects(pages);
  const incidents = await countIncidents(db, asked);
  for (const [id, party] of monitors) if (incidents.has(id)) tallies.open(party);
  const ids = [...tallies.values()].flatMap(({ party }) => party.monitor ?? []);
  const { measure } = await readTimelines(db, ids, asked, asked.nowMs);
  return mapInSlices(tallies.values(), ({ party, figures }) => ({
    ...party,
    ...figures.read(),
    incidents: incidents.get(party.monitor ?? '') ?? 0,
    downMs: party.monitor === null ? 0 : Math.round(measure(party.monitor).downMs),
  }));
}

async function listRecipients(db: Queryable, { nowMs }: Asked, tallies: Tallies) {
  const incidents = new Set([...tallies.values()].flatMap(({ figures }) => [...figures.incidents]));
  const lengthsMs = new Map<string, number>();
  for (const some of partsOf([...incidents], 500))
    for (const one of await addOutages(db, some, nowMs))
      lengthsMs.set(one.id, measureOutage(one, nowMs));
  return mapInSlices(tallies.values(), ({ party, figures }): ReviewRow => {
    const downMs = [...figures.incidents].reduce(
      (sum, { id }) => sum + (lengthsMs.get(id) ?? 0),
      0,
    );
    return {
      ...party,
      ...figures.read(),
      incidents: figures.incidents.size,
      downMs: Math.round(downMs),
    };
  });
}

function listNotes(
  { keptDays, fromMs, toMs }: Period,
  { countsChats, lost, unknown }: StoredPages,
): string[] {
  const count = (n: number): string => (n === 1 ? '1 message' : `${n} messages`);
  const kept = `Notifications are kept for ${keptDays} ${keptDays === 1 ? 'day' : 'days'}`;
  const begins = `${kept}, so the review begins on ${formatTimestamp(fromMs).slice(0, 10)} (UTC).`;
  return [
    keptDays !== null && (fromMs < toMs ? begins : `${kept}, and this period is older.`),
    countsChats &&
      'While no channel wakes anybody, an alert’s first message to a chat, mailbox or webhook counts as a page.',
    lost > 0 && `Not counted: ${count(lost)} that could not be delivered.`,
    unknown > 0 && `Not counted: ${count(unknown)} to deleted channels of unknown type.`,
  ].filter((note) => note !== false);
}
