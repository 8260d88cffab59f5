/**
 * The one-line summary of all monitors. It shows the worst state, and never counts unchecked monitors
 * as up.
 */
import type { ShownState } from '@trustmonitor/protocol';
import { cappedCount, plural } from '../model/words.ts';

interface Headline {
  /** The tone of the status icon. */
  readonly tone: ShownState;
  readonly words: string;
}

export const STALE: Headline = { tone: 'unknown', words: 'Disconnected: this may be out of date' };

export function headlineOf(counts: ReadonlyMap<ShownState, number>, firing = 0): Headline {
  const count = (...states: ShownState[]): number =>
    states.reduce((all, state) => all + (counts.get(state) ?? 0), 0);
  const down = count('down');
  const paging = [
    ...(down > 0 ? [`${plural(down, 'monitor')} down`] : []),
    ...(firing > 0 ? [`${cappedCount(firing)} ${firing === 1 ? 'alert' : 'alerts'} firing`] : []),
  ];
  if (paging.length > 0) return { tone: 'down', words: paging.join(', ') };
  const partial = count('partial', 'degraded');
  if (partial > 0) return { tone: 'partial', words: `${plural(partial, 'monitor')} degraded` };
  const unknown = count('unknown');
  if (unknown > 0) return { tone: 'unknown', words: `${plural(unknown, 'monitor')} unknown` };
  const pending = count('pending');
  const planned = count('maintenance');
  if (planned > 0)
    return { tone: 'maintenance', words: `${plural(planned, 'monitor')} in maintenance` };
  if (count('up') > 0) {
    if (pending === 0) return { tone: 'up', words: 'All monitors up' };
    const waiting = `${plural(pending, 'monitor')} pending`;
    return { tone: 'up', words: `All up, ${waiting}` };
  }
  if (pending === 0 && count('paused') > 0) return { tone: 'paused', words: 'All monitors paused' };
  return { tone: 'pending', words: 'Waiting for the first results' };
}
