/** The server's refusals, with their fields as the forms name them. */
import { fieldWords, isOutdated, type Problem } from '@trustmonitor/protocol';
import { asFields, namesIn } from './fields.ts';

/** A personal channel is sent under `channel`, which its form does not show. */
const pointerWords = (pointer: string): string =>
  pointer.startsWith('/')
    ? fieldWords(pointer.replace(/^\/(?:channel\/)?/, '').replaceAll('/', '.'))
    : pointer;

const POINTER = /(?<![^\s(])\/[A-Za-z][^\s:,;)]*(?<!\.)/g;

/**
 * A refusal with its fields by name. A path that the refusal does not list is a field if it begins with a key of
 * what was `sent`, unless the user wrote it.
 */
export function refusalWords(
  { code = '', detail = '', hint = '', errors = [] }: Partial<Problem>,
  sent?: unknown,
) {
  if (isOutdated(code, errors)) {
    const message = 'Someone has changed or deleted this since you opened it.';
    return { message, hint: 'Nothing was saved. Reload the page.', faults: [] };
  }
  const isField = (path: string): boolean =>
    errors.some(({ pointer }) => pointer === path) ||
    (Object.hasOwn(asFields(sent), namesIn(path)[0] ?? '') && !JSON.stringify(sent).includes(path));
  const reword = (text: string): string =>
    forPeople(text.replace(/^(?:body|params|querystring) is not valid: (?:\/ )?/, '')).replace(
      POINTER,
      (path) => (isField(path) ? pointerWords(path) : path),
    );
  const faults = errors.map(({ pointer, detail: text }) => ({
    pointer,
    detail: reword(text.startsWith(`${pointer} `) ? text.slice(pointer.length + 1) : text),
  }));
  return { message: reword(detail), hint: reword(hint), faults };
}

/** The faults that a refusal's message does not include, each once. */
export function listOtherFaults(message: string, faults: Problem['errors']): string[] {
  const lines = faults
    .filter(({ detail }) => detail !== message)
    .map(({ pointer, detail }) => `${pointerWords(pointer)} ${detail}`.trim());
  return [...new Set(lines)].filter((line) => !message.includes(line));
}

const ROUTE = /\b(?:GET|PUT|POST|PATCH|DELETE) \/v1\b/;
const QUOTED = String.raw`"(?:[^"\\]|\\.)*"`;
const NO_ASSERTION = new RegExp(
  `(?:${QUOTED}: )?column 1: expected one of status, [^"]*found (${QUOTED})`,
  'g',
);

/** The server writes for programs too. This leaves out their routes, and the words that a parser knows. */
function forPeople(text: string): string {
  const plain = text
    .replace(NO_ASSERTION, '$1 is not an assertion. To look for this text, write: body contains $1')
    .replace(/ \([^()]*\)/g, (aside) => (ROUTE.test(aside) ? '' : aside));
  if (!ROUTE.test(plain)) return plain;
  const sentences = plain.split(/(?<=\.) /).flatMap((sentence) => {
    const at = sentence.search(ROUTE);
    if (at < 0) return sentence;
    const colon = sentence.lastIndexOf(':', at);
    return colon < 0 ? [] : `${sentence.slice(0, colon)}.`;
  });
  return sentences.join(' ');
}
