/** Open alerts follow the current settings, not those at their start. */
import { endAck } from '../escalation/acknowledgement.ts';
import { findReceiver, withReceivers, type AlertState } from '../model/alert.ts';
import type { RoutingConfig, Subject } from '../model/config.ts';
import type { AlertFacts } from '../model/facts.ts';
import { isPending, isResponder } from '../model/receiver.ts';
import { findStandIn, listSpares } from '../model/stand-in.ts';
import { findReceivers } from './find-receivers.ts';
import { follows } from './listeners.ts';
import { mergeReceivers } from './reroute.ts';

function subjectOf(
  { subject, monitor }: AlertFacts,
  { subjects }: RoutingConfig,
): Subject | undefined {
  const key = subject ?? monitor?.id;
  return key === undefined ? undefined : subjects.get(key);
}

/** Applies the current settings to the facts. */
export function currentFacts(facts: AlertFacts, config: RoutingConfig): AlertFacts {
  const subject = subjectOf(facts, config);
  if (subject === undefined) return facts;
  const { dependsOn, alerts, about, covers } = subject;
  const monitor = subject.monitor ?? facts.monitor;
  const settleMs = subject.settleMs ?? facts.settleMs;
  const shared = { ...(about && { about }), ...(covers && { covers }) };
  return { ...facts, monitor, dependsOn, settleMs, alerts, ...shared };
}

/** Whether a composite inhibited it in the last turn. */
export const wasSpare = ({ standIn }: AlertState): boolean => standIn !== undefined;

export function newAlert(facts: AlertFacts, config: RoutingConfig, atMs: number): AlertState {
  const alert = {
    facts,
    ...settingsOf(facts, config),
    receivers: findReceivers(facts, config),
    newest: 0,
    openedAtMs: atMs,
    acknowledged: null,
    over: null,
  };
  return withSpared(alert, config);
}

function withSpared(alert: AlertState, config: RoutingConfig): AlertState {
  const by = findStandIn(alert.facts, config)?.monitor.id;
  if (by === undefined) return alert.spared ? endSparing(alert) : alert;
  const why = `it only warns, because it is covered by the composite ${by}`;
  const ends = 'the composite would wake nobody';
  const hold = { kind: 'inhibition', why, by, untilMs: null, ends } as const;
  const spared = findReceivers(alert.facts, { ...config, spares: new Map() })
    .filter(isResponder)
    .filter(({ channel }) => findReceiver(alert, channel) === undefined)
    .map((receiver) => ({ ...receiver, hold }));
  return { ...alert, spared };
}

/** The receivers that were spared keep the reason. */
function endSparing({ spared = [], ...alert }: AlertState): AlertState {
  const receivers = alert.receivers.map((receiver) => {
    const before = spared.find(({ channel }) => channel === receiver.channel);
    const lastHold = before?.hold;
    return lastHold ? { ...receiver, lastHold } : receiver;
  });
  return withReceivers(alert, receivers);
}

/** One of the two changes whenever the alert's receivers must be rebuilt. */
function settingsOf(facts: AlertFacts, config: RoutingConfig) {
  const spares = listSpares(facts, config).map(
    ({ id }) => `+${id}@${config.subjects.get(id)?.revision}`,
  );
  // `+steps` is stored. A flapping alert without it has no steps yet, and is rebuilt.
  const more = [...spares, facts.kind === 'flapping' ? '+steps' : ''].join('');
  return {
    settings: `${config.version} ${subjectOf(facts, config)?.revision ?? ''}${more}`,
    standIn: findStandIn(facts, config)?.monitor.id,
  };
}

/** Returns the same object if nothing changed. */
export function upToDate(alert: AlertState, config: RoutingConfig, atMs: number): AlertState {
  const { settings, standIn } = settingsOf(alert.facts, config);
  const isCurrent = alert.settings === settings && alert.standIn === standIn;
  return isCurrent ? alert : applySettings(alert, config, atMs);
}

export function applySettings(alert: AlertState, config: RoutingConfig, atMs: number): AlertState {
  const settings = settingsOf(alert.facts, config);
  const facts = currentFacts(alert.facts, config);
  const merged = mergeReceivers(alert, facts, config, atMs);
  // What was not sent during the outage keeps its reason.
  const receivers =
    alert.over === null
      ? merged
      : [...merged.filter((one) => !isPending(one)), ...alert.receivers.filter(isPending)];
  const next = withReceivers(
    {
      ...alert,
      facts,
      ...settings,
      ...noteMove(alert, facts, config),
      ...noteRename(alert, facts),
    },
    receivers,
  );
  if (alert.over !== null) return next;
  const { acknowledged } = alert;
  const isAnswered = acknowledged !== null && !acknowledged.isOfSpare;
  // Those who have only been warned are paged, and the escalation begins.
  const isUrgentNow = wasSpare(alert) && !wasSpare(next) && !isAnswered;
  const isMoved = acknowledged !== null && hasNewTeam(alert.facts, facts);
  return withSpared(isUrgentNow || isMoved ? endAck(next, atMs) : next, config);
}

export function hasNewTeam({ monitor: before }: AlertFacts, { monitor }: AlertFacts): boolean {
  return monitor?.teams?.some((team) => before?.teams?.includes(team) === false) === true;
}

/** So that the recovery can tell the former team or limited channel which of their alerts has ended. */
function noteMove(alert: AlertState, now: AlertFacts, config: RoutingConfig) {
  const {
    facts: { monitor },
    movedFrom = [],
  } = alert;
  const hasLeft =
    monitor?.teams?.some((team) => !now.monitor?.teams?.includes(team)) === true ||
    alert.receivers.some(
      ({ channel }) => follows(channel, monitor, config) && !follows(channel, now.monitor, config),
    );
  return monitor && hasLeft ? { movedFrom: [...movedFrom, monitor] } : {};
}

function noteRename({ facts, formerName = facts.monitor?.name }: AlertState, now: AlertFacts) {
  return formerName !== undefined && formerName !== now.monitor?.name ? { formerName } : {};
}
