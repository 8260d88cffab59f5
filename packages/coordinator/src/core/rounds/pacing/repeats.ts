/**
 * When agents that are cut off repeat their checks. Every region then checks every monitor, and no pacer can step in.
 * So the monitors of a server that this would bring near its rate get evenly spaced ticks, and a longer interval if need be.
 */
import type { Monitor } from '@trustmonitor/protocol';
import { nextTick } from '../schedule.ts';
import type { Pacer } from './pacer.ts';

/** Up to this share of a server's rate, or with fewer monitors, the usual ticks are spread well enough. */
const CROWDED = { share: 0.5, monitors: 10 };
/** A verdict holds for two intervals, and the first repeated check may come half an interval late. */
const LONGEST_STRETCH = 1.5;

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
  pacer: Pick<Pacer, 'readLimit'>,
): (monitor: Repeated['definition']) => RepeatTimes {
  const limited = all.flatMap((one) => {
    const limit = pacer.readLimit(one.definition.id);
    return limit === null ? [] : { ...one, ...limit };
  });
  const planned = new Map<string, RepeatTimes>();
  for (const monitors of Map.groupBy(limited, ({ server }) => server).values()) {
    const share = monitors.reduce(
      (sum, { definition, regions, requests, perSecond }) =>
        sum + (regions * requests * 1_000) / definition.intervalMs / perSecond,
      0,
    );
    if (share <= CROWDED.share || monitors.length < CROWDED.monitors) continue;
    const stretch = Math.min(Math.max(1, share), LONGEST_STRETCH);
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
