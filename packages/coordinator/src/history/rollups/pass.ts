/** One pass of the roller over a coordinator's share of the monitors. Work that fails stays queued for the next. */
import { HOUR_MS } from '@trustmonitor/protocol';
import type { Pace, Task } from '../../platform/offload/task.ts';
import type { Retention } from '../../platform/retention-periods.ts';
import { packRollups } from './pack-rollups.ts';
import { packDue } from './pack-rounds.ts';
import { rollUpCoarse, rollUpMinutes } from './roll-up.ts';
import { selectShare } from './share-table.ts';

/** Hours, days and packing get this much of a pass. Then minutes come first again: alerts read them. */
const SLICE_MS = 5_000;

/** The latest sweep of rollups: its hour, and the monitor after which it goes on, if it has not ended. */
export interface Sweep {
  readonly hour: number;
  readonly after: string | null;
}

interface Pass {
  readonly owned: readonly number[];
  readonly retention: Pick<Retention, 'rawDays' | 'minuteDays'>;
  readonly nowMs: number;
  readonly settledMs: number;
  readonly sweep: Sweep;
  /** Whether it runs in the history thread, where long steps hold up nothing. */
  readonly isLarge: boolean;
  /** Leaves hours, days and packing to a later pass. */
  readonly isMinutesOnly?: boolean;
}

export const ROLL_PASS: Task<Pass, { readonly sweep: Sweep; readonly hasMore: boolean }> = {
  name: 'roll-pass',
  async run(database, pass, mayGoOn) {
    const { owned, retention, nowMs, settledMs, sweep, isLarge, isMinutesOnly = false } = pass;
    const shards = await selectShare(database, owned);
    await rollUpMinutes(database, retention, nowMs, mayGoOn, shards);
    // Each of the following takes at least one step, which a shutdown would wait for.
    if (isMinutesOnly || !(await mayGoOn())) return { sweep, hasMore: false };
    const endsAt = performance.now() + SLICE_MS;
    const pace: Pace = async () => (await mayGoOn()) && performance.now() < endsAt;
    await rollUpCoarse(database, nowMs, pace, shards);
    await packDue(database, nowMs, { pace, shards, isLarge });
    const { hour, after } = renew(sweep, settledMs);
    const next =
      after === null ? null : await packRollups(database, settledMs, { pace, shards, after });
    return { sweep: { hour, after: next }, hasMore: performance.now() >= endsAt };
  },
};

/** Rollups become old enough on the hour. */
function renew(sweep: Sweep, nowMs: number): Sweep {
  const hour = Math.floor(nowMs / HOUR_MS);
  return sweep.after === null && sweep.hour !== hour ? { hour, after: '' } : sweep;
}
