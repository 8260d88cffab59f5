/**
 * Passes an open alert on to the next step of its escalation now. The later steps keep their distance
 * from that one, and an acknowledgement ends. The router's next turn sends the pages.
 */
import { escalationStart, listPages, skipToStep } from './escalation/clock.ts';
import { mapReceivers, type AlertState } from './model/alert.ts';
import type { RoutingConfig } from './model/config.ts';
import { withAckEnded, type Receiver } from './model/receiver.ts';
import { applySettings } from './receivers/settings.ts';

interface EscalateRequest {
  readonly atMs: number;
  /** The id of the alert's latest event, routed or not. */
  readonly news: number;
  /** The channel whose page this answers. A later step that does not page it is not passed over. */
  readonly channel?: string | undefined;
}

type Escalation =
  | {
      readonly outcome: 'escalated';
      readonly alert: AlertState;
      /** Those of the step, with the later ones of its people. */
      readonly channels: readonly string[];
    }
  | { readonly outcome: 'already_escalated' | 'last_step' };

export function escalate(
  stored: AlertState,
  { atMs, news, channel: asking }: EscalateRequest,
  config: RoutingConfig,
): Escalation {
  // Earlier releases stored receivers without their steps, so the settings are applied even if they are unchanged.
  const alert = applySettings(stored, config, atMs);
  const { steps, currentMs, next } = findPosition(alert, atMs);
  const isAsked = steps.some(({ stepMs, channel }) => stepMs === currentMs && channel === asking);
  if (asking !== undefined && currentMs > 0 && !isAsked) return { outcome: 'already_escalated' };
  if (next === undefined) return { outcome: 'last_step' };

  const { stepMs } = next;
  const unanswered = mapReceivers({ ...alert, acknowledged: null }, withAckEnded);
  const channels = steps.filter((one) => one.stepMs === stepMs).map(({ channel }) => channel);
  return { outcome: 'escalated', alert: skipToStep(unanswered, { atMs, stepMs, news }), channels };
}

export function hasNextStep(alert: AlertState, atMs: number): boolean {
  return alert.over === null && findPosition(alert, atMs).next !== undefined;
}

/** An acknowledgement stops the escalation, so steps count as reached only up to its time. */
function findPosition(alert: AlertState, atMs: number) {
  const steps = alert.receivers.flatMap((receiver) => listSteps(alert, receiver));
  const reached = steps.filter(({ dueMs }) => dueMs <= (alert.acknowledged?.atMs ?? atMs));
  const currentMs = reached.reduce((ms, { stepMs }) => Math.max(ms, stepMs), 0);
  const [next] = steps
    .filter(({ stepMs }) => stepMs > currentMs)
    .toSorted((a, b) => a.stepMs - b.stepMs);
  return { steps, currentMs, next };
}

function listSteps(alert: AlertState, receiver: Receiver) {
  const startMs = escalationStart(alert, receiver) ?? Infinity;
  const { channel } = receiver;
  return listPages(receiver).map(({ stepMs }) => ({ channel, stepMs, dueMs: startMs + stepMs }));
}
