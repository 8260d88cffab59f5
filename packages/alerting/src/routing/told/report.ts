/** An alert's receivers as people read them. */
import { receiversOf, type AlertState } from '../model/alert.ts';
import { firstNotifiedAt, isDeduplicated, NOT_NOTIFIED, type Receiver } from '../model/receiver.ts';

export type ReceiverReport = Receiver & {
  /** When its first message was really sent. */
  readonly firstSentAtMs: number | null;
};

/**
 * The router logs a deduplicated page as sent, to time what follows it, and does not route a spare to its pagers. Both
 * are held pages here.
 */
export function reportReceivers(alert: AlertState | null | undefined): ReceiverReport[] {
  const routed = receiversOf(alert).map((receiver): ReceiverReport => {
    const { hold, lastHold } = receiver;
    if (!isDeduplicated(receiver))
      return { ...receiver, firstSentAtMs: lastHold?.endedAtMs ?? firstNotifiedAt(receiver) };
    return {
      ...receiver,
      state: NOT_NOTIFIED.state,
      hold: hold ?? lastHold ?? BY_GROUP,
      firstSentAtMs: null,
    };
  });
  return [...routed, ...(alert?.spared ?? []).map((one) => ({ ...one, firstSentAtMs: null }))];
}

/** Earlier releases did not store which member paged. */
const BY_GROUP = {
  kind: 'inhibition',
  why: 'it is covered by the page for its incident group',
  by: null,
  untilMs: null,
} as const;
