/** What changed in a report's period: revisions, deletions and drains. */
import type { Span } from '@trustmonitor/evidence';
import type { Monitor } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';

export interface RevisionRow {
  readonly revision: number;
  readonly definition: Monitor;
  readonly check: string;
  readonly sinceMs: number;
}

const COLUMNS = `revision, definition, encode(check_digest, 'hex') as "check",
                 ${epochMs("date_trunc('milliseconds', created_at)")} as "sinceMs"`;

/** From the one in force at the start to the one in force at the end; the first, if there was none yet. */
export async function selectRevisionsWithin(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
  limit: number,
): Promise<RevisionRow[]> {
  const lastBefore = (at: string): string =>
    `(select coalesce(max(revision), 1) from monitor_revision where monitor = $1 and created_at < ${at})`;
  const { rows } = await db.query<RevisionRow>(
    `select ${COLUMNS} from monitor_revision
      where monitor = $1 and revision between ${lastBefore('$2')} and ${lastBefore('$3')}
      order by revision limit $4`,
    [monitor, new Date(fromMs), new Date(toMs), limit],
  );
  return rows;
}

/** Those that exist, in order. */
export async function selectRevisionsNumbered(
  db: Queryable,
  monitor: string,
  revisions: readonly number[],
): Promise<RevisionRow[]> {
  const { rows } = await db.query<RevisionRow>(
    `select ${COLUMNS} from monitor_revision
      where monitor = $1 and revision = any($2::bigint[]) order by revision`,
    [monitor, revisions],
  );
  return rows;
}

export interface Happening {
  readonly action: string;
  readonly subject: string;
  readonly atMs: number;
}

/** The audit log's entries with these subjects and actions, oldest first. */
export async function selectHappenings(
  db: Queryable,
  subjects: readonly string[],
  actions: readonly string[],
  beforeMs: number,
): Promise<Happening[]> {
  const { rows } = await db.query<Happening>(
    `select action, subject, ${epochMs("date_trunc('milliseconds', at)")} as "atMs" from audit
      where subject = any($1::text[]) and action = any($2::text[]) and at < $3 order by id`,
    [subjects, actions, new Date(beforeMs)],
  );
  return rows;
}
