/** What releases without timelines kept of expired rounds: totals, the spans of some days, and incidents. */
import type { DayTotals, Span, VerdictSpan } from '@trustmonitor/evidence';
import type { Envelope, Verdict } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import { readStored, WIDTH_MS } from '../../platform/store/rollups/index.ts';
import { byVerdict } from '../rollups/sums.ts';

/** Stored by position. */
const VERDICTS: readonly Verdict[] = ['up', 'degraded', 'partial', 'down', 'unknown'];

/** By the start of their day. */
export async function selectKeptDays(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<Map<number, { count: number; spans: VerdictSpan[] }>> {
  const { rows } = await db.query<{ atMs: number; rounds: number; spans: number[] }>(
    `select ${epochMs('at')} as "atMs", rounds, spans from kept_day
      where monitor = $1 and at >= $2 and at < $3`,
    [monitor, new Date(fromMs), new Date(toMs)],
  );
  return new Map(
    rows.map(({ atMs, rounds, spans }) => [atMs, { count: rounds, spans: unpack(atMs, spans) }]),
  );
}

function unpack(dayMs: number, packed: readonly number[]): VerdictSpan[] {
  return Array.from({ length: packed.length / 3 }, (_, i) => {
    const [position = 0, from = 0, to = 0] = packed.slice(i * 3, i * 3 + 3);
    return { verdict: VERDICTS[position] ?? 'unknown', fromMs: dayMs + from, toMs: dayMs + to };
  });
}

export async function selectTotals(
  db: Queryable,
  monitor: string,
  level: 'hour' | 'day',
  { fromMs, toMs }: Span,
): Promise<DayTotals[]> {
  const totals: DayTotals[] = [];
  for await (const { verdicts } of readStored(db, [{ monitor, level, fromMs, toMs }], 'verdicts')) {
    for (const row of verdicts) {
      const timeMs = byVerdict((verdict) => row[`${verdict}_ms`]);
      totals.push({ fromMs: row.atMs, toMs: row.atMs + WIDTH_MS[level], timeMs });
    }
  }
  return totals;
}

interface PastIncident {
  readonly fromMs: number;
  readonly toMs: number | null;
  readonly isRecoveredDown: boolean;
  readonly envelopes: readonly Envelope[];
}

/** Oldest first. */
export async function selectPastIncidents(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<PastIncident[]> {
  const { rows } = await db.query<PastIncident>(
    `select ${epochMs('opened_at')} as "fromMs", ${epochMs('resolved_at')} as "toMs",
            kind = 'down' and summary ? 'isRecovered' as "isRecoveredDown",
            to_jsonb(array(select envelope from record where incident = i.id order by step_number)) as envelopes
       from incident i
      where monitor = $1 and opened_at < $3 and (resolved_at is null or resolved_at > $2) order by opened_at`,
    [monitor, new Date(fromMs), new Date(toMs)],
  );
  return rows;
}
