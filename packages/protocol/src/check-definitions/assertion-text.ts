/** Converts between the text of an assertion and the form that definitions hold. */
import { formatCheckAssertion, parseCheckAssertion } from '../assertions/assertion-grammar.ts';
import type { Assertion, CheckAssertion } from '../assertions/assertion.ts';
import { decodeAssertion, encodeAssertion } from './codec/index.ts';
import { isSame } from './written-fields.ts';

/** Parses one assertion. `where` is the JSON pointer of the text. Throws `assertion.invalid`. */
export const parseAssertion = (text: string, where?: string): Assertion =>
  encodeAssertion(parseCheckAssertion(text, where));

/** Writes an assertion as the text that `parseAssertion` reads back. */
export const formatAssertion = (assertion: CheckAssertion): string =>
  formatCheckAssertion(decodeAssertion(assertion));

/** The text form, if it round-trips. */
export function writtenAssertion(assertion: CheckAssertion): string | Assertion {
  const [text, signed] = [formatAssertion(assertion), encodeAssertion(assertion)];
  try {
    return isSame(parseAssertion(text, ''), signed) ? text : signed;
  } catch {
    return signed;
  }
}
