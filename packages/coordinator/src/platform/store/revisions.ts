/** The immutable revisions of monitors. */
import { shardOfMonitor, type Monitor } from '@trustmonitor/protocol';
import type { Queryable } from './database.ts';
import { selectShardCount } from './shards.ts';

export interface NewRevision {
  readonly definition: Monitor;
  readonly revision: number;
  readonly checkDigest: string;
  readonly sealedSecrets: Readonly<Record<string, string>>;
}

/** Writes at most one revision per monitor and makes it current. Restores deleted monitors. */
export async function insertRevisions(tx: Queryable, all: readonly NewRevision[]): Promise<void> {
  if (all.length === 0) return;
  const ids = all.map(({ definition }) => definition.id);
  const revisions = all.map(({ revision }) => revision);
  const shards = await selectShardCount(tx);
  await tx.query(
    `insert into monitor (id, revision, shard)
     select * from unnest($1::text[], $2::int[], $3::smallint[])
     on conflict (id) do update
       set revision = excluded.revision, shard = excluded.shard, updated_at = now(),
           deleted_at = null`,
    [ids, revisions, all.map(({ definition }) => shardOfMonitor(definition, shards))],
  );
  await tx.query(
    `insert into monitor_revision (monitor, revision, definition, check_digest, sealed_secrets)
     select id, revision, definition::jsonb, decode(digest, 'hex'), secrets::jsonb
       from unnest($1::text[], $2::int[], $3::text[], $4::text[], $5::text[])
            as r (id, revision, definition, digest, secrets)`,
    [
      ids,
      revisions,
      all.map(({ definition }) => JSON.stringify(definition)),
      all.map(({ checkDigest }) => checkDigest),
      all.map(({ sealedSecrets }) => JSON.stringify(sealedSecrets)),
    ],
  );
}

export interface StoredRevision {
  readonly revision: number;
  readonly definition: Monitor;
  readonly checkDigest: string;
  readonly createdAt: Date;
}

/** One page of a monitor's revisions, newest first, beginning before `before`. */
export async function selectRevisionPage(
  db: Queryable,
  monitor: string,
  before: number | null,
  limit: number,
): Promise<StoredRevision[]> {
  const { rows } = await db.query<{
    revision: number;
    definition: Monitor;
    check_digest: string;
    created_at: Date;
  }>(
    `select revision, definition, encode(check_digest, 'hex') as check_digest, created_at
       from monitor_revision
      where monitor = $1 and ($2::int is null or revision < $2) order by revision desc limit $3`,
    [monitor, before, limit],
  );
  return rows.map((row) => ({
    revision: row.revision,
    definition: row.definition,
    checkDigest: row.check_digest,
    createdAt: row.created_at,
  }));
}

/** The definition of one revision; null when there is none. */
export async function selectRevision(
  db: Queryable,
  monitor: string,
  revision: number,
): Promise<Monitor | null> {
  const { rows } = await db.query<{ definition: Monitor }>(
    'select definition from monitor_revision where monitor = $1 and revision = $2',
    [monitor, revision],
  );
  return rows[0]?.definition ?? null;
}
