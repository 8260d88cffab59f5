/**
 * The outages of a flapping monitor are one episode, with one escalation and one acknowledgement. The flapping alert keeps both
 * from one outage to the next. People answer the present outage, because only that is an alert to them.
 *
 *     an outage opens ------------------------------ it gets the episode's acknowledgement, and its clock
 *     it is acknowledged, escalated or gets worse -- so is the episode
 *     it lasts (`leadsEpisode`) -------------------- it pages in place of the flapping alert, on the same clock
 */
import { isWorse } from '../../severity.ts';
import { endAck } from '../escalation/acknowledgement.ts';
import {
  escalationStart,
  planNextPage,
  skipToStep,
  startClock,
  stopClock,
} from '../escalation/clock.ts';
import { awaitsHandover, endHandover } from '../escalation/handover.ts';
import { wakes } from '../holds/inhibition.ts';
import { followPause } from '../holds/pause.ts';
import { suppressInQuietHours } from '../holds/suppression.ts';
import {
  CALM,
  findNotifiedVerdict,
  flappingFacts,
  LASTS_AFTER_MS,
  leadsEpisode,
} from '../holds/flapping.ts';
import { findReceiver, listResponders, mapReceivers, type AlertState } from '../model/alert.ts';
import { flappingKey } from '../model/kinds.ts';
import {
  asFiring,
  isFiring,
  isPending,
  lastNotifiedAt,
  withAckEnded,
  withNotified,
} from '../model/receiver.ts';
import { notify } from '../notifications/notify.ts';
import { findPerGroup } from '../receivers/destinations.ts';
import { asRouted } from '../receivers/find-receivers.ts';
import { rerouted } from '../receivers/reroute.ts';
import { findIncident, setAlert, wakeAt, type Turn } from '../turn-state.ts';

function findEpisode({ alerts }: Turn, { facts }: AlertState): AlertState | undefined {
  const episode = alerts.get(flappingKey(facts.monitor?.id ?? ''));
  return facts.kind === 'incident' && episode?.over === null ? episode : undefined;
}

/** Call for an alert that has just opened. The store then records the acknowledgement for it too. */
export function joinEpisode(turn: Turn, outage: AlertState): AlertState {
  const episode = findEpisode(turn, outage);
  if (episode === undefined) return outage;
  const { acknowledged } = episode;
  if (acknowledged === null || isWorse(outage.facts.severity, acknowledged.severity)) return outage;
  // Its author answered for the group, and may never have heard of this monitor.
  if (acknowledged.isInherited && listResponders(episode).every(isPending)) return outage;
  return { ...outage, acknowledged };
}

/** Call before the monitor's outage is notified. */
export function notifyOfEpisode(turn: Turn, key: string): void {
  followOutage(turn, key);
  const before = turn.alerts.get(key);
  notify(turn, key);
  if (before !== undefined) startWithFirstPage(turn, before);
  // The first notification has started the clock.
  followOutage(turn, key);
}

/**
 * The first page of an episode often leaves late: it waits behind the last recovery, or for the next outage. The person whom it
 * wakes gets the whole time of their step all the same. `before`: the flapping alert before it was notified.
 */
function startWithFirstPage(turn: Turn, before: AlertState): void {
  const { alerts, batches, config, atMs } = turn;
  const findWoken = (alert: AlertState | undefined) =>
    listResponders(alert).find((one) => isFiring(one) && wakes(one.channel, config));
  const episode = alerts.get(before.facts.key);
  const first = findWoken(episode);
  if (episode === undefined || first === undefined || findWoken(before) !== undefined) return;
  // A person, an outage or a dependency has started the clock, and later steps may have had their turn.
  if ((episode.escalated ?? episode.escalatesFromMs ?? episode.coveredFromMs) !== undefined) return;
  const startMs = (batches.get(first.group)?.readyAtMs ?? atMs) - first.afterMs;
  if (startMs <= (escalationStart(episode, first) ?? Infinity)) return;
  setAlert(
    turn,
    mapReceivers(episode, (one) => startClock(one, startMs)),
  );
  notify(turn, before.facts.key);
}

/** Brings a flapping alert and its monitor's present outage into line. */
function followOutage(turn: Turn, key: string): void {
  const known = turn.alerts.get(key);
  const outage = known?.over === null ? findIncident(turn, known.facts) : undefined;
  if (known === undefined || outage === undefined) return;
  const answered = withAnswerOf(outage, known, turn.atMs);
  const episode = followPause(withFactsOf(outage, answered, turn), turn);
  // An outage that has paged first has started the clock.
  setAlert(turn, findStart(episode) === undefined ? withClockOf(outage, episode) : episode);
  setAlert(turn, withKnowledgeOf(episode, withClockOf(episode, outage), turn));
}

/** An episode is as severe as its worst outage. Its dependencies are asked about each. */
function withFactsOf(outage: AlertState, episode: AlertState, { config, atMs }: Turn): AlertState {
  const { facts, worsenedAtMs = outage.openedAtMs } = outage;
  const { severity, verdict, regionsDown, monitor } = episode.facts;
  const isWorseNow = isWorse(facts.severity, severity);
  const isSame = verdict === facts.verdict && regionsDown.join() === facts.regionsDown.join();
  if (isSame && !isWorseNow && episode.worsenedAtMs === worsenedAtMs) return episode;
  const next = { ...flappingFacts(facts, monitor?.id ?? ''), ...(!isWorseNow && { severity }) };
  return {
    ...(isWorseNow ? rerouted(episode, next, config, atMs) : episode),
    facts: next,
    worsenedAtMs,
  };
}

function withAnswerOf(outage: AlertState, episode: AlertState, atMs: number): AlertState {
  const { acknowledged: theirs, escalated } = outage;
  const { acknowledged: own } = episode;
  if (theirs !== null) {
    const carriedFrom = theirs.carriedFrom ?? outage.facts.key;
    if (own?.id === theirs.id && own.carriedFrom === carriedFrom) return episode;
    const answered = stopClock({ ...episode, acknowledged: { ...theirs, carriedFrom } });
    return own?.by === theirs.by ? answered : mapReceivers(answered, withAckEnded);
  }
  const { atMs: knownAtMs = -Infinity, stepMs: knownStepMs = 0 } = episode.escalated ?? {};
  if (escalated !== undefined && (escalated.atMs > knownAtMs || escalated.stepMs > knownStepMs))
    return skipToStep(mapReceivers({ ...episode, acknowledged: null }, withAckEnded), escalated);
  return own === null ? episode : endAck(episode, atMs);
}

function findStart(alert: AlertState): number | undefined {
  const startsMs = listResponders(alert).flatMap((one) => escalationStart(alert, one) ?? []);
  return startsMs.length === 0 ? undefined : Math.min(...startsMs);
}

function withClockOf(other: AlertState, alert: AlertState): AlertState {
  const escalatesFromMs = findStart(other);
  return escalatesFromMs === alert.escalatesFromMs ? alert : { ...alert, escalatesFromMs };
}

/**
 * A channel that knows from the flapping alert that the monitor is down is not called again when the outage lasts. Once somebody has
 * answered, no chat or phone gets it again. They all get its further steps and its recovery. A person who has taken over needs only
 * one message about the two.
 */
function withKnowledgeOf(episode: AlertState, outage: AlertState, turn: Turn): AlertState {
  const { atMs, config } = turn;
  if (!leadsEpisode(outage, atMs)) {
    wakeAt(turn, outage.openedAtMs + LASTS_AFTER_MS, episode);
    return outage;
  }
  const memory = turn.memoryOf(episode.facts.monitor?.id ?? '') ?? CALM;
  const next = mapReceivers(outage, (receiver) => {
    const { channel } = receiver;
    const theirs = findReceiver(episode, channel);
    if (!isPending(receiver) || theirs === undefined || !isFiring(theirs)) return receiver;
    if (receiver.role === 'listener' || findNotifiedVerdict(memory, channel) === 'up')
      return receiver;
    // It hears nothing of an outage that passes within its quiet hours, and so is owed no recovery.
    if (suppressInQuietHours(receiver, asRouted(outage.facts, config), atMs)) return receiver;
    const isAnswered = outage.acknowledged !== null && findPerGroup(receiver, config) !== undefined;
    if (!isAnswered && config.channels.get(channel)?.isCall !== true) return receiver;
    const timed = startClock(receiver, escalationStart(episode, theirs) ?? atMs);
    const firing = asFiring({ ...timed, hold: null }, outage.newest, lastNotifiedAt(theirs));
    const told = withNotified(firing, { ack: isAnswered ? 'current' : 'none' });
    return planNextPage(outage, awaitsHandover(episode, theirs) ? told : endHandover(told), atMs);
  });
  return next.receivers.every((one, i) => one === outage.receivers[i]) ? outage : next;
}
