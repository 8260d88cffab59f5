/** Reads a monitor's values from a response. Nothing here changes the vote: what cannot be read is missing. */
import { hash } from 'node:crypto';
import {
  identifySource,
  MAX_FIELDS,
  MAX_VALUE_CHARS,
  parseValueSource,
  writeFieldsFinding,
  writeValueFinding,
  type CheckDefinition,
  type Finding,
  type Measurement,
  type MonitorValue,
  type ValueSource,
} from '@trustmonitor/protocol';
import { withinTime } from '../engines.ts';
import { excerpt } from '../failure.ts';
import { challengeIn } from '../http/turned-away.ts';
import type { Attempt, ProbeContext, ReadValues } from '../probe.ts';
import type { Run } from '../run.ts';
import { withoutCredentials, withoutSecrets } from '../secrets.ts';
import { MAX_FINDINGS } from '../timing.ts';
import { isPage, listFields } from './list-fields.ts';
import { readsContent, readsMarkup, readSource, type Markup, type Read } from './read-source.ts';

const MAX_SAMPLE_CHARS = 60;
/** In one result. */
const MAX_MEASUREMENTS = 64;
/** As a measurement's value may be written. */
const PLAIN_NUMBER = /^-?(?:0|[1-9]\d{0,29})(?:\.\d{1,30})?$/;

/** Null if it throws. A later release may know more subjects, and an expression may take too long. */
function unlessFailing<T>(run: () => T): T | null {
  try {
    return run();
  } catch {
    return null;
  }
}

const parse = (from: string): ValueSource | null => unlessFailing(() => parseValueSource(from));

/** Whether a value's subject passes the test. */
export const hasSource = ({ from }: MonitorValue, test: (source: ValueSource) => boolean) => {
  const source = parse(from);
  return source !== null && test(source);
};

export const valuesNeedContent = ({ values = [], listsFields }: ProbeContext): boolean =>
  listsFields === true || values.some((value) => hasSource(value, readsContent));

/** A failed check still gives its numbers, because a limit on one may be why it failed. */
export async function readValues(
  run: Run,
  check: CheckDefinition,
  isUp: boolean,
): Promise<ReadValues> {
  const { values = [], listsFields = false } = run.context;
  // Also for a monitor that takes challenges for answers.
  if (challengeIn(run.answer, {}) !== null) return { measurements: [], findings: [] };
  const isMarkupRead =
    (listsFields && isPage(run)) || values.some((value) => hasSource(value, readsMarkup));
  const markup = isMarkupRead ? await loadMarkup(run) : null;
  const [measurements, findings]: [Measurement[], Finding[]] = [[], []];
  for (const value of values) {
    const read = readCleanly(value.from, run, markup);
    if (read === null) continue;
    const { name, from, changes } = value;
    // A version such as "1.10" is no number to chart.
    const isNumber = PLAIN_NUMBER.test(read.text) && (read.unit !== null || changes === undefined);
    if (isNumber) measurements.push({ name, value: read.text, unit: read.unit ?? '' });
    if (!isUp || (isNumber && changes === undefined)) continue;
    const digest = hash('sha256', read.text).slice(0, 16);
    const text = excerpt(read.text, MAX_VALUE_CHARS);
    findings.push(writeValueFinding({ name, source: identifySource(from), digest, text }));
  }
  const isBodyPrivate = check.type === 'http' && check.http.captureBody === 'none';
  if (listsFields && !isBodyPrivate) findings.push(describeFields(run, markup));
  return { measurements, findings };
}

async function loadMarkup({ document, finalUrl }: Run): Promise<Markup | null> {
  const html = await import('../html/page.ts').catch(() => null);
  const url = finalUrl ?? new URL('about:blank');
  return html && { page: new html.Page(document.text, url), wordsOf: html.wordsOf };
}

/** On one line, and without secrets. `unit` is null for a text. An empty text is missing, as on a half-loaded page. */
function readCleanly(from: string, run: Run, markup: Markup | null) {
  return unlessFailing(() => {
    const read: Read | null = readSource(parseValueSource(from), run, markup);
    if (read === null) return null;
    const [whole, unit] =
      typeof read === 'string' ? [read, null] : [inDigits(read.number), read.unit];
    const hidden = withoutSecrets(whole, run.sensitive);
    const text = withinTime('a value', () =>
      withoutCredentials(hidden).replace(/\s+/g, ' ').trim(),
    );
    return text === '' ? null : { text, unit };
  });
}

/** Without an exponent. */
function inDigits(number: number): string {
  const text = String(number);
  if (!text.includes('e')) return text;
  return number.toLocaleString('en-US', { useGrouping: false, maximumFractionDigits: 20 });
}

function describeFields(run: Run, markup: Markup | null): Finding {
  const fields = listFields(run).flatMap((from) => {
    const isEchoed = withoutSecrets(from, run.sensitive) !== from;
    const read = isEchoed ? null : readCleanly(from, run, markup);
    return read === null ? [] : { from, sample: excerpt(read.text, MAX_SAMPLE_CHARS) };
  });
  return writeFieldsFinding(fields.slice(0, MAX_FIELDS));
}

/** Puts the values into the attempt itself. Only for a one-off check, whose votes never become evidence. */
export function withValuesInVote(attempt: Attempt): Attempt {
  const { values, ...rest } = attempt;
  if (values === undefined) return attempt;
  const findings = [...values.findings, ...(rest.findings ?? [])].slice(0, MAX_FINDINGS);
  const measurements = [...(rest.measurements ?? []), ...values.measurements].slice(
    -MAX_MEASUREMENTS,
  );
  return {
    ...rest,
    ...(findings.length > 0 && { findings }),
    ...(measurements.length > 0 && { measurements }),
  };
}
