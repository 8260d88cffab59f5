/**
 * The order of one channel's messages about the same thing.
 *
 * A message waits for the earlier ones, but not for long. One that keeps failing yields its turn after
 * each failure, and so does one whose confirmation is long in coming. A retry that hangs before it has sent
 * anything is ended for a later message. A first attempt never is, or a server that is always slow would get none.
 * A receiver that is down thus gets all of them in order once it is back. If the later one does arrive first, it
 * supersedes the earlier.
 */
import type { FailedDelivery } from '@trustmonitor/channels';
import { groupMessages } from '../../messages/message.ts';
import { buildStory, type Message } from '../../messages/story.ts';

/** A message that is not confirmed at this age makes its channel count as failing. */
export const OVERDUE_MS = 15_000;
/** How long one wait may hold back a later message. By then a receiver has dealt with what it was sent. */
export const YIELD_AFTER_MS = 30_000;
const LONGEST_YIELD_SECONDS = 30;

/** For how long a message yields after a failure. It ends before the retry, so that the two do not race. */
export function yieldSeconds(
  { retry, retryAfterSeconds }: FailedDelivery,
  ageMs: number,
  retryInSeconds: number,
): number {
  const isPutOff = (retryAfterSeconds ?? 0) > LONGEST_YIELD_SECONDS;
  if (retry === 'unconfirmed' || isPutOff) return retryInSeconds - 5;
  return ageMs < OVERDUE_MS ? 0 : Math.min(LONGEST_YIELD_SECONDS, retryInSeconds / 2);
}

/** Whether a new message about the same may bring the retry forward once it has yielded, which must outlast a `Retry-After`. */
export const canHurry = (
  { retry, retryAfterSeconds }: FailedDelivery,
  yieldsFor: number,
): boolean => retry !== 'unconfirmed' && (retryAfterSeconds ?? 0) <= yieldsFor;

/** What is still news after later messages with these keys have arrived; null if nothing is. */
export function dropSuperseded(message: Message, keys: ReadonlySet<string>): Message | null {
  if (keys.size === 0) return message;
  if (message.type === 'alerts.grouped') {
    const left = message.alerts.filter((one) => dropSuperseded(one, keys) !== null);
    return left.length === 0 ? null : groupMessages(left, Date.parse(message.at));
  }
  const story = buildStory(message);
  // A one-off message states nothing that a later one could take back.
  if (story.alert === 'pulse' || !story.keys.some((key) => keys.has(key))) return message;
  if (story.keys.every((key) => keys.has(key))) return null;
  if (message.type !== 'monitoring.failing' && message.type !== 'monitoring.recovered')
    return message;
  const isNews = (subject: string) => !keys.has(`${message.topic}/${subject}`);
  const outdated = message.subjects.filter((one) => !isNews(one)).join(', ');
  const summary = `${message.summary}. For ${outdated}, this is out of date`;
  return { ...message, subjects: message.subjects.filter(isNews), summary };
}
