/** Apache's `LogFormat`: https://httpd.apache.org/docs/2.4/mod/mod_log_config.html#formats */
import {
  APACHE_USER,
  CLIENT_WORD,
  COMMON_TIME,
  NUMBER,
  TEXT,
  TOKEN,
  WORD,
  fixed,
  templateOf,
  type Field,
  type Shape,
  type Template,
} from './template.ts';

/** By letter, or by argument and letter. */
const FIELDS: ReadonlyMap<string, readonly [name: string, shape: Shape]> = new Map([
  ['a', ['remote_addr', TOKEN]],
  ['{c}a', ['realip_remote_addr', TOKEN]],
  ['h', ['remote_host', TOKEN]],
  ['A', ['server_addr', TOKEN]],
  ['l', ['remote_logname', WORD]],
  ['u', ['remote_user', APACHE_USER]],
  ['r', ['request', TEXT]],
  ['m', ['request_method', CLIENT_WORD]],
  ['U', ['uri', TEXT]],
  ['H', ['server_protocol', CLIENT_WORD]],
  ['v', ['server_name', WORD]],
  ['V', ['host', CLIENT_WORD]],
  ['p', ['server_port', NUMBER]],
  ['D', ['request_time_us', NUMBER]],
  ['{us}T', ['request_time_us', NUMBER]],
  ['{ms}T', ['request_time_ms', NUMBER]],
  ['{s}T', ['request_time_s', NUMBER]],
  ['T', ['request_time_s', NUMBER]],
]);
/** Sizes, counters, ports and ids. */
const SERVERS_OWN = /^(?:[bBIOSkpPXLh]|\^FB)$/;
const PREFIXES: Readonly<Record<string, string>> = { i: 'http_', o: 'sent_http_', C: 'cookie_' };

/** A status condition and `<` or `>` may stand on either side of the argument. */
const DIRECTIVE = /(%[!\d,<>]*(?:\{[^}]*\})?[!\d,<>]*(?:\^[A-Za-z]{2}|[A-Za-z%]))/;
const QUOTED =
  /^(?:LogFormat\s+|CustomLog\s+(?:"[^"]*"|\S+)\s+)?"((?:[^"\\]|\\.)*)"(?:\s+[^\s"%]+)*$/i;
const ESCAPED: Readonly<Record<string, string>> = { t: '\t', r: '\r', n: '\n' };

/** Takes the whole directive, or the format with or without its quotes. */
export function apacheTemplate(text: string): Template {
  const line = text.replaceAll(/^\s*#.*$|\\\r?\n/gm, '').trim();
  if (/\n\s*LogFormat\s/i.test(line)) {
    throw new Error('it has several LogFormat directives: keep the one that this log uses');
  }
  const quoted = QUOTED.exec(line)?.[1];
  if (quoted === undefined && /^(?:LogFormat|CustomLog)\s/i.test(line)) {
    throw new Error('it must be one directive, such as LogFormat "%h %t \\"%r\\" %>s %D" timed');
  }
  // Nothing separates the path from its query, and only the path is used.
  const format = (quoted ?? line).replaceAll(/\\(["\\])/g, '$1').replaceAll('%U%q', '%U');
  return templateOf(
    format
      .split(DIRECTIVE)
      .flatMap((part, index) => (index % 2 === 0 ? unescaped(part) : partsOf(part))),
  );
}

const unescaped = (text: string): string =>
  text.replaceAll(/\\([\\trn])/g, (_all, char: string) => ESCAPED[char] ?? char);

function partsOf(written: string): (string | Field)[] {
  const argument = /\{(.*)\}/.exec(written)?.[1] ?? '';
  const letter = /\^..$|.$/.exec(written)?.[0] ?? '';
  const field = (name: string, shape: Shape): Field[] => [{ written, name, shape }];
  if (letter === '%') return ['%'];
  if (letter === 's') return field(written.includes('>') ? 'status' : 'original_status', NUMBER);
  if (letter === 't') return timeParts(written, argument);
  const known = FIELDS.get(argument === '' ? letter : `{${argument}}${letter}`);
  if (known !== undefined) return field(...known);
  if (SERVERS_OWN.test(letter)) return field(written, letter === 'L' ? WORD : TOKEN);
  const prefix = PREFIXES[letter];
  if (prefix === undefined) return field(argument || written, TEXT);
  return field(prefix + argument.toLowerCase().replaceAll('-', '_'), TEXT);
}

const TWO_DIGITS = String.raw`\d\d`;
/** Of strftime(3). */
const CONVERSIONS: Readonly<Record<string, string>> = {
  ...Object.fromEntries(Array.from('CdHImMSy', (letter) => [letter, TWO_DIGITS])),
  a: '[A-Za-z]{3}',
  b: '[A-Za-z]{3}',
  e: String.raw`[ \d]\d`,
  s: String.raw`\d{10}`,
  z: String.raw`[+-]\d{4}`,
  F: String.raw`\d{4}-\d\d-\d\d`,
  T: String.raw`\d\d:\d\d:\d\d`,
  Y: String.raw`\d{4}`,
  Z: '[A-Z]+',
};
/** Other layouts lack the zone or part of the time, so their lines count when they are read. */
const WHOLE_TIME = /^(?:[mu]?sec|%s|(?:(?:%F|%Y-%m-%d)T|%d\/%b\/%Y:)(?:%T|%H:%M:%S) ?%z)$/;

function timeParts(written: string, argument: string): (string | Field)[] {
  const layout = argument.replace(/^(?:begin|end)(?::|$)/, '');
  const name = /^end(?::|$)/.test(argument) ? 'end_time' : 'begin_time';
  if (layout === '') return ['[', { written, name, shape: COMMON_TIME }, ']'];
  const pieces = layout
    .split(/(%.)/)
    .map((piece, index) => (index % 2 === 0 ? RegExp.escape(piece) : CONVERSIONS[piece.slice(1)]));
  const laidOut = pieces.includes(undefined) ? TEXT : fixed(pieces.join(''));
  const shape = /^[mu]?sec(?:_frac)?$/.test(layout) ? NUMBER : laidOut;
  return [{ written, name: WHOLE_TIME.test(layout) ? name : written, shape }];
}
