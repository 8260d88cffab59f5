/** The subjects `url`, `text` and `number` are signed as headers that no server sends. */
import { COMPARISONS, type Assertion, type CheckAssertion } from '../../assertions/assertion.ts';
import type { CheckCommon } from '../common.ts';
import type { LayoutRow, SpellingRow } from './spelling.ts';

const HEADERS = {
  url: 'trustmonitor-final-url',
  text: 'trustmonitor-page-text',
  number: 'trustmonitor-number',
} as const;

const COMPARISON = /^(\S+) (\S+) (-?\d+(?:\.\d+)?)$/;

/** Leaves a decoded assertion as it is. */
export function decodeAssertion(assertion: CheckAssertion): CheckAssertion {
  if (assertion.subject !== 'header' || !('value' in assertion)) return assertion;
  const { name: header, op, value } = assertion;
  if (header === HEADERS.url) return { subject: 'url', op, value };
  if (header === HEADERS.text) return { subject: 'text', op, value };
  if (header !== HEADERS.number || op !== '==') return assertion;
  const [, name = '', written, digits = ''] = COMPARISON.exec(value) ?? [];
  const comparison = COMPARISONS.find((one) => one === written);
  return comparison === undefined ? assertion : { subject: 'number', name, op: comparison, digits };
}

export function encodeAssertion(assertion: CheckAssertion): Assertion {
  switch (assertion.subject) {
    case 'url':
    case 'text': {
      const { subject, op, value } = assertion;
      return { subject: 'header', name: HEADERS[subject], op, value };
    }
    case 'number': {
      const value = `${assertion.name} ${assertion.op} ${assertion.digits}`;
      return { subject: 'header', name: HEADERS.number, op: '==', value };
    }
    default:
      return assertion;
  }
}

/** A check or a step, with decoded assertions. */
export type WithAssertions<Signed> = Omit<Signed, 'assertions'> & { assertions: CheckAssertion[] };

/** The fields that every decoded check has. */
export type DecodedCommon = WithAssertions<CheckCommon>;

export const decodeAssertions = <Part extends { readonly assertions: readonly CheckAssertion[] }>(
  part: Part,
): WithAssertions<Part> => ({ ...part, assertions: part.assertions.map(decodeAssertion) });

export const encodeAssertions = <Part extends { readonly assertions: readonly CheckAssertion[] }>(
  part: Part,
): Omit<Part, 'assertions'> & { assertions: Assertion[] } => ({
  ...part,
  assertions: part.assertions.map(encodeAssertion),
});

export const ASSERTION_SPELLINGS: readonly SpellingRow[] = Object.entries(HEADERS).map(
  ([subject, value]) => ({
    field: 'assertions.name',
    value,
    means: ['subject', subject],
    appliesTo: (assertion) => decodeAssertion(assertion as Assertion).subject === subject,
  }),
);

export const ASSERTION_LAYOUTS: readonly LayoutRow[] = [
  {
    of: 'subject: number',
    field: 'assertions.value',
    holds: 'The comparison of a header with a number, such as `age < 300`. The `op` is `==`.',
  },
];
