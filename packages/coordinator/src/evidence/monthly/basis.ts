/** The inputs of a report. An SLA's current month always uses its saved days and credits. */
import type { Span } from '@trustmonitor/evidence';
import { PPM, DAY_MS, type UptimeSla } from '@trustmonitor/protocol';
import type { Queryable } from '../../store/database.ts';
import { measureRounds, type MeasuredRounds } from '../uptime/reports-table.ts';
import { selectDays, selectSla } from './sla-table.ts';

export interface Basis extends MeasuredRounds {
  readonly credits: UptimeSla['credits'];
}

export async function basisOf(db: Queryable, monitor: string, period: Span): Promise<Basis> {
  const sla = await selectSla(db, monitor);
  if (sla?.next.fromMs !== period.fromMs || sla.next.toMs !== period.toMs) {
    return { ...(await measureRounds(db, monitor, period)), credits: [] };
  }
  const parts = await selectDays(db, monitor, period);
  const rest = { ...period, fromMs: period.fromMs + parts.length * DAY_MS };
  if (rest.fromMs < rest.toMs) parts.push(await measureRounds(db, monitor, rest));
  return {
    count: parts.reduce((sum, { count }) => sum + count, 0),
    revisions: [...new Set(parts.flatMap(({ revisions }) => revisions))],
    spans: parts.flatMap(({ spans }) => spans),
    credits: sla.definition.credits.map(({ below, credit }) => ({
      belowPpm: ppmOf(below),
      creditPpm: ppmOf(credit),
    })),
  };
}

const ppmOf = (percent: number): number => Math.round(percent * (PPM / 100));
