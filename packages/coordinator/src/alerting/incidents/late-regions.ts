/**
 * Completes an open incident when more regions turn out to be affected.
 *
 * A `partial` incident is notified again, because its regions are its news. One that is `down` cannot get worse, so
 * only the messages that are still to be sent get the new words.
 */
import { formatTimestamp, isStrictAbout } from '@trustmonitor/protocol';
import type { LateNews } from '../../core/rounds/late-news.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { updateAffected } from '../../platform/store/incidents.ts';
import {
  insertAlertEvents,
  rewordAlerts,
  selectLatestNews,
  type NewAlertEvent,
} from '../../messages/alerts-table.ts';
import { withAffected } from '../../messages/announce.ts';
import { incidentFacts } from '../../messages/facts.ts';
import { isIncident } from '../../messages/kinds/incident.ts';

export async function addLateRegions(tx: Queryable, all: readonly LateNews[]): Promise<void> {
  if (all.length === 0) return;
  await updateAffected(
    tx,
    all.map(({ incident: id, affected: regionsDown }) => ({ id, regionsDown })),
  );
  const latest = await selectLatestNews(
    tx,
    all.map(({ incident }) => incident),
  );
  const events: NewAlertEvent[] = [];
  const reworded = [];
  for (const { incident: id, monitor, affected, isOutage, atMs } of all) {
    const before = latest.get(id);
    if (before === undefined || !isIncident(before)) continue;
    const becomesOutage =
      isOutage && isStrictAbout(monitor, 'regionalOutage') && !before.regionalOutage;
    if (!becomesOutage && affected.every((region) => before.regionsDown.includes(region))) continue;
    const message = withAffected(
      { ...before, ...(becomesOutage && { regionalOutage: true }) },
      affected,
    );
    if (message.verdict === 'down') reworded.push({ alertKey: id, ...message });
    else {
      events.push({
        step: 'updated',
        facts: incidentFacts(monitor, { id, ...message }),
        message: { ...message, type: 'incident.updated', at: formatTimestamp(atMs) },
      });
    }
  }
  await rewordAlerts(tx, reworded);
  await insertAlertEvents(tx, events);
}
