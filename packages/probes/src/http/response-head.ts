/**
 * Parses the head of an HTTP/1 response as browsers do: oddities are corrected or dropped with a
 * warning. It rejects what Chromium rejects (net/http/http_response_headers.cc), so a response fails
 * exactly when users cannot see it.
 */
import { ProbeFailure } from '../failure.ts';

export type Warn = (code: string, detail: string) => void;

export interface ResponseHead {
  readonly version: '1.0' | '1.1' | '2';
  readonly status: number;
  /** The words after the status, in HTTP/1. */
  readonly reason?: string;
  /** Names in lower case; the values of a repeated header joined by `, `. */
  readonly headers: ReadonlyMap<string, string>;
  /** Values of `set-cookie`, which may contain commas. */
  readonly cookies: readonly string[];
}

const STATUS_LINE = /^HTTP\/1\.([01]) ([1-9]\d\d)(?: |$)/;
export const FIELD_NAME = /^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/;
/** A line that does not end in CRLF, a folded line, or a control character. */
// eslint-disable-next-line no-control-regex -- matches control characters on purpose
const ODD = /[\0-\x08\x0b\x0c\x0e-\x1f\x7f]|[^\r]\n|\r(?!\n)|\n[\t ]/;
// eslint-disable-next-line no-control-regex -- as above
export const CONTROL = /[\0-\x08\x0a-\x1f\x7f]/;

/** Conflicting duplicates may be an attack, and browsers reject them (RFC 9112 section 6.3). */
const SINGLE: ReadonlySet<string> = new Set(['content-length', 'content-disposition', 'location']);

/** Without the empty line at its end. Throws `protocol_error`. */
export function readHead(text: string, warn: Warn): ResponseHead {
  const lines = ODD.test(text) ? normalizeLines(text, warn) : text.split('\r\n');
  const { version, status } = readStatusLine(lines[0] ?? '', warn);
  const fields: [name: string, value: string][] = [];
  for (let i = 1; i < lines.length; i += 1) {
    const line = lines[i] ?? '';
    const colon = line.indexOf(':');
    const name = line.slice(0, Math.max(0, colon)).trimEnd();
    if (!FIELD_NAME.test(name)) {
      warn('http_header_ignored', `ignored the header line ${nameIn(line)}`);
      continue;
    }
    if (name.length < colon)
      warn('http_header_space', `the header ${quoted(name)} has a space before its colon`);
    fields.push([name.toLowerCase(), line.slice(colon + 1)]);
  }
  const reason = lines[0]?.slice('HTTP/1.1 200 '.length) ?? '';
  return { version, status, reason, ...collectHeaders(fields, warn) };
}

/** The names are in lower case. */
export function collectHeaders(
  fields: Iterable<readonly [name: string, value: string]>,
  warn: Warn,
): Pick<ResponseHead, 'headers' | 'cookies'> {
  const headers = new Map<string, string>();
  const cookies: string[] = [];
  for (const [name, sent] of fields) {
    const value = sent.trim();
    if (name === 'set-cookie') cookies.push(value);
    if (SINGLE.has(name) && headers.has(name)) addDuplicate(headers, name, value, warn);
    else addHeader(headers, name, value);
  }
  return { headers, cookies };
}

/** Splits an irregular head into lines. */
function normalizeLines(text: string, warn: Warn): string[] {
  if (text.includes('\0')) throw malformed('a NUL character in the head');
  if (/(?:^|[^\r])\n/.test(text)) {
    warn('http_line_ending', 'lines of the head end in a line feed alone');
  }
  const lines: string[] = [];
  let name = '';
  for (const line of text.split(/\r\n|\r|\n/)) {
    const isFolded = /^[\t ]/.test(line) && lines.length > 0;
    if (isFolded) lines.push(`${lines.pop()} ${line.trim()}`);
    else lines.push(line);
    if (!isFolded) name = nameIn(line);
    if (isFolded) warn('http_header_folded', `the header ${name} is folded across lines`);
    if (CONTROL.test(line)) warn('http_control_character', `in the header ${name}`);
  }
  return lines;
}

/** Only the name is reported: the value may be a cookie. */
function nameIn(line: string): string {
  return quoted(line.split(/[:=]/, 1)[0] ?? '');
}

/**
 * Chromium requires only `HTTP` and a space before the status, which defaults to 200. Radio streams
 * begin with `ICY 200 OK`.
 */
function readStatusLine(line: string, warn: Warn): Pick<ResponseHead, 'version' | 'status'> {
  const clean = STATUS_LINE.exec(line);
  if (clean !== null)
    return { version: clean[1] === '0' ? '1.0' : '1.1', status: Number(clean[2]) };
  const number = /^\S*\s+(\d+)/.exec(line)?.[1];
  const remark = number === undefined ? ', which has no status: taken for 200' : '';
  warn('http_status_line', `the status line is ${quoted(line)}${remark}`);
  const status = Number(number ?? 200);
  if (status > 999) throw malformed(`status ${status}`);
  return { version: /http\/(?:1\.[1-9]|[2-9]\.)/i.test(line) ? '1.1' : '1.0', status };
}

function addDuplicate(headers: Map<string, string>, name: string, value: string, warn: Warn): void {
  if (headers.get(name) === value) {
    warn('http_header_repeated', `the header ${name} is sent more than once`);
  } else {
    addHeader(headers, name, value);
    if (name !== 'content-length') throw conflict(name);
  }
}

/** Browsers reject such a response. */
export function conflict(name: string): ProbeFailure {
  return malformed(`the header ${name} is sent more than once, with different values`);
}

export function malformed(what: string): ProbeFailure {
  return new ProbeFailure('protocol_error', `not a valid HTTP response: ${what}`);
}

export function quoted(text: string): string {
  return JSON.stringify(text.length > 64 ? `${text.slice(0, 64)}...` : text);
}

export function addHeader(headers: Map<string, string>, name: string, value: string): void {
  const earlier = headers.get(name);
  headers.set(name, earlier === undefined ? value : `${earlier}, ${value}`);
}
