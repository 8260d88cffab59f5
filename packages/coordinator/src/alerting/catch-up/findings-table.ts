/** What late rounds have shown, and the messages about gaps that wait for it. */
import type { Span } from '@trustmonitor/evidence';
import { CALM } from '@trustmonitor/alerting';
import type { Queryable } from '../../platform/store/database.ts';
import { hasRows } from '../../platform/store/has-rows.ts';
import { RESTORED } from '../../platform/store/restored.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import type { FoundOutage, GapMessage } from '../../messages/kinds/gap.ts';

export interface Finding extends Span {
  readonly monitor: string;
  /** The end of the last downtime that they showed. */
  readonly downUntilMs: number | null;
  /** Null if no late round counted. */
  readonly outages: readonly FoundOutage[] | null;
}

const UNDER_WAY = 'select from late_round union all select from caught_up where not is_announced';

export const hasWork = (db: Queryable): Promise<boolean> =>
  hasRows(db, `${UNDER_WAY} union all select from held_gap`);

/** False if no late rounds are being decided, so that there is nothing to wait for. */
export async function holdGap(tx: Queryable, message: GapMessage): Promise<boolean> {
  const { rowCount } = await tx.query(
    `insert into held_gap (at_ms, message) select $1::bigint, $2::jsonb where exists (${UNDER_WAY}) on conflict do nothing`,
    [Date.parse(message.at), JSON.stringify(message)],
  );
  return rowCount === 1;
}

export async function takeHeldGaps(tx: Queryable): Promise<GapMessage[]> {
  const { rows } = await tx.query<{ message: GapMessage }>(
    'with taken as (delete from held_gap returning *) select message from taken order by at_ms',
  );
  return rows.map(({ message }) => message);
}

export async function insertFinding(
  tx: Queryable,
  { monitor, fromMs, toMs, downUntilMs, outages }: Finding,
  atMs: number,
): Promise<void> {
  await tx.query(
    'insert into caught_up (monitor, from_ms, to_ms, at_ms, down_until_ms, outages) values ($1, $2, $3, $4, $5, $6)',
    [monitor, fromMs, toMs, Math.floor(atMs), downUntilMs, outages && JSON.stringify(outages)],
  );
}

/** Leaves what audits and SLOs need. */
export async function takeFindings(
  tx: Queryable,
): Promise<Pick<Finding, keyof Span | 'outages'>[]> {
  const { rows } = await tx.query<Pick<Finding, keyof Span | 'outages'>>(
    `with taken as (delete from caught_up where not is_announced returning *),
          merged as (
            insert into caught_up (monitor, from_ms, to_ms, at_ms, down_until_ms, is_announced)
            select case when down_until_ms is not null then monitor end,
                   min(from_ms), max(to_ms), max(at_ms), max(down_until_ms), true
              from taken group by 1)
     select from_ms::float8 as "fromMs", to_ms::float8 as "toMs", outages
       from taken where outages is not null order by from_ms`,
  );
  return rows;
}

/** Those that existed then, and are neither paused nor deleted. */
export async function selectWatchedSince(db: Queryable, sinceMs: number): Promise<string[]> {
  const { rows } = await db.query<{ id: string }>(
    `select m.id from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.deleted_at is null and m.created_at <= $1 and (r.definition ->> 'enabled')::boolean`,
    [new Date(sinceMs)],
  );
  return rows.map(({ id }) => id);
}

/** Since when news has waited, if any does. `mayBeInGap`: the self-check has not passed since, and may yet report a gap. */
export async function selectWaiting(
  db: Queryable,
): Promise<{ sinceMs: number; mayBeInGap: boolean } | undefined> {
  const { rows } = await db.query<{ sinceMs: number; mayBeInGap: boolean }>(
    `select since::float8 as "sinceMs", exists (select from last_watched where ${epochMs('at')} + 1 < since) as "mayBeInGap"
       from least((select min(at_ms) from caught_up where not is_announced), (select min(at_ms) from held_gap)) as since
      where since is not null`,
  );
  return rows[0];
}

/** True from a restore until the self-check first passes. */
export async function wasRestored(db: Queryable): Promise<boolean> {
  return (await db.query('select from last_watched where reason = $1', [RESTORED])).rows.length > 0;
}

/** Adds to the router's memory. Call under its lock. */
export async function noteIncidentEnd(
  tx: Queryable,
  monitor: string,
  incidentEndedAtMs: number,
): Promise<void> {
  await tx.query(
    `insert into alert_monitor as known (monitor, state) values ($1, $2)
     on conflict (monitor) do update
       set state = jsonb_set(known.state, '{incidentEndedAtMs}',
                             greatest(known.state -> 'incidentEndedAtMs', excluded.state -> 'incidentEndedAtMs'))`,
    [monitor, JSON.stringify({ ...CALM, incidentEndedAtMs })],
  );
}
