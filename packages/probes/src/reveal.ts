/** Inserts secrets into requests. */
import type { Secrets, SentHeaders, SentText } from '@trustmonitor/protocol';
import { ProbeFailure } from './failure.ts';

/** The text to send. A missing secret is an internal error, not the target's. */
export function reveal(text: SentText, secrets: Secrets): string {
  if (typeof text === 'string') return text;
  const value = Object.hasOwn(secrets, text.secretRef) ? secrets[text.secretRef] : undefined;
  if (value === undefined) {
    throw new ProbeFailure('internal_error', `the job has no value for secret ${text.secretRef}`);
  }
  return value;
}

/** The headers to send. Secret ones are omitted for a `foreign` origin. */
export function revealHeaders(
  headers: SentHeaders,
  secrets: Secrets,
  foreign = false,
): [name: string, value: string][] {
  return Object.entries(headers)
    .filter(([, value]) => !foreign || typeof value === 'string')
    .map(([name, text]) => {
      const value = reveal(text, secrets);
      // eslint-disable-next-line no-control-regex -- a value must not end its line (RFC 9110 5.5)
      if (/[\u0000-\u0008\u000a-\u001f\u007f]/.test(value)) {
        throw new ProbeFailure('internal_error', `header ${name} has a control character`);
      }
      return [name, value];
    });
}
