/** The one alert that stands for a flapping monitor's incidents. `holds/flapping.ts` decides when a monitor flaps. */
import {
  CALM,
  calmDown,
  findNotifiedVerdict,
  flappingFacts,
  flappingKey,
  noteChange,
  stableAt,
} from '../holds/flapping.ts';
import { suppressInQuietHours } from '../holds/suppression.ts';
import {
  listResponders,
  mapReceivers,
  type AlertState,
  type MonitorMemory,
} from '../model/alert.ts';
import type { AlertChange, AlertFacts } from '../model/facts.ts';
import type { ItemStep } from '../model/message.ts';
import {
  isAckNotified,
  isFiring,
  isListener,
  isUnrouted,
  resetReceiver,
  wasAckNotified,
  withNotified,
  type Receiver,
} from '../model/receiver.ts';
import { enqueue, readVerdict } from '../notifications/enqueue.ts';
import { notify } from '../notifications/notify.ts';
import { findReceivers } from '../receivers/find-receivers.ts';
import { newAlert } from '../receivers/settings.ts';
import { findIncident, isWatched, putAlert, type Turn } from '../turn-state.ts';

/** Records a change of an incident for flap detection. */
export function countChange(
  turn: Turn,
  { facts }: AlertState,
  event: AlertChange,
  known: AlertState | undefined,
): void {
  const { atMs, config, monitors } = turn;
  if (facts.kind !== 'incident' || facts.monitor === null) return;
  const { id } = facts.monitor;
  if (!isChange(event, known) || !isWatched(id, config)) return;
  const before = monitors.get(id) ?? CALM;
  const after = noteChange(before, { news: event.id, isTurn: opensOrResolves(event, known) }, atMs);
  monitors.set(id, after);
  if (before.flappingSinceMs === null && after.flappingSinceMs !== null)
    beginFlapping(turn, flappingFacts(facts, id), event.id);
}

function beginFlapping(turn: Turn, facts: AlertFacts, eventId: number): void {
  const { atMs, config, alerts } = turn;
  const known = alerts.get(facts.key);
  // If its end was not notified yet, receivers still take it for flapping, and need no new message.
  const receivers =
    known === undefined
      ? findReceivers(facts, config)
      : known.receivers.map((one) =>
          isFiring(one) ? withNotified(one, { eventId }) : resetReceiver(one),
        );
  putAlert(turn, { ...newAlert(facts, config, atMs), newest: eventId, receivers });
  notify(turn, facts.key);
}

/** Uses the message of the last incident: that of the first may have been pruned. */
export function endFlapping(turn: Turn, monitor: string, { lastTurn }: MonitorMemory): void {
  const alert = turn.alerts.get(flappingKey(monitor));
  if (alert === undefined) return;
  putAlert(turn, { ...alert, over: { id: lastTurn ?? alert.newest, atMs: turn.atMs } });
}

/** Ends the flapping of a monitor that has become calm, and forgets a monitor that has long been so. */
export function calmMonitor(turn: Turn, [monitor, memory]: [string, MonitorMemory]): void {
  const calmer = calmDown(memory, turn.atMs);
  if (calmer === null) turn.monitors.delete(monitor);
  else turn.monitors.set(monitor, calmer);
  const isCalm = calmer === null || calmer.flappingSinceMs === null;
  if (memory.flappingSinceMs !== null && isCalm) endFlapping(turn, monitor, memory);
}

/** Corrects the channels whose last message about a flapping monitor is no longer true. */
export function restateFlapping(turn: Turn, [monitor, memory]: [string, MonitorMemory]): void {
  const { atMs } = turn;
  const alert = turn.alerts.get(flappingKey(monitor));
  if (alert === undefined || atMs < (stableAt(memory) ?? Infinity)) return;
  const verdict = readVerdict(turn, monitor);
  for (const receiver of alert.receivers) {
    if (!isFiring(receiver) || (isUnrouted(receiver) && verdict !== 'up')) continue;
    if (findNotifiedVerdict(memory, receiver.channel) === verdict) continue;
    // A receiver must not go on believing in an outage, so "up" passes a silence, as a recovery does.
    if (verdict !== 'up' && turn.suppressAlert(alert, receiver) !== null) continue;
    if (suppressInQuietHours(receiver, alert.facts, atMs) === null)
      enqueueFlapping(turn, alert, receiver, 'updated');
  }
}

/** Receivers that were notified only of the flapping get no message about the incident, so they get its acknowledgement here. */
export function passOnAck(turn: Turn, incident: AlertState): void {
  const { kind, monitor } = incident.facts;
  if (kind !== 'incident' || monitor === null) return;
  const flapping = turn.alerts.get(flappingKey(monitor.id));
  if (flapping?.over !== null) return;
  const memory = turn.monitors.get(monitor.id) ?? CALM;
  for (const receiver of listResponders(flapping)) {
    if (!isFiring(receiver) || isUnrouted(receiver)) continue;
    if (findNotifiedVerdict(memory, receiver.channel) === 'up') continue;
    if (incident.receivers.some((one) => one.channel === receiver.channel && isFiring(one)))
      continue;
    enqueueFlapping(
      turn,
      { ...flapping, acknowledged: incident.acknowledged },
      receiver,
      'acknowledged',
    );
  }
}

/** The receiver holds the flapping as acknowledged if its incident is, and must ring for the next one. */
function enqueueFlapping(turn: Turn, alert: AlertState, receiver: Receiver, step: ItemStep): void {
  const incident = findIncident(turn, alert.facts);
  const [isTaken, wasTaken] = [Boolean(incident?.acknowledged), wasAckNotified(receiver)];
  enqueue(turn, alert, receiver, step, {
    isPagedAgain: wasTaken && incident?.acknowledged === null,
  });
  const stored = turn.alerts.get(alert.facts.key);
  if (
    stored === undefined ||
    isTaken === wasTaken ||
    isListener(receiver) ||
    isAckNotified(receiver)
  )
    return;
  const told = withNotified(receiver, { ack: isTaken ? 'earlier' : 'none' });
  putAlert(
    turn,
    mapReceivers(stored, (one) => (one === receiver ? told : one)),
  );
}

function opensOrResolves({ step }: AlertChange, known: AlertState | undefined): boolean {
  // A recovery that was seen in memory has been counted there.
  if (step === 'resolved') return known?.over === null && known.recoveredAtMs === undefined;
  return known?.over !== null;
}

/** The event opens or resolves an incident, or changes its verdict. */
function isChange(event: AlertChange, known: AlertState | undefined): boolean {
  return (
    opensOrResolves(event, known) ||
    (event.step === 'updated' && event.facts.verdict !== known?.facts.verdict)
  );
}
