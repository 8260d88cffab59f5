/** What messages say about the rest of an incident group. A channel learns only of members that are routed to it. */
import { maySee } from './callees.ts';
import { isOpen, type IncidentGroups } from './incident-groups.ts';
import { findReceiver, isFiring, isUnrouted, logOf, receiversOf } from './receiver.ts';
import { suppressAlert, suppressInQuietHours, type RoutingContext } from './suppression.ts';
import type { AlertState, Item, Receiver, RoutingConfig } from './types.ts';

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
      .find(({ alert }) => suppressAlert(alert, context) === null);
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
  { alert, channel }: { readonly alert: AlertState | undefined; readonly channel: string },
  groups: IncidentGroups,
  config: RoutingConfig,
): Item {
  if (!alert?.member) return item;
  const { group: id, reason, place } = alert.member;
  // A dependency may be another team's monitor.
  const group = { id, reason, place: reason === 'dependency' ? null : place };
  const isOwnAck = item.step === 'acknowledged' && alert.acknowledged?.isForGroup !== true;
  if (isOwnAck || config.channels.get(channel)?.perGroup === undefined)
    return item.group?.id === id ? item : { ...item, group };
  const peers = listRouted(groups.listWave(alert), channel, config).flatMap(({ alert: peer }) => {
    const { monitor } = peer.facts;
    return monitor === null || monitor.id === alert.facts.monitor?.id
      ? []
      : { monitor, isDown: isOpen(peer) };
  });
  const down = peers.filter(({ isDown }) => isDown);
  const others = {
    down: down.length,
    recovered: new Set(peers.map(({ monitor }) => monitor.id)).size - down.length,
    monitors: down
      .slice(0, MAX_NAMED)
      .map(({ monitor }) => ({ id: monitor.id, name: monitor.name ?? monitor.id })),
  };
  return { ...item, group, others };
}
