/** Lets clients finish before an API closes, so that neither a reload nor a rolling upgrade fails a request. */
import type { ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

/** Leaves most of a shutdown's ten seconds to the rest. */
const LIMIT_MS = 4_000;
/** A connection that was used this recently may have its next request on the way. */
const REUSE_MS = 100;
const POLL_MS = 20;

/** The requests of one API. */
export class LastRequests {
  readonly #open = new Set<ServerResponse>();
  /** When a response last left its connection open, by the monotonic clock. */
  #keptAliveAt = -Infinity;
  #endsConnections = false;

  add(response: ServerResponse): void {
    if (this.#endsConnections) response.shouldKeepAlive = false;
    this.#open.add(response);
    response.once('close', () => {
      this.#open.delete(response);
      if (response.shouldKeepAlive) this.#keptAliveAt = performance.now();
    });
  }

  /** From now on, each response tells its client to connect again. */
  endConnections(): void {
    this.#endsConnections = true;
    for (const response of this.#open) response.shouldKeepAlive = false;
  }

  /** Waits until the requests are answered, or too long a time has passed. */
  async finish(): Promise<void> {
    const deadline = performance.now() + LIMIT_MS;
    while (this.#isBusy() && performance.now() < deadline) await sleep(POLL_MS);
  }

  /** Ends the connections of the requests that are still open. */
  abort(): void {
    for (const response of this.#open) if (!response.writableEnded) response.destroy();
  }

  #isBusy(): boolean {
    if (this.#endsConnections && performance.now() - this.#keptAliveAt < REUSE_MS) return true;
    return [...this.#open].some((response) => !isEventStream(response));
  }
}

/** An event stream has no end, and its client resumes it elsewhere. */
const isEventStream = (response: ServerResponse): boolean =>
  response.req.method === 'GET' &&
  String(response.getHeader('content-type')).startsWith('text/event-stream');
