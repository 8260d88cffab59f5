/**
 * The syntax of `server.env`: that of `EnvironmentFile=` in systemd.exec(5). It is not a shell's:
 * `&`, `$`, `#` and spaces in a value are text. Pure.
 */
import { quoted } from '../quoted.ts';

const SINGLE_QUOTED = String.raw`'[^']*(?:'|$)`;
const DOUBLE_QUOTED = String.raw`"(?:[^"\\]|\\[^]?)*(?:"|$)`;
/** Quotes are special only at the start of a value, or after another quoted part. */
const QUOTED_PARTS = String.raw`(?:[ \t]*(?:${SINGLE_QUOTED}|${DOUBLE_QUOTED}))*`;
const BARE_PART = String.raw`(?:[^\\\n]|\\[^]?)*`;
const STATEMENT = new RegExp(
  String.raw`[#;][^\n]*|([^ \t\n][^=\n]*)(?:=(${QUOTED_PARTS})[ \t]*(${BARE_PART}))?`,
  'g',
);
const NAME = /^[A-Za-z_]\w*$/;

export interface EnvFile {
  /** The last assignment of a name counts. */
  readonly values: Map<string, string>;
  /** The numbers of the lines that are neither comments nor assignments. */
  readonly ignoredLines: number[];
}

/** `text` has LF line endings. */
export function parseEnvFile(text: string): EnvFile {
  const file: EnvFile = { values: new Map(), ignoredLines: [] };
  for (const { 1: key, 2: parts, 3: bare = '', index } of text.matchAll(STATEMENT)) {
    if (key === undefined) continue;
    const name = key.trimEnd();
    if (parts !== undefined && NAME.test(name)) file.values.set(name, unquote(parts, bare));
    else file.ignoredLines.push(text.slice(0, index).split('\n').length);
  }
  return file;
}

function unquote(parts: string, bare: string): string {
  const inQuotes = [...parts.matchAll(/'([^']*)'?|"((?:[^"\\]|\\[^]?)*)"?/g)].map(
    ([, single, double = '']) => single ?? double.replaceAll(/\\(["$\\`])|\\(?:\n|$)/g, '$1'),
  );
  return inQuotes.join('') + bare.replaceAll(/\\([^\n])|\\(?:\n|$)|[ \t]+$/g, '$1');
}

/** Sets values, or removes those that are null. Comments and other lines stay as they are. */
export function withValues(text: string, changes: Readonly<Record<string, string | null>>): string {
  const line = (name: string): string => {
    const value = changes[name] ?? null;
    return value === null ? '' : `${name}=${quoted(value)}`;
  };
  const { values } = parseEnvFile(text);
  const changed = text.replaceAll(STATEMENT, (statement, key: string | undefined) => {
    const name = key?.trimEnd() ?? '';
    return Object.hasOwn(changes, name) ? line(name) : statement;
  });
  const added = Object.keys(changes).filter((name) => !values.has(name) && changes[name] !== null);
  return added.length === 0 ? changed : `${[changed.trimEnd(), ...added.map(line)].join('\n')}\n`;
}

/** Turns `export NAME=value` into an assignment, and empties a line that only exports names. */
export const withoutExport = (text: string): string =>
  text.replaceAll(STATEMENT, (statement) =>
    statement.replace(/^export[ \t]+(?:(?=\w+=)|[\w \t]+$)/, ''),
  );
