/** How a call or an SMS asks for an answer, and how Twilio brings it back. */
import { createHmac, timingSafeEqual } from 'node:crypto';
import type { Act } from '../channel.ts';
import { escapeHtml } from '../text.ts';

/** Keys that are not next to each other, so that a slip does nothing. A reply ends in the same digit. */
const KEYS: Readonly<Record<Act, string>> = { acknowledge: '4', escalate: '8' };
const ACTS = ['acknowledge', 'escalate'] as const;

export const readKey = (digits: string | null): Act | null =>
  ACTS.find((act) => KEYS[act] === digits) ?? null;

/** A phone may add a space or a full stop. */
export function readReply(text: string, code: string): Act | null {
  const [, digits = ''] = /^\D*(\d+)\D*$/.exec(text) ?? [];
  return digits.startsWith(code) ? readKey(digits.slice(code.length)) : null;
}

export const writeReplyPrompt = (code: string): string =>
  `Reply ${ACTS.map((act) => `${code}${KEYS[act]} to ${act}`).join(', ')}`;

export const writeTestPrompt = (code: string): string =>
  `Reply ${code}${KEYS.acknowledge} to test that replies arrive`;

/** TwiML. Spoken twice: someone just woken misses the beginning. */
export function writeKeyPrompt(words: string, url: string): string {
  const prompt = `Press ${ACTS.map((act) => `${KEYS[act]} to ${act}`).join(', or ')}.`;
  const say = `<Say loop="2">${escapeHtml(words)} ${prompt}</Say>`;
  return `<Response><Gather action="${escapeHtml(url)}" method="POST" numDigits="1" timeout="10">${say}</Gather></Response>`;
}

/** TwiML, after which the call ends. */
export const writeLastWords = (words: string, times = 1): string =>
  `<Response><Say loop="${times}">${escapeHtml(words)}</Say></Response>`;

/** https://www.twilio.com/docs/usage/webhooks/webhooks-security */
export function isSignedByTwilio(
  authToken: string,
  { url, form, signature }: { url: string; form: URLSearchParams; signature: string },
): boolean {
  const fields = [...new Set(form.keys())]
    .toSorted()
    .flatMap((name) => [...new Set(form.getAll(name))].toSorted().map((value) => name + value))
    .join('');
  // Twilio signs the address with its port or without, depending on the product and the scheme.
  const { protocol, hostname, port, pathname, search } = new URL(url);
  const given = Buffer.from(signature);
  return ['', `:${port || (protocol === 'https:' ? '443' : '80')}`].some((written) => {
    const signed = `${protocol}//${hostname}${written}${pathname}${search}${fields}`;
    const expected = Buffer.from(createHmac('sha1', authToken).update(signed).digest('base64'));
    return expected.length === given.length && timingSafeEqual(expected, given);
  });
}
