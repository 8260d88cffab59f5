/** What the reader of a document may get of its monitors, given that some were or include those of other clients. */
import type { Span } from '@trustmonitor/evidence';
import type { Queryable } from '../../../platform/store/database.ts';
import { Tenures, type Part } from '../../../platform/store/tenures/index.ts';
import { findInherited } from '../../reports/inherited.ts';
import { findWithheld, refuseShared, type ReportReader } from '../../reports/other-clients.ts';
import { selectPageRules } from '../../status-pages/tables/status-pages-table.ts';
import type { Calendar } from './calendar.ts';
import { listNames } from './words.ts';

export interface Readership {
  /** Null for one monitor. A second report is then its vendor's. */
  readonly group: string | null;
  readonly period: Span;
  /** Of a link or an email of an earlier release, which covers the whole period of the monitors that the group had then. */
  readonly chosenAtMs?: number;
}

/** A report is for the client who had the monitor at its end. */
export function findReader({ group, chosenAtMs }: Readership, { period }: Part): ReportReader {
  if (group === null) return { asOfMs: period.toMs - 1 };
  return chosenAtMs === undefined
    ? { asOfMs: period.toMs - 1, fromMs: period.fromMs }
    : { asOfMs: chosenAtMs };
}

/** Leaves out those whose signed files would name another client. Throws `evidence.withheld` if none is left. */
export async function keepShareable<T extends Part>(
  db: Queryable,
  readership: Readership,
  all: readonly T[],
): Promise<T[]> {
  const own = readership.group === null ? all.slice(0, 1) : all;
  const withheld = await findWithheld(db, own, (part) => findReader(readership, part));
  const [first] = withheld;
  if (first !== undefined && withheld.size === own.length)
    throw refuseShared(`the report of ${first[0].monitor}`, first[1]);
  return all.filter((part) => !withheld.has(part));
}

async function readTenures(db: Queryable, readership: Readership, parts: readonly Part[]) {
  const tenures = await Tenures.read(
    db,
    parts.map(({ monitor }) => monitor),
  );
  return (part: Part) => tenures.at(part.monitor, findReader(readership, part).asOfMs);
}

/** Returns what their client called each of these monitors. */
export async function readNames(db: Queryable, readership: Readership, parts: readonly Part[]) {
  const findTenure = await readTenures(db, readership, parts);
  return (part: Part): string => findTenure(part)?.name ?? part.monitor;
}

/** The monitors that are still the reader's. Today's status pages of the others are not theirs. */
export async function keepPresent(
  db: Queryable,
  readership: Readership,
  parts: readonly Part[],
): Promise<string[]> {
  const tenures = await Tenures.readMoved(
    db,
    parts.map(({ monitor }) => monitor),
  );
  const isPresent = (part: Part): boolean =>
    tenures.at(part.monitor, findReader(readership, part).asOfMs)?.isHandedOn !== true;
  return parts.filter(isPresent).map(({ monitor }) => monitor);
}

/**
 * The pages whose declared incidents may explain the monitor's outages to the reader: if it has a group, only those that
 * showed it. `others` are those of the clients that had it before or after.
 */
export async function listOwnPages(db: Queryable, id: string, reader: ReportReader) {
  const tenures = await Tenures.read(db, [id]);
  const own = tenures.at(id, reader.asOfMs);
  if (own === undefined) return { pages: [], others: [] };
  const foreign = tenures.listForeign(reader, id, { fromMs: 0, toMs: Infinity });
  const all = (await selectPageRules(db)).map((page) => page.id);
  const shows = (page: string, { outlets } = own) => outlets.includes(`status_page/${page}`);
  return {
    pages: all.filter((page) => own.groupId === null || shows(page)),
    others: all.filter((page) => !shows(page) && foreign.some((one) => shows(page, one))),
  };
}

/** The parts that begin with the end of what their monitor brought along, and when they would have begun without it. */
async function findLateStarts(db: Queryable, { period }: Readership, parts: readonly Part[]) {
  const tenures = await Tenures.readMoved(
    db,
    parts.map(({ monitor }) => monitor),
  );
  const starts = new Map<Part, number>();
  for (const part of parts.filter((one) => one.period.fromMs > period.fromMs)) {
    const inherited = await findInherited(db, tenures, part);
    if (inherited?.toMs === part.period.fromMs)
      starts.set(part, Math.max(inherited.fromMs, period.fromMs));
  }
  return starts;
}

/** Names the monitors that the report covers for only some of its period, and those that it leaves out. */
export async function noteCoverage(
  db: Queryable,
  readership: Readership,
  { covered, withheld }: Readonly<Record<'covered' | 'withheld', readonly Part[]>>,
  { showTime }: Calendar,
): Promise<string[]> {
  const describeTime = ({ period: { fromMs, toMs } }: Part): string =>
    [
      fromMs > readership.period.fromMs ? ` from ${showTime(fromMs)}` : '',
      toMs < readership.period.toMs ? ` until ${showTime(toMs)}` : '',
    ].join('');
  const partial = covered.filter((part) => describeTime(part) !== '');
  const findName = await readNames(db, readership, [...partial, ...withheld]);
  const late = await findLateStarts(db, readership, partial);
  const others = partial.filter((part) => !late.has(part));
  const notes = [...Map.groupBy(others, describeTime)].map(([time, parts]) => {
    const [is, it] = parts.length === 1 ? ['is', 'it was'] : ['are', 'they were'];
    return `${listNames(parts.map(findName))} ${is} covered${time}: the time that ${it} among these services.`;
  });
  for (const [part, sinceMs] of late) {
    notes.push(
      `${findName(part)} is covered${describeTime(part)}. The time from ${showTime(sinceMs)} is left out, because it came to these services in an outage or maintenance whose signed records also concern another customer.`,
    );
  }
  if (withheld.length === 0) return notes;
  const names = withheld.map((part) =>
    covered.some(({ monitor }) => monitor === part.monitor)
      ? findName(part) + describeTime(part)
      : findName(part),
  );
  const [is, its] = withheld.length === 1 ? ['is', 'its'] : ['are', 'their'];
  return [
    ...notes,
    `${listNames(names)} ${is} left out, because ${its} signed records for this period also concern another customer.`,
  ];
}
