/** Evaluates a check's assertions. */
import {
  decodeAssertion,
  type Assertion,
  type CheckAssertion,
  type Failure,
  type FailureClass,
  formatAssertion,
} from '@trustmonitor/protocol';
import { excerpt, MAX_DETAIL, messageOf, statusClass } from '../failure.ts';
import type { Run } from '../run.ts';
import { quoteSafely, withoutSecrets } from '../secrets.ts';
import { hidesKeyExchange, inspect } from './evaluate-one.ts';
import { describeNearMiss } from './near-miss.ts';

const CONTENT_SUBJECTS: ReadonlySet<CheckAssertion['subject']> = new Set([
  'body',
  'text',
  'json',
  'jsonSchema',
]);
const MAX_REPORTED = 16;
const MAX_TEXT = 300;
const MAX_ACTUAL = 400;

/** Whether the body itself must be kept, not only its size and digest. */
export function needsContent(assertions: readonly Assertion[]): boolean {
  return assertions.map(decodeAssertion).some(({ subject }) => CONTENT_SUBJECTS.has(subject));
}

/** Whether the body must be read to its end. */
export function judgesContent(assertions: readonly Assertion[]): boolean {
  return (
    needsContent(assertions) ||
    assertions.some(({ subject }) => subject === 'size' || subject === 'sha256')
  );
}

/** The first failed assertion, or null. The observation lists all that failed. */
export function judge(
  assertions: readonly Assertion[],
  run: Run,
  skipped: readonly Assertion[] = [],
): Failure | null {
  let failure: Failure | null = null;
  for (const [index, assertion] of assertions.entries()) {
    const found = skipped.includes(assertion) ? null : describeFailure(assertion, run);
    if (found === null) continue;
    const { expected, actual, detail } = found;
    failure ??= {
      class: classOf(assertion, run.answer.status),
      attribution: 'target',
      detail: excerpt(detail, MAX_DETAIL),
    };
    if (run.seen.failedAssertions.length === MAX_REPORTED) break;
    run.seen.failedAssertions.push({
      index,
      expected: excerpt(expected, MAX_TEXT),
      actual: excerpt(actual, MAX_TEXT),
      where: excerpt(found.where, MAX_TEXT),
    });
  }
  return failure;
}

/** Adds a warning for each line that fails. They change neither the vote nor each other's result. */
export function judgeWarnLines(lines: readonly Assertion[], run: Run): void {
  const details = lines.flatMap((line) => {
    if (line.subject === 'tls.keyExchange' && hidesKeyExchange(run.answer)) return [];
    try {
      return describeFailure(line, run)?.detail ?? [];
    } catch (error) {
      return `expected ${formatAssertion(line)}, but it cannot be evaluated: ${messageOf(error)}`;
    }
  });
  for (const detail of details) run.warn('warn_failed', detail);
}

/** Null when the assertion holds. */
function describeFailure(assertion: Assertion, run: Run) {
  const found = inspect(assertion, run);
  const alike = describeNearMiss(assertion, run);
  if (found === null) {
    if (alike !== null)
      run.warn('text_differs', `${formatAssertion(assertion)} holds, but ${alike}`);
    return null;
  }
  const { where } = found;
  // The actual value is usually quoted as JSON, which escapes parts of a secret.
  const secrets = run.sensitive.flatMap((one) => [one, JSON.stringify(one).slice(1, -1)]);
  // Redact before truncating: a partial secret would not be recognised.
  const actual = isStoredText(assertion, found.actual, run)
    ? 'another value, which is not quoted'
    : excerpt(quoteSafely(found.actual, secrets), MAX_ACTUAL);
  const expected = withoutSecrets(formatAssertion(assertion), run.sensitive);
  const seen =
    alike === null ? `${excerpt(where, 100)} was ${actual}` : withoutSecrets(alike, secrets);
  const detail = `expected ${excerpt(expected, 160)}, but ${seen}`;
  return { expected, actual, where, detail };
}

/** Counts, measurements and truth values, and the words for no value, each perhaps with a hint. */
const FIGURE =
  /^(?:"?(?:-?\d{1,13}(?:\.\d+)?|true|false|t|f)"?|null|missing|empty)(?: \([^()]*\))?$/;

/** Nothing tells a password or a person's name in a database from its other texts. */
const isStoredText = (assertion: Assertion, actual: string, { answer }: Run): boolean =>
  answer.isFromDatabase && needsContent([assertion]) && !FIGURE.test(actual);

function classOf(assertion: Assertion, status: number | null): FailureClass {
  switch (assertion.subject) {
    case 'status':
      return statusClass(status ?? 0);
    case 'latency':
      return 'latency_exceeded';
    case 'cert.daysLeft':
      return 'cert_expiring';
    default:
      return 'assertion_failed';
  }
}
