/** What an event does: to its own alert, then to those around it, and then to the receivers. */
import { ackEndsAt, acknowledge } from '../escalation/acknowledgement.ts';
import { firstDelayMs } from '../escalation/clock.ts';
import type { Now } from '../holds/context.ts';
import { noteWorsening } from '../holds/dependencies.ts';
import { allowForFlapping } from '../holds/explained.ts';
import { findEnding } from '../holds/group-end.ts';
import { suppressInMaintenance } from '../holds/suppression.ts';
import { withReceivers, type AlertState } from '../model/alert.ts';
import type { AlertChange, AlertFacts } from '../model/facts.ts';
import { flappingKey } from '../model/kinds.ts';
import { asFiring, firstNotifiedAt } from '../model/receiver.ts';
import { notify } from '../notifications/notify.ts';
import { withSent } from '../receivers/notices.ts';
import { rerouted } from '../receivers/reroute.ts';
import { currentFacts, newAlert } from '../receivers/settings.ts';
import { putAlert, type Turn } from '../turn-state.ts';
import { followWarnings } from './continuation.ts';
import { joinEpisode, notifyOfEpisode } from './episode.ts';
import { countChange } from './flapping-alerts.ts';
import { noteRecovery } from './recoveries.ts';

export function applyEvent(turn: Turn, { facts, ...happened }: AlertChange): void {
  // A move ends an acknowledgement, also one that was still waiting to be routed.
  if (happened.step === 'acknowledged' && turn.moved.has(facts.key)) return;
  const current = currentFacts(facts, turn.config);
  const known = turn.alerts.get(facts.key);
  // Only the events of rounds have signs.
  const signs = known === undefined ? listSigns(turn, current) : (facts.signs ?? known.facts.signs);
  const passedAtMs = facts.passedAtMs ?? known?.facts.passedAtMs;
  const event = { ...happened, facts: allowForFlapping({ ...current, signs, passedAtMs }, turn) };
  const changed = known === undefined ? beginAlert(event, turn) : continueAlert(known, event, turn);
  if (changed === null) return;
  putAlert(turn, changed);
  const alert = followWarnings(turn, changed, event);
  turn.groups.note(alert, event);
  if (known !== undefined) noteRecovery(turn, known, alert);
  countChange(turn, alert, event, known);
  if (alert.facts.kind === 'incident')
    notifyOfEpisode(turn, flappingKey(alert.facts.monitor?.id ?? ''));
  notify(turn, alert.facts.key);
}

/** Dependents that fail together belong together, however long their dependency has been down. */
function listSigns(
  { causes }: Turn,
  { monitor, dependsOn, signs }: AlertFacts,
): AlertFacts['signs'] {
  const [place] = monitor === null ? [] : causes.listDown({ monitor, dependsOn });
  return place === undefined
    ? signs
    : [...(signs ?? []), { reason: 'dependency', place, failure: '' }];
}

/** Null if the event opens no alert. */
function beginAlert({ id, step, facts }: AlertChange, turn: Turn): AlertState | null {
  if (step === 'acknowledged') return null;
  const { atMs, config } = turn;
  const { kind, monitor } = facts;
  const routed = { ...newAlert(facts, config, atMs), newest: id };
  const receivers = withSent(routed.receivers, { id, facts }, atMs);
  const alert = withReceivers(routed, receivers);
  const isPlanned = kind === 'incident' && monitor && suppressInMaintenance({ monitor }, turn);
  if (step !== 'resolved')
    return joinEpisode(turn, isPlanned ? { ...alert, isPlanned: true } : alert);
  // A recovery without a stored alert comes from an earlier release, which kept no state. It notified the first
  // step, so those receivers get the recovery.
  const notified = receivers
    .filter((receiver) => firstDelayMs(receiver) === 0)
    .map((receiver) => asFiring(receiver, id, firstNotifiedAt(receiver)));
  return withReceivers({ ...alert, over: { id, atMs } }, notified);
}

function continueAlert(
  alert: AlertState,
  { id, step, facts }: AlertChange,
  { atMs, config }: Now,
): AlertState | null {
  switch (step) {
    case 'opened':
    case 'updated':
      if (alert.over !== null && step === 'updated') return null;
      return {
        ...rerouted(alert, facts, config, atMs),
        ...noteWorsening(alert.facts, facts, atMs),
        facts,
        newest: id,
        over: null,
      };
    case 'acknowledged':
      // Escalating and splitting end an acknowledgement, also one that was still waiting to be routed.
      if (alert.over !== null || id <= (alert.escalated?.news ?? -1)) return null;
      if (facts.ack?.isForGroup === true && id <= (alert.splitAfter ?? -1)) return null;
      if (alert.acknowledged?.carriedFrom !== undefined)
        return { ...alert, acknowledged: { ...alert.acknowledged, id, carriedFrom: undefined } };
      // A second acknowledgement changes nothing unless it expires, so only then is it notified.
      if (alert.acknowledged !== null && ackEndsAt(alert, config) === null) return alert;
      return acknowledge(alert, { id, step, facts }, config, atMs);
    case 'resolved':
      return { ...alert, over: alert.over ?? { id, atMs, ...findEnding(facts, config) } };
  }
}
