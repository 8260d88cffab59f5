/** Sources. The lock of a row also guards that source's alerts. */
import type { Severity } from '@trustmonitor/alerting';
import type { OwnerName, Source, Timestamp } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { hasRows } from '../../platform/store/has-rows.ts';

export interface SourceProblem {
  readonly at: Timestamp;
  readonly detail: string;
}

/** The alerts of one severity that reached nobody. */
export interface Unreached {
  readonly severity: Severity;
  readonly count: number;
  /** Of the first. */
  readonly summary: string;
  readonly isReported: boolean;
}

export interface StoredSource {
  readonly definition: Source;
  readonly owner: OwnerName | null;
  readonly keyId: string;
  readonly expectedSince: Date;
  readonly firedAt: Date | null;
  readonly problem: SourceProblem | null;
  /** How many alerts could not be read. */
  readonly unreadable: number;
  readonly unreached: readonly Unreached[];
}

const COLUMNS = `definition, owner, key_id as "keyId", expected_since as "expectedSince",
  fired_at as "firedAt", problem, unreadable::float8 as unreadable,
  (select coalesce(jsonb_agg(jsonb_build_object(
            'severity', severity, 'count', count, 'summary', summary, 'isReported', is_reported)), '[]')
     from source_unreached u where u.source = source.id) as unreached`;

export const hasSources = (db: Queryable): Promise<boolean> => hasRows(db, 'select from source');

/** Default: all. */
export async function selectSources(db: Queryable, ids?: readonly string[]) {
  const { rows } = await db.query<StoredSource>(
    `select ${COLUMNS} from source where $1::text[] is null or id = any($1) order by id collate "C"`,
    [ids],
  );
  return rows;
}

export async function lockSource(tx: Queryable, by: { id?: string; keyId?: string }) {
  const { rows } = await tx.query<StoredSource>(
    `select ${COLUMNS} from source where id = $1 or key_id = $2 for update`,
    [by.id, by.keyId],
  );
  return rows[0] ?? null;
}

/** An existing one keeps its key. */
export async function upsertSource(
  tx: Queryable,
  { definition, owner, keyId }: Pick<StoredSource, 'definition' | 'owner' | 'keyId'>,
): Promise<void> {
  await tx.query(
    `insert into source as s (id, definition, owner, key_id, expected_since)
     values ($1, $2, $3, $4, $now)
     on conflict (id) do update
       set definition = $2, owner = $3,
           expected_since = case when s.definition -> 'expectWithin' = excluded.definition -> 'expectWithin'
                                 then s.expected_since else $now end`,
    [definition.id, definition, owner, keyId],
  );
}

export async function deleteSource(tx: Queryable, id: string): Promise<void> {
  await tx.query(
    `with counts as (delete from source_unreached where source = $1) delete from source where id = $1`,
    [id],
  );
}

export async function updateSourceOwners(tx: Queryable, ids: readonly string[], owner: OwnerName) {
  await tx.query('update source set owner = $2 where id = any($1::text[])', [ids, owner]);
}

export async function updateKeyId(tx: Queryable, id: string, keyId: string): Promise<void> {
  await tx.query('update source set key_id = $2 where id = $1', [id, keyId]);
}

export async function updateFiredAt(tx: Queryable, id: string, atMs: number): Promise<void> {
  await tx.query('update source set fired_at = $2 where id = $1', [id, new Date(atMs)]);
}

export async function updateProblem(tx: Queryable, id: string, problem: SourceProblem) {
  await tx.query('update source set problem = $2 where id = $1', [id, problem]);
}

export async function addUnreadable(tx: Queryable, id: string, count: number): Promise<void> {
  await tx.query('update source set unreadable = unreadable + $2 where id = $1', [id, count]);
}

/** Counts these alerts, by their warnings' ids, except those about a source itself. */
export async function addUnreached(tx: Queryable, warnings: readonly string[]): Promise<void> {
  await tx.query(
    `insert into source_unreached as known (source, severity, count, summary)
     select s.id, severity, count(*), (array_agg(summary order by w.id))[1]
       from warning w join source s on s.id = w.inbound ->> 'source'
      where w.id = any($1::uuid[]) and not w.inbound ? 'isMeta' group by 1, 2
     on conflict (source, severity) do update set count = known.count + excluded.count`,
    [warnings],
  );
}

export async function markReported(tx: Queryable, id: string, severity: Severity): Promise<void> {
  await tx.query(
    'update source_unreached set is_reported = true where source = $1 and severity = $2',
    [id, severity],
  );
}

/** Its open alerts, and its events that wait for the router. */
export async function countAlerts(db: Queryable, id: string) {
  const { rows } = await db.query<{ open: number; unrouted: number }>(
    `select (select count(*)::int from warning
              where inbound is not null and resolved_at is null and inbound ->> 'source' = $1) as open,
            (select count(*)::int from alert_event
              where routed_at is null and facts ->> 'source' = $1) as unrouted`,
    [id],
  );
  return rows[0] ?? { open: 0, unrouted: 0 };
}
