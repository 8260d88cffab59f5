/** A signed report holds the announcements of its maintenance, which name every monitor that it covered. */
import type { Span } from '@trustmonitor/evidence';
import { MAX_MAINTENANCE, TrustMonitorError } from '@trustmonitor/protocol';
import { selectOccurrencesWithin } from '../../history/maintenance/occurrences-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { Reach } from '../../platform/teams/index.ts';
import type { ReportLink } from './links-table.ts';
import type { Selection } from './selection.ts';

async function namesOnlyOwn(
  db: Queryable,
  reach: Reach,
  monitors: readonly string[],
  period: Span,
) {
  if (!reach.isLimited) return true;
  const named = new Set(monitors);
  for (const monitor of monitors) {
    const occurrences = await selectOccurrencesWithin(db, monitor, period, MAX_MAINTENANCE);
    for (const id of occurrences.flatMap((one) => one.monitors)) named.add(id);
  }
  return (await reach.among(db, [...named])).size === named.size;
}

/** Throws `auth.forbidden`. */
export async function requireOwnReports(
  db: Queryable,
  reach: Reach,
  { monitors, period }: Selection,
) {
  if (
    await namesOnlyOwn(
      db,
      reach,
      monitors.map(({ monitor }) => monitor),
      period,
    )
  )
    return;
  throw new TrustMonitorError(
    'auth.forbidden',
    'the signed report holds maintenance that names monitors of other teams',
    {
      hint: 'Its preview has the same figures. Ask somebody with a role for everything for the signed file.',
    },
  );
}

export const isOwnLink = (db: Queryable, reach: Reach, { monitors, from, to }: ReportLink) =>
  namesOnlyOwn(db, reach, monitors, { fromMs: Date.parse(from), toMs: Date.parse(to) });
