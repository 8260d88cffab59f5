/**
 * A page is held only while the alert that inhibits it is still observed, and that alert wakes somebody in its place,
 * or a person has acknowledged, silenced or planned it.
 *
 * Dependencies, composites, incident groups and explanations only propose candidates. This file decides.
 */
import { hasSurvived } from '../../incident-groups/relate.ts';
import { isWorse } from '../../severity.ts';
import { firstDelayMs, listPages, nextPageAt } from '../escalation/clock.ts';
import { answersFor } from '../grouping/group-acks.ts';
import { areStrangers, isPartOf } from '../grouping/incident-groups.ts';
import { isObserved } from '../grouping/observed.ts';
import { findReceiver, type AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import { isLowUrgency } from '../model/kinds.ts';
import {
  isFiring,
  isPending,
  isUnrouted,
  type Receiver,
  type Suppression,
} from '../model/receiver.ts';
import { maySee, reaches } from '../receivers/callees.ts';
import { asRouted, asWarning, findReceivers } from '../receivers/find-receivers.ts';
import { isLimited } from '../receivers/listeners.ts';
import type { Now } from './context.ts';
import { findMute, suppressInQuietHours } from './suppression.ts';

export interface Candidate {
  readonly alert: AlertState;
  /** `next loss`: the outage that a composite would have. Nobody can have answered that yet. */
  readonly as: 'dependency' | 'explanation' | 'composite' | 'next loss' | 'peer';
  /** It is held itself, and so wakes nobody. */
  readonly isHeld?: boolean;
}

interface HeldPage {
  readonly alert: AlertState;
  /** A peer inhibits only a channel that it has notified. */
  readonly channel?: string;
}

/** Why an alert inhibits a page. */
interface Ground {
  readonly kind: keyof typeof GROUNDS;
  readonly who?: string | undefined;
}

const GROUNDS = {
  notifies: { is: '', ends: 'that outage ends' },
  acknowledged: { is: ', which is acknowledged', ends: 'that outage ends' },
  silence: { is: ', which is silenced', ends: 'that outage or its silence ends' },
  maintenance: { is: ', which is in maintenance', ends: 'that outage or its maintenance ends' },
};

/** Null if the page must be sent. */
export function inhibits(candidate: Candidate, page: HeldPage, now: Now): Ground | null {
  const { alert, as, isHeld = false } = candidate;
  const { config, atMs } = now;
  if (isPartOf(alert.facts, page.alert.facts, config) && as !== 'explanation') return null;
  // A composite is observed through the member that is down. One that pages nobody takes no page away, even if it is answered.
  if (as === 'composite')
    return wakesInPlace(candidate, page.alert, now) ? { kind: 'notifies' } : null;
  if (!isObserved(alert, page.alert, atMs) && !spendsBudget(candidate, page.alert)) return null;
  if (as === 'peer' && !hasNotified(alert, page, config)) return null;

  const mute = alert.facts.monitor && findMute(alert.facts.monitor, now);
  // A person who mutes a monitor is shown what depends on it, but not what else may fail.
  if (mute) return as === 'peer' || as === 'next loss' ? null : mute;
  if (isHeld && as === 'peer') return null;
  if (as === 'peer' && isLimited(page.channel ?? '', config)) return { kind: 'notifies' };
  if (isAnswered(candidate, page.alert, config))
    return { kind: 'acknowledged', who: alert.acknowledged?.by };
  if (isHeld || alert.acknowledged !== null) return null;
  return as === 'peer' || wakesInPlace(candidate, page.alert, now) ? { kind: 'notifies' } : null;
}

/** `relation` ends with the inhibiting monitor or its outage: `it depends on db`. */
export function describeInhibition(
  { facts }: AlertState,
  relation: string,
  { kind, who }: Ground,
): Suppression {
  const { is, ends } = GROUNDS[kind];
  const by = facts.monitor?.id ?? null;
  return { kind: 'inhibition', why: relation + is, by, untilMs: null, alert: facts.key, who, ends };
}

/** An open incident counts as down without checks, so the budget that it burns meanwhile is no second sighting. */
function spendsBudget({ alert, as }: Candidate, { facts }: AlertState): boolean {
  const spenders = [facts.monitor?.id, ...(facts.about ?? [])];
  return as === 'explanation' && facts.kind === 'slo' && spenders.includes(alert.facts.monitor?.id);
}

function hasNotified(peer: AlertState, { alert, channel = '' }: HeldPage, config: RoutingConfig) {
  const theirs = findReceiver(peer, channel);
  if (theirs === undefined || !isFiring(theirs) || isUnrouted(theirs)) return false;
  return (
    !areStrangers(peer, alert, config) &&
    !isWorse(asRouted(alert.facts, config).severity, asRouted(peer.facts, config).severity) &&
    maySee(channel, alert.facts, config) === maySee(channel, peer.facts, config)
  );
}

function isAnswered({ alert, as }: Candidate, page: AlertState, config: RoutingConfig): boolean {
  if (alert.acknowledged === null) return false;
  if (as === 'peer') return page.acknowledged !== null || answersFor(alert, page, config);
  return !alert.acknowledged.isOfSpare || onlyWarns(page, config);
}

function wakesInPlace({ alert, as }: Candidate, page: AlertState, now: Now): boolean {
  const { config, escalatesTo } = now;
  if (onlyWarns(alert, config) && !onlyWarns(page, config)) return false;
  const theirs = listReached(alert, now);
  const theirsMs = findWakeDelay(theirs, config);
  if (escalatesTo !== undefined) {
    const takesStep = (one: Receiver): boolean =>
      one.channel === escalatesTo.channel &&
      (isFiring(one) || firstDelayMs(one) <= firstDelayMs(escalatesTo));
    if (!theirs.some(takesStep) || isLaterFault(alert, page)) return false;
  }
  if (theirsMs === 0) return true;
  // A failing channel may work again, so one of the two alerts must try it.
  const failingChannels = (config.failingChannels ?? []).filter((id) => findReceiver(alert, id));
  const own = listReached(page, { ...now, config: { ...config, failingChannels } });
  if (theirsMs < Infinity)
    return own.every((one) => !wakes(one.channel, config) || theirsMs <= firstDelayMs(one));
  if (onlyWarns(page, config))
    return !own.some(({ channel }) => config.channels.get(channel)?.isPaging);
  // A webhook or a mailbox may be a pager too, so each of the page's channels must still get a message.
  const isOfSpare = as === 'composite' || as === 'next loss';
  if (isOfSpare && theirs.length === 0) return false;
  const kept = [...theirs, ...(isOfSpare ? findReceivers(asWarning(page.facts), config) : [])];
  return own.every(
    ({ channel }) => !wakes(channel, config) && kept.some((one) => one.channel === channel),
  );
}

/** Whether it began too late to be the cause of the page's outage. Its escalation then must not postpone that of the page. */
const isLaterFault = ({ facts }: AlertState, page: AlertState): boolean =>
  hasSurvived(facts, { openedAtMs: page.worsenedAtMs ?? page.openedAtMs });

const onlyWarns = ({ facts }: AlertState, config: RoutingConfig): boolean =>
  isLowUrgency(asRouted(facts, config));

export function wakes(channel: string, { channels }: RoutingConfig): boolean {
  const { isPaging = false, isPersonal = false, only } = channels.get(channel) ?? {};
  return (isPaging || isPersonal) && only === undefined;
}

export const wakesSomebody = (alert: AlertState, now: Now): boolean =>
  findWakeDelay(listReached(alert, now), now.config) < Infinity;

/** Whether it is woken only if somebody before it does not answer. */
export const isWokenLater = (alert: AlertState, receiver: Receiver, { config }: Now): boolean =>
  wakes(receiver.channel, config) &&
  (listPages(receiver)[0]?.stepMs ?? 0) > findWakeDelay(alert.receivers, config);

function findWakeDelay(reached: readonly Receiver[], config: RoutingConfig): number {
  const waking = reached.filter(({ channel }) => wakes(channel, config));
  return Math.min(...waking.map((one) => (isFiring(one) ? 0 : firstDelayMs(one))));
}

/** The receivers that have the alert, or get it when their step is due. */
function listReached(alert: AlertState, { config, atMs }: Now): Receiver[] {
  const facts = asRouted(alert.facts, config);
  return alert.receivers.filter((receiver) => {
    const { channel } = receiver;
    if (isUnrouted(receiver) || !reaches(channel, facts, config)) return false;
    if (config.failingChannels?.includes(channel) === true) return false;
    // One whose next page is overdue is held, like one that has had none.
    if (!isPending(receiver) && atMs < (nextPageAt(receiver) ?? Infinity)) return true;
    return receiver.hold?.kind !== 'region' && suppressInQuietHours(receiver, facts, atMs) === null;
  });
}
