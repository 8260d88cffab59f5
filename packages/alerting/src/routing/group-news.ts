/** What messages say about the rest of an incident group. A channel learns only of members that are routed to it. */
import { maySee } from './callees.ts';
import { isOpen, type IncidentGroups } from './incident-groups.ts';
import { findReceiver, isFiring, isUnrouted, logOf, receiversOf } from './receiver.ts';
import { suppressInQuietHours, type RoutingContext } from './suppression.ts';
import type { RoutingConfig } from './config.ts';
import type { AlertState, Item, Receiver } from './state.ts';
import { findPerGroup } from './destinations.ts';
import { describeEnd } from './group-end.ts';

/** Monitors at the default interval have all been checked by then. */
const SUMMARY_AFTER_MS = 60_000;
const MAX_NAMED = 20;

interface Summary {
  readonly alert: AlertState;
  readonly receiver: Receiver;
  readonly atMs: number;
}

/** One for each chat whose last message is older than some of the members. */
export function planSummaries(wave: readonly AlertState[], context: RoutingContext): Summary[] {
  const { config, atMs } = context;
  const channels = new Set(wave.flatMap(receiversOf).map(({ channel }) => channel));
  return [...channels].flatMap((channel) => {
    if (config.channels.get(channel)?.perGroup !== 'summary') return [];
    const routed = listRouted(wave, channel, config);
    const toldAtMs = routed.reduce(
      (ms, { receiver }) => Math.max(ms, logOf(receiver).lastNotifiedAtMs ?? 0),
      0,
    );
    const open = routed.filter(({ alert }) => isOpen(alert));
    const joinedAtMs = open.map(({ alert }) => alert.openedAtMs).filter((ms) => ms > toldAtMs);
    if (joinedAtMs.length === 0) return [];
    const speaker = open
      .filter(({ receiver }) => isFiring(receiver))
      .toSorted((a, b) => Number(logOf(a.receiver).isCovered) - Number(logOf(b.receiver).isCovered))
      .find(({ alert }) => context.suppressAlert(alert) === null);
    if (speaker === undefined || suppressInQuietHours(speaker.receiver, speaker.alert.facts, atMs))
      return [];
    return { ...speaker, atMs: joinedAtMs.reduce((a, b) => Math.min(a, b)) + SUMMARY_AFTER_MS };
  });
}

function listRouted(wave: readonly AlertState[], channel: string, config: RoutingConfig) {
  return wave.flatMap((alert) => {
    const receiver = findReceiver(alert, channel);
    const isRouted = receiver !== undefined && !isUnrouted(receiver);
    return isRouted && maySee(channel, alert.facts, config) ? { alert, receiver } : [];
  });
}

/** The item with its group as it is now. */
export function withGroup(
  item: Item,
  {
    alert,
    ...to
  }: Pick<Receiver, 'channel' | 'former'> & { readonly alert: AlertState | undefined },
  groups: IncidentGroups,
  config: RoutingConfig,
): Item {
  const isShared = findPerGroup(to, config) !== undefined;
  const isEnd = isShared && item.step === 'resolved';
  if (!alert?.member)
    return isEnd && alert?.continues ? { ...item, end: describeEnd(alert, [], config) } : item;
  const { group: id, reason, place } = alert.member;
  // A dependency may be another team's monitor.
  const group = { id, reason, place: reason === 'dependency' ? null : place };
  const isOwnAck = item.step === 'acknowledged' && alert.acknowledged?.isForGroup !== true;
  if (isOwnAck || !isShared) return item.group?.id === id ? item : { ...item, group };
  const peers = groups.listWave(alert).filter((peer) => {
    const theirs = findReceiver(peer, to.channel);
    if (theirs === undefined) return false;
    return (isEnd || !isUnrouted(theirs)) && maySee(to.channel, peer.facts, config);
  });
  const list = (isMeant: (peer: AlertState) => boolean) =>
    peers
      .filter(isMeant)
      .flatMap(({ facts: { monitor } }) =>
        monitor === null || monitor.id === alert.facts.monitor?.id ? [] : monitor,
      );
  // The headline of an incident names its dependency already, except in a reminder.
  const named =
    alert.facts.kind === 'incident' && item.step !== 'reminder' ? item.dependency?.id : undefined;
  const isKnown = ({ sight }: AlertState): boolean =>
    !sight?.isLost || alert.sight?.isLost === true;
  const down = list((peer) => isOpen(peer) && (isEnd || isKnown(peer))).filter(
    ({ id }) => id !== named,
  );
  const others = {
    down: down.length,
    recovered:
      new Set(list(({ over }) => over?.how === undefined).map(({ id }) => id)).size -
      list(isOpen).length,
    monitors: down.slice(0, MAX_NAMED).map((one) => ({ id: one.id, name: one.name ?? one.id })),
  };
  return { ...item, group, others, ...(isEnd && { end: describeEnd(alert, peers, config) }) };
}
