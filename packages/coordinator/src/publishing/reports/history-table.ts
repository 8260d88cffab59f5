/** What changed in a report's period: revisions, deletions and drains. */
import type { Span } from '@trustmonitor/evidence';
import type { Monitor, CheckDefinition, CompositeRule } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import { COMPOSITE_RULE, IS_COMPOSITE, IS_PROBED } from '../../platform/store/check-columns.ts';
import { SELECTABLE, type TeamMonitor } from '../../platform/store/selectable-table.ts';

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

export interface RevisionSpan extends TeamMonitor, Span {
  readonly rule: CompositeRule | null;
  /** A composite's signed definition; null for any other check. */
  readonly composite: CheckDefinition | null;
  /** No agent checks it. */
  readonly isPushed: boolean;
}

/** The revisions that were in force in the period, of these monitors or of all. The teams are today's. */
export async function selectRevisionSpans(
  db: Queryable,
  monitors: readonly string[] | null,
  { fromMs, toMs }: Span,
): Promise<RevisionSpan[]> {
  const { rows } = await db.query<RevisionSpan>(
    `select ${SELECTABLE}, ${COMPOSITE_RULE} as rule, not ${IS_PROBED} as "isPushed",
            case when ${IS_COMPOSITE} then r.definition -> 'check' end as composite,
            ${epochMs("date_trunc('milliseconds', greatest(r.created_at, $2))")} as "fromMs",
            ${epochMs("date_trunc('milliseconds', least(later.created_at, m.deleted_at, $3))")} as "toMs"
       from monitor m
       join monitor_revision r on r.monitor = m.id
       left join monitor_revision later on later.monitor = m.id and later.revision = r.revision + 1
      where ($1::text[] is null or m.id = any($1))
        and greatest(r.created_at, $2) < least(later.created_at, m.deleted_at, $3)
      order by m.id, r.revision`,
    [monitors, new Date(fromMs), new Date(toMs)],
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
