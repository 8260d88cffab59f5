/** Queries for minute rollups and the remote write position. */
import type { Histogram } from '@trustmonitor/alerting';
import type { Verdict } from '@trustmonitor/protocol';
import { allRows } from '../../../platform/store/blocks/rollup-block.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { timeoutsIn } from '../../../platform/store/latency.ts';

/** The next minute to send: `first` on the first call, and never before `oldest`. */
export async function openCursor(db: Queryable, first: Date, oldest: Date): Promise<Date> {
  const { rows } = await db.query<{ next_at: Date }>(
    `insert into remote_write as w (next_at) values ($1)
     on conflict (only_row) do update set next_at = greatest(w.next_at, $2) returning next_at`,
    [first, oldest],
  );
  return rows[0]?.next_at ?? first;
}

export async function advanceCursor(db: Queryable, next: Date): Promise<void> {
  await db.query('update remote_write set next_at = greatest(next_at, $1)', [next]);
}

export async function isRolledUp(db: Queryable, minute: Date): Promise<boolean> {
  const { rows } = await db.query('select from rollup_dirty where minute = $1 limit 1', [minute]);
  return rows.length === 0;
}

/** A page of monitor ids, including deleted ones. */
export async function selectMonitorIds(
  db: Queryable,
  after: string,
  limit: number,
): Promise<string[]> {
  const { rows } = await db.query<{ id: string }>(
    'select id from monitor where id > $1 order by id limit $2',
    [after, limit],
  );
  return rows.map(({ id }) => id);
}

const MINUTE = { monitor: 'any ($1)', from: '$2', to: "$2::timestamptz + interval '1 minute'" };

export interface RegionMinute extends Histogram {
  readonly monitor: string;
  readonly region: string;
  readonly up: number;
  readonly down: number;
  readonly abstain: number;
  readonly totalUs: number;
  readonly timeouts: number;
}

export async function selectRegionMinutes(
  db: Queryable,
  monitors: readonly string[],
  at: Date,
): Promise<RegionMinute[]> {
  const { rows } = await db.query<RegionMinute>(
    `select monitor, region, up, down, abstain, total_us::float8 as "totalUs", buckets, counts,
            ${timeoutsIn('r')} as timeouts
       from ${allRows('rollup', 'minute', MINUTE)} r`,
    [monitors, at],
  );
  return rows;
}

export type VerdictMinute = { readonly monitor: string } & Readonly<Record<Verdict, number>>;

export async function selectVerdictMinutes(
  db: Queryable,
  monitors: readonly string[],
  at: Date,
): Promise<VerdictMinute[]> {
  const { rows } = await db.query<VerdictMinute>(
    `select monitor, up, degraded, partial, down, unknown
       from ${allRows('verdict', 'minute', MINUTE)} v`,
    [monitors, at],
  );
  return rows;
}
