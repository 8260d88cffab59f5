/** Shares signed reports by a link, and stops sharing them. */
import { randomBytes } from 'node:crypto';
import { formatTimestamp, TrustMonitorError } from '@trustmonitor/protocol';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import type { Part } from '../../platform/store/tenures/index.ts';
import {
  deleteReportLink,
  insertReportLink,
  selectLinkShowing,
  type ReportLink,
  type Shown,
} from './links-table.ts';
import { listParts, signAll, type Selection, type SelectionDeps } from './selection.ts';

type Choice = Omit<Selection, 'monitors'> & { readonly parts: readonly Part[] };

const shownBy = ({ group, parts, period, presentation }: Choice): Shown => ({
  group,
  monitors: [...new Set(parts.map(({ monitor }) => monitor))],
  parts: parts.map((part) => ({ monitor: part.monitor, period: part.period })),
  from: formatTimestamp(period.fromMs),
  to: formatTimestamp(period.toMs),
  ...presentation,
});

export const urlOfLink = (publicUrl: string, { id }: ReportLink): string =>
  `${publicUrl.replace(/\/$/, '')}/report/${id}`;

/** Null unless exactly this is shared. */
export async function findLinkUrl(
  { database, publicUrl }: { readonly database: Queryable; readonly publicUrl: string },
  choice: Choice,
): Promise<string | null> {
  const link = await selectLinkShowing(database, shownBy(choice));
  return link && urlOfLink(publicUrl, link);
}

/** Signs the reports that are not signed yet. Sharing the same again gives the same link. */
export async function shareReports(
  selection: Selection,
  actor: Actor,
  deps: SelectionDeps,
): Promise<ReportLink> {
  await signAll(selection, actor, deps);
  const shown = shownBy({
    ...selection,
    parts: listParts(selection),
  });
  const id = randomBytes(16).toString('base64url');
  return deps.database.transaction(async (tx) => {
    const link = await insertReportLink(tx, { ...shown, id, by: actor.name });
    if (link === null) throw new TrustMonitorError('internal', 'a link was not written');
    if (link.id === id) await audit(tx, 'report.shared', link, actor);
    return link;
  });
}

/** Idempotent. */
export const withdrawReports = (database: Database, id: string, actor: Actor): Promise<void> =>
  database.transaction((tx) => endReportLink(tx, id, actor));

export async function endReportLink(tx: Queryable, id: string, actor: Actor): Promise<void> {
  const link = await deleteReportLink(tx, id);
  if (link !== null) await audit(tx, 'report.withdrawn', link, actor);
}

const audit = (tx: Queryable, action: string, link: ReportLink, actor: Actor): Promise<void> =>
  insertAudit(tx, {
    actor,
    action,
    subject: link.group ?? link.monitors.join(),
    detail: { from: link.from, to: link.to },
  });
