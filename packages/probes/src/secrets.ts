/** Redacts secrets from reports. */
import { secretPartsOf, withoutCredentials, type Secrets } from '@trustmonitor/protocol';
import { encodeHtml } from './encode-html.ts';
import type { Attempt } from './probe.ts';

/** Shorter values would match by chance. */
const MIN_REDACTED_CHARS = 4;
const REDACTED = '[secret]';

/** A request that is echoed in JSON, and quoted by an assertion, is JSON in JSON in JSON. */
const JSON_DEPTH = 3;

/** The forms in which text may be echoed: raw, and encoded for URLs, HTML and JSON. */
export function spellingsOf(text: string): string[] {
  const asField = new URLSearchParams({ '': text }).toString().slice(1);
  // Half a surrogate pair cannot be encoded, and is sent as U+FFFD.
  const asComponent = encodeURIComponent(Buffer.from(text).toString());
  const spellings = new Set([text, asComponent, asField, encodeHtml(text)]);
  let quoted = text;
  for (let depth = 0; depth < JSON_DEPTH; depth += 1) {
    quoted = JSON.stringify(quoted).slice(1, -1);
    spellings.add(quoted);
  }
  return [...spellings];
}

/** Base64 of a shorter text would match by chance. */
const MIN_ENCODED_BYTES = 6;

/** The characters that `text` gives in Base64 whatever surrounds it, at each of its three alignments. */
function base64Of(text: string): string[] {
  const bytes = Buffer.from(text);
  if (bytes.length < MIN_ENCODED_BYTES) return [];
  return [0, 1, 2].flatMap((before) => {
    const shifted = Buffer.concat([Buffer.alloc(before), bytes]);
    const [from, to] = [Math.ceil((before * 4) / 3), Math.floor((shifted.length * 4) / 3)];
    return [shifted.toString('base64'), shifted.toString('base64url')].map((encoded) =>
      encoded.slice(from, to),
    );
  });
}

/** All that a target may echo of the secrets: each, and each credential inside one, in every spelling. */
export function echoesOf(secrets: Secrets): string[] {
  const values = Object.values(secrets);
  if (values.length === 0) return values;
  const texts = values.flatMap((secret) => [secret, ...secretPartsOf(secret)]);
  return [...new Set(texts.flatMap((text) => [...spellingsOf(text), ...base64Of(text)]))];
}

export function withoutSecrets(text: string, values: readonly string[]): string {
  if (values.length === 0) return text;
  return values
    .filter((value) => value.length >= MIN_REDACTED_CHARS)
    .toSorted((a, b) => b.length - a.length)
    .reduce((rest, secret) => rest.replaceAll(secret, REDACTED), text);
}

/** A target may echo what it was sent: no text of an attempt may carry one of `values`. */
export function redacted(attempt: Attempt, values: readonly string[]): Attempt {
  if (values.every((value) => value.length < MIN_REDACTED_CHARS)) return attempt;
  const clean = (text: string): string => withoutSecrets(text, values);
  const cleaned = ({ failure }: Pick<Attempt, 'failure'>) => ({
    failure: failure && { ...failure, detail: clean(failure.detail) },
  });
  const { response, warnings, steps } = attempt;
  return {
    ...attempt,
    warnings: warnings.map(({ code, detail }) => ({ code, detail: clean(detail) })),
    ...cleaned(attempt),
    ...(steps === undefined ? {} : { steps: steps.map((step) => ({ ...step, ...cleaned(step) })) }),
    response: response && {
      ...response,
      headers: Object.fromEntries(
        Object.entries(response.headers).map(([name, value]) => [name, clean(value)]),
      ),
      redirects: response.redirects.map(clean),
      failedAssertions: response.failedAssertions.map((failed) => ({
        ...failed,
        actual: clean(failed.actual),
      })),
    },
  };
}

/** Reports quote far less. */
const MAX_QUOTED_CHARS = 8_192;

/** The start of a target's own words, without the monitor's secrets, and without credentials that it does not know. */
export const quoteSafely = (text: string, secrets: readonly string[]): string =>
  withoutCredentials(withoutSecrets(text, secrets).slice(0, MAX_QUOTED_CHARS));
