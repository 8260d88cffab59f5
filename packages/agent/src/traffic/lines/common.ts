/**
 * Common and combined log format, as Apache, nginx, Traefik, Caddy and others write them:
 *
 *     [host] address ident user [time] "request" status bytes "referer" "agent" ...
 *
 * Further fields are custom. Latency is recognised as `rt=0.012`, `request_time=0.012`, `12ms`
 * (Traefik) or decimal seconds (nginx's `$request_time`). An integer could be Apache's microseconds
 * or seconds, so its unit must be configured. `X-Forwarded-For` is recognised by its name, or
 * as addresses after the agent, where nginx's `main` format has it.
 */
import { isIP } from 'node:net';
import { durationOf, rememberingTime, type DurationUnit } from './time.ts';
import { isTunnel, pathOf, type LineReader, type LoggedRequest } from './request.ts';

const NAMED_LATENCY = ['rt', 'request_time', 'duration'] as const;
const NAMED_FORWARDED = ['xff', 'x_forwarded_for', 'http_x_forwarded_for', 'forwarded_for'];
const SECONDS = /^\d+\.\d+$/;
const WHOLE = /^\d+$/;

/** `unit`: the unit of an integer latency; null if not configured. */
export function commonReader(unit: DurationUnit | null): LineReader {
  const timeOf = rememberingTime();
  return (line) => {
    const timeAt = line.indexOf(' [');
    const timeEnd = line.indexOf('] "', timeAt);
    if (timeAt < 0 || timeEnd < 0) return null;
    const before = line.slice(0, timeAt).split(' ');
    if (before.length < 3) return null;
    const requestEnd = closingQuote(line, timeEnd + 3);
    if (requestEnd < 0) return null;
    const rest = tokensOf(line, requestEnd + 1);
    const status = Number(rest[0]);
    const atMs = timeOf(line.slice(timeAt + 2, timeEnd));
    if (atMs === null || !isStatus(rest[0], status)) return null;
    return new CommonRequest(atMs, status, {
      before,
      request: line.slice(timeEnd + 3, requestEnd),
      after: rest.slice(2),
      unit,
    });
  };
}

const isStatus = (text: string | undefined, status: number): boolean =>
  text === '-' || (Number.isInteger(status) && status >= 0 && status < 1_000);

interface Deps {
  /** Before the time. */
  readonly before: readonly string[];
  readonly request: string;
  /** After the number of bytes. */
  readonly after: readonly string[];
  readonly unit: DurationUnit | null;
}

class CommonRequest implements LoggedRequest {
  readonly atMs: number;
  readonly status: number;
  readonly durationUs: number | null;
  readonly address: string;
  readonly #deps: Deps;

  constructor(atMs: number, status: number, deps: Deps) {
    this.atMs = atMs;
    this.status = Number.isNaN(status) ? 0 : status;
    this.durationUs = isTunnel(this.status, deps.request) ? null : latencyIn(deps);
    // With the virtual host in front there are four words, and the user's name may add more.
    const { before } = deps;
    this.address = (hasHost(before) ? before[1] : before[0]) ?? '';
    this.#deps = deps;
  }

  get forwardedFor(): string | null {
    // Clients choose the referer and the agent.
    const custom = this.#deps.after.slice(2);
    for (const name of NAMED_FORWARDED) {
      const value = named(custom, name);
      if (value !== null) return value;
    }
    // `-` stands for a missing header. An upstream's address has a port.
    const isHeader = (word: string): boolean =>
      word === '-' || isIP(word.slice(word.lastIndexOf(',') + 1).trim()) !== 0;
    const found = custom.find(isHeader);
    return found === undefined || found === '-' ? null : found;
  }

  get path(): string | null {
    return pathOf(this.#deps.request);
  }

  get userAgent(): string | null {
    return this.#deps.after[1] ?? null;
  }

  field(name: string): string | null {
    const { before, after, request } = this.#deps;
    if (name === 'host') return hasHost(before) ? (before[0] ?? null) : null;
    if (name === 'request') return request;
    if (name === 'referer') return after[0] ?? null;
    if (name === 'user_agent') return after[1] ?? null;
    // Traefik: number of requests, router, server, duration.
    if (name === 'router') return after[3] ?? null;
    if (name === 'upstream') return after[4] ?? null;
    return named(after, name);
  }
}

/** `shop.example:443 192.0.2.1 - -`: ident and user are two words at least. */
const hasHost = (before: readonly string[]): boolean =>
  before.length >= 4 && before[2] === '-' && before[1] !== '-';

function latencyIn({ after, unit }: Deps): number | null {
  for (const name of NAMED_LATENCY) {
    const value = named(after, name);
    if (value !== null) return durationOf(value, 's');
  }
  // Search backwards: latency is usually appended to the line.
  for (let i = after.length - 1; i >= 0; i -= 1) {
    const word = after[i] ?? '';
    if (word.endsWith('ms')) return durationOf(word, 'ms');
    if (SECONDS.test(word)) return durationOf(word, 's');
    if (unit !== null && WHOLE.test(word)) return durationOf(word, unit);
  }
  return null;
}

function named(words: readonly string[], name: string): string | null {
  const word = words.find((one) => one.startsWith(name) && one[name.length] === '=');
  return word === undefined ? null : unquoted(word.slice(name.length + 1));
}

const unquoted = (text: string): string =>
  text.startsWith('"') && text.endsWith('"') ? text.slice(1, -1) : text;

/** Index of the next unescaped quote. */
function closingQuote(line: string, from: number): number {
  let at = line.indexOf('"', from);
  while (at > 0 && isEscaped(line, at)) at = line.indexOf('"', at + 1);
  return at;
}

function isEscaped(line: string, at: number): boolean {
  let slashes = 0;
  while (line[at - 1 - slashes] === '\\') slashes += 1;
  return slashes % 2 === 1;
}

/** Splits into words and quoted strings, without their quotes. */
function tokensOf(line: string, from: number): string[] {
  const tokens: string[] = [];
  let at = from;
  while (at < line.length) {
    if (line[at] === ' ') {
      at += 1;
    } else if (line[at] === '"') {
      const end = closingQuote(line, at + 1);
      tokens.push(line.slice(at + 1, end < 0 ? line.length : end));
      at = end < 0 ? line.length : end + 1;
    } else {
      const end = wordEnd(line, at);
      tokens.push(line.slice(at, end));
      at = end;
    }
  }
  return tokens;
}

/** `urt="0.004, 0.1"` is one word. */
function wordEnd(line: string, from: number): number {
  const space = line.indexOf(' ', from);
  const quote = line.indexOf('="', from);
  if (quote >= 0 && (space < 0 || quote < space)) {
    const end = closingQuote(line, quote + 2);
    return end < 0 ? line.length : end + 1;
  }
  return space < 0 ? line.length : space;
}
