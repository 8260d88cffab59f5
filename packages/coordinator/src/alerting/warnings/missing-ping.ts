/** A job's ping is missing after our own downtime, so it is unclear whether the job ran. Its next success resolves that. */
import { warningLimitMs, type Monitor } from '@trustmonitor/protocol';
import { claimWarning } from '../../fleet/heartbeats/heartbeats-table.ts';
import type { Database } from '../../platform/store/database.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import { reportProblems } from './report.ts';
import { selectSeenWarnings } from './warnings-table.ts';

const KIND = { name: 'ping' };

export async function resolveMissingPing(
  database: Database,
  { monitor: id, atMs }: { readonly monitor: string; readonly atMs: number },
  apiUrl: string,
): Promise<void> {
  if (!(await selectSeenWarnings(database, [id])).some(({ kind }) => kind === KIND.name)) return;
  const monitor = (await selectMonitor(database, id))?.definition;
  if (monitor === undefined) return;
  const resolution = 'the job has pinged again';
  await database.transaction((tx) =>
    reportProblems(tx, { kind: KIND, monitor, atMs, problems: [], resolution }, apiUrl),
  );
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
  };
  return database.transaction(async (tx) => {
    if ((await claimWarning(tx, monitor.id)) && warningLimitMs(monitor, 'ping') !== null)
      await reportProblems(tx, { kind: KIND, monitor, problems: [problem], atMs }, apiUrl);
  });
}
