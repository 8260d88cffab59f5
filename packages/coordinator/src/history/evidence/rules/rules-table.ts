/** The signed rules of monitors' revisions. */
import type { Envelope, Monitor } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { hasRows } from '../../../platform/store/has-rows.ts';

export interface StoredRule {
  readonly monitor: string;
  readonly revision: number;
  readonly digest: string;
  readonly envelope: Envelope;
}

export interface UnloggedRevision {
  readonly revision: number;
  readonly definition: Monitor;
  readonly salt: string;
}

export async function selectUnloggedRevisions(
  db: Queryable,
  limit: number,
): Promise<UnloggedRevision[]> {
  const { rows } = await db.query<UnloggedRevision>(
    `select r.revision, r.definition, m.salt
       from monitor_revision r join monitor m on m.id = r.monitor
      where not r.is_logged order by r.monitor, r.revision limit $1`,
    [limit],
  );
  return rows;
}

/** Throws if another coordinator has written any of them. */
export async function insertRules(tx: Queryable, rules: readonly StoredRule[]): Promise<void> {
  await tx.query(
    `with written as (
       insert into monitor_rule (monitor, revision, digest, envelope)
       select monitor, revision, decode(digest, 'hex'), envelope
         from jsonb_to_recordset($1) as r (monitor text, revision int, digest text, envelope jsonb)
       returning monitor, revision)
     update monitor_revision r set is_logged = true
       from written w where (r.monitor, r.revision) = (w.monitor, w.revision)`,
    [JSON.stringify(rules)],
  );
}

/** The rules of these revisions that were logged before leaf `before`, oldest first. */
export async function selectRules(
  db: Queryable,
  monitor: string,
  revisions: readonly number[],
  before: number,
): Promise<StoredRule[]> {
  const { rows } = await db.query<StoredRule>(
    `select monitor, revision, encode(digest, 'hex') as digest, envelope
       from monitor_rule join log_entry using (digest)
      where monitor = $1 and revision = any($2::int[]) and idx < $3 order by revision`,
    [monitor, revisions, before],
  );
  return rows;
}

/** With the salt that it commits to; null while none is logged. */
export async function selectFirstRule(
  db: Queryable,
  monitor: string,
): Promise<(StoredRule & { readonly salt: string }) | null> {
  const { rows } = await db.query<StoredRule & { salt: string }>(
    `select r.monitor, r.revision, encode(digest, 'hex') as digest, envelope, salt
       from monitor_rule r join monitor m on m.id = r.monitor
      where r.monitor = $1 order by r.revision limit 1`,
    [monitor],
  );
  return rows[0] ?? null;
}

export function hasUnloggedRevisions(db: Queryable): Promise<boolean> {
  return hasRows(
    db,
    'select from monitor_revision where not is_logged order by monitor, revision limit 1',
    [],
    { isCacheable: true },
  );
}
