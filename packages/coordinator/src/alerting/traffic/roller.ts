/** Rolls up finished hours of traffic. It runs on one coordinator at a time. */
import type { Database } from '../../platform/store/database.ts';
import { deleteForgottenSources } from './sources-table.ts';
import { rollTrafficHours } from './traffic-table.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { LONG_REST_MS, ONLY_SETTINGS, type CalmDeps } from '../../platform/runtime/calm.ts';

/** Agents report within seconds, and a late report makes its hour due again. */
const SETTLES_MS = 65 * 60_000;
const HOURS_AT_ONCE = 200;

export class TrafficRoller extends BackgroundJob<TaskDeps & CalmDeps> {
  protected readonly plan = {
    name: 'roll-up-traffic',
    everyMs: 60_000,
    rest: this.deps.calm.rest(LONG_REST_MS, ONLY_SETTINGS),
    firstInMs: 60_000,
  };

  run(): Promise<void> {
    return rollUpTraffic(this.deps.database, this.deps.clock());
  }
}

/** Rolls up all finished hours that are due. */
export async function rollUpTraffic(database: Database, nowMs: number): Promise<void> {
  const before = new Date(nowMs - SETTLES_MS);
  let written: number;
  do {
    written = await database.transaction((tx) => rollTrafficHours(tx, before, HOURS_AT_ONCE));
    if (written > 0) await deleteForgottenSources(database, nowMs);
  } while (written === HOURS_AT_ONCE);
}
