/**
 * Reads a time range from the requested level, using the level below for due buckets. The current
 * hour is always due, so it is read from minutes, and the current day from hours and minutes.
 */
import type { Database } from '../../store/database.ts';
import {
  selectDue,
  selectRows,
  type HistoryRows,
  type Level,
  type Stretches,
} from './history-table.ts';

export const WIDTH_MS = { minute: 60_000, hour: 3_600_000, day: 86_400_000 } as const;

export interface Stretch {
  readonly monitor: string;
  readonly level: Level;
  /** Aligned to the level. */
  readonly fromMs: number;
  /** Aligned to the minute. Later data has not settled yet. */
  readonly toMs: number;
}

export async function readRows(database: Database, stretch: Stretch): Promise<HistoryRows> {
  const sources = await sourcesOf(database, stretch);
  const levels = await Promise.all(sources.map((source) => selectRows(database, source)));
  return {
    regions: levels.flatMap(({ regions }) => regions),
    verdicts: levels.flatMap(({ verdicts }) => verdicts),
  };
}

async function sourcesOf(
  database: Database,
  { monitor, level, fromMs, toMs }: Stretch,
): Promise<Stretches[]> {
  const whole = [{ fromMs, toMs }];
  if (level === 'minute') return [{ level, monitor, stretches: whole, except: [] }];
  const due = await selectDue(database, monitor, fromMs, toMs);
  const hours = due.flatMap((bucket) => (bucket.level === 'hour' ? [bucket.at] : []));
  const days = due.flatMap((bucket) => (bucket.level === 'day' ? [bucket.at] : []));
  const spanOf = (width: number) => (at: Date) => ({
    fromMs: at.getTime(),
    toMs: Math.min(at.getTime() + width, toMs),
  });
  const inDueDay = (at: Date) =>
    days.some((day) => at >= day && at.getTime() < day.getTime() + WIDTH_MS.day);
  const fromMinutes = level === 'hour' ? hours : hours.filter(inDueDay);
  return [
    ...(level === 'day' ? [{ level, monitor, stretches: whole, except: days }] : []),
    {
      level: 'hour',
      monitor,
      stretches: level === 'hour' ? whole : days.map(spanOf(WIDTH_MS.day)),
      except: hours,
    },
    { level: 'minute', monitor, stretches: fromMinutes.map(spanOf(WIDTH_MS.hour)), except: [] },
  ];
}
