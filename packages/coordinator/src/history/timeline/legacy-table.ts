/** The time that releases without timelines watched, and what they kept of its expired rounds: totals, some days' spans, and incidents. */
import type { DayTotals, Span, VerdictSpan } from '@trustmonitor/evidence';
import type { Envelope, Verdict } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import { readStored, WIDTH_MS } from '../../platform/store/rollups/index.ts';
import { byVerdict } from '../rollups/sums.ts';
import type { MonitorSpan } from './timeline-table.ts';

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

/**
 * After a rollback, such a release closed rounds or incidents that the timeline lacks. Marks the time from the last
 * known round until `nowMs`, and begins the span that follows it.
 */
export async function markUntracedRounds(db: Queryable, nowMs: number): Promise<void> {
  await db.query(
    `with untraced as (
       select m.id as monitor, greatest(t.at_ms, (${epochMs('s.traced_at')})::bigint, 0) as from_ms,
              case when m.deleted_at is not null or r.definition ->> 'enabled' = 'false' then 'paused'
                   when s.state #>> '{incident,kind}' = 'down' then 'down' else 'unwatched' end as state
         from monitor m
         join monitor_revision r on r.monitor = m.id and r.revision = m.revision
         left join lateral current_state(m.id) as s on true
         left join lateral (select at_ms, state from timeline where monitor = m.id and at_ms <= $1::bigint
                             order by at_ms desc limit 1) as t on true
        where case when t.state = 'legacy' then true
                   when s.last_round_at is null then t.state not in ('paused', 'unwatched')
                   else ${epochMs('s.last_round_at')} > greatest(t.at_ms, ${epochMs('s.traced_at')}, 0) end),
     traced as (
       update monitor_state s set traced_at = s.last_round_at from untraced where untraced.monitor = s.monitor)
     insert into timeline (monitor, at_ms, state)
     select monitor, from_ms, 'legacy' from untraced where from_ms < $1::bigint
     union all select monitor, $1::bigint, state from untraced
     on conflict (monitor, at_ms) do update set state = excluded.state, regions = null`,
    [Math.floor(nowMs)],
  );
}

/** Locked until the transaction ends. */
export async function lockLegacySpan(tx: Queryable): Promise<MonitorSpan | null> {
  const { rows } = await tx.query<MonitorSpan>(
    `select t.monitor, t.at_ms::float8 as "fromMs", next.at_ms::float8 as "toMs"
       from timeline t, lateral (select at_ms from timeline where monitor = t.monitor and at_ms > t.at_ms
                                  order by at_ms limit 1) as next
      where t.state = 'legacy' limit 1 for update of t`,
  );
  return rows[0] ?? null;
}
