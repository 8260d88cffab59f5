/**
 * The recent messages about incidents that this process has sent. A database that goes back cannot unsend them, so
 * they outlast the reload. Those that it has lost return to the outbox as delivered, and their incidents are doubted.
 */
import { HOUR_MS } from '@trustmonitor/protocol';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { insertDoubts } from '../../platform/store/doubted-incidents.ts';
import { prepareMessage } from '../delivery/enqueue.ts';
import { alertsIn } from '../delivery/team-message.ts';
import {
  lockAlertTurn,
  raiseAlertTurn,
  selectRoutingState,
  upsertAlerts,
} from '../messages/alerts-table.ts';
import { isIncident, type IncidentMessage } from '../messages/kinds/incident.ts';
import type { Message } from '../messages/story.ts';
import { insertDelivered, upsertPages, type DoubtedPage } from './repair-table.ts';

/** Shorter than any retention of deliveries, so a message that the outbox lacks was lost. */
const KEEP_MS = 12 * HOUR_MS;
/** Each takes about 2 kB. */
const MAX_ALERTS = 20_000;
const RESTORED_AT_ONCE = 200;

interface SentMessage {
  readonly id: string;
  readonly channel: string;
  readonly payload: Message;
  readonly sentAtMs: number;
}

const listIncidents = ({ payload }: SentMessage): IncidentMessage[] =>
  alertsIn(payload).filter(isIncident);

export class SentPages {
  /** By id, oldest first. */
  readonly #messages = new Map<string, SentMessage>();
  #alerts = 0;

  /** The message has reached somebody, or may have. */
  note(message: SentMessage): void {
    const { length } = listIncidents(message);
    if (length === 0 || this.#messages.has(message.id)) return;
    this.#messages.set(message.id, message);
    this.#alerts += length;
    this.#prune(message.sentAtMs);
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

async function restoreLost(tx: Queryable, messages: readonly SentMessage[], nowMs: number) {
  const rows = messages.map((one) => ({ ...one, ...prepareMessage([], one.payload) }));
  const lost = await insertDelivered(tx, rows);
  const pages = messages
    .filter(({ id }) => lost.has(id))
    .flatMap((message) =>
      listIncidents(message).map(({ incident, monitor, type }) => ({
        incident,
        monitor: monitor.id,
        channel: message.channel,
        sentAtMs: message.sentAtMs,
        isRecovery: type === 'incident.resolved',
      })),
    );
  const doubts = pages.map((page) => ({ ...page, needsPage: page.isRecovery }));
  await insertDoubts(tx, doubts, nowMs);
  await upsertPages(tx, pages);
  await holdRecovered(
    tx,
    pages.filter(({ isRecovery }) => isRecovery),
  );
}

/** An alert whose recovery was lost must not escalate before a round has failed again: see `routing/take-up.ts`. */
async function holdRecovered(tx: Queryable, recoveries: readonly DoubtedPage[]): Promise<void> {
  if (recoveries.length === 0) return;
  await lockAlertTurn(tx);
  const { alerts } = await selectRoutingState(tx);
  const times = new Map(recoveries.map(({ incident, sentAtMs }) => [incident, sentAtMs]));
  const held = [...times].flatMap(([incident, recoveredAtMs]) => {
    const alert = alerts.get(incident);
    return alert?.over === null ? { ...alert, recoveredAtMs } : [];
  });
  await upsertAlerts(tx, held, false);
  await raiseAlertTurn(tx);
}
