/** One alert per service with new bans: updated by each further ban, and resolved when they stop. */
import { SERVICE_LABEL, formatDuration, type TrafficBanResource } from '@trustmonitor/protocol';
import { insertAlertEvents, isAlertOpen } from '../../alerts/alerts-table.ts';
import { anomalyKey } from '../../alerts/facts.ts';
import { trafficEvent, type NotifyParts } from '../alerts.ts';
import { selectAlerting } from '../traffic-table.ts';
import { markNotified, selectNotifiedBans } from './bans-table.ts';

const QUIET_MS = 15 * 60_000;
const MAX_NAMED = 10;

export function notifyOfBans(parts: NotifyParts): Promise<void> {
  const { database, nowMs } = parts;
  return database.transaction(async (tx) => {
    const changed = await markNotified(tx, new Date(nowMs));
    const recent = await selectNotifiedBans(tx, new Date(nowMs - QUIET_MS));
    for (const monitor of await selectAlerting(tx, 'ban', SERVICE_LABEL, [...changed])) {
      const service = monitor.labels[SERVICE_LABEL] ?? '';
      const problem = wordsOf(recent.filter((ban) => ban.service === service));
      const isOpen = await isAlertOpen(tx, anomalyKey('ban', monitor.id));
      const isNews = problem === null ? isOpen : changed.has(service);
      if (isNews)
        await insertAlertEvents(tx, [
          trafficEvent({ kind: 'ban', monitor, problem }, isOpen, parts),
        ]);
    }
  });
}

/** All recent bans, since the router may merge updates; the reason is that of the newest. */
function wordsOf(bans: readonly TrafficBanResource[]): string | null {
  const [newest] = bans;
  if (newest === undefined) return null;
  const more = bans.length > MAX_NAMED ? [`and ${bans.length - MAX_NAMED} more`] : [];
  return `${[...bans.slice(0, MAX_NAMED).map(banWords), ...more].join('; ')}. ${newest.reason}`;
}

function banWords({ client, dryRun, error, startedAt, until }: TrafficBanResource): string {
  const who = client ?? 'a client';
  if (error !== null) return `Failed to ban ${who}: ${error}`;
  const length =
    until === null
      ? 'permanently'
      : `for ${formatDuration(Date.parse(until) - Date.parse(startedAt))}`;
  return `${dryRun ? 'Dry run: would ban' : 'Banned'} ${who} ${length}`;
}
