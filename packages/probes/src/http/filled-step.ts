/** Turns a journey step into an HTTP check, filling in the values saved by earlier steps. */
import {
  type Assertion,
  escapePointer,
  fillIn,
  type HttpCheck,
  type JourneyCheck,
  type JourneyStep,
  referencesTo,
  type Secrets,
  type SentText,
  soleReference,
} from '@trustmonitor/protocol';
import { ProbeFailure } from '../failure.ts';
import type { Page } from '../html/page.ts';
import { type Submission, submit } from '../html/submission.ts';
import type { Saved, SavedValues } from './saved-values.ts';
import { reveal } from '../reveal.ts';

export interface Filled {
  readonly check: HttpCheck;
  /** Texts containing saved values count as secrets: never sent to another host, never reported. */
  readonly secrets: Secrets;
}

interface Known {
  readonly saved: SavedValues;
  readonly secrets: Secrets;
  /** The URL of the latest response, which saved URLs are relative to. */
  readonly base: URL | null;
  /** The latest response, if the journey reads HTML. */
  readonly page: Page | null;
}

export function filledStep(
  step: JourneyStep,
  check: JourneyCheck,
  timeoutMs: number,
  known: Known,
): Filled {
  const secrets: Record<string, string> = { ...known.secrets };
  const text = (name: string): string => valueOf(name, known.saved).text;
  const filled = (name: string, value: string): SentText => {
    if (referencesTo(value).length === 0) return fillIn(value, text);
    secrets[name] = fillIn(value, text);
    return { secretRef: name };
  };
  const headers = Object.fromEntries(
    Object.entries(step.http.headers).map(([name, value]) => [
      name,
      typeof value === 'string' ? filled(`filled.headers.${name}`, value) : value,
    ]),
  );
  const { content, http } = step;
  let { body, method } = http;
  let url: string;
  if (typeof body === 'string') body = filled('filled.body', body);
  let made: string | null;
  if (step.submit === undefined) {
    if (content !== undefined) headers['content-type'] ??= CONTENT_TYPES[content.as];
    made = content === undefined ? null : serializeBody(content, known);
    url = urlOf(step, known);
  } else {
    const submission = submitForm(step.submit, content, known);
    ({ url, method, body: made } = submission);
    for (const [name, value] of Object.entries(submission.headers)) headers[name] ??= value;
  }
  if (made !== null) {
    secrets['filled.body'] = made;
    body = { secretRef: 'filled.body' };
  }
  requireOwnHost(step, check, url);
  return {
    check: {
      type: 'http',
      url,
      timeoutMs,
      assertions: [
        ...step.assertions.map((one) => filledAssertion(one, known.saved)),
        ...saveAssertions(step),
        ...(opensForm(step, check) ? [HAS_BODY] : []),
      ],
      degradedAfterMs: null,
      retries: check.retries,
      http: { ...http, method, headers, body },
    },
    secrets,
  };
}

const CONTENT_TYPES = { json: 'application/json', form: 'application/x-www-form-urlencoded' };

/** An assertion on the body makes the request keep it. */
const HAS_BODY: Assertion = { subject: 'body', op: 'matches', value: '(?s).' };

const opensForm = (step: JourneyStep, { journey: { steps } }: JourneyCheck): boolean =>
  steps[steps.indexOf(step) + 1]?.submit !== undefined;

function submitForm(selector: string, content: JourneyStep['content'], known: Known): Submission {
  const form = known.page?.form(selector) ?? null;
  if (form === null) {
    const detail = `expected a form or its button at ${selector}, but the page has none`;
    throw new ProbeFailure('assertion_failed', detail);
  }
  const typed = content?.as === 'form' ? filledFields(content.fields, known) : [];
  return submit(
    form,
    typed.map(([name, value]) => ({ name, value })),
  );
}

function filledFields(fields: Record<string, SentText>, known: Known): [string, string][] {
  const text = (name: string): string => valueOf(name, known.saved).text;
  return Object.entries(fields).map(([name, value]) => [
    name,
    typeof value === 'string' ? fillIn(value, text) : reveal(value, known.secrets),
  ]);
}

function valueOf(name: string, saved: SavedValues): Saved {
  const value = saved.get(name);
  if (value !== undefined) return value;
  throw new ProbeFailure(
    'assertion_failed',
    `\${${name}} has no value: the step that saves it failed`,
  );
}

/** A sole reference keeps its value's type, and no value can alter the surrounding structure. */
function serializeBody(content: NonNullable<JourneyStep['content']>, known: Known): string {
  const { saved, secrets } = known;
  const text = (name: string): string => valueOf(name, saved).text;
  if (content.as === 'form') {
    return new URLSearchParams(filledFields(content.fields, known)).toString();
  }
  const fill = (value: unknown, pointer: string): unknown => {
    const secret = content.secrets?.[pointer];
    if (secret !== undefined) return reveal(secret, secrets);
    if (typeof value === 'string') {
      const name = soleReference(value);
      return name === null ? fillIn(value, text) : valueOf(name, saved).value;
    }
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map((item, i) => fill(item, `${pointer}/${i}`));
    return Object.fromEntries(
      Object.entries(value).map(([key, member]) => [
        key,
        fill(member, `${pointer}/${escapePointer(key)}`),
      ]),
    );
  };
  return JSON.stringify(fill(JSON.parse(content.text), ''));
}

/**
 * A value at the start is a URL, and one right after the host is a path with its query. Anywhere
 * else it is escaped as a URL component.
 */
function urlOf({ url }: JourneyStep, { saved, base }: Known): string {
  return fillIn(url, (name, at) => {
    const { text } = valueOf(name, saved);
    if (at === 0) return absolute(name, text, base);
    const before = url.slice(0, at);
    if (/^https?:\/\/[^/?#]+\/$/.test(before) && text.startsWith('/')) return text.slice(1);
    const isPath = !before.includes('?');
    return text
      .split(/(%[0-9A-Fa-f]{2})/)
      .map((part, i) => (i % 2 === 1 ? part : encodeURIComponent(part)))
      .join('')
      .replaceAll('%2F', isPath ? '/' : '%2F');
  });
}

function absolute(name: string, text: string, base: URL | null): string {
  const url = URL.canParse(text, base?.href) ? new URL(text, base?.href) : null;
  if (url !== null && /^https?:$/.test(url.protocol)) return url.href;
  throw new ProbeFailure(
    'assertion_failed',
    `the value saved as \${${name}} is not an http or https URL`,
  );
}

/** A response that supplies the next URL must not choose who receives the monitor's secrets. */
function requireOwnHost(step: JourneyStep, { journey }: JourneyCheck, url: string): void {
  if (!step.url.startsWith('${') || !JSON.stringify(step).includes('"secretRef"')) return;
  const own = journey.steps.flatMap((one) => (one.url.startsWith('${') ? [] : [originOf(one.url)]));
  if (own.includes(originOf(url))) return;
  const source = step.submit === undefined ? 'the saved URL' : 'the form';
  throw new ProbeFailure(
    'blocked_target',
    `${source} leads to ${originOf(url)}, which may not get the secrets of this step`,
  );
}

const originOf = (url: string): string => {
  const origin = /^https?:\/\/[^/?#]+/.exec(url)?.[0] ?? '';
  return URL.canParse(origin) ? new URL(origin).origin : origin;
};

function filledAssertion(assertion: Assertion, saved: SavedValues): Assertion {
  if (!('value' in assertion) || typeof assertion.value !== 'string') return assertion;
  const name = soleReference(assertion.value);
  if (assertion.subject === 'json' && name !== null && /^[=!<>]/.test(assertion.op)) {
    const { value } = valueOf(name, saved);
    const literal = typeof value === 'number' && !Number.isSafeInteger(value);
    return { ...assertion, value: literal ? { decimal: String(value) } : value } as Assertion;
  }
  return {
    ...assertion,
    value: fillIn(assertion.value, (one) => valueOf(one, saved).text),
  } as Assertion;
}

/** Values to save must exist. They are checked as assertions, after the written ones. */
function saveAssertions({ save = {} }: JourneyStep): Assertion[] {
  return Object.values(save).flatMap((value): Assertion[] => {
    const { matches } = value;
    switch (value.from) {
      case 'json':
        return matches === undefined
          ? [{ subject: 'json', path: value.path, op: '!=', value: null }]
          : [{ subject: 'json', path: value.path, op: 'matches', value: matches }];
      case 'header':
        return matches === undefined
          ? [{ subject: 'header', name: value.name, op: 'exists' }]
          : [{ subject: 'header', name: value.name, op: 'matches', value: matches }];
      case 'body':
        return [{ subject: 'body', op: 'matches', value: matches ?? '(?s).' }];
      case 'css':
        return [HAS_BODY];
      case 'cookie':
        return [];
    }
  });
}
