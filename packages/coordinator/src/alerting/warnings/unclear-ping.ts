/**
 * It is unclear whether a job has succeeded: its ping's query may have meant a failure, or its ping is missing after
 * our own downtime. The next clear success resolves it.
 */
import { warningLimitMs, type Monitor } from '@trustmonitor/protocol';
import { claimWarning } from '../../fleet/heartbeats/heartbeats-table.ts';
import type { Database } from '../../platform/store/database.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { reportProblems } from './report.ts';
import { selectSeenWarnings } from './warnings-table.ts';

const KIND = { name: 'ping' };
/** The higher stage, so that it is news beside an unclear query. */
const MISSING = 1;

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
  const open = (await selectSeenWarnings(database, [id])).find(({ kind }) => kind === KIND.name);
  const wasMissing = open?.stage === MISSING;
  if (!wasMissing && (open !== undefined) === (unclear !== null)) return;
  const monitor = (await selectMonitor(database, id))?.definition;
  if (monitor?.enabled !== true || warningLimitMs(monitor, 'ping') === null) return;
  const problems = [unclear ?? []].flat().map((parameter) => ({
    summary: `${monitor.name} sent an unclear ping`,
    reason: explainUnclear(parameter),
    advice: 'Send status=up or status=down, or append the exit code to the ping URL: /$?',
  }));
  await database.transaction(async (tx) => {
    const report = { kind: KIND, monitor, atMs };
    if (wasMissing)
      await reportProblems(
        tx,
        { ...report, problems: [], resolution: 'the job has pinged again' },
        apiUrl,
      );
    await reportProblems(tx, { ...report, problems }, apiUrl);
  });
}

export function reportMissingPing(
  database: Database,
  {
    monitor,
    reason,
    atMs,
  }: { readonly monitor: Monitor; readonly reason: string; readonly atMs: number },
  apiUrl: string,
): Promise<void> {
  const problem = {
    summary: `${monitor.name} may have missed a run`,
    reason,
    advice: 'Check whether the job ran. Let it retry its ping, for example with curl --retry 8',
    stage: MISSING,
  };
  return database.transaction(async (tx) => {
    if ((await claimWarning(tx, monitor.id)) && warningLimitMs(monitor, 'ping') !== null)
      await reportProblems(tx, { kind: KIND, monitor, problems: [problem], atMs }, apiUrl);
  });
}
