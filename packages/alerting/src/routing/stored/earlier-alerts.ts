/** Fills in what releases before 0.10.0 did not store of an open alert. It runs once, before the router's first turn. */
import { mapReceivers, withReceivers, type Acknowledged, type AlertState } from '../model/alert.ts';
import { asFiring, lastNotifiedAt, NOT_NOTIFIED, type Receiver } from '../model/receiver.ts';
import { hadMessage } from '../told/told.ts';

/** Takes all open alerts, and returns those that have changed. */
export function completeEarlierAlerts(alerts: readonly AlertState[]): AlertState[] {
  const waves = Map.groupBy(alerts, ({ facts, member }) =>
    JSON.stringify(member ? [member.group, member.wave] : facts.key),
  );
  return [...waves.values()].flatMap((wave) => {
    const sentAtMs = findLastMessages(wave);
    return wave.flatMap((alert) => {
      const complete = withMentions(withNoticeReceivers(withAckSeverity(alert)), sentAtMs);
      return complete === alert ? [] : complete;
    });
  });
}

/** An acknowledgement that is still in force was given for the alert as it is now. */
function withAckSeverity(alert: AlertState): AlertState {
  const { acknowledged, facts } = alert;
  const stored: Partial<Acknowledged> | null = acknowledged;
  if (acknowledged === null || stored?.severity !== undefined) return alert;
  return { ...alert, acknowledged: { ...acknowledged, severity: facts.severity } };
}

/**
 * The router of 0.8.0 opened a notice without receivers, although its channels had it. The placeholders say only that,
 * and the next turn gives them their settings.
 */
function withNoticeReceivers(alert: AlertState): AlertState {
  const { notice } = alert.facts;
  if (alert.receivers.length > 0 || notice?.isSent !== true || notice.channels.length === 0)
    return alert;
  const receivers = notice.channels.map((channel) =>
    asFiring({ ...PLACEHOLDER, channel }, alert.newest, alert.openedAtMs),
  );
  return withReceivers({ ...alert, settings: '' }, receivers);
}

const PLACEHOLDER = {
  ...NOT_NOTIFIED,
  role: 'responder',
  group: JSON.stringify(['own']),
  groupWaitMs: 0,
  groupIntervalMs: 0,
  onResolve: true,
  afterMs: 0,
  remindEveryMs: null,
  quietHours: null,
} as const;

/** By channel. */
function findLastMessages(wave: readonly AlertState[]): Map<string, number> {
  const sentAtMs = new Map<string, number>();
  for (const one of wave.flatMap(({ receivers }) => receivers).filter(hadMessage))
    sentAtMs.set(one.channel, Math.max(lastNotifiedAt(one) ?? 0, sentAtMs.get(one.channel) ?? 0));
  return sentAtMs;
}

/** Each message counted the members of its group that had opened by then. */
function withMentions(alert: AlertState, sentAtMs: ReadonlyMap<string, number>): AlertState {
  const isUnknown = (one: Partial<Receiver>): boolean => one.isMentioned === undefined;
  if (!alert.receivers.some(isUnknown)) return alert;
  const wasCounted = ({ channel }: Receiver): boolean =>
    Boolean(alert.member) && alert.openedAtMs <= (sentAtMs.get(channel) ?? -1);
  return mapReceivers(alert, (one) =>
    isUnknown(one) ? { ...one, isMentioned: wasCounted(one) } : one,
  );
}
