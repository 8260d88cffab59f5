/** How long a response asks its client to wait. */
import type { Observation } from './result.ts';

/** The longest pause between rounds: one answer must not stop the checks for a day. */
export const MAX_RETRY_AFTER_MS = 300_000;

/**
 * `Retry-After` (RFC 9110 section 10.2.3) in milliseconds, or 0 without a valid one. A date is
 * measured from the response's own `Date`, because the server's clock may differ from `nowMs`.
 */
export function retryAfterMs({ headers }: Pick<Observation, 'headers'>, nowMs: number): number {
  const value = headers['retry-after']?.trim() ?? '';
  if (/^\d+$/.test(value)) return Number(value) * 1_000;
  const at = httpDateMs(value);
  return at === null ? 0 : Math.max(0, at - (httpDateMs(headers['date'] ?? '') ?? nowMs));
}

/** Each of the three forms begins with the day's name. The oldest names no zone, and means GMT. */
function httpDateMs(text: string): number | null {
  if (!/^[A-Z][a-z]{2}/.test(text)) return null;
  const ms = Date.parse(text.endsWith('GMT') ? text : `${text} GMT`);
  return Number.isNaN(ms) ? null : ms;
}
