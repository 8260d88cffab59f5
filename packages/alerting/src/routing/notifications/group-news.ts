/** What messages say about the rest of an incident group. A channel learns only of members that are routed to it. */
import { isOpen, type IncidentGroups } from '../grouping/incident-groups.ts';
import type { RoutingContext } from '../holds/context.ts';
import { CALM, findNotifiedVerdict } from '../holds/flapping.ts';
import { describeEnd } from '../holds/group-end.ts';
import { isMutedAlert } from '../holds/pause.ts';
import { suppressInQuietHours } from '../holds/suppression.ts';
import { findReceiver, type AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import type { GroupState, Item } from '../model/message.ts';
import { isFiring, isUnrouted, type Address, type Receiver } from '../model/receiver.ts';
import { maySee } from '../receivers/callees.ts';
import { getsGroupAsOne, isPager } from '../receivers/destinations.ts';
import { hasLeft } from '../receivers/listeners.ts';
import { hadMessage, hasRead, SUMMARY_AFTER_MS, wasTold, withMention } from '../told/told.ts';
import { setAlert, wakeAt, type Turn } from '../turn-state.ts';
import { enqueue } from './enqueue.ts';

/** A pager's incident is the only place where its readers find the members. */
const MAX_NAMED = { usual: 20, atPager: 100 };
/** A phone hears that an outage has grown once it has at least doubled, and by this many. */
const MUCH_MORE = 3;

interface Summary {
  readonly alert: AlertState;
  readonly receiver: Receiver;
  readonly atMs: number;
}

export function summariseGroups(turn: Turn): void {
  const planned = turn.groups.listLastingWaves().flatMap((wave) => planSummaries(wave, turn));
  for (const { alert, receiver, atMs } of planned) {
    if (atMs > turn.atMs) wakeAt(turn, atMs, alert);
    else enqueue(turn, alert, receiver, 'updated', { isSummary: true });
  }
  if (planned.some(({ atMs }) => atMs <= turn.atMs))
    for (const batch of turn.batches) describeBatch(turn, batch);
}

/** In each turn, because a waiting message can outlive the alerts that it counts. Notes whom it tells of which. */
export function describeBatch(turn: Turn, [key, batch]: [string, GroupState]): void {
  const { channel, former } = batch;
  const pending = batch.pending.map((waiting) => {
    const about = { alert: turn.alerts.get(waiting.alert), channel, former };
    const { item, mentioned = [] } = withGroup(waiting, about, turn.groups, turn.config);
    for (const peer of former === undefined ? mentioned : [])
      setAlert(turn, withMention(peer, channel));
    return item;
  });
  if (pending.some((item, i) => item !== batch.pending[i]))
    turn.batches.set(key, { ...batch, pending });
}

/** One for each chat or pager that was not told of a member, and for each person or shared phone that was not told of many. */
function planSummaries(wave: readonly AlertState[], context: RoutingContext): Summary[] {
  const { channels } = context.config;
  const byReader = new Map<string, Summary>();
  for (const channel of new Set(
    wave.flatMap(({ receivers }) => receivers).map((one) => one.channel),
  )) {
    const { perGroup, isCall, isPhone, owner } = channels.get(channel) ?? {};
    const atPager = isPager({ channel }, context.config);
    const summary = atPager || (perGroup && !isCall) ? planSummary(wave, channel, context) : null;
    const reader = (!atPager && owner) || channel;
    if (summary && (isPhone || !byReader.has(reader))) byReader.set(reader, summary);
  }
  return [...byReader.values()];
}

function planSummary(
  wave: readonly AlertState[],
  channel: string,
  context: RoutingContext,
): Summary | null {
  const { config, atMs, groups } = context;
  const isChat = config.channels.get(channel)?.perGroup === 'summary';
  const atPager = isPager({ channel }, config);
  const open = listRouted(wave, channel, config).filter(({ alert }) => isOpen(alert));
  // One more outage of a monitor is no growth to a reader who knows that it flaps.
  const isRelapse = ({ facts }: AlertState): boolean =>
    findNotifiedVerdict(context.memoryOf(facts.monitor?.id ?? '') ?? CALM, channel) !== undefined;
  const untoldMs = open
    .filter(
      ({ alert, receiver }) => !(atPager ? wasTold(receiver) : hasRead(alert, channel, config)),
    )
    .filter(({ alert }) => !alert.sight?.isLost && (atPager || !isRelapse(alert)))
    .map(({ alert }) => alert.openedAtMs)
    .toSorted((a, b) => a - b);
  // Whoever has become responsible since the acknowledgement does not follow the outage elsewhere.
  const isNew = open.some(({ alert, receiver }) => receiver.isAfterAck && alert.acknowledged);
  const grewAtMs =
    untoldMs[
      isChat || atPager || isNew ? 0 : Math.max(MUCH_MORE, open.length - untoldMs.length) - 1
    ];
  if (grewAtMs === undefined) return null;
  // What outlasts its fault, or the member that paged, is paged itself. A quiet text must not take the place of that.
  const maySpeak = ({ alert, receiver }: Omit<Summary, 'atMs'>): boolean =>
    isChat
      ? isFiring(receiver)
      : hadMessage(receiver) && (atPager || groups.faultEndedAt(alert) === null);
  const speaker = open
    .filter(maySpeak)
    .toSorted((a, b) => Number(hadMessage(b.receiver)) - Number(hadMessage(a.receiver)))
    .find(({ alert, receiver }) =>
      // Only people's wish for silence keeps a pager's incident from naming a member.
      atPager ? !isMutedAlert(alert, context) : context.suppressAlert(alert, receiver) === null,
    );
  if (speaker === undefined) return null;
  if (!atPager && suppressInQuietHours(speaker.receiver, speaker.alert.facts, atMs)) return null;
  // A pager adds it to its incident without a sound, so nothing is gained by waiting for more.
  return { ...speaker, atMs: grewAtMs + (atPager ? 0 : SUMMARY_AFTER_MS) };
}

function listRouted(wave: readonly AlertState[], channel: string, config: RoutingConfig) {
  return wave.flatMap((alert) => {
    const receiver = findReceiver(alert, channel);
    const isRouted = receiver !== undefined && !isUnrouted(receiver);
    return isRouted && maySee(channel, alert.facts, config) ? { alert, receiver } : [];
  });
}

const listEnded = (alerts: readonly AlertState[]): string[] =>
  alerts.filter((one) => !isOpen(one)).map(({ facts }) => facts.key);

/** The item with its group as it is now, and the open members that it names or counts. */
function withGroup(
  item: Item,
  { alert, ...to }: Address & { readonly alert: AlertState | undefined },
  groups: IncidentGroups,
  config: RoutingConfig,
): { item: Item; mentioned?: readonly AlertState[] } {
  const [isShared, atPager] = [getsGroupAsOne(to, config), isPager(to, config)];
  const isEnd = isShared && item.step === 'resolved';
  if (!alert?.member)
    return {
      item:
        isEnd && !atPager && alert?.continues
          ? { ...item, end: describeEnd(alert, [], to.channel, config) }
          : item,
    };
  const { group: id, reason, place } = alert.member;
  // A dependency may be another team's monitor.
  const group = { id, reason, place: reason === 'dependency' ? null : place };
  const isOwnAck = item.step === 'acknowledged' && alert.acknowledged?.isForGroup !== true;
  if (isOwnAck || !isShared) return { item: item.group?.id === id ? item : { ...item, group } };
  const isTheirs = (peer: AlertState): boolean => {
    const theirs = findReceiver(peer, to.channel);
    if (theirs === undefined || hasLeft(peer, theirs, config)) return false;
    return (isEnd || !isUnrouted(theirs)) && maySee(to.channel, peer.facts, config);
  };
  const peers = groups.listWave(alert).filter(isTheirs);
  // What has outlasted the fault pages by itself, but maybe not this reader yet, who must not read an all-clear.
  const outlasting = isEnd ? groups.listOtherWaves(alert).filter(isOpen).filter(isTheirs) : [];
  const list = (isMeant: (peer: AlertState) => boolean) =>
    [...peers, ...outlasting]
      .filter(isMeant)
      .flatMap(({ facts: { monitor } }) =>
        monitor === null || monitor.id === alert.facts.monitor?.id ? [] : monitor,
      );
  // The headline of an incident names its dependency already, except in a reminder. A pager lists all members.
  const named =
    !atPager && alert.facts.kind === 'incident' && item.step !== 'reminder'
      ? item.dependency?.id
      : undefined;
  const isKnown = ({ sight }: AlertState): boolean =>
    !sight?.isLost || alert.sight?.isLost === true;
  const isDown = (peer: AlertState): boolean => isOpen(peer) && (isEnd || isKnown(peer));
  const down = list(isDown).filter(({ id }) => id !== named);
  const others = {
    down: down.length,
    recovered:
      new Set(list(({ over }) => over?.how === undefined).map(({ id }) => id)).size -
      list(isOpen).length,
    monitors: down
      .slice(0, atPager ? MAX_NAMED.atPager : MAX_NAMED.usual)
      .map((one) => ({ id: one.id, name: one.name ?? one.id })),
  };
  const { isCall, isPhone, owner } = config.channels.get(to.channel) ?? {};
  // Nobody is called with good news, and a shared phone's acknowledgement spares the number that gave it.
  // A pager shows the text of neither.
  const isUnsaid =
    item.step === 'acknowledged'
      ? isCall || atPager || (isPhone && !owner)
      : (isCall || atPager) && isEnd;
  return {
    item: {
      ...item,
      group,
      others,
      ...(isEnd && { end: describeEnd(alert, peers, to.channel, config) }),
      // Each incident at a pager needs its own end.
      ...(isEnd && !atPager && { standsFor: listEnded(peers) }),
    },
    mentioned: isUnsaid ? [] : peers.filter(isDown),
  };
}
