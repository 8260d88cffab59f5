/**
 * Keeps a late message from being a false last word. A new incident does not wait for the messages of an
 * earlier one, so after retries or quiet hours those can arrive behind it.
 */
import type { Queryable } from '../../platform/store/database.ts';
import { selectOpenVerdicts } from '../../platform/store/incidents.ts';
import type { IncidentMessage } from '../messages/kinds/incident.ts';
import type { Message } from '../messages/story.ts';

/** Longer than grouping takes by default. */
const LATE_MS = 15_000;

export async function markOvertaken(
  db: Queryable,
  message: Message,
  nowMs: number,
): Promise<Message> {
  const isLate = (one: Message): one is IncidentMessage =>
    one.type === 'incident.resolved' && nowMs - Date.parse(one.at) > LATE_MS;
  const all: readonly Message[] = message.type === 'alerts.grouped' ? message.alerts : [message];
  const monitors = all.filter(isLate).map(({ monitor }) => monitor.id);
  if (monitors.length === 0) return message;
  const open = await selectOpenVerdicts(db, monitors);
  const mark = <T extends Message>(one: T): T => {
    const verdictNow = isLate(one) ? open.get(one.monitor.id) : undefined;
    return verdictNow === undefined ? one : { ...one, verdictNow };
  };
  return message.type === 'alerts.grouped'
    ? { ...message, alerts: message.alerts.map(mark) }
    : mark(message);
}
