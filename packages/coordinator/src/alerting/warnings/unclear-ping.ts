/** A ping counted as a success, although its query may have meant a failure. The next clear success resolves it. */
import { warningLimitMs } from '@trustmonitor/protocol';
import type { Database } from '../../platform/store/database.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { reportProblems } from './report.ts';
import { selectSeenWarnings } from './warnings-table.ts';

interface Success {
  readonly monitor: string;
  readonly atMs: number;
  readonly unclear: string | null;
}

export const explainUnclear = (parameter: string): string =>
  `${parameter} says neither success nor failure, and was counted as a success`;

export async function reportUnclearPing(
  database: Database,
  { monitor: id, atMs, unclear }: Success,
  apiUrl: string,
): Promise<void> {
  const isOpen = (await selectSeenWarnings(database, [id])).some(({ kind }) => kind === 'ping');
  if (isOpen === (unclear !== null)) return;
  const monitor = (await selectMonitor(database, id))?.definition;
  if (monitor?.enabled !== true || warningLimitMs(monitor, 'ping') === null) return;
  const problems = [unclear ?? []].flat().map((parameter) => ({
    summary: `${monitor.name} sent an unclear ping`,
    reason: explainUnclear(parameter),
    advice: 'Send status=up or status=down, or append the exit code to the ping URL: /$?',
  }));
  await database.transaction((tx) =>
    reportProblems(tx, { kind: { name: 'ping' }, monitor, problems, atMs }, apiUrl),
  );
}
