/** The results in which agents report a monitor's values. */
import { isValuesResult, uuid7Time, type Result } from '@trustmonitor/protocol';
import type { SeenRound } from '../kind.ts';

/** Beyond two intervals and this, a reading comes from an agent's backlog. */
const LATE_MS = 10_000;

/** Oldest first. A region that answers after the others have decided is a round behind. */
export function listReports({ monitor, round, results }: SeenRound): Result[] {
  const oldestMs = round.openedAt - 2 * monitor.intervalMs - LATE_MS;
  return results
    .filter((result) => isValuesResult(result) && uuid7Time(result.round) >= oldestMs)
    .toSorted((a, b) => (a.round < b.round ? -1 : 1));
}

export const listRegions = (reports: readonly Result[]): string[] => [
  ...new Set(reports.map(({ region }) => region)),
];
