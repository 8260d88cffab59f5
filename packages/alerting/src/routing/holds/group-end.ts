/**
 * One last message for an incident group. The member that paged a channel sends it, once every member that is routed to that
 * channel has ended, or has outlasted the fault and pages by itself.
 *
 * A monitor with a long interval must not put off the news that the fault has ended. So after five minutes the channel hears
 * what is not up yet, and the last message follows.
 */
import { CLOSE_IN_TIME_MS } from '../../incident-groups/relate.ts';
import { writeFullName } from '../../monitor-lifecycle/full-name.ts';
import { isOpen, isPartOf, type IncidentGroups } from '../grouping/incident-groups.ts';
import { findReceiver, withReceivers, type AlertState, type Ending } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import type { AlertFacts } from '../model/facts.ts';
import type { SharedEnd } from '../model/message.ts';
import {
  addressOf,
  isDeduplicated,
  isFiring,
  isListener,
  lastNotifiedAt,
  withNotified,
  type Receiver,
} from '../model/receiver.ts';
import { findStandIn } from '../model/stand-in.ts';
import { maySee } from '../receivers/callees.ts';
import { isPager } from '../receivers/destinations.ts';
import { hasLeft, nameFormerly } from '../receivers/listeners.ts';
import { hadMessage, wasTold } from '../told/told.ts';
import type { RoutingContext } from './context.ts';
import { sendNothing, type Decision } from './decision.ts';

interface Notifying {
  readonly alert: AlertState;
  /** As it was before the decision. */
  readonly receiver: Receiver;
  readonly groups: IncidentGroups;
  readonly context: Pick<RoutingContext, 'atMs' | 'config' | 'batches'>;
}

/** Null if the decision stands. */
export function deduplicateRecovery(decision: Decision, notifying: Notifying): Decision | null {
  const {
    alert,
    receiver,
    groups,
    context: { atMs, config, batches },
  } = notifying;
  const [isUnsent, lastNotifiedAtMs] = [isDeduplicated(receiver), lastNotifiedAt(receiver)];
  const unsent = {
    receiver: withNotified(decision.receiver, { lastAtMs: lastNotifiedAtMs }),
    steps: [],
  };
  if (hasLeft(alert, receiver, config)) return wasTold(receiver) ? null : unsent;
  const lasts = !isUnsent && groups.findPeer(alert, isOpen) !== undefined;
  const awaitsFirst = ({ facts }: AlertState, { group }: Receiver): boolean =>
    batches.get(group)?.pending.some((one) => one.alert === facts.key && one.isFirst) === true;
  const willSend = (peer: AlertState): boolean => {
    const theirs = peer.receivers.find((one) => addressOf(one) === addressOf(receiver));
    if (theirs?.onResolve !== true || isDeduplicated(theirs)) return false;
    if (hasLeft(peer, theirs, config)) return false;
    // That page may be taken back, and its recovery with it.
    if (!isUnsent && awaitsFirst(peer, theirs)) return false;
    // Of several that paged, as before a merge, one stands for the others.
    if (!isFiring(theirs)) return lastNotifiedAt(theirs) === atMs;
    // After another message in this turn, the peer would take this end for sent.
    return isUnsent || (lasts && peer.over !== null && lastNotifiedAtMs !== atMs);
  };
  // Its opening may wait in another batch, and so arrive after the peer's end.
  if (!awaitsFirst(alert, receiver) && groups.findPeer(alert, willSend) !== undefined)
    return unsent;

  const heard = listHeard(groups.listWave(alert), receiver, config);
  const endedAtMs = alert.over?.atMs ?? atMs;
  const toldAtMs = lastNotifiedAtMs ?? -Infinity;
  const hasReported = toldAtMs >= endedAtMs + CLOSE_IN_TIME_MS;
  const open = heard.filter((peer) => isOpen(peer) && !warnsApart(peer, notifying));
  if (open.length === 0) return hasReported && findLastEnd(heard) <= toldAtMs ? unsent : null;

  const isPaged = open.some((peer) => isFiring(findReceiver(peer, receiver.channel) ?? receiver));
  const fromMs = groups.faultEndedAt(alert) ?? (isPaged ? null : endedAtMs);
  const untilMs =
    hasReported || fromMs === null ? null : Math.max(fromMs, endedAtMs) + CLOSE_IN_TIME_MS;
  const why = 'other monitors of its group are still down';
  const held = isUnsent ? withNotified(receiver, { isDeduplicated: false }) : receiver;
  if (atMs < (untilMs ?? Infinity))
    return sendNothing(held, { kind: 'inhibition', why, by: null, untilMs });
  return {
    receiver: withNotified({ ...held, hold: null }, { lastAtMs: atMs }),
    steps: ['resolved'],
  };
}

/** The members whose recovery was left to one that has since left the channel. They owe it themselves again. */
export function takeBackRecoveries(
  wave: readonly AlertState[],
  config: RoutingConfig,
): AlertState[] {
  const speakers = wave.flatMap((alert) =>
    alert.receivers
      .filter((one) => isListener(one) && hadMessage(one) && !isPager(one, config))
      .map((one) => ({ one, isGone: hasLeft(alert, one, config) })),
  );
  if (!speakers.some(({ isGone }) => isGone)) return [];
  return wave.flatMap((alert) => {
    const isOwed = (receiver: Receiver): boolean => {
      if (
        receiver.state.status !== 'resolved' ||
        !receiver.state.isDeduplicated ||
        alert.over === null
      )
        return false;
      const { atMs } = alert.over;
      const theirs = speakers.filter(({ one }) => one.channel === receiver.channel);
      return (
        theirs.some(({ one, isGone }) => isGone && isFiring(one)) &&
        theirs.every(
          ({ one, isGone }) => (isGone || !isFiring(one)) && (lastNotifiedAt(one) ?? 0) < atMs,
        )
      );
    };
    const receivers = alert.receivers;
    if (!receivers.some(isOwed)) return [];
    return withReceivers(
      alert,
      receivers.map((one) => (isOwed(one) ? withNotified(one, { status: 'firing' }) : one)),
    );
  });
}

/** A spare may stay down for days. If it had a message of its own, the end of an outage does not wait for it. */
function warnsApart(
  peer: AlertState,
  { alert, receiver, context: { config } }: Notifying,
): boolean {
  const theirs = findReceiver(peer, receiver.channel);
  if (theirs === undefined || isDeduplicated(theirs)) return false;
  const composite = findStandIn(peer.facts, config);
  if (composite === undefined || composite.outage !== undefined) return false;
  return !isPartOf(alert.facts, composite, config) && !isPartOf(peer.facts, alert.facts, config);
}

/** The members that a channel's messages have stood for. */
function listHeard(
  wave: readonly AlertState[],
  { channel }: Pick<Receiver, 'channel'>,
  config: RoutingConfig,
): AlertState[] {
  return wave.filter((one) => {
    const theirs = findReceiver(one, channel);
    if (theirs === undefined || hasLeft(one, theirs, config)) return false;
    return isFiring(theirs) || maySee(channel, one.facts, config);
  });
}

const findLastEnd = (alerts: readonly AlertState[]): number =>
  alerts.reduce((ms, { over, recoveredAtMs }) => Math.max(ms, over?.atMs ?? recoveredAtMs ?? 0), 0);

/** `facts`: those of the event that resolves it. */
export function findEnding(
  { kind, verdict, monitor, isUnobserved }: AlertFacts,
  { subjects }: RoutingConfig,
): { how?: Ending } {
  if (isUnobserved) return { how: 'unobserved' };
  if (verdict === 'up') return {};
  if (kind === 'incident' && monitor === null) return { how: 'deleted' };
  const life = subjects.get(monitor?.id ?? '')?.life;
  if (life === 'paused' || life === 'deleted') return { how: life };
  return kind === 'incident' ? { how: 'closed' } : {};
}

/** `peers`: the other members that the channel has heard of. */
export function describeEnd(
  alert: AlertState,
  peers: readonly AlertState[],
  channel: string,
  { subjects }: RoutingConfig,
): SharedEnd {
  const all = [alert, ...peers];
  // A monitor that failed twice counts as it is now.
  const latest = new Map(
    [alert, ...all.toSorted((a, b) => a.openedAtMs - b.openedAtMs)].map((one) => [
      one.facts.monitor?.id,
      one,
    ]),
  );
  const monitors = new Map<string, SharedEnd['monitors'][number]>();
  for (const [id, one] of latest) {
    if (id === undefined || isOpen(one)) continue;
    const how = one.over?.how ?? 'recovered';
    const qualifier = subjects.get(id)?.qualifier;
    const name = writeFullName({
      name: one.facts.monitor?.name ?? id,
      qualifier,
      ...nameFormerly(one, findReceiver(one, channel)),
    });
    const { count = 0, first = { id, name } } = monitors.get(how) ?? {};
    monitors.set(how, { how, count: count + 1, first });
  }
  return {
    sinceMs: all.reduce((ms, one) => Math.min(ms, one.warnedAtMs ?? one.openedAtMs), Infinity),
    laterMs: findLastEnd(all) - findLastEnd([alert]),
    monitors: [...monitors.values()],
  };
}
