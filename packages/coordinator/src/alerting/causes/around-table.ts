/** Concurrent incidents that may be related. */
import type { Selectable, Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { Explanation } from '../../platform/store/incidents.ts';

export interface OtherIncident {
  readonly monitor: Selectable & { readonly name: string };
  readonly addresses: readonly string[];
  readonly failedAtMs: number;
  readonly reason: string;
}

interface Row extends Omit<Required<Selectable>, 'teams'> {
  addresses: string[] | null;
  failed_at_ms: string | null;
  opened_at: Date;
  reason: string;
}

/** In a total outage, the newest are a sufficient sample. */
const MAX_ROWS = 200;

/** Incidents that are open or were opened since `sinceMs`, newest first. */
export async function selectOthers(db: Queryable, sinceMs: number): Promise<OtherIncident[]> {
  const { rows } = await db.query<Row>(
    `select i.monitor as id, s."monitorName" as name,
            r.definition ->> 'group' as "group", coalesce(r.definition -> 'labels', '{}') as labels,
            s.explanation -> 'addresses' as addresses, s.explanation ->> 'failedAtMs' as failed_at_ms, i.opened_at, s.reason
       from ((select id from incident where id >= uuid7_floor($1) order by id desc limit $2)
             union
             (select id from incident where resolved_at is null order by id desc limit $2)) as wanted,
       lateral (select * from incident where id = wanted.id offset 0) as i,
       -- Each operator on a summary would decompress it again.
       jsonb_to_record(i.summary) as s ("monitorName" text, reason text, explanation jsonb),
       -- With a join, the planner reads all monitors.
       lateral (select definition from monitor m join monitor_revision on monitor = m.id
                 where m.id = i.monitor and monitor_revision.revision = m.revision offset 0) as r
      order by i.id desc`,
    [new Date(sinceMs), MAX_ROWS],
  );
  return rows.map(({ id, name, group, labels, ...row }) => ({
    monitor: { id, name, group, labels },
    addresses: row.addresses ?? [],
    failedAtMs: row.failed_at_ms === null ? row.opened_at.getTime() : Number(row.failed_at_ms),
    reason: row.reason,
  }));
}

/** By incident. Omits those without one. */
export async function selectExplanations(
  db: Queryable,
  incidents: readonly Uuid7[],
): Promise<Map<string, Explanation>> {
  if (incidents.length === 0) return new Map();
  const { rows } = await db.query<{ id: string; explanation: Explanation }>(
    `select id, summary -> 'explanation' as explanation from incident
      where id = any($1::uuid[]) and summary ? 'explanation'`,
    [incidents],
  );
  return new Map(rows.map(({ id, explanation }) => [id, explanation]));
}
