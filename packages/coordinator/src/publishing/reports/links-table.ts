/** Reports that are open to anyone with their link. */
import type { ReportLinkResource } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';

export type ReportLink = Omit<ReportLinkResource, 'url'>;

type Row = Omit<ReportLink, 'from' | 'to' | 'at'> & Record<'from' | 'to' | 'at', Date>;

const COLUMNS = `id, group_name as "group", monitors, starts_at as "from", ends_at as "to",
                 created_by as by, created_at as at`;

async function linksBy(db: Queryable, sql: string, values: unknown[]): Promise<ReportLink[]> {
  const { rows } = await db.query<Row>(sql, values);
  return rows.map(({ from, to, at, ...link }) => ({
    ...link,
    from: from.toISOString(),
    to: to.toISOString(),
    at: at.toISOString(),
  }));
}

export async function selectReportLink(db: Queryable, id: string): Promise<ReportLink | null> {
  const [link] = await linksBy(db, `select ${COLUMNS} from report_link where id = $1`, [id]);
  return link ?? null;
}

/** The newest first. */
export const selectReportLinks = (db: Queryable): Promise<ReportLink[]> =>
  linksBy(db, `select ${COLUMNS} from report_link order by created_at desc, id`, []);

/** Returns the link that shows the same, if there is one. */
export async function insertReportLink(
  tx: Queryable,
  { id, group, monitors, from, to, by }: Omit<ReportLink, 'at'>,
): Promise<ReportLink | null> {
  const [link] = await linksBy(
    tx,
    `with same as (
       select * from report_link
        where group_name is not distinct from $2 and monitors = $3 and starts_at = $4 and ends_at = $5),
     added as (
       insert into report_link (id, group_name, monitors, starts_at, ends_at, created_by)
       select $1, $2, $3, $4, $5, $6 where not exists (table same) returning *)
     select ${COLUMNS} from (table same union all table added) as link`,
    [id, group, monitors, from, to, by],
  );
  return link ?? null;
}

/** Null if there is none. */
export async function deleteReportLink(tx: Queryable, id: string): Promise<ReportLink | null> {
  const sql = `delete from report_link where id = $1 returning ${COLUMNS}`;
  return (await linksBy(tx, sql, [id]))[0] ?? null;
}
