/** When a monitor's outage is reported. `confirm.rounds` has no part in it: its checks are spread over `confirm.after`. */
import { formatSpan } from '../values/duration.ts';

/** How far back an edit is tried, if rounds are kept that long. */
export const REPLAYED_DAYS = 14;

/** For deciding, signing and sending. */
const DELIVERY_MS = 3_000;

export function describeTimeToPage(times: {
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly confirmAfterMs: number;
}): string {
  const { intervalMs, timeoutMs, confirmAfterMs } = times;
  const latest = formatSpan(intervalMs + timeoutMs + confirmAfterMs + DELIVERY_MS);
  return `An outage is reported ${formatSpan(confirmAfterMs)} to ${latest} after it begins.`;
}
