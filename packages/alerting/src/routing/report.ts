/** An alert's receivers as people read them. */
import { logOf, receiversOf, withLog } from './receiver.ts';
import type { AlertState, Receiver } from './state.ts';

/**
 * The router logs a covered page as sent, to time what follows it, and does not route a spare to its pagers. Both
 * are held pages here.
 */
export function reportReceivers(alert: AlertState | null | undefined): Receiver[] {
  const routed = receiversOf(alert).map((receiver) => {
    const { isCovered, lastHold, suppression, firstNotifiedAtMs } = logOf(receiver);
    if (!isCovered)
      return withLog(receiver, { firstNotifiedAtMs: lastHold?.endedAtMs ?? firstNotifiedAtMs });
    return withLog(receiver, {
      status: 'pending',
      firstNotifiedAtMs: null,
      lastNotifiedAtMs: null,
      suppression: suppression ?? lastHold ?? BY_GROUP,
    });
  });
  return [...routed, ...(alert?.spared ?? [])];
}

/** Earlier releases did not store which member paged. */
const BY_GROUP = {
  kind: 'inhibition',
  why: 'it is covered by the page for its incident group',
  by: null,
  untilMs: null,
} as const;
