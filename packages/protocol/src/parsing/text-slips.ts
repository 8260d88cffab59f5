/** Finds invisible mistakes and reports them as the cause, where a parser would report a symptom. */
import { TrustMonitorError } from '../errors.ts';

/** For a character class. */
export const ODD_SPACES = '\\u00a0\\u1680\\u2000-\\u200a\\u202f\\u205f\\u3000';
const MISTAKEN_SPACE = new RegExp(`^[ \\t]*(?:- *)*(?:[\\w.-]+:)?[${ODD_SPACES}]`);

export const NO_BREAK_CAUSE =
  'a no-break space, probably copied from a web page or chat; replace it with a plain space';
const TAB = 'not valid YAML: Tabs are not allowed as indentation';
const FENCE = 'a code fence (```) is not part of the file; delete this line';

/** The likely cause of a YAML error in this line; null if the parser's message is enough. */
export function causeIn(line: string): string | null {
  if (/^\s*```/.test(line)) return FENCE;
  if (MISTAKEN_SPACE.test(line)) return NO_BREAK_CAUSE;
  if (/^ *\t/.test(line)) return TAB;
  if (/^\s*(?:- +)?[\w.-]+\uff1a/.test(line))
    return 'the colon is a wide one (\uff1a); write ": " after the key';
  return null;
}

/** The first such line of a YAML or JSON text, from 1. */
export function firstSlipIn(text: string): { readonly line: number; readonly what: string } | null {
  // JSON may be indented with tabs.
  const lines = (/^\s*[[{]/.test(text) ? text.replaceAll('\t', ' ') : text).split('\n');
  for (const [index, line] of lines.entries()) {
    const what = causeIn(line);
    if (what !== null) return { line: index + 1, what };
  }
  return null;
}

/** Throws `input.malformed` with the line if `parse` fails on a text with such a slip. */
export function parseNamingSlips(text: string, parse: (text: string) => unknown): unknown {
  try {
    return parse(text);
  } catch (cause) {
    const slip = firstSlipIn(text);
    if (slip === null) throw cause;
    throw new TrustMonitorError('input.malformed', `line ${slip.line}: ${slip.what}`, { cause });
  }
}
