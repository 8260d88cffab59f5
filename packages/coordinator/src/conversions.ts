/** The jobs that convert what earlier releases stored. Each records when it is done, and then never runs again. */
import { MINUTE_MS } from '@trustmonitor/protocol';
import { sealStoredAddresses } from './alerting/channels/address-sealer.ts';
import type { Common } from './common.ts';
import { packMinuteRows } from './history/rollups/pack-rollups.ts';
import type { Pace } from './platform/offload/task.ts';
import { convertTimelines } from './history/timeline/backfill.ts';
import { closePausedIncidents } from './manage/monitors/paused-incidents.ts';
import { backgroundJob, DONE, type PlainJob } from './platform/runtime/background-job.ts';
import { yieldToChecks } from './platform/runtime/yield.ts';
import { convertOnce, refuseOlderCoordinators } from './platform/store/upgrade.ts';

const TIMES = { everyMs: 5 * MINUTE_MS, retryMs: MINUTE_MS };
const ON_TRIAL_MS = 5_000;
const LONGEST_YIELD_MS = 500;

export function conversionTasks(deps: Common, lagMs: () => number): PlainJob[] {
  const { database, log, isOnTrial } = deps;
  /** The name is stored. */
  const once = (name: string, convert: (pace: Pace) => Promise<boolean>) => {
    const failure = `cannot convert the ${name.replace('-', ' ')} of an earlier release; retrying`;
    const pace = () => yieldToChecks(lagMs, LONGEST_YIELD_MS).then(() => !job.isStopping);
    const plan = { ...TIMES, name: `convert-${name}`, failure };
    const job: PlainJob = backgroundJob(log, plan, async () => {
      if (isOnTrial()) return ON_TRIAL_MS;
      // A start on trial has not done this.
      await refuseOlderCoordinators(database);
      return (await convertOnce(database, name, () => convert(pace))) ? DONE : undefined;
    });
    return job;
  };
  return [
    once('timelines', (pace) => convertTimelines(database, pace)),
    once('minutes', (pace) => packMinuteRows(database, deps.settled(), pace)),
    once('paused-incidents', () => closePausedIncidents(deps)),
    once('addresses', () => sealStoredAddresses(database, deps.secretBox).then(() => true)),
  ];
}
