/** A turn, step by step. The comment before each step says why it stands there. */
import { expireAck } from '../escalation/acknowledgement.ts';
import { followComposite, listInheritedAcks } from '../grouping/group-acks.ts';
import { endLapsedPeers } from '../grouping/lapsed-peers.ts';
import { withSight } from '../grouping/observed.ts';
import { takeBackRecoveries } from '../holds/group-end.ts';
import { withoutSpared } from '../holds/stages.ts';
import { isDone, type AlertState } from '../model/alert.ts';
import { describeBatch, summariseGroups } from '../notifications/group-news.ts';
import { notify } from '../notifications/notify.ts';
import { orderEnds } from '../notifications/order-ends.ts';
import { followPagers } from '../notifications/pager-keys.ts';
import { sendBatch } from '../notifications/send.ts';
import { withdrawPages } from '../notifications/withdraw.ts';
import { hasNewTeam, upToDate } from '../receivers/settings.ts';
import { putAlert, setAlert, wakeAt, type Turn } from '../turn-state.ts';
import { followWarning, indexWarning } from './continuation.ts';
import { notifyOfEpisode } from './episode.ts';
import { applyEvent } from './events.ts';
import { calmMonitor, forgetExcused, restateFlapping } from './flapping-alerts.ts';
import { recallMonitor } from './recoveries.ts';
import { setAlertTimers, setMonitorTimers } from './timers.ts';

interface Step {
  readonly name: string;
  /** Yields wherever the turn may pause. */
  readonly run: (turn: Turn) => Iterable<void>;
}

const ITEMS_PER_SLICE = 20;

/** A step applies one function to each item of a list. */
function step<T>(
  name: string,
  list: (turn: Turn) => Iterable<T>,
  apply: (turn: Turn, item: T) => void,
): Step {
  return {
    name,
    *run(turn) {
      let count = 0;
      for (const item of list(turn)) {
        apply(turn, item);
        if ((count += 1) % ITEMS_PER_SLICE === 0) yield;
      }
      yield;
    },
  };
}

const once = () => [null];
const eachEvent = ({ news }: Turn) => news;
const eachAlert = ({ alerts }: Turn) => alerts.values();
const eachMonitor = ({ monitors }: Turn) => monitors;
const eachBatch = ({ batches }: Turn) => batches;
const eachWave = ({ groups }: Turn) => groups.listWaves();
const eachWarning = ({ warnings }: Turn) => [...warnings.values()].flatMap((keys) => [...keys]);
const eachFlapping = ({ alerts }: Turn) =>
  [...alerts.keys()].filter((key) => alerts.get(key)?.facts.kind === 'flapping');
const eachOther = ({ alerts }: Turn) =>
  [...alerts.keys()].filter((key) => alerts.get(key)?.facts.kind !== 'flapping');

export const STEPS: readonly Step[] = [
  // A spare has other receivers, so this comes before any are found.
  step('find spares', once, (turn) => {
    turn.config = withoutSpared(turn.config, turn.alerts, turn);
  }),
  // Events and timers must meet the settings in force, not those of the alert's start.
  step('apply settings', eachAlert, refreshAlert),
  // Only the new settings show which member has left a channel.
  step('take back recoveries', eachWave, (turn, wave) =>
    setAll(turn, takeBackRecoveries(wave, turn.config)),
  ),
  // A dependent that opens in this turn must know which monitors have just recovered.
  step('recall monitors', eachMonitor, recallMonitor),
  // A false alarm must not make this turn's outage the third.
  step('forget false alarms', eachMonitor, forgetExcused),
  // An event must find a warning and its incident joined, also if an earlier release left them apart.
  step('continue warnings', eachWarning, followWarning),
  // Each event is notified before the next, so that a short incident still sends both notifications.
  step('apply events', eachEvent, applyEvent),
  // An event may have renewed the acknowledgement, so it expires only now.
  step('expire acknowledgements', eachAlert, (turn, alert) =>
    setAlert(turn, expireAck(alert, turn.config, turn.atMs)),
  ),
  // A change in this turn keeps its monitor flapping, so this follows the events.
  step('end flapping', eachMonitor, calmMonitor),
  // The composite's acknowledgement is final by now, and the next wave asks whether a member has it.
  step('follow composites', eachAlert, (turn, alert) =>
    setAlert(turn, followComposite(alert, turn.alerts, turn.config)),
  ),
  // A composite's members must be in its group before the end of the group's fault is judged.
  step('gather members', eachAlert, ({ groups }, alert) => groups.gather(alert)),
  // A member that outlasts its fault is owed a page in this turn.
  step('start next waves', once, ({ groups, atMs }) => groups.startNextWaves(atMs)),
  // So is a member whose peers have recovered while the fault goes on.
  step('end lapsed peers', eachWave, (turn, wave) => {
    const { alerts, timersMs } = endLapsedPeers(wave, turn);
    setAll(turn, alerts);
    for (const ms of timersMs) wakeAt(turn, ms, wave[0]);
  }),
  // Waves and acknowledgements are final, so this finds the members that a pager's incident no longer rings for.
  step('follow pagers', eachWave, followPagers),
  // An outage takes its clock from its monitor's flapping alert, so those go first.
  step('notify of flapping', eachFlapping, notifyOfEpisode),
  // All state is final, so this finds what time and ended holds have made due.
  step('notify', eachOther, notify),
  // A correction is owed only where the incident's own notification has not just made it.
  step('restate flapping', eachMonitor, restateFlapping),
  // Everything that is owed has been queued, and no group must be described by a page that is not sent.
  step('withdraw pages', eachBatch, withdrawPages),
  // A waiting message names the group as it is now, and a summary is owed only for the members that it leaves out.
  step('describe groups', eachBatch, describeBatch),
  // Every page is queued by now, so a summary repeats none.
  step('summarise groups', once, summariseGroups),
  // The last message of a group has counted its ended members, so they can go.
  step('forget ended alerts', eachEnded, (turn, alert) => {
    turn.alerts.delete(alert.facts.key);
    turn.ended.push(alert);
  }),
  // The pages that are left will be sent, so their recoveries must follow them.
  step('order recoveries', once, orderEnds),
  // Nothing more is queued, so each channel gets one message for the whole turn.
  step('send', eachBatch, sendBatch),
  // The store records these, and their events come in a later turn.
  step('inherit acknowledgements', once, inheritAcks),
  // Timers are read from the final state of the alerts.
  step('set timers', eachAlert, setAlertTimers),
  // Flapping ends, and its state becomes stable, without an event.
  step('set flapping timers', eachMonitor, setMonitorTimers),
];

function setAll(turn: Turn, alerts: readonly AlertState[]): void {
  for (const alert of alerts) setAlert(turn, alert);
}

function refreshAlert(turn: Turn, stored: AlertState): void {
  const { config, atMs } = turn;
  const alert = withSight(upToDate(stored, config, atMs), config, atMs);
  if (hasNewTeam(stored.facts, alert.facts)) turn.moved.add(alert.facts.key);
  putAlert(turn, alert);
  indexWarning(turn, alert);
}

/** A member is kept until its whole wave is done. */
function eachEnded({ alerts, groups }: Turn): AlertState[] {
  const kept = new Set(groups.listLastingWaves().flat());
  return [...alerts.values()].filter((alert) => isDone(alert) && !kept.has(alert));
}

function inheritAcks({ alerts, groups, config, atMs, inheritedAcks }: Turn): void {
  for (const wave of groups.listWaves())
    for (const one of listInheritedAcks(wave, config, atMs)) inheritedAcks.push(one);
  for (const [key, { acknowledged, over, facts }] of alerts)
    if (over === null && facts.kind !== 'flapping' && acknowledged?.carriedFrom)
      inheritedAcks.push({ key, from: acknowledged.carriedFrom });
}
