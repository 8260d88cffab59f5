/** Says of a line in the list who knows, and what happens next. */
import type { Suppression } from '@trustmonitor/alerting';
import {
  isFiring,
  isListener,
  isPending,
  listPageTimes,
  nextPageAt,
  receiversOf,
  reminderAt,
  reportReceivers,
  type Receiver,
} from '@trustmonitor/alerting/routing';
import { formatTimestamp, type AlertResource } from '@trustmonitor/protocol';
import { listSome } from '../../platform/runtime/text.ts';
import type { KeyedDelivery } from '../../recipients/channels/deliveries-table.ts';
import { nameAcknowledger } from '../../messages/story-facts.ts';
import { isOpen, type Alert } from './alert.ts';
import { isSpare, wakesNobody, type Line } from './list.ts';

type Statement = AlertResource['whoKnows'];

/** What one reader may know. */
export interface Reader {
  readonly nameChannel: (channel: string) => string;
  readonly nameActor: (actor: string) => string;
  readonly redact: (hold: Suppression) => NonNullable<AlertResource['held']>;
  readonly listDeliveries: (alert: Alert) => readonly KeyedDelivery[];
}

const MAX_NAMED = 3;

const say = (text: string, atMs: number | null = null): Statement => ({
  text,
  at: atMs === null ? null : formatTimestamp(atMs),
});

const nameAll = (some: readonly { readonly channel: string }[], { nameChannel }: Reader): string =>
  listSome([...new Set(some.map(({ channel }) => nameChannel(channel)))], MAX_NAMED);

/** Only a message that has arrived counts as a notification, and none to a limited channel does. */
export function tellWhoKnows(line: Line, reader: Reader): Statement & { isUnheard?: true } {
  const { ack, state } = line.alert;
  if (ack !== null) return { text: `Acknowledged by ${nameAcknowledger(ack)}`, at: ack.at };
  if (line.hold !== null) return describeHold(line.hold, reader);
  const all = [line.alert, ...line.members];
  const limited = new Set(
    all
      .flatMap((one) => receiversOf(one.state))
      .flatMap((one) => (isListener(one) ? one.channel : [])),
  );
  const responds = ({ channel }: { readonly channel: string }): boolean => !limited.has(channel);
  const sent = all.flatMap(reader.listDeliveries).filter(responds);
  const arrived = sent.filter((one) => one.state === 'delivered');
  // What arrives after the end is the recovery.
  const lastMs = arrived
    .map(({ endedAt }) => endedAt?.getTime() ?? 0)
    .filter((ms) => ms <= (line.alert.resolvedAtMs ?? Infinity))
    .reduce((a, b) => Math.max(a, b), 0);
  if (arrived.length > 0) return say(`Notified ${nameAll(arrived, reader)}`, lastMs || null);
  const failing = sent.filter((one) => one.state === 'given_up' || one.lastError !== null);
  if (failing.length > 0)
    return { ...say(`Could not notify ${nameAll(failing, reader)}`), isUnheard: true };
  const receivers = all.flatMap((one) => reportReceivers(one.state)).filter(responds);
  const queued = receivers.filter((one) => !isPending(one));
  if (queued.length > 0) return say(`Queued for ${nameAll(queued, reader)}`);
  const hold = findHold(receivers);
  if (hold !== undefined) return describeHold(hold, reader);
  if (!isOpen(line.alert)) return say('Not acknowledged');
  if (state === null || receivers.length > 0) return say('Not notified yet');
  if (all.every(wakesNobody)) return say('Meant to wake nobody');
  return { ...say('Nobody is notified'), isUnheard: true };
}

const findHold = (receivers: readonly Receiver[]): Suppression | undefined =>
  receivers.flatMap((one) => one.hold ?? []).find(({ kind }) => kind !== 'escalation');

function describeHold(hold: Suppression, { redact, nameActor }: Reader): Statement {
  const { kind, why, who } = redact(hold);
  if (kind === 'silence') return say(`Silenced${who ? ` by ${nameActor(who)}` : ''}: “${why}”`);
  if (kind === 'maintenance') return say(`In maintenance: “${why}”`);
  return say(`${kind === 'quiet_hours' ? 'Quiet hours' : 'Held'}: ${why}`);
}

export function tellWhatIsNext({ alert, members, hold }: Line, reader: Reader): Statement | null {
  if (!isOpen(alert)) return null;
  if (alert.ack?.until !== undefined) return { text: 'Notifies again', at: alert.ack.until };
  if (alert.ack !== null) return say('No more notifications, unless it gets worse');
  if (alert.state === null) return say('It is being routed');
  const all = [alert, ...members];
  const planned = all.flatMap(listPlanned).map((one) => ({
    ...one,
    atMs: hold === null ? one.atMs : Math.max(one.atMs, hold.untilMs ?? Infinity),
  }));
  const firstMs = planned.reduce((ms, { atMs }) => Math.min(ms, atMs), Infinity);
  const first = planned.filter(({ atMs }) => atMs === firstMs);
  if (firstMs < Infinity) {
    const verb = first.every(({ isRepeat }) => isRepeat) ? 'Reminds' : 'Notifies';
    return say(`${verb} ${nameAll(first, reader)}`, firstMs);
  }
  const held = reportReceivers(alert.state).filter((one) => findHold([one])?.ends !== undefined);
  if (isSpare(alert)) return say('Pages if its composite goes down');
  const waiting = all.flatMap(reader.listDeliveries).filter(({ state }) => state === 'pending');
  const retried = waiting.filter(({ attempts, lastError }) => attempts > 1 || lastError !== null);
  if (retried.length > 0) return say(`Keeps trying ${nameAll(retried, reader)}`);
  if (waiting.length > 0) return say(`A message is on its way to ${nameAll(waiting, reader)}`);
  if (held.length === 0) return say('No further notifications');
  return say(`Holds ${nameAll(held, reader)} until ${findHold(held)?.ends}`);
}

/** The next notification of each receiver that has a time for it. */
function listPlanned({ state }: Alert) {
  if (state === null) return [];
  return receiversOf(state).flatMap((receiver) => {
    const dueMs = receiver.hold === null ? reminderAt(state, receiver) : receiver.hold.untilMs;
    if (dueMs === null || receiver.isUnrouted === true) return [];
    // A later step still waits for its delay when the hold ends.
    const [stepMs = dueMs] = isPending(receiver) ? listPageTimes(state, receiver, dueMs) : [];
    const atMs = receiver.hold?.kind === 'escalation' ? dueMs : Math.max(dueMs, stepMs);
    return {
      channel: receiver.channel,
      atMs,
      isRepeat: isFiring(receiver) && nextPageAt(receiver) !== atMs,
    };
  });
}
