/**
 * Keeps a late message from being a false last word. A monitor's incidents and its flapping do not wait
 * for each other, so after retries or quiet hours an older message can arrive behind a newer one.
 *
 * It then repeats the newer one's verdict. The monitor's present state would not do: a channel gets no
 * recovery for an outage that the router has held.
 */
import type { Verdict } from '@trustmonitor/protocol';
import { type OutboxRow } from '../../recipients/channels/outbox-table.ts';
import { isFlapping, type FlappingMessage } from '../../messages/kinds/flapping.ts';
import { isIncident, type IncidentMessage } from '../../messages/kinds/incident.ts';
import type { Message } from '../../messages/story.ts';
import type { OutboxStore } from './outbox-store.ts';

/** Longer than grouping takes by default. */
const LATE_MS = 15_000;
/** Behind a slow receiver, a message that has waited at all may have been overtaken. */
const WAITED_MS = 1_000;

type StateMessage = IncidentMessage | FlappingMessage;

type Queued = Pick<OutboxRow, 'channel' | 'payload' | 'attempts'> &
  Partial<Pick<OutboxRow, 'id' | 'createdAt'>>;

export async function markOvertaken(
  store: Pick<OutboxStore, 'listLastWords'>,
  { id, channel, payload, attempts, createdAt }: Queued,
  nowMs: number,
): Promise<Message> {
  const message = payload as Message;
  const hasWaited = attempts > 1 || nowMs - (createdAt?.getTime() ?? nowMs) > WAITED_MS;
  // An incident's other messages are followed by its recovery.
  const isLate = (one: Message): one is StateMessage =>
    (one.type === 'incident.resolved' || isFlapping(one)) &&
    (hasWaited || nowMs - Date.parse(one.at) > LATE_MS);
  const all: readonly Message[] = message.type === 'alerts.grouped' ? message.alerts : [message];
  const monitors = all.filter(isLate).map(({ monitor }) => monitor.id);
  if (monitors.length === 0) return message;
  const delivered = ((await store.listLastWords(channel, monitors, id)) as Message[]).filter(
    (one): one is StateMessage => isIncident(one) || isFlapping(one),
  );
  const mark = <T extends Message>(one: T): T => {
    const verdictNow = isLate(one) ? findNewerVerdict(one, delivered) : undefined;
    return verdictNow === undefined ? one : { ...one, verdictNow };
  };
  return message.type === 'alerts.grouped'
    ? { ...message, alerts: message.alerts.map(mark) }
    : mark(message);
}

function findNewerVerdict(
  late: StateMessage,
  delivered: readonly StateMessage[],
): Verdict | undefined {
  const newest = delivered.findLast(
    (one) =>
      one.monitor.id === late.monitor.id &&
      one.at > late.at &&
      !(isIncident(one) && isIncident(late) && one.incident === late.incident),
  );
  if (newest === undefined || readVerdict(newest) === readVerdict(late)) return undefined;
  const isClosedByHand = newest.type === 'incident.resolved' && newest.verdict === 'down';
  return isClosedByHand ? undefined : readVerdict(newest);
}

const readVerdict = ({ type, verdict }: StateMessage): Verdict =>
  type === 'incident.resolved' ? 'up' : verdict;
