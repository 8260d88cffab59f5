/** Holds the signed numbers, which are also those of the chart, against their limits. */
import { describeBreach, listLimits, listValues, readValueNumber } from '@trustmonitor/protocol';
import type { SeenRound, WarningDetails } from '../kind.ts';
import { listRegions, listReports } from './reports.ts';

export function findBreaches(seen: SeenRound): WarningDetails[] {
  const { monitor, open } = seen;
  if (monitor.valueRules === undefined) return [];
  const reports = listReports(seen);
  return listValues(monitor).flatMap((value) => {
    const readings = reports.flatMap((report) => {
      const digits = readValueNumber(report, value.name);
      return digits === undefined ? [] : { report, digits };
    });
    return listLimits(value).flatMap(({ side, words, holds }): WarningDetails[] => {
      // Without the number and the unit, so that an edit of them does not end a breach that goes on.
      const subject = `${monitor.id}: ${value.name} ${side}`;
      // A number that was not read has not returned within its limit.
      if (readings.length === 0) return open.filter((one) => one.subject === subject);
      const beyond = readings.filter(({ digits }) => !holds(Number(digits)));
      return beyond.slice(-1).map(({ digits }) => ({
        subject,
        summary: `${value.name} of ${monitor.name} is beyond its limit`,
        reason: describeBreach(value, words, digits),
        wording: words,
        regions: listRegions(beyond.map(({ report }) => report)),
      }));
    });
  });
}
