/**
 * Turns a format into one regular expression whose groups no client can move.
 *
 * The two ends of a line are fixed. So is a literal with a character that none of the fields between it and a
 * fixed literal can contain: a quote always, and a space after a number. A field between two fixed literals is
 * read. So are neighbours that only the server writes. Any other neighbours cannot be told apart, and are skipped.
 */
import { apacheTemplate } from './apache.ts';
import { nginxTemplate } from './nginx.ts';
import { APACHE_USER, CLIENT_WORD, PLAIN, TEXT, type Field, type Template } from './template.ts';

export interface LogFormat {
  readonly expression: RegExp;
  /** The group of each field that is read, by each of its names. */
  readonly groups: ReadonlyMap<string, number>;
  /** Why a field is skipped, and what to write instead, by each of its names. */
  readonly skipped: ReadonlyMap<string, string>;
  /** The expression up to each field and the text after it, to find where a line differs. */
  readonly prefixes: readonly { readonly written: string; readonly source: string }[];
}

/** Throws an error that says what to write instead. */
export function compileFormat(text: string): LogFormat {
  const template = parseFormat(text.trim());
  const { literals, fields } = template;
  const withoutAssumption = fixedLiterals(template, false);
  const ends = [...fixedLiterals(template, true)].toSorted((a, b) => a - b);
  const groups = new Map<string, number>();
  const skipped = new Map<string, string>();
  let source = `^${RegExp.escape(literals[0] ?? '')}`;
  let group = 0;
  const prefixes: LogFormat['prefixes'][number][] = [];
  for (const [index, to] of ends.slice(1).entries()) {
    const from = ends[index] ?? 0;
    const run = fields.slice(from, to);
    const clients = run.filter(({ shape }) => shape.writer === 'client');
    const isSkipped = run.length > 1 && clients.length > 0;
    if (isSkipped) {
      source += skipPattern(run) + RegExp.escape(literals[to] ?? '');
      prefixes.push({ written: run.map(({ written }) => written).join(', '), source });
    }
    for (const [offset, field] of run.entries()) {
      const [before = '', after = ''] = literals.slice(from + offset);
      const names = namesOf(field, before);
      if (isSkipped) {
        for (const name of names) skipped.set(name, whySkipped(field, clients));
        continue;
      }
      const isAlone = withoutAssumption.has(from) && withoutAssumption.has(to);
      source += `(${patternOf(field, after, isAlone)})${RegExp.escape(after)}`;
      prefixes.push({ written: field.written, source });
      group += 1;
      for (const name of names) if (!groups.has(name)) groups.set(name, group);
    }
  }
  for (const name of groups.keys()) skipped.delete(name);
  return { expression: new RegExp(`${source}$`, 's'), groups, skipped, prefixes };
}

function parseFormat(text: string): Template {
  const isNginx = /^\s*log_format\s/m.test(text) || /\$\{?status\b/i.test(text);
  if (!isNginx && !/%[<>]?s/.test(text)) {
    throw new Error(
      "it has no status: paste nginx's whole log_format with $status, or Apache's LogFormat with %>s",
    );
  }
  const template = isNginx ? nginxTemplate(text) : apacheTemplate(text);
  if (template.literals.some((literal) => /[\r\n]/.test(literal))) {
    throw new Error('it has a line break, and a request must be one line');
  }
  return template;
}

/** Their indexes. `trustsWords`: whether hosts and targets are taken to have no spaces. */
function fixedLiterals({ literals, fields }: Template, trustsWords: boolean): Set<number> {
  const chars = fields.map(
    ({ shape }) => (shape === CLIENT_WORD && !trustsWords ? TEXT : shape).chars,
  );
  const found = new Set([0, fields.length]);
  // A set's iterator also visits what is added meanwhile.
  for (const known of found) {
    for (const [index, literal] of literals.entries()) {
      const between = chars.slice(Math.min(known, index), Math.max(known, index));
      const isForeign = (char: string): boolean => !between.some((one) => one.test(char));
      if (Array.from(literal).some(isForeign)) found.add(index);
    }
  }
  return found;
}

function patternOf({ shape: own }: Field, after: string, isAlone: boolean): string {
  const shape = own === CLIENT_WORD && isAlone ? TEXT : own;
  // The same as text, and several times as fast.
  const upToQuote = String.raw`${PLAIN}*(?:\\.${PLAIN}*)*`;
  return shape === TEXT && after.startsWith('"') ? upToQuote : shape.pattern;
}

const skipPattern = (run: readonly Field[]): string =>
  run.some(({ shape }) => shape === APACHE_USER)
    ? `${TEXT.pattern}(?:""${TEXT.pattern})?`
    : TEXT.pattern;

/** Detected lines have these names, so a source's `match` goes on working when it gets a format. */
const DETECTED_NAMES: Readonly<Record<string, string>> = {
  http_referer: 'referer',
  http_user_agent: 'user_agent',
  server_name: 'host',
};

/** Also the `name=` or the JSON key before it. */
function namesOf({ name, written }: Field, before: string): string[] {
  const [, label, key] = /(?:(\w+)=|"([^"]+)"\s*:\s*)"?$/.exec(before) ?? [];
  const detected = Object.hasOwn(DETECTED_NAMES, name) ? DETECTED_NAMES[name] : undefined;
  return [name, written, label ?? key, detected].filter((one) => one !== undefined);
}

function whySkipped({ written }: Field, clients: readonly Field[]): string {
  const names = clients.map((field) => field.written).join(' and ');
  return `a client can change where ${written} begins or ends: put ${names} in double quotes, in the server's format and here`;
}
