/** Turns the router's output into outbox rows. */
import type { Item, Routed, RoutingConfig, RoutingState } from '@trustmonitor/alerting';
import type { Logger } from 'pino';
import { selectCauses } from '../causes/around-table.ts';
import { enqueue } from './channels/enqueue.ts';
import { selectAlertMessages } from './alerts-table.ts';
import type { Queryable } from '../store/database.ts';
import { selectOpenMonitors } from '../store/incidents.ts';
import { isIncident, messageOf, groupMessages, type AlertMessage } from './message.ts';

/** The router's inputs in this turn. */
interface Turn {
  readonly before: RoutingState;
  readonly config: RoutingConfig;
  readonly atMs: number;
  readonly apiUrl: string;
  readonly log: Logger;
}

/**
 * Returns the number of messages. Items whose events were pruned are skipped, or they would block all
 * others.
 */
export async function writeMessages(
  tx: Queryable,
  { sends, state }: Routed,
  { before, config, atMs, apiUrl, log }: Turn,
): Promise<number> {
  if (sends.length === 0) return 0;
  const items = sends.flatMap((send) => send.items);
  const stored = await selectAlertMessages(tx, [...new Set(items.map(({ news }) => news))]);
  const pruned = new Set(items.filter(({ news }) => !stored.has(news)).map(({ alert }) => alert));
  if (pruned.size > 0) {
    log.error({ alerts: [...pruned] }, 'skipped alerts whose messages were pruned');
  }
  const incidents = [...stored.values()].filter(isIncident);
  const down = await selectOpenMonitors(
    tx,
    incidents.map(({ monitor }) => monitor.id),
  );
  // Causes found since the messages were written.
  const causes = await selectCauses(
    tx,
    incidents.map(({ incident }) => incident),
  );
  const render = (item: Item): AlertMessage[] => {
    const message = stored.get(item.news);
    if (message === undefined) return [];
    const alert = state.alerts.get(item.alert) ?? before.alerts.get(item.alert);
    const sinceMs = alert?.openedAtMs ?? atMs;
    const isDown = isIncident(message) && down.has(message.monitor.id);
    const life = isIncident(message) ? config.subjects.get(message.monitor.id)?.life : undefined;
    const context = { atMs, sinceMs, isDown, life: life ?? 'watched', apiUrl };
    return [messageOf(item, withCause(message, causes), context)];
  };
  let written = 0;
  for (const { channel, items: some } of sends) {
    const messages = some.flatMap(render);
    if (messages.length === 0) continue;
    await enqueue(tx, [channel], groupMessages(messages, atMs));
    written += 1;
  }
  return written;
}

function withCause(message: AlertMessage, causes: ReadonlyMap<string, string>): AlertMessage {
  if (!isIncident(message)) return message;
  const cause = causes.get(message.incident);
  return cause === undefined ? message : { ...message, cause };
}
