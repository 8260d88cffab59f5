/** Reads a monitor's values from a response. Nothing here changes the vote: what cannot be read is reported as a flaw. */
import { hash } from 'node:crypto';
import {
  identifySource,
  MAX_FIELDS,
  MAX_VALUE_CHARS,
  parseValueSource,
  readNumeral,
  writeFieldsFinding,
  writeFlawFinding,
  writeValueFinding,
  type CheckDefinition,
  type Finding,
  type Measurement,
  type MonitorValue,
  type ProbedValue,
  type ValueFlaw,
  type ValueSource,
  withoutCredentials,
} from '@trustmonitor/protocol';
import { withinTime } from '../engines.ts';
import { excerpt } from '../failure.ts';
import { challengeIn } from '../http/turned-away.ts';
import type { Attempt, ProbeContext, ReadValues } from '../probe.ts';
import type { Run } from '../run.ts';
import { withoutSecrets } from '../secrets.ts';
import { MAX_FINDINGS } from '../timing.ts';
import { isPage, listFields } from './list-fields.ts';
import { describeSurroundings } from './missing.ts';
import { isCutOff, readsContent, readsMarkup, readSource, type Markup } from './read-source.ts';

const MAX_SAMPLE_CHARS = 60;
const MAX_SEEN_CHARS = 120;
/** How much of a quoted text is redacted before it is cut. */
const MAX_REDACTED_CHARS = 100_000;
/** In one result. */
const MAX_MEASUREMENTS = 64;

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
  const isBodyPrivate = check.type === 'http' && check.http.captureBody === 'none';
  const all = values.map((value) => readValue(value, { run, markup, isBodyPrivate }));
  const findings = isUp ? all.flatMap((one) => one.findings) : [];
  if (listsFields && !isBodyPrivate) findings.push(describeFields(run, markup));
  return { measurements: all.flatMap((one) => one.measurements), findings };
}

interface Response {
  readonly run: Run;
  readonly markup: Markup | null;
  readonly isBodyPrivate: boolean;
}

function readValue(value: ProbedValue, response: Response): ReadValues {
  const { name, from, changes, decimal, isNumber } = value;
  const { run, markup } = response;
  const named = { name, source: identifySource(from) };
  const describe = (why: ValueFlaw['why'], seen: string): Finding =>
    writeFlawFinding({ ...named, why, seen: excerpt(seen, MAX_SEEN_CHARS) });
  const [measurements, findings]: [Measurement[], Finding[]] = [[], []];
  try {
    const source = parseValueSource(from);
    const read = readCleanly(source, run, markup);
    if (read === null)
      return { measurements, findings: [describe(...explainAbsence(source, response))] };
    // A watched version such as "1.10" is no number to chart.
    if (changes === undefined || isNumber || read.unit !== null) {
      const spelling = read.unit === null ? { decimal, isForPeople: isProse(source, run) } : {};
      const numeral = readNumeral(read.text, spelling);
      if (typeof numeral === 'string') findings.push(describe(numeral, read.text));
      else measurements.push({ name, value: numeral.digits, unit: read.unit ?? numeral.unit });
    }
    if (changes !== undefined || measurements.length === 0) {
      const digest = hash('sha256', read.text).slice(0, 16);
      const text = excerpt(read.text, MAX_VALUE_CHARS);
      findings.push(writeValueFinding({ ...named, digest, text }));
    }
    return { measurements, findings };
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    return { measurements: [], findings: [describe('failed', withoutSecrets(why, run.sensitive))] };
  }
}

/** Whether it is what a page shows to people. Attributes, headers and JSON are for programs. */
const isProse = (source: ValueSource, run: Run): boolean =>
  readsMarkup(source) ? source.attribute === undefined : source.word === 'body' && isPage(run);

function explainAbsence(
  source: ValueSource,
  { run, markup, isBodyPrivate }: Response,
): [why: ValueFlaw['why'], seen: string] {
  if (readsContent(source) && isCutOff(run)) return ['cut_off', ''];
  if (readsMarkup(source) && markup === null) return ['failed', 'the agent cannot read HTML'];
  const quote = (): string =>
    clean(describeSurroundings(source, run, markup).slice(0, MAX_REDACTED_CHARS), run);
  return ['missing', isBodyPrivate ? '' : (unlessFailing(quote) ?? '')];
}

async function loadMarkup({ document, finalUrl }: Run): Promise<Markup | null> {
  const html = await import('../html/page.ts').catch(() => null);
  const url = finalUrl ?? new URL('about:blank');
  return html && { page: new html.Page(document.text, url), wordsOf: html.wordsOf };
}

/** On one line, and without secrets. */
function clean(text: string, run: Run): string {
  const hidden = withoutSecrets(text, run.sensitive);
  return withinTime('a value', () => withoutCredentials(hidden).replace(/\s+/g, ' ').trim());
}

/** `unit` is null for a text. An empty text is missing, as on a half-loaded page. */
function readCleanly(source: ValueSource, run: Run, markup: Markup | null) {
  const read = readSource(source, run, markup);
  if (read === null) return null;
  const [whole, unit] =
    typeof read === 'string' ? [read, null] : [inDigits(read.number), read.unit];
  const text = clean(whole, run);
  return text === '' ? null : { text, unit };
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
    const read = isEchoed
      ? null
      : unlessFailing(() => readCleanly(parseValueSource(from), run, markup));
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
