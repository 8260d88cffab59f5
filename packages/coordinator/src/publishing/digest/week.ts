/** The figures of one week, Monday to Sunday in UTC, counted as everywhere else. */
import { DAY_MS, findMark } from '@trustmonitor/protocol';
import { addOutages } from '../../history/timeline/outages.ts';
import { readTimelines } from '../../history/timeline/timelines.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectWarningsSince } from '../../alerting/warnings/index.ts';
import { tallySubjects } from '../../notifying/review/review.ts';
import { loadPages } from '../../notifying/review/stored-pages.ts';
import { Reach } from '../../platform/teams/index.ts';
import { sumTimes, WEEK_MS, type Time, type Week } from '../../messages/kinds/digest.ts';
import { selectDigestMonitors } from './digest-table.ts';

/** 5 January 1970. */
const FIRST_MONDAY_MS = 4 * DAY_MS;
const MAX_WARNINGS = 20;
const SEND_AFTER_MS = 6 * 3_600_000;

/** The end of the latest week whose digest is due. */
export const dueWeekEndMs = (nowMs: number): number =>
  Math.floor((nowMs - SEND_AFTER_MS - FIRST_MONDAY_MS) / WEEK_MS) * WEEK_MS + FIRST_MONDAY_MS;

export async function readWeek(db: Queryable, toMs: number): Promise<Week> {
  const fromMs = toMs - WEEK_MS;
  const daysMs = Array.from({ length: 7 }, (_, i) => fromMs + i * DAY_MS);
  const all = await selectDigestMonitors(db, new Date(fromMs), new Date(toMs));
  const ids = all.map(({ id }) => id);
  const { measure, qualify } = await readTimelines(db, ids, { fromMs, toMs }, toMs, {
    cutsMs: () => daysMs,
  });
  const measureDay = (id: string, dayMs: number): Time => {
    const { measuredMs, downMs } = measure(id, { fromMs: dayMs, toMs: dayMs + DAY_MS });
    return { measuredMs, badMs: downMs };
  };
  const opened = all.flatMap((one) => one.incidents.map((id) => ({ id })));
  const outages = await addOutages(db, opened, toMs);
  const excused = new Set(
    outages.flatMap((one) => (one.isPlanned || findMark(one) !== null ? one.id : [])),
  );
  const measured = await mapInSlices(all, (one) => ({
    ...one,
    incidents: one.incidents.filter((id) => !excused.has(id)).length,
    qualifiers: qualify([one.id]),
    days: daysMs.map((dayMs) => measureDay(one.id, dayMs)),
  }));
  const monitors = measured.filter(
    ({ days, incidents }) => incidents > 0 || sumTimes(days).measuredMs > 0,
  );
  return {
    daysMs,
    monitors,
    noisiest: await findNoisiest(db, fromMs, toMs),
    warnings: await selectWarningsSince(db, new Date(fromMs), MAX_WARNINGS),
  };
}

async function findNoisiest(
  db: Queryable,
  fromMs: number,
  toMs: number,
): Promise<Week['noisiest']> {
  const asked = { fromMs, toMs, nowMs: toMs, reach: Reach.ALL, usualZone: 'UTC' };
  const { pages } = await loadPages(db, asked);
  const [first] = [...(await tallySubjects(pages)).values()]
    .filter(({ party }) => party.kind === 'monitor')
    .map(({ party: { name }, figures }) => ({ name, ...figures.read() }))
    .toSorted((a, b) => b.pages - a.pages || b.atNight - a.atNight);
  return first ? { ...first, total: pages.length } : null;
}
