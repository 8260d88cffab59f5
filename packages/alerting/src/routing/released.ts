/**
 * The router's functions as releases up to 0.10.0 exported them, which take and return alerts in their stored form. Each
 * only translates. The product itself imports `@trustmonitor/alerting/routing`.
 */
import * as model from './index.ts';
import type { RoutingConfig } from './model/config.ts';
import type { AlertChange, AlertFacts, Moment } from './model/facts.ts';
import { isAckNotified, isDeduplicated, wasAckNotified } from './model/receiver.ts';
import { fromStoredReceiver, toStoredReceiver, type StoredReceiver } from './stored/stored-form.ts';

export type Receiver = StoredReceiver;
export type AlertState = Omit<model.StoredAlert, 'regionalMember'>;
export type GroupState = model.StoredGroup;

export interface RoutingState extends Pick<model.RoutingState, 'monitors'> {
  readonly alerts: ReadonlyMap<string, AlertState>;
  readonly groups: ReadonlyMap<string, GroupState>;
}

export interface Routed extends Omit<model.Routed, 'state' | 'ended'> {
  readonly state: RoutingState;
  readonly ended: readonly AlertState[];
}

export interface Forecast extends Omit<model.Forecast, 'receivers'> {
  readonly receivers: readonly Receiver[];
}

export interface CarriedAlert extends Omit<model.CarriedAlert, 'state'> {
  readonly state: AlertState;
}

export const NO_ALERTS: RoutingState = {
  alerts: new Map(),
  groups: new Map(),
  monitors: new Map(),
};

const read = model.fromStoredAlert;

function write(alert: model.AlertState): AlertState {
  const { regionalMember, ...stored } = model.toStoredAlert(alert);
  return regionalMember ? { ...stored, member: regionalMember } : stored;
}

/** Callers tell a change by identity, so a value that comes back unchanged is written as the object that it was read from. */
function translate<Stored, Model>(from: (stored: Stored) => Model, to: (value: Model) => Stored) {
  const known = new Map<Model, Stored>();
  return {
    read: (stored: Stored): Model => {
      const value = from(stored);
      known.set(value, stored);
      return value;
    },
    write: (value: Model): Stored => known.get(value) ?? to(value),
  };
}

const mapValues = <A, B>(map: ReadonlyMap<string, A>, change: (value: A) => B): Map<string, B> =>
  new Map([...map].map(([key, value]) => [key, change(value)]));

const readAlerts = ({ alerts }: RoutingState): model.RoutingState => ({
  ...model.NO_ALERTS,
  alerts: mapValues(alerts, read),
});
const readCarried = (carried: CarriedAlert): model.CarriedAlert => ({
  ...carried,
  state: read(carried.state),
});

export function route(state: RoutingState, moment: Moment, config: RoutingConfig): Routed {
  const [alerts, groups] = [
    translate(read, write),
    translate(model.fromStoredGroup, model.toStoredGroup),
  ];
  const before = {
    ...state,
    alerts: mapValues(state.alerts, alerts.read),
    groups: mapValues(state.groups, groups.read),
  };
  const { state: after, ended, ...routed } = model.route(before, moment, config);
  return {
    ...routed,
    state: {
      ...after,
      alerts: mapValues(after.alerts, alerts.write),
      groups: mapValues(after.groups, groups.write),
    },
    ended: ended.map(alerts.write),
  };
}

export function escalate(
  alert: AlertState,
  request: Parameters<typeof model.escalate>[1],
  config: RoutingConfig,
) {
  const result = model.escalate(read(alert), request, config);
  return result.outcome === 'escalated' ? { ...result, alert: write(result.alert) } : result;
}

export function splitOff(
  alert: AlertState,
  rest: readonly AlertState[],
  atMs: number,
  splitAfter?: number,
): AlertState[] {
  const alerts = translate(read, write);
  return model.splitOff(read(alert), rest.map(alerts.read), atMs, splitAfter).map(alerts.write);
}

type Member = Omit<Parameters<typeof model.mergeInto>[1][number], 'alert'> & {
  readonly alert: AlertState;
};

export function mergeInto(group: string, members: readonly Member[]): AlertState[] {
  const given = members.map((one) => ({ ...one, alert: read(one.alert) }));
  return model.mergeInto(group, given).map(write);
}

export function forecast(
  facts: AlertFacts,
  config: RoutingConfig,
  atMs: number,
  {
    alerts = NO_ALERTS.alerts,
    failing = [],
  }: { alerts?: RoutingState['alerts']; failing?: readonly string[] } = {},
): Forecast {
  const result = model.forecast(facts, config, atMs, { alerts: mapValues(alerts, read), failing });
  return { ...result, receivers: result.receivers.map(writeReport) };
}

const writeReport = ({ firstSentAtMs, ...receiver }: model.ReceiverReport): Receiver => ({
  ...toStoredReceiver(receiver),
  firstToldAtMs: firstSentAtMs,
});

export function reportReceivers(alert: AlertState | null | undefined): Receiver[] {
  const all = [...receiversOf(alert), ...(alert?.spared ?? [])];
  return model.reportReceivers(alert && read(alert)).map((report, i) => {
    const written = writeReport(report);
    const { knows, firstToldAtMs, toldAtMs, held } = written;
    return { ...(all[i] ?? written), knows, firstToldAtMs, toldAtMs, held };
  });
}

export function logOf(stored: Receiver) {
  const receiver = fromStoredReceiver(stored);
  return {
    status: receiver.state.status,
    eventId: stored.told,
    knownAs: receiver.knownAs,
    firstNotifiedAtMs: stored.firstToldAtMs,
    lastNotifiedAtMs: stored.toldAtMs,
    isAckNotified: isAckNotified(receiver),
    wasAckNotified: wasAckNotified(receiver),
    isMentioned: receiver.isMentioned,
    suppression: receiver.hold,
    isCovered: isDeduplicated(receiver),
    lastHold: receiver.lastHold,
  };
}

export const receiversOf = (alert: AlertState | null | undefined): readonly Receiver[] =>
  alert?.tracks ?? [];

export const listResponding = (alert: AlertState | null | undefined): Receiver[] =>
  receiversOf(alert).filter(({ isLimited }) => !isLimited);

export const withReceivers = (alert: AlertState, tracks: readonly Receiver[]): AlertState => ({
  ...alert,
  tracks,
});

export const findReceivers = (facts: AlertFacts, config: RoutingConfig): Receiver[] =>
  model.findReceivers(facts, config).map(toStoredReceiver);

export const listPages = (receiver: Receiver) => model.listPages(fromStoredReceiver(receiver));

export const reminderAt = (alert: AlertState, receiver: Receiver): number | null =>
  model.reminderAt(read(alert), fromStoredReceiver(receiver));

export const hasNextStep = (alert: AlertState, atMs: number): boolean =>
  model.hasNextStep(read(alert), atMs);

export const hasRead = (alert: AlertState, channel: string, config: RoutingConfig): boolean =>
  model.hasRead(read(alert), channel, config);

export const listRechecks = (state: RoutingState, atMs: number) =>
  model.listRechecks(readAlerts(state), atMs);

export const listDependencyQuestions = (state: RoutingState, config: RoutingConfig, atMs: number) =>
  model.listDependencyQuestions(readAlerts(state), config, atMs);

export const findSpares = (
  failed: readonly AlertFacts[],
  config: RoutingConfig,
  atMs: number,
  known: readonly AlertState[] = [],
) => model.findSpares(failed, config, atMs, known.map(read));

export const carryOver = (stored: AlertState, carried: CarriedAlert): AlertState =>
  write(model.carryOver(read(stored), readCarried(carried)));

export const carryInto = (opening: AlertChange, carried: CarriedAlert): AlertState =>
  write(model.carryInto(opening, readCarried(carried)));

export const announceIncident = (alert: AlertState, config: RoutingConfig): AlertState =>
  write(model.announceIncident(read(alert), config));

export const withStoredEvents = (alert: AlertState, stored: number): AlertState =>
  write(model.withStoredEvents(read(alert), stored));
