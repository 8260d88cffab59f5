/** Raises monitors' alerts for traffic problems. */
import {
  targetOf,
  formatTimestamp,
  SERVICE_LABEL,
  formatDuration,
  type Monitor,
  type TrafficBanResource,
} from '@trustmonitor/protocol';
import { isAlertOpen } from '../messages/alerts-table.ts';
import { anomalyKey } from '../messages/facts.ts';
import { pagesOf } from '../messages/links.ts';
import { runbookUrl } from '../messages/runbooks.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { reportAnomaly } from '../warnings/index.ts';
import { selectAlerting } from './traffic-table.ts';
import { markNotified, selectNotifiedBans } from './bans/bans-table.ts';
import type { AnomalyMessage } from '../messages/payloads.ts';

/** `traffic`: an assertion is broken. `flood`: far more requests than usual. `ban`: new bans. */
export type TrafficAlertKind = 'traffic' | 'flood' | 'ban';

export interface TrafficNews {
  readonly kind: TrafficAlertKind;
  readonly monitor: Monitor;
  /** A description; null while healthy. */
  readonly problem: string | null;
}

interface NotifyDeps {
  readonly database: Database;
  readonly apiUrl: string;
  readonly nowMs: number;
}

/** Notifies once at the start and once at the end. Returns whether it did. */
export function notifyOfTraffic(news: TrafficNews, deps: NotifyDeps): Promise<boolean> {
  return deps.database.transaction(async (tx) => {
    const isOpen = await isAlertOpen(tx, anomalyKey(news.kind, news.monitor.id));
    if (isOpen === (news.problem !== null)) return false;
    await report(tx, news, deps);
    return true;
  });
}

function report(
  tx: Queryable,
  { kind, monitor, problem }: TrafficNews,
  { apiUrl, nowMs }: NotifyDeps,
): Promise<void> {
  const { id, name, runbook, check } = monitor;
  const at = formatTimestamp(nowMs);
  const isOver = problem === null;
  const words = wordsOf(name)[kind];
  const message: AnomalyMessage = {
    type: isOver ? 'monitor.normal' : 'monitor.anomalous',
    at,
    since: at,
    kind,
    runbook,
    regions: [],
    monitor: { id, name, target: targetOf(check) },
    summary: isOver ? words.resolved : words.opened,
    reason: problem ?? words.why,
    links: {
      baseline: pagesOf(apiUrl).monitor(id),
      runbook: runbookUrl(apiUrl, kind === 'traffic' ? 'monitor.anomalous' : 'traffic.flood'),
    },
  };
  return reportAnomaly(tx, monitor, message, apiUrl);
}

const wordsOf = (name: string) => ({
  traffic: {
    opened: `Traffic assertions of ${name} are failing`,
    resolved: `Traffic assertions of ${name} no longer fail`,
    why: 'no assertion has failed for two minutes',
  },
  flood: {
    opened: `Flood of requests at ${name}`,
    resolved: `The flood at ${name} is over`,
    why: 'no flood was reported for two minutes',
  },
  ban: {
    opened: `New bans at ${name}`,
    resolved: `No new bans at ${name}`,
    why: 'no client was banned for 15 minutes; earlier bans may still be in effect',
  },
});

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

/** All recent bans, since the router may merge updates; the reason is that of the newest. */
function describeBans(bans: readonly TrafficBanResource[]): string | null {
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
