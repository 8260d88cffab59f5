/** The stages that hold a notification without another alert, such as silences. Their order is in `stages.ts`. */
import { isSelected, type Selectable } from '@trustmonitor/protocol';
import { isWorse } from '../../severity.ts';
import { escalationStart, firstDelayMs, listPageTimes } from '../escalation/clock.ts';
import { awaitRecoveryBeforeStep } from '../escalation/recheck.ts';
import { findReceiver, listResponders, type AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import type { AlertFacts } from '../model/facts.ts';
import {
  isListener,
  isPending,
  type Receiver,
  type Responder,
  type Suppression,
} from '../model/receiver.ts';
import { isPager } from '../receivers/destinations.ts';
import { asRouted } from '../receivers/find-receivers.ts';
import { SUMMARY_AFTER_MS, hadMessage, wasTold } from '../told/told.ts';
import type { Dependent } from './causes.ts';
import type { Now, RoutingContext } from './context.ts';
import type { Due } from './decision.ts';
import { CALM, findNotifiedVerdict, LASTS_AFTER_MS, leadsEpisode, stableAt } from './flapping.ts';
import { quietUntil } from './quiet-hours.ts';

type Muted = (Suppression & { readonly kind: 'maintenance' | 'silence' }) | null;

export function findMute(monitor: Selectable, now: Now): Muted {
  return suppressInMaintenance({ monitor }, now) ?? suppressInSilence({ monitor }, now);
}

export const isMuted = (monitor: Selectable, config: RoutingConfig, atMs: number): boolean =>
  findMute(monitor, { config, atMs }) !== null;

export function suppressInMaintenance(
  { monitor }: Pick<Dependent, 'monitor'>,
  { config, atMs }: Now,
): Muted {
  const [longest] = config.mutesOf(monitor, atMs).toSorted((a, b) => b.untilMs - a.untilMs);
  return longest ?? null;
}

export function suppressInSilence(
  { monitor }: Pick<Dependent, 'monitor'>,
  { config, atMs }: Now,
): Muted {
  const [longest] = config.silences
    .filter(({ fromMs, untilMs }) => fromMs <= atMs && atMs < untilMs)
    .filter(({ match }) => isSelected(monitor, match))
    .toSorted((a, b) => b.untilMs - a.untilMs);
  if (longest === undefined) return null;
  const { id, reason, untilMs, createdBy } = longest;
  return { kind: 'silence', why: reason, by: id, untilMs, who: createdBy };
}

export function suppressIfRecovered({ recoveredAtMs }: AlertState): Suppression | null {
  if (recoveredAtMs === undefined) return null;
  const why = 'it recovered while the database was unavailable';
  return { kind: 'inhibition', why, by: null, untilMs: null, ends: 'it fails again' };
}

export function suppressIfRegionsAreOut(
  { facts: { verdict, regionsDown } }: Pick<AlertState, 'facts'>,
  { config }: Now,
): Suppression | null {
  if (verdict !== 'partial' || regionsDown.length === 0) return null;
  if (!regionsDown.every((region) => config.regionsOut.has(region))) return null;
  const by = regionsDown.join(', ');
  const why = regionsDown.map((region) => `${region}: ${config.regionsOut.get(region) ?? ''}`);
  return {
    kind: 'region',
    why: `only ${why.join('; ')}`,
    by,
    untilMs: null,
    ends: 'a working region sees the failure',
  };
}

export const ACKNOWLEDGED: Suppression = {
  kind: 'acknowledged',
  why: 'it is acknowledged',
  by: null,
  untilMs: null,
  ends: 'the acknowledgement ends',
};

export function suppressIfAcknowledged(
  alert: AlertState,
  receiver: Responder,
  { memoryOf, groups, atMs }: RoutingContext,
): Suppression | null {
  const { acknowledged, member, facts } = alert;
  if (acknowledged === null) return null;
  const { by: who, isForGroup, isOfComposite, isInherited } = acknowledged;
  // A channel that knows of the monitor's flapping gets the acknowledgement with that.
  const memory = memoryOf(facts.monitor?.id ?? '') ?? CALM;
  const knowsOfFlapping = ({ channel }: Receiver): boolean =>
    findNotifiedVerdict(memory, channel) !== undefined;
  const hasHeard =
    receiver.isAfterAck === true ||
    knowsOfFlapping(receiver) ||
    // Its author answered a page of this very member.
    (!isInherited &&
      listResponders(alert).some((one) => hadMessage(one) || knowsOfFlapping(one))) ||
    receiver.hold?.kind === 'acknowledged' ||
    // Its author answered an earlier outage of the same episode.
    (!isInherited && alert.continues === undefined && acknowledged.atMs < alert.openedAtMs) ||
    // It is about to recover, or to outlast its fault and page.
    (groups.faultEndedAt(alert) !== null &&
      groups.findPeer(alert, (peer) => hadMessage(findReceiver(peer, receiver.channel))) !==
        undefined);
  // The group may have been acknowledged before anybody heard of this member.
  if (isForGroup === true && !isOfComposite && !hasHeard && member && receiver.afterMs === 0)
    return null;
  const untilMs = findGrowth(alert, receiver, groups) + SUMMARY_AFTER_MS;
  if (untilMs <= atMs) return null;
  return { ...ACKNOWLEDGED, who, ...(untilMs < Infinity && { untilMs, ends: undefined }) };
}

/** For the first step of those who became responsible after the acknowledgement: when an outage joined that is news to them. */
function findGrowth(
  alert: AlertState,
  receiver: Responder,
  groups: RoutingContext['groups'],
): number {
  if (
    !receiver.isAfterAck ||
    listResponders(alert).some((one) => one.isAfterAck && one.afterMs < receiver.afterMs)
  )
    return Infinity;
  const joined = groups.findPeer(alert, (peer) => {
    const theirs = findReceiver(peer, receiver.channel);
    return peer.over === null && theirs !== undefined && !theirs.isAfterAck && !wasTold(theirs);
  });
  return joined?.openedAtMs ?? Infinity;
}

/** For a receiver in a later step of an escalation. */
export function suppressUntilStep(
  alert: AlertState,
  receiver: Responder,
  now: Now,
): Suppression | null {
  const { atMs } = now;
  if (receiver.afterMs === 0) return null;
  const waiting = { kind: 'escalation', by: null, untilMs: null } as const;
  const why = 'notified unless it is acknowledged by then';
  if (escalationStart(alert, receiver) === null) return { ...waiting, why };
  const [untilMs] = listPageTimes(alert, receiver, atMs);
  if (untilMs === undefined) return { ...waiting, why: 'it was passed on to the next step' };
  return atMs >= untilMs
    ? awaitRecoveryBeforeStep(alert, untilMs, now)
    : { ...waiting, why, untilMs };
}

const FLAPPING = { kind: 'flapping', why: 'it is flapping', by: null } as const;
export const BETWEEN_OUTAGES: Suppression = { ...FLAPPING, untilMs: null, ends: 'it fails again' };

/** While its monitor flaps, suppresses an incident until it has lasted, and an update until the state is stable. */
export function suppressWhileFlapping(
  alert: AlertState,
  receiver: Receiver,
  context: RoutingContext,
  due: Due,
): Suppression | null {
  const { kind, monitor } = alert.facts;
  if (kind === 'flapping') return suppressEpisode(alert, receiver, context);
  const memory = (kind === 'incident' && context.memoryOf(monitor?.id ?? '')) || CALM;
  const stableAtMs = stableAt(memory);
  // Not repeats, or a verdict that keeps changing would put off every reminder.
  if (stableAtMs === null || due === 'repeat') return null;
  if (isPending(receiver) && leadsEpisode(alert, context.atMs)) return null;
  const untilMs = isPending(receiver) ? alert.openedAtMs + LASTS_AFTER_MS : stableAtMs;
  if (context.atMs >= untilMs) return null;
  const isKnown = findNotifiedVerdict(memory, receiver.channel) !== undefined;
  return { ...FLAPPING, untilMs, ...(isKnown && { why: 'it is flapping, and that was notified' }) };
}

/** A flapping alert pages only while its monitor is down, and that outage does not page itself. */
function suppressEpisode(
  alert: AlertState,
  receiver: Receiver,
  { alerts, incidents, atMs }: RoutingContext,
): Suppression | null {
  const incident = alerts.get(incidents.get(alert.facts.monitor?.id ?? '')?.key ?? '');
  if (incident === undefined) return BETWEEN_OUTAGES;
  // An outage whose verdict keeps changing has been notified, but not that it flaps.
  const isAnnouncement =
    alert.openedAtMs > incident.openedAtMs &&
    firstDelayMs(receiver) === 0 &&
    listResponders(alert).every(isPending);
  if (isAnnouncement || isListener(receiver) || !leadsEpisode(incident, atMs)) return null;
  return { ...FLAPPING, untilMs: null, ends: 'this outage ends' };
}

/** Closing an incident at a pager wakes nobody, and an open one goes on ringing. */
export function suppressIfQuiet(
  { facts }: Pick<AlertState, 'facts'>,
  receiver: Receiver,
  { config, atMs }: Now,
  due?: Due,
): Suppression | null {
  if (due === 'recovery' && isPager(receiver, config)) return null;
  return suppressInQuietHours(receiver, asRouted(facts, config), atMs);
}

export function suppressInQuietHours(
  receiver: Receiver,
  { severity }: AlertFacts,
  atMs: number,
): Suppression | null {
  if (isListener(receiver) || receiver.quietHours === null) return null;
  const { quietHours, hold } = receiver;
  // Time zone calculations are slow, so an earlier answer is reused until it expires.
  if (hold?.kind === 'quiet_hours' && (hold.untilMs ?? 0) > atMs) return hold;
  const { minSeverity, from, to, timezone } = quietHours;
  const passes = minSeverity !== undefined && !isWorse(minSeverity, severity);
  const untilMs = passes ? null : quietUntil(quietHours, atMs);
  if (untilMs === null) return null;
  return { kind: 'quiet_hours', why: `${from} to ${to}, ${timezone}`, by: null, untilMs };
}
