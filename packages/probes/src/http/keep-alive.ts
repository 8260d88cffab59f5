/**
 * Sends the requests of one redirect chain, and keeps the connection between those to the same origin.
 *
 * The response that is judged is asked for with `Connection: close`, because only the close ends a body whose length is
 * wrong. So a request leaves its connection open only if an earlier check found a redirect in its place. Such a place is:
 *
 *     unknown   closed after its response; `untried` once it led to a quick, good answer of the same origin
 *     untried   kept; `proven` if the next answer on it is quick and good too
 *     proven    kept, and the next answer counts like one on a new connection, unless it is about the connection
 *     paused    closed for a while, after anything else; then `unknown` again
 *
 * Only an attempt that is judged fine leaves a place `proven`, so no failure is confirmed on kept connections alone.
 * A request that may have failed because of all this is repeated on a new connection, and leaves no trace in the result.
 */
import { hash } from 'node:crypto';
import type { HttpCheck, HttpVersion } from '@trustmonitor/protocol';
import { BoundedCache } from '../cache.ts';
import { closedFailure } from '../failure.ts';
import type { Run } from '../run.ts';
import { connectFor } from './connection.ts';
import type { Connection, ContentOf, Response } from './exchange.ts';
import { plainUrl } from './past-caches.ts';
import type { Redirects } from './redirects.ts';

type State = 'unknown' | 'untried' | 'proven' | 'paused';

const PAUSE_MS = 600_000;
/** A slower page would too often be taken for one that stalls on a kept connection. */
const QUICK_MS = 400;
const MAX_PATIENCE_MS = 1_000;
const MAX_PLACE_CHARS = 1_000;
/** How servers refuse a further request on a connection. */
const REFUSALS: ReadonlySet<number> = new Set([400, 408, 421]);

/** How long a doubtful request is waited for. Its repeat has the rest of the timeout. */
const allowedWaitMs = (run: Run): number => Math.min(MAX_PATIENCE_MS, run.remainingMs() / 10);

const responsesMs = ({ phases }: Run): number =>
  ((phases.processingUs ?? 0) + (phases.transferUs ?? 0)) / 1_000;

const places = new BoundedCache<{ readonly state: State; readonly until: number }>(20_000);

function recall(place: string | null): State {
  if (place === null) return 'paused';
  const known = places.find(place);
  return known === undefined || known.until < performance.now() ? 'unknown' : known.state;
}

function note(place: string | null, state: State): void {
  const until = state === 'paused' ? performance.now() + PAUSE_MS : Infinity;
  if (place !== null) places.set(place, { state, until });
}

const locations = new BoundedCache<string>(20_000);

/** A location that changes may hold a one-time code, which must not be sent twice. */
function leadsAsBefore(place: string, url: URL): boolean {
  const location = hash('sha256', plainUrl(url).href);
  const before = locations.find(place) ?? location;
  locations.set(place, location);
  return before === location;
}

export class KeepAlive {
  readonly #run: Run;
  readonly #redirects: Redirects;
  readonly #version: HttpVersion;
  #sent = 0;
  /** Of the last request, if it led to the same origin. */
  #previous: string | null = null;
  #kept: Connection | null = null;

  constructor(run: Run, redirects: Redirects, version: HttpVersion) {
    this.#version = version;
    this.#run = run;
    this.#redirects = redirects;
  }

  /** Sends the chain's current request. `contentOf` moves the chain on if the response redirects. */
  async send(check: HttpCheck, contentOf: ContentOf): Promise<Response> {
    const hop = this.#redirects.request;
    const [previous, place] = [this.#previous, this.#nextPlace(check)];
    const beforeMs = responsesMs(this.#run);
    const response =
      (await this.#sendKeeping(check, place, contentOf)) ??
      (await this.#sendClosing(check, contentOf));
    const isQuick = responsesMs(this.#run) - beforeMs < QUICK_MS;
    if (recall(previous) === 'unknown' && isQuick && response.head.status < 400) {
      note(previous, 'untried');
    }
    const next = this.#redirects.request;
    const staysHere = place !== null && next !== hop && next.url.origin === hop.url.origin;
    this.#previous = staysHere && leadsAsBefore(place, next.url) ? place : null;
    if (this.#previous === null) this.#close();
    return response;
  }

  /** The next request gets a new connection. */
  #close(): void {
    this.#kept?.close();
    this.#kept = this.#previous = null;
  }

  /** Null for a request that may not be repeated, or whose connection is not the origin's. */
  #nextPlace({ url: first, http }: HttpCheck): string | null {
    const { method, body, headers, url } = this.#redirects.request;
    this.#sent += 1;
    if ((method !== 'GET' && method !== 'HEAD') || body !== null) return null;
    if (!http.followRedirects || headers.has('connection')) return null;
    if (http.proxy !== undefined && url.protocol === 'http:') return null;
    const via = `${this.#run.context.pins?.key} ${http.proxy?.url}`;
    const place = `${this.#sent} ${method} ${this.#version} ${via} ${url.origin} ${first}`;
    return place.length > MAX_PLACE_CHARS ? null : place;
  }

  async #sendClosing(check: HttpCheck, contentOf: ContentOf): Promise<Response> {
    const hop = this.#redirects.request;
    const connection = await connectFor(this.#run, check, hop, this.#version);
    const response = await connection.exchange(hop, contentOf, false);
    connection.close();
    return response;
  }

  /** Uses the kept connection, or leaves one open, or both. Null if neither applies, or if the request must be repeated. */
  async #sendKeeping(
    check: HttpCheck,
    place: string | null,
    contentOf: ContentOf,
  ): Promise<Response | null> {
    const run = this.#run;
    if (this.#kept !== null && !(await this.#kept.isIdle())) this.#close();
    const staysOpen = this.#isWorthKeeping(place);
    if (this.#kept === null && !staysOpen) return null;
    const hop = this.#redirects.request;
    const reused = this.#kept === null ? null : this.#previous;
    const doubt = new Doubt(run, reused === null ? null : recall(reused), () => this.#close());
    // A confirming check may start while this one still waits.
    note(reused, 'untried');
    const connection = (this.#kept ??= await connectFor(run, check, hop, this.#version));
    const onHead: ContentOf = (head) => {
      doubt.takeStatus(head.status);
      const content = contentOf(head);
      if (staysOpen && this.#redirects.request === hop) {
        note(place, 'paused');
        if (head.version !== '2') doubt.limitWait();
      }
      return content;
    };
    try {
      const response = await connection.exchange(hop, onHead, staysOpen);
      // Closing the connection may have ended the body.
      if (doubt.isAbandoned) throw closedFailure('exchange');
      run.onJudged.push((isFine) => note(reused, isFine ? 'proven' : 'paused'));
      if (!staysOpen) this.#close();
      return response;
    } catch (error) {
      note(reused, 'paused');
      if (staysOpen) note(place, 'paused');
      this.#close();
      if (!doubt.excusesFailure()) throw error;
      doubt.rewind();
      return null;
    } finally {
      doubt.endWait();
    }
  }

  #isWorthKeeping(place: string | null): boolean {
    const state = recall(place);
    return state === 'proven' || (state === 'untried' && allowedWaitMs(this.#run) >= QUICK_MS);
  }
}

/** Tells whether one request may have failed only because a connection is kept. */
class Doubt {
  readonly rewind: () => void;
  readonly #run: Run;
  readonly #reused: State | null;
  readonly #abandon: () => void;
  readonly #beganUs: number;
  #timer: NodeJS.Timeout | undefined;
  #isAnswered = false;
  isAbandoned = false;

  /** `reused` is null on a new connection. `abandon` makes the request fail. */
  constructor(run: Run, reused: State | null, abandon: () => void) {
    this.rewind = run.savepoint();
    this.#run = run;
    this.#reused = reused;
    this.#abandon = abandon;
    this.#beganUs = run.elapsedUs();
    if (this.#isTrial) this.limitWait();
  }

  /** Abandons the request unless its whole response comes soon. */
  limitWait(): void {
    if (this.#timer !== undefined) return;
    const patienceMs = allowedWaitMs(this.#run);
    if (this.#isAnswered && this.#waitedMs >= patienceMs) return;
    const wait = (): void => {
      this.#timer = setTimeout(abandon, Math.max(0, patienceMs - this.#waitedMs));
    };
    const abandon = (): void => {
      // A stall of this process is not the server's silence.
      this.isAbandoned = this.#waitedMs >= patienceMs;
      if (this.isAbandoned) this.#abandon();
      else wait();
    };
    wait();
  }

  endWait(): void {
    clearTimeout(this.#timer);
  }

  /** Throws if the status may be about the connection. */
  takeStatus(status: number): void {
    const isRefusal = this.#isTrial ? status >= 400 : REFUSALS.has(status);
    if (isRefusal && this.excusesFailure()) throw closedFailure('exchange');
    this.#isAnswered = true;
  }

  excusesFailure(): boolean {
    if (this.#run.isStopped) return false;
    if (this.isAbandoned) return true;
    // An idle connection's close arrives within a round trip, and the chain has taken several.
    const isPrompt = this.#waitedMs < MAX_PATIENCE_MS + this.#beganUs / 1_000;
    return this.#reused !== null && isPrompt && (this.#isTrial || !this.#isAnswered);
  }

  get #isTrial(): boolean {
    return this.#reused !== null && this.#reused !== 'proven';
  }

  get #waitedMs(): number {
    return (this.#run.elapsedUs() - this.#beganUs) / 1_000;
  }
}
