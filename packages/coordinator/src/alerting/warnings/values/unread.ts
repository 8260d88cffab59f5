/** Finds the values that do nothing for their author: never read, or neither charted nor watched. */
import {
  describeValueFlaw,
  identifySource,
  listLimits,
  listValues,
  readTextValues,
  readValueFlaws,
  readValueNumber,
  type Result,
  type RuledValue,
  type ValueFlaw,
} from '@trustmonitor/protocol';
import type { SeenRound, WarningDetails } from '../kind.ts';
import { listRegions, listReports } from './reports.ts';

/** An edit of how a value is read starts afresh. */
const identify = ({ name, from, decimal, changes }: RuledValue): string =>
  `${name} ${identifySource([from, decimal, changes].join())}`;

const isOf = ({ name, from }: RuledValue, one: Pick<ValueFlaw, 'name' | 'source'>): boolean =>
  one.name === name && one.source === identifySource(from);

const findFlaw = (report: Result, value: RuledValue): ValueFlaw | undefined =>
  readValueFlaws(report).find((one) => isOf(value, one));

const isRead = (report: Result, value: RuledValue): boolean =>
  findFlaw(report, value) === undefined &&
  (readValueNumber(report, value.name) !== undefined ||
    (value.changes !== undefined && readTextValues(report).some((one) => isOf(value, one))));

/** The keys of the values that were read, in this round or `before`. */
export function listEverRead(seen: SeenRound, before: readonly string[]): string[] {
  if (seen.monitor.values === undefined) return [];
  const reports = listReports(seen);
  return listValues(seen.monitor)
    .filter((one) => before.includes(identify(one)) || reports.some((by) => isRead(by, one)))
    .map(identify);
}

/** A value that was read before may be absent, or be "n/a", unless a limit then goes unchecked. */
function isWorthWarning({ why }: ValueFlaw, value: RuledValue, wasRead: boolean): boolean {
  if (why === 'missing' && value.optional) return false;
  if (why !== 'missing' && why !== 'not_number') return true;
  return !wasRead || listLimits(value).length > 0;
}

export function findUnread(seen: SeenRound, everRead: readonly string[]): WarningDetails[] {
  const { monitor, open } = seen;
  if (monitor.values === undefined) return [];
  const reports = listReports(seen);
  return listValues(monitor).flatMap((value): WarningDetails[] => {
    const subject = `${monitor.id}: ${value.name}`;
    const telling = reports.filter((one) => findFlaw(one, value) ?? isRead(one, value));
    if (telling.length === 0) return open.filter((one) => one.subject === subject);
    const flaws = telling.flatMap((report) => findFlaw(report, value) ?? []);
    const flaw = flaws.at(-1);
    if (flaw === undefined || flaws.length < telling.length) return [];
    if (!isWorthWarning(flaw, value, everRead.includes(identify(value)))) return [];
    const isText = flaw.why === 'not_number' || flaw.why === 'ambiguous';
    const summary = `${value.name} of ${monitor.name} ${isText ? 'is not charted' : 'is not read'}`;
    const regions = listRegions(telling);
    return [{ ...describeValueFlaw(flaw, value), subject, summary, regions, wording: flaw.why }];
  });
}
