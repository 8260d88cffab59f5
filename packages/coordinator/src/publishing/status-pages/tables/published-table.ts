/** What each page has shown of its monitors. */
import type { StatusPage } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { epochMs } from '../../../platform/store/sql-time.ts';
import { withStandIns, type StandIns } from './stand-ins-table.ts';

export interface PublishedMonitor extends StandIns {
  readonly id: string;
  /** As visitors read it. */
  readonly name: string;
  readonly access: NonNullable<StatusPage['access']>;
  readonly hasEvidence: boolean;
  /** Its incidents and maintenance that began before then were shown. */
  readonly untilMs: number;
  /** Those that began before then are withdrawn, also if it returns. */
  readonly fromMs: number;
}

export async function selectPublished(
  db: Queryable,
  page: string,
  among: readonly string[] | null = null,
): Promise<PublishedMonitor[]> {
  const { rows } = await db.query<PublishedMonitor>(
    `select monitor as id, name, access, has_evidence as "hasEvidence", ${epochMs('shown_until')} as "untilMs",
            coalesce(${epochMs('withdrawn_until')}, 0) as "fromMs"
       from published_monitor where page = $1 and ($2::text[] is null or monitor = any($2)) order by monitor`,
    [page, among],
  );
  return withStandIns(db, rows);
}

/** Does nothing if the page has been deleted. */
export async function upsertPublished(
  db: Queryable,
  page: string,
  shown: readonly PublishedMonitor[],
): Promise<void> {
  if (shown.length === 0) return;
  await db.query(
    `insert into published_monitor as known (page, monitor, name, access, has_evidence, shown_until)
     select p.id, shown.id, name, access, "hasEvidence", until
       from status_page p, json_to_recordset($2) as shown (id text, name text, access text, "hasEvidence" boolean, until timestamptz)
      where p.id = $1 order by shown.id
     on conflict (page, monitor) do update
       set name = excluded.name, access = excluded.access, has_evidence = excluded.has_evidence,
           shown_until = greatest(known.shown_until, excluded.shown_until)`,
    [page, JSON.stringify(shown.map((one) => ({ ...one, until: new Date(one.untilMs) })))],
  );
}

/** A draft has noted nothing, so the row may be new. */
export async function markWithdrawn(tx: Queryable, page: string, monitor: string): Promise<void> {
  await tx.query(
    `insert into published_monitor as known (page, monitor, name, access, has_evidence, shown_until, withdrawn_until)
     values ($1, $2, $2, 'sign-in', false, 'epoch', $now)
     on conflict (page, monitor) do update set withdrawn_until = greatest(known.shown_until, $now)`,
    [page, monitor],
  );
}
