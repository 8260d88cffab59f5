/** The immutable revisions of monitors. */
import {
  ALWAYS_ON,
  dropExclusions,
  listExclusions,
  shardOfMonitor,
  JUDGEMENT_NAMES,
  isStrictAbout,
  withLenience,
  type Monitor,
} from '@trustmonitor/protocol';
import { textArray } from './arrays.ts';
import type { Queryable } from './database.ts';
import { selectShardCount } from './shards.ts';
import { recordRevisions } from './tenures/index.ts';

export interface NewRevision {
  /** Its `client` is stored with the monitor, because a monitor can get its first without a revision. */
  readonly definition: Monitor;
  readonly revision: number;
  readonly checkDigest: string;
  readonly sealedSecrets: Readonly<Record<string, string>>;
}

/** Three columns of `monitor_revision`. */
export interface DefinitionRow {
  readonly definition: Monitor;
  /** Those that are on. They stand apart, because the previous release must be able to read and write the definition. */
  readonly judgements: readonly string[];
  /** Null unless they leave some out. The definition has no exclusions, because signed rules cannot state them. */
  readonly regions: string[] | null;
}

/** A judgement that the revision's writer did not know is off. */
export const readDefinition = ({ definition, judgements, regions }: DefinitionRow): Monitor =>
  withLenience(
    regions === null ? definition : { ...definition, regions },
    JUDGEMENT_NAMES.filter((name) => !judgements.includes(name)),
  );

/** Writes at most one revision per monitor and makes it current. Restores deleted monitors. */
export async function insertRevisions(tx: Queryable, all: readonly NewRevision[]): Promise<void> {
  if (all.length === 0) return;
  const ids = all.map(({ definition }) => definition.id);
  const revisions = all.map(({ revision }) => revision);
  const shards = await selectShardCount(tx);
  await tx.query(
    `insert into monitor (id, revision, shard, client)
     select * from unnest($1::text[], $2::int[], $3::smallint[], $4::text[])
     on conflict (id) do update
       set revision = excluded.revision, shard = excluded.shard, updated_at = $now,
           client = excluded.client, deleted_at = null`,
    [
      ids,
      revisions,
      all.map(({ definition }) => shardOfMonitor(definition, shards)),
      all.map(({ definition }) => definition.client ?? null),
    ],
  );
  await tx.query(
    `insert into monitor_revision (monitor, revision, definition, check_digest, sealed_secrets, judgements, regions)
     select id, revision, definition::jsonb - 'lenient' - 'client', decode(digest, 'hex'), secrets::jsonb,
            string_to_array(judgements, ','), regions::jsonb
       from unnest($1::text[], $2::int[], $3::text[], $4::text[], $5::text[], $6::text[], $7::text[])
            as r (id, revision, definition, digest, secrets, judgements, regions)`,
    [
      ids,
      revisions,
      textArray(
        all.map(({ definition }) =>
          JSON.stringify({ ...definition, regions: dropExclusions(definition.regions) }),
        ),
      ),
      all.map(({ checkDigest }) => checkDigest),
      all.map(({ sealedSecrets }) => JSON.stringify(sealedSecrets)),
      // 0.11.0 takes a judgement that is not listed for off, also one that is always on.
      all.map(({ definition }) =>
        [...JUDGEMENT_NAMES.filter((name) => isStrictAbout(definition, name)), ...ALWAYS_ON].join(),
      ),
      all.map(({ definition: { regions } }) =>
        listExclusions(regions).length === 0 ? null : JSON.stringify(regions),
      ),
    ],
  );
  await recordRevisions(tx, ids);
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
  const { rows } = await db.query<
    DefinitionRow & { revision: number; check_digest: string; created_at: Date }
  >(
    `select revision, definition, judgements, regions, encode(check_digest, 'hex') as check_digest, created_at
       from monitor_revision
      where monitor = $1 and ($2::int is null or revision < $2) order by revision desc limit $3`,
    [monitor, before, limit],
  );
  return rows.map((row) => ({
    revision: row.revision,
    definition: readDefinition(row),
    checkDigest: row.check_digest,
    createdAt: row.created_at,
  }));
}

/** When a monitor was edited in [`from`, `to`), newest first. */
export async function selectRevisionTimes(
  db: Queryable,
  monitor: string,
  { from, to }: { readonly from: Date; readonly to: Date },
  limit: number,
): Promise<Date[]> {
  const { rows } = await db.query<{ at: Date }>(
    `select created_at as at from monitor_revision
      where monitor = $1 and revision > 1 and created_at >= $2 and created_at < $3
      order by revision desc limit $4`,
    [monitor, from, to, limit],
  );
  return rows.map(({ at }) => at);
}

/** The shortest interval that a monitor had in [`from`, `to`); null when it has no revision. */
export async function selectShortestIntervalMs(
  db: Queryable,
  monitor: string,
  { from, to }: { readonly from: Date; readonly to: Date },
): Promise<number | null> {
  const { rows } = await db.query<{ ms: number | null }>(
    `select min((definition->>'intervalMs')::float8) as ms
       from (select definition, revision, created_at, lead(created_at) over (order by revision) as replaced_at
               from monitor_revision where monitor = $1) r
      where (revision = 1 or created_at < $3) and (replaced_at is null or replaced_at > $2)`,
    [monitor, from, to],
  );
  return rows[0]?.ms ?? null;
}

/** The definition of one revision; null when there is none. */
export async function selectRevision(
  db: Queryable,
  monitor: string,
  revision: number,
): Promise<Monitor | null> {
  const { rows } = await db.query<DefinitionRow>(
    'select definition, judgements, regions from monitor_revision where monitor = $1 and revision = $2',
    [monitor, revision],
  );
  return rows.map(readDefinition)[0] ?? null;
}

/** The current definitions of those of the monitors that may have a judgement off. */
export async function selectLenient(db: Queryable, ids: readonly string[]): Promise<Monitor[]> {
  const { rows } = await db.query<DefinitionRow>(
    `select r.definition, r.judgements, r.regions
       from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.id = any ($1) and m.deleted_at is null and not r.judgements @> $2::text[]`,
    [ids, JUDGEMENT_NAMES],
  );
  return rows.map(readDefinition);
}

/** The current revisions of those of the monitors that exist, as they are stored. */
export async function selectCurrentRows(
  db: Queryable,
  ids: readonly string[],
): Promise<DefinitionRow[]> {
  const { rows } = await db.query<DefinitionRow>(
    `select r.definition, r.judgements, r.regions
       from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.id = any ($1) and m.deleted_at is null`,
    [ids],
  );
  return rows;
}
