/** Raises monitors' alerts for traffic problems. */
import { SERVICE_LABEL, formatDuration, type TrafficBanResource } from '@trustmonitor/protocol';
import { isAlertOpen } from '../../messages/alerts-table.ts';
import { anomalyKey } from '../../messages/facts.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { reportAnomaly } from '../warnings/index.ts';
import { selectAlerting } from './traffic-table.ts';
import { markNotified, selectNotifiedBans } from './bans/bans-table.ts';
import { writeTrafficAlert, type TrafficNews } from '../../messages/kinds/anomaly.ts';

interface NotifyDeps {
  readonly database: Database;
  readonly apiUrl: string;
  readonly nowMs: number;
}

/** Notifies at the start, at the end, and if the problem `hasGrown`. Returns whether it did. */
export function notifyOfTraffic(
  news: TrafficNews,
  deps: NotifyDeps,
  hasGrown = false,
): Promise<boolean> {
  return deps.database.transaction(async (tx) => {
    const isOpen = await isAlertOpen(tx, anomalyKey(news.kind, news.monitor.id));
    if (isOpen === (news.problem !== null) && !hasGrown) return false;
    await report(tx, news, deps);
    return true;
  });
}

function report(tx: Queryable, news: TrafficNews, { apiUrl, nowMs }: NotifyDeps): Promise<void> {
  return reportAnomaly(tx, news.monitor, writeTrafficAlert(news, nowMs, apiUrl), apiUrl);
}

const QUIET_MS = 15 * 60_000;
const MAX_NAMED = 10;

/** One alert per service with new bans: updated by each further ban, and resolved when they stop. */
export function notifyOfBans(deps: NotifyDeps): Promise<void> {
  const { database, nowMs } = deps;
  return database.transaction(async (tx) => {
    const changed = await markNotified(tx, new Date(nowMs));
    const recent = await selectNotifiedBans(tx, new Date(nowMs - QUIET_MS));
    for (const monitor of await selectAlerting(tx, 'ban', SERVICE_LABEL, [...changed])) {
      const service = monitor.labels[SERVICE_LABEL] ?? '';
      const problem = describeBans(recent.filter((ban) => ban.service === service));
      const isOpen = await isAlertOpen(tx, anomalyKey('ban', monitor.id));
      const isNews = problem === null ? isOpen : changed.has(service);
      if (!isNews) continue;
      await report(tx, { kind: 'ban', monitor, problem }, deps);
    }
  });
}

/** Each client's latest ban, since the router may merge updates; the reason is that of the newest. */
function describeBans(recent: readonly TrafficBanResource[]): string | null {
  const latest = new Map<string, TrafficBanResource>();
  for (const ban of recent) {
    const key = ban.client ?? ban.id;
    if (ban.startedAt > (latest.get(key)?.startedAt ?? '')) latest.set(key, ban);
  }
  const bans = [...latest.values()];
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
