/** A text that the content has in another spelling than an assertion: with escapes, or in another letter case. */
import { decodeAssertion, type Assertion } from '@trustmonitor/protocol';
import { asTyped } from '../document.ts';
import type { Run } from '../run.ts';
import { withinTime } from '../time-limit.ts';

/** The search takes the product of both lengths at worst. */
const MAX_CHARS = 200;

/** For a `contains` that fails, or a `not contains` that holds. Null if there is nothing alike. */
export function describeNearMiss(signed: Assertion, { document, sensitive }: Run): string | null {
  const assertion = decodeAssertion(signed);
  if (assertion.subject !== 'body' && assertion.subject !== 'text') return null;
  if (assertion.op !== 'contains' && assertion.op !== 'not contains') return null;
  if (assertion.value.length > MAX_CHARS) return null;
  const isText = assertion.subject === 'text';
  const [content, value] = isText
    ? [document.words, asTyped(assertion.value)]
    : [document.text, assertion.value];
  // A secret in another spelling would not be redacted.
  if (content.includes(value) || sensitive.some((secret) => value.includes(secret))) return null;
  // Most pages have a single word such as "error" somewhere in another case.
  const flags = assertion.op === 'contains' || value.trim().includes(' ') ? 'iu' : 'u';
  const found = search(new RegExp(value.replace(/[^A-Za-z0-9]/gu, spellingsOf), flags), content);
  if (found === undefined) return null;
  const has = `it has ${JSON.stringify(found)}, which differs only by`;
  if (found.toLowerCase() === value.toLowerCase())
    return `${has} letter case: to ignore that, write \`matches "(?i)..."\``;
  return `${has} escapes: write ${/&#?\w+;/.test(found) && !isText ? '`text` in place of `body`' : 'it that way'}`;
}

/** A near miss is only a hint, so a search that takes too long finds none. */
function search(pattern: RegExp, content: string): string | undefined {
  try {
    return withinTime('a search', () => pattern.exec(content)?.[0]);
  } catch {
    return undefined;
  }
}

/** The character, a reference of HTML, or an escape of JSON. */
function spellingsOf(character: string): string {
  const hex = (character.codePointAt(0) ?? 0).toString(16);
  const slash = '"/'.includes(character) ? '\\\\?' : '';
  return `(?:&#?\\w{1,8};|\\\\u0{0,3}${hex}|${slash}\\u{${hex}})`;
}
