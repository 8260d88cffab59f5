/** Reads stored timelines. */
import type { Span } from '@trustmonitor/evidence';
import type { Uuid7, CorrectionResource } from '@trustmonitor/protocol';
import { plainArray, textArray } from '../../platform/store/arrays.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { FAILED_AT_MS, findBreakMs } from '../../platform/store/incidents.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import type { Change, TimelineState } from '../../platform/store/timeline.ts';
import { CORRECTIONS } from './corrections-table.ts';

const STATES: readonly TimelineState[] = [
  'up',
  'down',
  'degraded',
  'partial',
  'unknown',
  'paused',
  'unwatched',
];

export interface MonitorSpan extends Span {
  readonly monitor: string;
}

/** In order of time. A change has eight bytes, of which the last is its state: JSON costs more than finding the rows. */
export function unpackChanges(packed: string): Change[] {
  const bytes = Buffer.from(packed, 'hex');
  const changes: Change[] = [];
  for (let at = 0; at < bytes.length; at += 8) {
    changes.push({
      atMs: bytes.readUIntBE(at + 1, 6),
      state: STATES[bytes.readUInt8(at + 7)] ?? 'unwatched',
    });
  }
  return changes;
}

/** For each range, the last change before it and the first ones in it, `limit` in all, for `unpackChanges`. */
export async function selectChanges(
  db: Queryable,
  ranges: readonly MonitorSpan[],
  limit: number,
): Promise<(string | null)[]> {
  const { rows } = await db.query<{ packed: string | null }>(
    `select (select encode(string_agg(int8send(at_ms * 256 + array_position($5::text[], state) - 1), ''), 'hex') from (
               select at_ms, state from timeline
                where monitor = r.monitor and at_ms < r.to_ms and at_ms >= coalesce(
                        (select max(at_ms) from timeline where monitor = r.monitor and at_ms <= r.from_ms), 0)
                order by at_ms limit $4) as ordered) as packed
       from unnest($1::text[], $2::bigint[], $3::bigint[]) with ordinality as r (monitor, from_ms, to_ms, n)
      order by n`,
    [
      textArray(ranges.map(({ monitor }) => monitor)),
      plainArray(ranges.map(({ fromMs }) => Math.floor(fromMs))),
      plainArray(ranges.map(({ toMs }) => Math.ceil(toMs))),
      limit,
      STATES,
    ],
  );
  return rows.map(({ packed }) => packed);
}

export interface OutagePeriod {
  readonly id: Uuid7;
  readonly monitor: string;
  /** The start of the span in which it opened, or of its first failed round. After a pause or a closing, the first failure since then. */
  readonly fromMs: number;
  readonly resolvedAtMs: number | null;
  /** When its first status update was posted. */
  readonly updatedAtMs: number | null;
  readonly corrections?: CorrectionResource[] | null;
}

export async function selectOutagePeriods(
  db: Queryable,
  incidents: readonly Uuid7[],
): Promise<OutagePeriod[]> {
  if (incidents.length === 0) return [];
  const { rows } = await db.query<OutagePeriod>(
    `select id, monitor, ${epochMs('resolved_at')} as "resolvedAtMs", ${CORRECTIONS} as corrections,
            (select ${epochMs('min(at)')} from incident_note
              where incident = i.id and is_public) as "updatedAtMs",
            case when broken.ms is null then failed.ms else greatest(broken.ms,
              (select min(at_ms) from timeline
                where monitor = i.monitor and state in ('down', 'partial') and at_ms <= opened_ms and at_ms >= coalesce(
                  (select max(at_ms) from timeline where monitor = i.monitor and at_ms <= broken.ms::bigint), 0)))
            end as "fromMs"
       from incident i, lateral (select ${epochMs('opened_at')}::bigint as opened_ms) as opened,
            lateral (select least(opened_ms, ${FAILED_AT_MS},
              -- Regions may have split the span.
              (select min(at_ms) from timeline where monitor = i.monitor and at_ms <= opened_ms and at_ms > coalesce(
                 (select max(at_ms) from timeline
                   where monitor = i.monitor and at_ms <= opened_ms and state <> 'down'), -1))) as ms offset 0) as failed,
            -- Without "offset 0", PostgreSQL would compute each of these again wherever it is named.
            lateral (select ${findBreakMs('failed.ms')} as ms offset 0) as broken
      where id = any ($1::uuid[])`,
    [incidents],
  );
  return rows;
}

/** The ids of those incidents whose outages began right after a time without a verdict. */
export async function selectBegunUnseen(
  db: Queryable,
  outages: readonly { readonly id: Uuid7; readonly beganAtMs: number }[],
): Promise<Set<string>> {
  const { rows } = await db.query<{ id: string }>(
    `select i.id from unnest($1::uuid[], $2::bigint[]) as given (id, began_ms) join incident i using (id)
      where (select state from timeline where monitor = i.monitor and at_ms < began_ms
              order by at_ms desc limit 1) in ('unwatched', 'unknown')`,
    [outages.map(({ id }) => id), outages.map(({ beganAtMs }) => Math.floor(beganAtMs))],
  );
  return new Set(rows.map(({ id }) => id));
}
