/** Evaluates a check's assertions. */
import {
  type Assertion,
  type Failure,
  type FailureClass,
  formatAssertion,
} from '@trustmonitor/protocol';
import { excerpt, MAX_DETAIL } from '../failure.ts';
import type { Run } from '../run.ts';
import { withoutSecrets } from '../secrets.ts';
import { type Finding, inspect } from './inspect.ts';

const MAX_REPORTED = 16;
const MAX_TEXT = 300;
const MAX_ACTUAL = 400;

/** The first failed assertion, or null. The observation lists all that failed. */
export function judge(assertions: readonly Assertion[], run: Run): Failure | null {
  let failure: Failure | null = null;
  for (const [index, assertion] of assertions.entries()) {
    const found = inspect(assertion, run);
    if (found === null) continue;
    // Redact before truncating: a partial secret would not be recognised.
    const actual = excerpt(withoutSecrets(found.actual, run.sensitive), MAX_ACTUAL);
    const finding = { ...found, actual };
    const expected = withoutSecrets(formatAssertion(assertion), run.sensitive);
    failure ??= failureOf(assertion, expected, finding, run);
    if (run.seen.failedAssertions.length === MAX_REPORTED) break;
    run.seen.failedAssertions.push({
      index,
      expected: excerpt(expected, MAX_TEXT),
      actual: excerpt(finding.actual, MAX_TEXT),
      where: excerpt(finding.where, MAX_TEXT),
    });
  }
  return failure;
}

function failureOf(
  assertion: Assertion,
  expected: string,
  { actual, where }: Finding,
  run: Run,
): Failure {
  return {
    class: classOf(assertion, run.answer.status),
    attribution: 'target',
    detail: excerpt(
      `expected ${excerpt(expected, 160)}, but ${excerpt(where, 100)} was ${actual}`,
      MAX_DETAIL,
    ),
  };
}

function classOf(assertion: Assertion, status: number | null): FailureClass {
  switch (assertion.subject) {
    case 'status':
      if (status !== null && status >= 500 && status <= 599) return 'server_error';
      if (status !== null && status >= 400 && status <= 499) return 'client_error';
      return 'status_unexpected';
    case 'latency':
      return 'latency_exceeded';
    case 'cert.daysLeft':
      return 'cert_expiring';
    default:
      return 'assertion_failed';
  }
}
