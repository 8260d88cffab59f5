/** Ongoing anomalies. */
import type { Estimate } from '@trustmonitor/alerting';
import type { AnomalyKind, Monitor } from '@trustmonitor/protocol';
import { IS_PROBED } from './check-columns.ts';
import type { Queryable } from './database.ts';
import { hasRows } from './has-rows.ts';

export interface StoredAnomaly {
  readonly monitor: string;
  readonly kind: AnomalyKind;
  readonly checkDigest: string;
  readonly beganAtMs: number;
  readonly summary: string;
  readonly z: number | null;
  /** The baseline before the anomaly, by region. */
  readonly regions: Readonly<Record<string, Estimate | null>>;
}

/** An element of the `OPEN_ANOMALIES` column. */
export type ShownAnomaly = Pick<StoredAnomaly, 'kind' | 'summary' | 'z'> & {
  readonly since: string;
  readonly regions: readonly string[];
};

/** A column of `monitor m`. */
export const OPEN_ANOMALIES = `
  (select coalesce(json_agg(json_build_object(
            'kind', a.kind, 'since', a.began_at, 'summary', a.summary, 'z', a.z,
            'regions', (select coalesce(json_agg(region order by region), '[]')
                          from jsonb_object_keys(a.regions) as region)) order by a.kind), '[]')
     from monitor_anomaly a where a.monitor = m.id) as open_anomalies`;

export async function selectAnomalies(
  db: Queryable,
  monitors: readonly string[],
): Promise<StoredAnomaly[]> {
  const { rows } = await db.query<{
    monitor: string;
    kind: AnomalyKind;
    check_digest: string;
    began_at: Date;
    summary: string;
    z: number | null;
    regions: StoredAnomaly['regions'];
  }>('select * from monitor_anomaly where monitor = any($1::text[])', [monitors]);
  return rows.map(({ check_digest: checkDigest, began_at: beganAt, ...row }) => ({
    ...row,
    checkDigest,
    beganAtMs: beganAt.getTime(),
  }));
}

/** An anomaly that no future result can end. */
export interface OrphanedAnomaly {
  readonly kind: AnomalyKind;
  /** Whether the monitor is still watched, but with a different check. */
  readonly isChanged: boolean;
  readonly scheduled: {
    readonly definition: Monitor;
    readonly checkDigest: string;
    readonly shard: number;
  };
}

/** Anomalies of monitors that are deleted or paused, have detection off, or have a new check. */
export async function selectOrphanedAnomalies(db: Queryable): Promise<OrphanedAnomaly[]> {
  if (!(await hasRows(db, 'select from monitor_anomaly', [], { isCacheable: true }))) return [];
  const { rows } = await db.query<{
    kind: AnomalyKind;
    unwatched: boolean;
    definition: Monitor;
    check_digest: string;
    shard: number;
  }>(
    `select * from (
       select a.monitor, a.kind, a.check_digest, r.definition, m.shard,
              a.check_digest <> encode(r.check_digest, 'hex') as changed,
              m.deleted_at is not null or not (r.definition ->> 'enabled')::boolean
                or coalesce(case a.kind when 'shape' then r.definition -> 'anomalies' ->> 'shape' end,
                            r.definition -> 'anomalies' ->> 'mode') is not distinct from 'off'
                or not ${IS_PROBED} as unwatched
         from monitor_anomaly a
         join monitor m on m.id = a.monitor
         join monitor_revision r on r.monitor = m.id and r.revision = m.revision) as known
      where changed or unwatched order by monitor, kind`,
  );
  return rows.map(({ kind, unwatched, definition, check_digest: checkDigest, shard }) => ({
    kind,
    isChanged: !unwatched,
    scheduled: { definition, checkDigest, shard },
  }));
}

/** False if the anomaly is already stored. */
export async function insertAnomaly(tx: Queryable, anomaly: StoredAnomaly): Promise<boolean> {
  const { monitor, kind, checkDigest, beganAtMs, summary, z, regions } = anomaly;
  const { rowCount } = await tx.query(
    `insert into monitor_anomaly (monitor, kind, check_digest, began_at, summary, z, regions)
     values ($1, $2, $3, $4, $5, $6, $7) on conflict (monitor, kind) do nothing`,
    [monitor, kind, checkDigest, new Date(beganAtMs), summary, z, JSON.stringify(regions)],
  );
  return rowCount === 1;
}

/** Returns the anomaly's start time, or null if there was none. */
export async function deleteAnomaly(
  tx: Queryable,
  monitor: string,
  kind: AnomalyKind,
): Promise<Date | null> {
  const { rows } = await tx.query<{ began_at: Date }>(
    'delete from monitor_anomaly where monitor = $1 and kind = $2 returning began_at',
    [monitor, kind],
  );
  return rows[0]?.began_at ?? null;
}
