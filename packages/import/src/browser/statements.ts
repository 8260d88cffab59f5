/** The statements of a Playwright script, one a line, with its constants and its `beforeEach` written out. */
import type { AddNote } from '../notes.ts';

export const STRING = String.raw`'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"|\x60[^\x60\\$]*\x60`;

interface Statement {
  readonly text: string;
  readonly line: number;
}

const CONSTANT = /^const (\w+)(?:: \w+)? = (?:await )?(?:process\.env\.(\w+) (?:\|\||\?\?) )?(.*)$/;
const VALUE = new RegExp(String.raw`^(?:${STRING}|process\.env\.\w+!?)$`);
const LOCATOR = new RegExp(
  String.raw`^page(?:\.(?:getBy\w+|locator|frameLocator|filter|first|nth)\((?:${STRING}|[^()'"\x60])*\))+$`,
);
const WORD = new RegExp(String.raw`${STRING}|(?<![.\w/])\w+\b(?![:(/])`, 'g');
const MAX_VALUE_CHARS = 2_048;
const MAX_STATEMENTS = 5_000;

export function listStatements(script: string, note: AddNote): Statement[] {
  const constants = new Map<string, string>();
  const expand = (text: string): string =>
    text.replace(WORD, (word) => constants.get(word) ?? word);
  const lines = script
    .replace(/^[^\S\r\n]*\/\*[^]*?(?:\*\/|(?![^]))/gm, (comment) => comment.replace(/[^\n]/g, ''))
    .split('\n');
  const statements = lines.flatMap((written, i) => {
    const text = written.trim().replace(/^\/\/.*|;$/, '');
    const [, name = '', variable, source = ''] = CONSTANT.exec(text) ?? [];
    const value = expand(source);
    if (value.length > MAX_VALUE_CHARS || !(VALUE.test(value) || LOCATOR.test(value)))
      return { text: expand(text), line: i + 1 };
    if (variable !== undefined)
      note(`takes the default of ${variable} from line ${i + 1} of its script`);
    constants.set(name, value);
    return [];
  });
  return repeatHook(statements);
}

/** A hook that is not written out stays, and is not a plain step. */
function repeatHook(all: Statement[]): Statement[] {
  const isTest = ({ text }: Statement): boolean => text.startsWith('test(');
  const from = all.findIndex(({ text }) => /^test\.beforeEach\(.*\{$/.test(text));
  const to = all.findIndex(({ text }, i) => i > from && text === '})');
  const hook = all.slice(from + 1, to);
  const groups = all.filter(({ text }) => text.startsWith('test.describe('));
  if (
    from < 0 ||
    to < 0 ||
    groups.length > 1 ||
    hook.length * all.filter(isTest).length > MAX_STATEMENTS
  )
    return all;
  return all.toSpliced(from, to - from).flatMap((one) => (isTest(one) ? [one, ...hook] : one));
}
