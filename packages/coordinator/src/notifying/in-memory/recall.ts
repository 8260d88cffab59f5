/**
 * A database that goes back forgets who was notified and who acknowledged, but people do not. So the last copy of the
 * router's state is handed over, as after a time in memory. The stored facts stay: see `routing/take-up.ts`.
 *
 *     the alert is still stored ---> it goes on from the copy
 *     its incident was lost -------> it is an outage without an incident, which the next one continues
 *
 * The outbox went back too, so a channel counts as notified only if its messages had left.
 */
import { FIRST_MEMORY_EVENT } from '@trustmonitor/alerting';
import {
  asUpToDate,
  lastNotifiedAt,
  receiversOf,
  withReceivers,
  type AlertState,
} from '@trustmonitor/alerting/routing';
import { parseTimestamp, UUID7_PATTERN } from '@trustmonitor/protocol';
import { newRoundId } from '../../core/rounds/round-id.ts';
import { SYSTEM } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectIncidents } from '../../platform/store/incidents.ts';
import { selectRoutingState } from '../../messages/alerts-table.ts';
import type { Carried } from '../../messages/carried-table.ts';
import { isIncident } from '../../messages/kinds/incident.ts';
import { selectAckTimes } from '../repair/repair-table.ts';
import type { SentPages } from '../repair/sent-pages.ts';
import type { Handover } from './hand-over.ts';
import type { Ack } from './news.ts';
import type { Snapshot } from './snapshot.ts';
import type { Unstored } from './unstored.ts';
import { readAck } from '../alerts/alert.ts';
import { findAlertId } from '../alerts/kinds.ts';

const INCIDENT_KEY = new RegExp(UUID7_PATTERN);
const NOTHING: Handover = {
  alerts: [],
  monitors: new Map(),
  groups: new Map(),
  messages: new Map(),
};

/** What the database has of the remembered alerts. */
interface Left {
  readonly alerts: ReadonlyMap<string, AlertState>;
  /** By incident. A lost one is missing. */
  readonly isOpen: ReadonlyMap<string, boolean>;
}

/** Call before the router starts. If it throws, it has changed nothing. */
export async function recallAlerts(db: Queryable, unstored: Unstored, sent: SentPages) {
  const snapshot = unstored.beforeRewind;
  if (snapshot === null) return;
  const later = [...unstored.handovers].flatMap(({ alerts }) => alerts);
  const copies = listCopies(snapshot, later, sent);
  const left = await readLeft(db, [...copies, ...later]);
  const ackTimes = await selectAckTimes(db, [...snapshot.state.alerts.keys()]);

  const acks = new Map(listAcks(snapshot).map((ack) => [ack.key, ack]));
  const current = copies.filter(({ state }) => !isOutdated(state, left));
  const fitted = [{ ...NOTHING, alerts: current }, ...unstored.handovers].map((one) => ({
    ...one,
    alerts: one.alerts.flatMap((carried) => fit(carried, left)),
  }));
  for (const { state, monitor } of fitted.flatMap(({ alerts }) => alerts)) {
    const { facts, openedAtMs, acknowledged, over } = state;
    const known = acks.get(facts.key);
    const hasEnded = over !== null || (acknowledged === null && known?.isRouted === true);
    const isLost = known !== undefined && known.atMs > (ackTimes.get(facts.key) ?? 0);
    const ack = unstored.acks.get(facts.key) ?? (isLost && !hasEnded ? known : undefined);
    if (ack === undefined) continue;
    const of: Ack['of'] = monitor === null ? ack.of : { kind: 'outage', monitor, openedAtMs };
    unstored.acks.set(facts.key, { ...ack, of });
  }
  unstored.handovers.clear();
  for (const one of fitted) unstored.handovers.add(one);
  unstored.beforeRewind = null;
}

/** Leaves out the alerts that went on in memory, and those that have recovered since the copy was read. */
function listCopies(
  { state, queued }: Snapshot,
  later: readonly Carried[],
  sent: SentPages,
): Carried[] {
  const newer = new Set([...later.map((one) => one.state.facts.key), ...sent.listRecovered()]);
  const unsent = [
    ...queued.filter(({ id, waiting }) => waiting !== null && !sent.isDelivered(id)),
    ...[...state.groups.values()].map(({ channel, pending }) => ({
      channel,
      keys: pending.flatMap(({ alert, step }) => (step === 'acknowledged' ? [] : alert)),
    })),
  ];
  // One page may stand for a whole incident group.
  const name = (channel: string, key: string): string =>
    `${channel} ${state.alerts.get(key)?.member?.group ?? key}`;
  const unreached = new Set(
    unsent.flatMap(({ channel, keys }) => keys.map((key) => name(channel, key))),
  );
  return [...state.alerts].flatMap(([key, alert]) => {
    if (newer.has(key) || alert.over !== null || alert.recoveredAtMs !== undefined) return [];
    const reached = receiversOf(alert).filter(({ channel }) => !unreached.has(name(channel, key)));
    return { state: withReceivers(alert, reached), knownAck: null, monitor: null };
  });
}

async function readLeft(db: Queryable, all: readonly Carried[]): Promise<Left> {
  const ids = all.map(({ state }) => state.facts.key).filter((key) => INCIDENT_KEY.test(key));
  const incidents = await selectIncidents(db, ids);
  return {
    alerts: (await selectRoutingState(db)).alerts,
    isOpen: new Map(incidents.map(({ id, resolvedAtMs }) => [id, resolvedAtMs === null])),
  };
}

/** Other kinds than incidents use their keys again, so the stored alert may be another one. */
function isOutdated({ facts: { kind, key }, openedAtMs }: AlertState, left: Left): boolean {
  if (kind === 'incident') return left.isOpen.get(key) === false;
  const stored = left.alerts.get(key);
  return stored?.over !== null || stored.openedAtMs !== openedAtMs;
}

function fit(carried: Carried, left: Left): Carried[] {
  if (carried.monitor !== null) return [carried];
  const state = withoutLostEvents(carried.state);
  const { key, kind, monitor } = state.facts;
  const stored = left.alerts.get(key);
  if (kind === 'incident' && monitor !== null && !left.isOpen.has(key))
    return state.over === null
      ? [{ state: asUpToDate(state), knownAck: null, monitor: monitor.id, isLost: true }]
      : [];
  return [{ state, knownAck: findEndedAck(state, stored), monitor: null }];
}

/** New events get the ids of the lost ones. */
function withoutLostEvents({ acknowledged, escalated, ...alert }: AlertState): AlertState {
  return {
    ...alert,
    acknowledged: acknowledged && { ...acknowledged, id: FIRST_MEMORY_EVENT },
    escalated: escalated && { ...escalated, news: 0 },
  };
}

/** The stored acknowledgement, if the copy is newer and no longer has it. */
function findEndedAck(copy: AlertState, stored: AlertState | undefined): number | null {
  const ack = stored?.acknowledged;
  if (!ack || copy.acknowledged !== null) return null;
  const isNewer = receiversOf(copy).some((one) => (lastNotifiedAt(one) ?? 0) >= ack.atMs);
  return isNewer ? ack.id : null;
}

/** Oldest first. */
function listAcks({ state, events, messages, conditions }: Snapshot) {
  const all = [
    ...[...state.alerts.values()].flatMap(({ facts, acknowledged }) =>
      // A flapping alert only follows the acknowledgement of its monitor's outage.
      acknowledged === null || facts.kind === 'flapping'
        ? []
        : { id: acknowledged.id, facts, isRouted: true },
    ),
    ...events.flatMap((one) => (one.step === 'acknowledged' ? { ...one, isRouted: false } : [])),
  ];
  return all.flatMap(({ id, facts: { key, ack }, isRouted }): (Ack & { isRouted: boolean })[] => {
    const message = messages.get(id);
    // The self-check's event has an empty message.
    const [acknowledged, alert] = [readAck(message), message && findAlertId(message)];
    if (!message || !acknowledged || !alert) return [];
    const { by, name = by, note, at } = acknowledged;
    const atMs = parseTimestamp(at);
    const of: Ack['of'] = { kind: isIncident(message) ? 'incident' : 'warning', id: alert };
    const [actor, untilMs] = [{ ...SYSTEM, name: by }, conditions.ackEndsMs.get(key) ?? null];
    const { isForGroup = false } = ack ?? state.alerts.get(key)?.acknowledged ?? {};
    return [
      {
        type: 'ack',
        id: newRoundId(atMs),
        key,
        of,
        actor,
        name,
        note,
        atMs,
        untilMs,
        isForGroup,
        isRouted,
      },
    ];
  });
}
