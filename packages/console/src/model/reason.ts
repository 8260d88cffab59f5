/** Short failure reasons for lists. */
import { describeHttpStatus } from '@trustmonitor/protocol';
import { capitalised, withLocalTimes } from './words.ts';

/**
 * Shortens an incident's reason: `an unexpected 5xx status (expected status < 400, but the status was
 * 500)` is `HTTP 500 Internal Server Error`, and `the connection was refused` is `Connection was
 * refused`.
 */
export function shortReason(reason: string): string {
  const status = /\bthe status was (\d{3})\b/.exec(reason)?.[1];
  if (status !== undefined) return describeHttpStatus(Number(status));
  const [words = ''] = reason.split(' (');
  return capitalised(withLocalTimes(words).replace(/^(?:the|an?) /, ''));
}
