/**
 * Releases up to 0.8.0 sent notices without alerts.
 *
 *     notified, and without an alert --> its alert opens as sent, so that its recovery follows
 *     ended, and its alert is open ----> its alert is resolved without a message
 */
import type { KeyRings } from '../../../core/keys/keyrings.ts';
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectRegionTeams } from '../../../platform/store/private-regions.ts';
import { writeOpening } from '../../../alerting/notices/notice-event.ts';
import { insertAlertEvents, type NewAlertEvent } from '../../../messages/alerts-table.ts';
import { selectNoticeAlerts } from '../../../messages/notice-alerts-table.ts';
import { readAwaitingChannels } from '../../../recipients/on-call/notice-channels.ts';
import { writeStart } from './message.ts';
import { lockNotices } from './notices-table.ts';
import { keyOf, type FiringNotice } from './notices.ts';
import { findRegion, SILENT } from './raise.ts';

interface ConvertDeps extends Pick<TaskDeps, 'database' | 'clock'> {
  readonly keyRings: Pick<KeyRings, 'members' | 'voters'>;
  readonly apiUrl: string;
}

export function convertNotices(deps: ConvertDeps): Promise<void> {
  return deps.database.transaction(async (tx) => {
    const notified = (await lockNotices(tx)).filter(({ isNotified }) => isNotified);
    const open = await selectNoticeAlerts(tx);
    const events = open
      .filter(({ facts }) => !notified.some((one) => keyOf(one) === facts.key))
      .map(({ facts, message }): NewAlertEvent => ({
        step: 'resolved',
        facts,
        message: { ...message, ...SILENT },
      }));
    for (const notice of notified) {
      // One with channels was sent without the database, and needs no alert.
      if (notice.channels !== undefined || open.some(({ facts }) => facts.key === keyOf(notice)))
        continue;
      events.push(await openAsSent(tx, notice, deps));
    }
    await insertAlertEvents(tx, events);
  });
}

async function openAsSent(
  tx: Queryable,
  notice: FiringNotice,
  { keyRings: { members, voters }, clock, apiUrl }: ConvertDeps,
): Promise<NewAlertEvent> {
  const unknown = { count: 0, sinceMs: notice.sinceMs, monitors: [], silentRegions: [] };
  const message = writeStart(notice, { unknown, members, pending: [], nowMs: clock(), apiUrl });
  const team = (await selectRegionTeams(tx)).get(findRegion(notice, voters));
  const { facts, ...event } = await writeOpening(tx, message, team);
  const channels = [...facts.notice.channels, ...(await readAwaitingChannels(tx, [facts.key]))];
  return { ...event, facts: { ...facts, notice: { channels, isSent: true } } };
}
