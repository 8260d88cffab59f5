/**
 * One alert for an outage that began as a warning, in some regions or without a quorum. Its incident's alert takes over.
 *
 *     warning   -- its monitor has an incident ------> continued   the incident has its escalation, acknowledgement and group
 *     continued -- it is acknowledged ---------------> continued   so is the incident
 *     continued -- it is resolved -------------------> resolved    notified only where the incident's end does not say so
 *     continued -- it outlasts the incident ---------> warning     pages again, as after a resolution by hand
 *
 * A continued warning keeps its notified receivers until the end. So the previous release, which knows nothing of this,
 * still closes at a pager what the warning opened there.
 */
import { isWorse } from '../../severity.ts';
import { acknowledge } from '../escalation/acknowledgement.ts';
import { startClock } from '../escalation/clock.ts';
import { noteWorsening } from '../holds/dependencies.ts';
import { listResponders, receiversOf, withReceivers, type AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import type { AlertChange } from '../model/facts.ts';
import { isEarlyOutage } from '../model/kinds.ts';
import {
  addressOf,
  isDeduplicated,
  isFiring,
  isPending,
  withNotified,
  type Receiver,
} from '../model/receiver.ts';
import { mergeReceivers, rerouted } from '../receivers/reroute.ts';
import { findIncident, putAlert, type Turn } from '../turn-state.ts';

/** A warning is judged after its incident, and resolves some seconds later. */
const MIN_OUTLAST_MS = 60_000;

export function indexWarning({ warnings }: Turn, { facts }: AlertState): void {
  if (facts.monitor !== null && isEarlyOutage(facts)) warnings.add(facts.monitor.id, facts.key);
}

/** Call after each event, before anybody is notified. Returns the alert as it is then. */
export function followWarnings(turn: Turn, alert: AlertState, event: AlertChange): AlertState {
  const { key, monitor } = alert.facts;
  indexWarning(turn, alert);
  for (const warning of turn.warnings.get(monitor?.id ?? '') ?? [])
    followWarning(turn, warning, event);
  return turn.alerts.get(key) ?? alert;
}

export function followWarning(turn: Turn, key: string, event?: AlertChange): void {
  const { alerts, config, atMs } = turn;
  const warning = alerts.get(key);
  if (warning === undefined) return;
  const open = findIncident(turn, warning.facts);
  const step = event?.facts.key === key ? event.step : undefined;
  if (open !== undefined && warning.over === null) {
    if (warning.continuedAs !== open.facts.key) continueAs(turn, warning, open);
    else if (step === 'acknowledged') putAlert(turn, withAckOf(warning, open, config, atMs));
  } else if (warning.continuedAs !== undefined) {
    const rest = withoutServed(warning, alerts.get(warning.continuedAs), config);
    const { resumesAtMs = atMs + Math.max(rest.facts.settleMs, MIN_OUTLAST_MS) } = rest;
    if (rest.over === null && (step === 'updated' || atMs >= resumesAtMs))
      putAlert(turn, resume(rest, config, atMs));
    else putAlert(turn, rest.resumesAtMs === resumesAtMs ? rest : { ...rest, resumesAtMs });
  }
}

function continueAs(turn: Turn, warning: AlertState, incident: AlertState): void {
  const { config, atMs, groups } = turn;
  const continued = {
    ...warning,
    continuedAs: incident.facts.key,
    resumesAtMs: undefined,
    member: undefined,
  };
  putAlert(turn, withReceivers(continued, mergeReceivers(continued, warning.facts, config, atMs)));
  groups.leave(warning);
  if (warning.continuedAs !== undefined || warning.facts.severity !== 'critical') return;
  // Otherwise both have been routed, as by the previous release, and the incident keeps its own escalation.
  const isNew = listResponders(incident).every(isPending) && incident.openedAtMs === atMs;
  putAlert(turn, (isNew ? takeOver : withAckOf)(warning, incident, config, atMs));
}

function takeOver(
  warning: AlertState,
  { facts, newest, settings, standIn }: AlertState,
  config: RoutingConfig,
  atMs: number,
): AlertState {
  const { key } = warning.facts;
  const receivers = warning.receivers.map((one) => {
    if (!isFiring(one) || isDeduplicated(one) || !tracksKeys(one, config)) return one;
    return config.channels.get(one.channel)?.isProgram
      ? withNotified(one, { eventId: null })
      : { ...one, knownAs: one.knownAs ?? key };
  });
  const acknowledged = warning.acknowledged && { ...warning.acknowledged, carriedFrom: key };
  return {
    ...rerouted(
      withReceivers({ ...warning, acknowledged, newest }, receivers),
      facts,
      config,
      atMs,
    ),
    ...noteWorsening(warning.facts, facts, atMs),
    ...(settings !== undefined && { settings, standIn }),
    facts,
    openedAtMs: atMs,
    continues: key,
    warnedAtMs: warning.openedAtMs,
  };
}

/** A program or a pager, which keeps an alert open until a message with the same key closes it. */
function tracksKeys({ channel }: Receiver, { channels }: RoutingConfig): boolean {
  const { perGroup, isPaging = false, isPhone = false } = channels.get(channel) ?? {};
  return perGroup === undefined || (isPaging && !isPhone);
}

function withAckOf(
  warning: AlertState,
  incident: AlertState,
  config: RoutingConfig,
  atMs: number,
): AlertState {
  const { acknowledged, facts } = warning;
  if (acknowledged === null || incident.acknowledged !== null) return incident;
  if (isWorse(incident.facts.severity, acknowledged.severity)) return incident;
  return {
    ...acknowledge(incident, { id: acknowledged.id, step: 'acknowledged', facts }, config, atMs),
    acknowledged: { ...acknowledged, carriedFrom: facts.key },
  };
}

/** Ends the warning for the receivers that get the incident's end in its place. */
function withoutServed(
  warning: AlertState,
  incident: AlertState | undefined,
  config: RoutingConfig,
): AlertState {
  const isServed = (one: Receiver): boolean => {
    const theirs = receiversOf(incident).find((other) => addressOf(other) === addressOf(one));
    if (!isFiring(one) || theirs === undefined) return false;
    if (isDeduplicated(one)) return true;
    if (!tracksKeys(one, config)) return !isPending(theirs);
    // The incident may have passed the key on to another member of its group.
    return theirs.knownAs === (one.knownAs ?? warning.facts.key);
  };
  if (!warning.receivers.some(isServed)) return warning;
  return withReceivers(
    warning,
    warning.receivers.map((one) =>
      isServed(one) ? withNotified(one, { status: 'resolved' }) : one,
    ),
  );
}

/** Its receivers have heard of an end, so an outage begins again. */
function resume(warning: AlertState, config: RoutingConfig, atMs: number): AlertState {
  const { facts, newest } = warning;
  const alert = {
    facts,
    newest,
    openedAtMs: atMs,
    acknowledged: null,
    over: null,
    receivers: warning.receivers.filter(isFiring),
  };
  const receivers = mergeReceivers(alert, facts, config, atMs);
  return withReceivers(
    alert,
    receivers.map((one) => startClock(one, atMs)),
  );
}
