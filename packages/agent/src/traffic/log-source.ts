/** Reads one log, and attributes each line to the first source that matches. */
import type { Logger } from 'pino';
import type { TrafficClock } from '../vitals/clock.ts';
import type { FloodWatch } from './floods/flood-watch.ts';
import { Follower } from './follow/follower.ts';
import type { Position } from './follow/tail.ts';
import { lineReader } from './lines/detect.ts';
import { isProbe, type LineReader, type LoggedRequest } from './lines/request.ts';
import type { LogSource } from './settings.ts';
import type { Sums } from './sums.ts';

export interface LogReaderOptions {
  /** The sources that share this log, in configured order. */
  readonly sources: readonly [LogSource, ...LogSource[]];
  readonly positions: readonly Position[] | null;
  readonly sums: Sums;
  /** By service. */
  readonly floods: ReadonlyMap<string, FloodWatch>;
  readonly clock: TrafficClock;
  readonly log: Logger;
}

/** How much of an unparsable line is logged. */
const EXCERPT_CHARS = 200;
/** A proxy's own health checks forward no address either, so a few prove nothing. */
const UNFORWARDED_BEFORE_WARNING = 100;
/** From the range for documentation, so no client has it. */
const ANY_CLIENT = '192.0.2.1';

export class LogReader {
  readonly #options: LogReaderOptions;
  readonly #sources: readonly Matcher[];
  readonly #read: LineReader;
  readonly #follower: Follower;
  #hasWarned = false;
  /** Requests of trusted proxies that name no client; null once one did, or after the warning. */
  #unforwarded: number | null = 0;

  constructor(options: LogReaderOptions) {
    const { sources, positions, log } = options;
    this.#options = options;
    this.#sources = sources.map(matcherOf);
    this.#read = lineReader(sources.reduce((all, { fields }) => ({ ...fields, ...all }), {}));
    this.#follower = new Follower({
      path: sources[0].log,
      positions,
      onLines: (text) => this.#take(text),
      log,
    });
  }

  get path(): string {
    return this.#options.sources[0].log;
  }

  get positions(): readonly Position[] | null {
    return this.#follower.positions;
  }

  /** False if more remains to be read. */
  poll(shouldContinue: () => boolean): Promise<boolean> {
    return this.#follower.poll(shouldContinue);
  }

  /** Records that the log was read up to now, even for sources without requests. */
  touch(): void {
    const { sources, sums, clock } = this.#options;
    if (this.#follower.isReading) for (const source of sources) sums.touch(source, clock.now());
  }

  close(): Promise<void> {
    return this.#follower.close();
  }

  #take(text: string | null): void {
    if (text === null) {
      this.#noteUnread('');
      return;
    }
    for (let from = 0; from < text.length;) {
      const end = text.indexOf('\n', from);
      const line = text.slice(from, text[end - 1] === '\r' ? end - 1 : end);
      if (line !== '') this.#takeLine(line);
      from = end + 1;
    }
  }

  #takeLine(line: string): void {
    const request = this.#read(line);
    if (request === null) {
      this.#noteUnread(line);
      return;
    }
    const found = this.#sources.find(({ matches }) => matches(request));
    if (found === undefined) return;
    const { clock, sums } = this.#options;
    const nowMs = clock.now();
    // Clamp to now, in case the proxy's clock is ahead.
    const atMs = request.atMs === null ? nowMs : Math.min(clock.at(request.atMs), nowMs);
    // Probes are not users: one can fail while the other succeeds.
    if (!isProbe(request)) sums.add(found.source, atMs, request);
    const { service } = found.source;
    const client = this.#clientOf(found.source, request);
    this.#options.floods.get(service)?.add(atMs, client, request);
  }

  #clientOf({ clientOf, trustedProxies }: LogSource, request: LoggedRequest): string | null {
    const { address } = request;
    if (trustedProxies.length === 0) return clientOf(address, null);
    const client = clientOf(address, request.forwardedFor);
    if (this.#unforwarded === null || clientOf(address, ANY_CLIENT) !== ANY_CLIENT) return client;
    this.#unforwarded = client === clientOf(address, null) ? this.#unforwarded + 1 : null;
    if (this.#unforwarded === UNFORWARDED_BEFORE_WARNING) {
      this.#unforwarded = null;
      this.#options.log.warn(
        { path: this.path, proxy: address },
        'trustedProxies is set, but the log names no forwarded address, so all clients count as the proxy: add X-Forwarded-For to the log format',
      );
    }
    return client;
  }

  #noteUnread(line: string): void {
    const { sources, sums, clock, log } = this.#options;
    sums.addUnread(sources[0], clock.now());
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    const excerpt = line.slice(0, EXCERPT_CHARS);
    log.warn(
      { path: this.path, line: excerpt },
      'unrecognised log line; further ones are only counted',
    );
  }
}

interface Matcher {
  readonly source: LogSource;
  readonly matches: (request: LoggedRequest) => boolean;
}

function matcherOf(source: LogSource): Matcher {
  const wanted = source.match.map(([name, texts]) => [name, texts.map(patternOf)] as const);
  const matches = (request: LoggedRequest): boolean =>
    wanted.every(([name, patterns]) => {
      const value = request.field(name);
      return value !== null && patterns.some((pattern) => pattern(value));
    });
  return { source, matches };
}

/** `10.0.0.7:*`: `*` matches any text. */
function patternOf(text: string): (value: string) => boolean {
  const [first = '', ...others] = text.split('*');
  if (others.length === 0) return (value) => value === text;
  const last = others.pop() ?? '';
  return (value) => {
    if (value.length < first.length + last.length) return false;
    if (!value.startsWith(first) || !value.endsWith(last)) return false;
    let at = first.length;
    for (const part of others) {
      at = value.indexOf(part, at);
      if (at < 0) return false;
      at += part.length;
    }
    return at <= value.length - last.length;
  };
}
