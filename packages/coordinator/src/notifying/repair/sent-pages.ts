/**
 * The recent messages about incidents that any coordinator has sent. A database that goes back cannot unsend them, so
 * they outlast the reload. Those that it has lost return to the outbox as delivered, and their incidents are doubted.
 */
import { asRecovered } from '@trustmonitor/alerting/routing';
import { HOUR_MS, type Uuid7 } from '@trustmonitor/protocol';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { insertDoubts } from '../../platform/store/doubted-incidents.ts';
import { selectIncidents } from '../../platform/store/incidents.ts';
import { prepareMessage } from '../delivery/enqueue.ts';
import type { Attempt } from '../delivery/outbox-sender.ts';
import { alertsIn } from '../delivery/team-message.ts';
import {
  lockAlertTurn,
  raiseAlertTurn,
  selectRoutingState,
  upsertAlerts,
} from '../../messages/alerts-table.ts';
import { isIncident, type IncidentMessage } from '../../messages/kinds/incident.ts';
import {
  insertDelivered,
  markDelivered,
  selectAfterRecovery,
  upsertPages,
  type DoubtedPage,
} from './repair-table.ts';

/** Shorter than any retention of deliveries, so a message that the outbox lacks was lost. */
const KEEP_MS = 12 * HOUR_MS;
/** Each takes about 2 kB. */
const MAX_ALERTS = 20_000;
const RESTORED_AT_ONCE = 200;

export interface SentMessage extends Attempt {
  readonly sentAtMs: number;
}

const listIncidents = ({ payload }: SentMessage): IncidentMessage[] =>
  alertsIn(payload).filter(isIncident);

export class SentPages {
  /** By id, oldest first. */
  readonly #messages = new Map<string, SentMessage>();
  #alerts = 0;

  /** One that is left `sending` by a lost coordinator may have arrived. Returns whether this is news. */
  note(message: SentMessage): boolean {
    const { id, outcome } = message;
    const { length } = listIncidents(message);
    const known = this.#messages.get(id)?.outcome;
    const isSettled = known === 'delivered' || (known === 'uncertain' && outcome !== 'delivered');
    if (length === 0 || isSettled) return false;
    if (this.#messages.delete(id)) this.#alerts -= length;
    if (outcome === 'failed') return true;
    this.#messages.set(id, message);
    this.#alerts += length;
    this.#prune(message.sentAtMs);
    return true;
  }

  isDelivered(id: string): boolean {
    return this.#messages.get(id)?.outcome === 'delivered';
  }

  mayHaveArrived(id: string): boolean {
    return this.#messages.has(id);
  }

  /** What has arrived at a channel since this time. */
  listDelivered(channel: string, sinceMs: number): SentMessage[] {
    return [...this.#messages.values()].filter(
      (one) => one.channel === channel && one.outcome === 'delivered' && one.sentAtMs >= sinceMs,
    );
  }

  /** By monitor, the last message to a channel, unless that was a recovery. */
  indexOpen(channel: string): Map<string, IncidentMessage> {
    const open = new Map<string, IncidentMessage>();
    const own = [...this.#messages.values()].filter((message) => message.channel === channel);
    for (const one of own.flatMap(listIncidents)) {
      if (one.type === 'incident.resolved') open.delete(one.monitor.id);
      else open.set(one.monitor.id, one);
    }
    return open;
  }

  /** The incidents that some channel takes to be over. */
  listRecovered(): string[] {
    const last = new Map<string, IncidentMessage>();
    for (const message of this.#messages.values()) {
      for (const one of listIncidents(message)) last.set(`${message.channel} ${one.incident}`, one);
    }
    return [...last.values()].flatMap((one) =>
      one.type === 'incident.resolved' ? one.incident : [],
    );
  }

  /** Repeating it changes nothing. */
  async restore(database: Database, nowMs: number): Promise<void> {
    this.#prune(nowMs);
    const all = [...this.#messages.values()];
    for (let from = 0; from < all.length; from += RESTORED_AT_ONCE) {
      const some = all.slice(from, from + RESTORED_AT_ONCE);
      await database.transaction((tx) => restoreLost(tx, some, nowMs));
    }
  }

  #prune(nowMs: number): void {
    for (const oldest of this.#messages.values()) {
      if (this.#alerts <= MAX_ALERTS && nowMs - oldest.sentAtMs < KEEP_MS) return;
      this.#messages.delete(oldest.id);
      this.#alerts -= listIncidents(oldest).length;
    }
  }
}

const listPages = (message: SentMessage) =>
  listIncidents(message).map(({ incident, monitor, type }) => ({
    incident,
    monitor: monitor.id,
    channel: message.channel,
    sentAtMs: message.sentAtMs,
    needsPage: type === 'incident.resolved',
    isRecovery: type === 'incident.resolved' && message.outcome !== 'sending',
  }));

/** For messages that the outbox has yet to send. No alert would end those of their incidents that are lost. */
export async function doubtLostIncidents(
  tx: Queryable,
  messages: readonly Omit<Attempt, 'outcome'>[],
  nowMs: number,
): Promise<void> {
  const pages = messages.flatMap((one) =>
    listPages({ ...one, sentAtMs: nowMs, outcome: 'uncertain' }),
  );
  if (pages.length === 0) return;
  await lockAlertTurn(tx);
  const stored = await selectIncidents(
    tx,
    pages.map(({ incident }) => incident),
  );
  const ids = new Set(stored.map(({ id }) => id));
  const lost = pages.filter(({ incident }) => !ids.has(incident));
  await insertDoubts(tx, lost, nowMs);
  await upsertPages(tx, lost);
}

/**
 * A coordinator that starts after a failover can repeat a page before a peer has restored its recovery.
 * The page is then the channel's last message, so the recovery is owed again.
 */
export async function noteRepeatedPages(
  tx: Queryable,
  incident: Uuid7,
  nowMs: number,
): Promise<void> {
  const messages = await selectAfterRecovery(tx, incident, nowMs);
  const pages = messages.flatMap((one) => listPages({ ...one, outcome: 'delivered' }));
  await upsertPages(
    tx,
    pages.filter((page) => page.incident === incident),
  );
}

async function restoreLost(tx: Queryable, messages: readonly SentMessage[], nowMs: number) {
  // Every coordinator restores the same rows, each in its own order.
  await lockAlertTurn(tx);
  const rows = messages.map((one) => ({ ...one, ...prepareMessage([], one.payload) }));
  const lost = await insertDelivered(tx, rows);
  await markDelivered(
    tx,
    messages.filter(({ outcome }) => outcome === 'delivered'),
  );
  const pages = messages.filter(({ id }) => lost.has(id)).flatMap(listPages);
  const held = await holdRecovered(
    tx,
    pages.filter(({ needsPage }) => needsPage),
  );
  // The router pages those again who have had the recovery, if the outage goes on.
  const doubts = pages.map((one) =>
    one.isRecovery && held.has(one.incident) ? { ...one, needsPage: false } : one,
  );
  await insertDoubts(tx, doubts, nowMs);
  await upsertPages(tx, pages);
}

/**
 * An alert whose recovery was lost must not escalate before a round has failed again (`routing/take-up.ts`), nor send that
 * recovery a second time. Returns the incidents of these alerts.
 */
async function holdRecovered(
  tx: Queryable,
  recoveries: readonly DoubtedPage[],
): Promise<Set<string>> {
  if (recoveries.length === 0) return new Set();
  const { alerts } = await selectRoutingState(tx);
  const held = [...Map.groupBy(recoveries, (one) => one.incident)].flatMap(([incident, pages]) => {
    const alert = alerts.get(incident);
    if (alert?.over !== null) return [];
    const reached = new Set(pages.flatMap((one) => (one.isRecovery ? one.channel : [])));
    return asRecovered(alert, reached, Math.max(...pages.map(({ sentAtMs }) => sentAtMs)));
  });
  await upsertAlerts(tx, held, false);
  await raiseAlertTurn(tx);
  return new Set(held.map(({ facts }) => facts.key));
}
