/** The one alert that stands for a flapping monitor's incidents. `holds/flapping.ts` decides when a monitor flaps. */
import { restartClock } from '../escalation/clock.ts';
import {
  CALM,
  calmDown,
  findFlappingVerdict,
  findNotifiedVerdict,
  flappingFacts,
  noteChange,
  stableAt,
  withoutExcused,
} from '../holds/flapping.ts';
import { suppressInMaintenance, suppressInQuietHours } from '../holds/suppression.ts';
import type { AlertState, MonitorMemory } from '../model/alert.ts';
import type { AlertChange, AlertFacts } from '../model/facts.ts';
import { flappingKey } from '../model/kinds.ts';
import { isFiring, isUnrouted, resetReceiver, withNotified } from '../model/receiver.ts';
import { enqueue, readVerdict } from '../notifications/enqueue.ts';
import { isPager } from '../receivers/destinations.ts';
import { newAlert } from '../receivers/settings.ts';
import { isWatched, putAlert, type Turn } from '../turn-state.ts';

/** Records a change of an incident for flap detection. */
export function countChange(
  turn: Turn,
  { facts, isPlanned }: AlertState,
  event: AlertChange,
  known: AlertState | undefined,
): void {
  const { atMs, config, monitors } = turn;
  if (facts.kind !== 'incident' || facts.monitor === null) return;
  const { id } = facts.monitor;
  if (!isChange(event, known) || !isWatched(id, config)) return;
  const before = monitors.get(id) ?? CALM;
  const change = { news: event.id, isTurn: opensOrResolves(event, known), incident: facts.key };
  const isAnnounced = change.isTurn
    ? isPlanned
    : suppressInMaintenance({ monitor: facts.monitor }, turn);
  const after = isAnnounced ? { ...before, lastTurn: event.id } : noteChange(before, change, atMs);
  monitors.set(id, after);
  if (before.flappingSinceMs === null && after.flappingSinceMs !== null)
    beginFlapping(turn, flappingFacts(facts, id), event.id);
}

function beginFlapping(turn: Turn, facts: AlertFacts, eventId: number): void {
  const { atMs, config, alerts } = turn;
  const known = alerts.get(facts.key);
  const alert = { ...newAlert(facts, config, atMs), newest: eventId };
  // If its end was not notified yet, receivers still take it for flapping, and need no new message.
  const receivers = known?.receivers.map((one) =>
    isFiring(one) ? withNotified(one, { eventId }) : resetReceiver(one),
  );
  putAlert(turn, receivers ? restartClock({ ...alert, receivers }, atMs) : alert);
}

/** Takes back the changes of incidents that people have marked as false alarms or as planned. */
export function forgetExcused(turn: Turn, [monitor, memory]: [string, MonitorMemory]): void {
  const rest = withoutExcused(memory, turn.config.excused);
  turn.monitors.set(monitor, rest);
  if (rest.flappingSinceMs !== memory.flappingSinceMs) endFlapping(turn, monitor, memory);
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
    const told = [findNotifiedVerdict, findFlappingVerdict].map((find) =>
      find(memory, receiver.channel),
    );
    if (told.every((one) => one === verdict)) continue;
    // A receiver must not go on believing in an outage, so "up" passes a silence, as a recovery does.
    if (verdict !== 'up' && turn.suppressAlert(alert, receiver) !== null) continue;
    // Once somebody has answered, nobody is called.
    if (alert.acknowledged !== null && turn.config.channels.get(receiver.channel)?.isCall) continue;
    const closesIncident = verdict === 'up' && isPager(receiver, turn.config);
    if (closesIncident || suppressInQuietHours(receiver, alert.facts, atMs) === null)
      enqueue(turn, alert, receiver, 'updated');
  }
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
