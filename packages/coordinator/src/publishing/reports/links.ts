/** Shares signed reports by a link, and stops sharing them. */
import { randomBytes } from 'node:crypto';
import { formatTimestamp, TrustMonitorError } from '@trustmonitor/protocol';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { deleteReportLink, insertReportLink, type ReportLink } from './links-table.ts';
import { signAll, type Selection, type SelectionDeps } from './selection.ts';

/** Signs the reports that are not signed yet. Sharing the same again gives the same link. */
export async function shareReports(
  selection: Selection,
  actor: Actor,
  deps: SelectionDeps,
): Promise<ReportLink> {
  await signAll(selection, actor, deps);
  const { group, monitors, period } = selection;
  const id = randomBytes(16).toString('base64url');
  return deps.database.transaction(async (tx) => {
    const link = await insertReportLink(tx, {
      id,
      group,
      monitors: monitors.map(({ monitor }) => monitor),
      from: formatTimestamp(period.fromMs),
      to: formatTimestamp(period.toMs),
      by: actor.name,
    });
    if (link === null) throw new TrustMonitorError('internal', 'a link was not written');
    if (link.id === id) await audit(tx, 'report.shared', link, actor);
    return link;
  });
}

/** Idempotent. */
export function withdrawReports(database: Database, id: string, actor: Actor): Promise<void> {
  return database.transaction(async (tx) => {
    const link = await deleteReportLink(tx, id);
    if (link !== null) await audit(tx, 'report.withdrawn', link, actor);
  });
}

const audit = (tx: Queryable, action: string, link: ReportLink, actor: Actor): Promise<void> =>
  insertAudit(tx, {
    actor,
    action,
    subject: link.group ?? link.monitors.join(),
    detail: { from: link.from, to: link.to },
  });
