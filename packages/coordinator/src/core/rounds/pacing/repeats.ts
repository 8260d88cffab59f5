/**
 * When agents that are cut off repeat their checks. Every region then checks every monitor, and no pacer can step in.
 * So the monitors of a busy server get evenly spaced ticks, and an interval that is long enough for its rate.
 */
import type { Monitor } from '@trustmonitor/protocol';
import { nextTick } from '../schedule.ts';
import { GENTLE_PER_SECOND } from './limit.ts';
import type { Pacer } from './pacer.ts';

export interface RepeatTimes {
  readonly everyMs: number;
  readonly offsetMs: number;
}

interface Repeated {
  readonly definition: Pick<Monitor, 'id' | 'intervalMs'>;
  /** How many repeat it. */
  readonly regions: number;
}

/** Returns a function that gives each monitor's times. */
export function planRepeats(
  all: readonly Repeated[],
  pacer: Pick<Pacer, 'readRate'>,
  nowMs: number,
): (monitor: Repeated['definition']) => RepeatTimes {
  const limited = all.flatMap((one) => {
    const limit = pacer.readRate(one.definition.id, nowMs);
    return limit === null ? [] : { ...one, ...limit };
  });
  const planned = new Map<string, RepeatTimes>();
  for (const monitors of Map.groupBy(limited, ({ server }) => server).values()) {
    const need = monitors.reduce(
      (sum, { definition, regions, requests }) =>
        sum + (regions * requests * 1_000) / definition.intervalMs,
      0,
    );
    const perSecond = monitors[0]?.perSecond ?? Infinity;
    // Below this, the usual ticks are spread well enough.
    const isBusy = need > (perSecond === Infinity ? GENTLE_PER_SECOND : perSecond / 2);
    if (!isBusy || monitors.length < 2) continue;
    const stretch = Math.max(1, need / perSecond);
    for (const [intervalMs, same] of Map.groupBy(
      monitors,
      ({ definition }) => definition.intervalMs,
    )) {
      const everyMs = Math.round(intervalMs * stretch);
      const ids = same.map(({ definition }) => definition.id).toSorted();
      for (const [place, id] of ids.entries())
        planned.set(id, { everyMs, offsetMs: Math.floor((place * everyMs) / ids.length) });
    }
  }
  return ({ id, intervalMs }) =>
    planned.get(id) ?? { everyMs: intervalMs, offsetMs: nextTick(id, intervalMs, -1) };
}
