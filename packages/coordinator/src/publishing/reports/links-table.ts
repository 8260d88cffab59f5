/** Reports that are open to anyone with their link. */
import type { ReportLinkResource, ReportPresentation } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { Part } from '../../platform/store/tenures/index.ts';

export interface ReportLink extends Omit<ReportLinkResource, 'url'> {
  /** Null if an earlier release made it. */
  readonly parts: readonly Part[] | null;
}

type Row = Omit<ReportLink, 'from' | 'to' | 'at'> &
  Record<'from' | 'to' | 'at', Date> & { presentation: ReportPresentation };

const COLUMNS = `id, group_name as "group", monitors, starts_at as "from", ends_at as "to",
                 created_by as by, created_at as at, presentation, parts`;
const SAME = `select * from report_link
               where group_name is not distinct from $1 and monitors = $2 and starts_at = $3 and ends_at = $4
                 and presentation = $5 and (parts = $6 or parts is null and $7)`;

export type Shown = Omit<ReportLink, 'id' | 'by' | 'at'>;

const valuesOf = ({ group, monitors, parts, from, to, timezone, statusPage }: Shown): unknown[] => [
  group,
  monitors,
  from,
  to,
  { timezone, statusPage },
  JSON.stringify(parts),
  parts?.every(
    ({ period }) => period.fromMs === Date.parse(from) && period.toMs === Date.parse(to),
  ),
];

async function linksBy(db: Queryable, sql: string, values: unknown[]): Promise<ReportLink[]> {
  const { rows } = await db.query<Row>(sql, values);
  return rows.map(({ from, to, at, presentation, ...link }) => ({
    ...link,
    ...presentation,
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

export async function selectLinkShowing(db: Queryable, shown: Shown): Promise<ReportLink | null> {
  const [link] = await linksBy(db, `select ${COLUMNS} from (${SAME}) as link`, valuesOf(shown));
  return link ?? null;
}

/** Returns the link that shows the same, if there is one. */
export async function insertReportLink(
  tx: Queryable,
  { id, by, ...shown }: Omit<ReportLink, 'at'>,
): Promise<ReportLink | null> {
  const [link] = await linksBy(
    tx,
    `with same as (${SAME}),
     added as (
       insert into report_link (group_name, monitors, starts_at, ends_at, presentation, parts, id, created_by)
       select $1, $2, $3, $4, $5, $6, $8, $9 where not exists (table same) returning *)
     select ${COLUMNS} from (table same union all table added) as link`,
    [...valuesOf(shown), id, by],
  );
  return link ?? null;
}

/** Null if there is none. */
export async function deleteReportLink(tx: Queryable, id: string): Promise<ReportLink | null> {
  const sql = `delete from report_link where id = $1 returning ${COLUMNS}`;
  return (await linksBy(tx, sql, [id]))[0] ?? null;
}
