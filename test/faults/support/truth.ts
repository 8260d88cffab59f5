/**
 * One server that is the target of all of a test's monitors, each at a separate path. It records
 * the ground truth: each target's state over time, on this machine's clock.
 */
import { once } from 'node:events';
import { MessageChannel, Worker } from 'node:worker_threads';
import { SEED } from '../../support/long-run.ts';

/** What a monitor's target does. */
export interface Condition {
  /** `failing` returns 503; `hanging` accepts requests and never responds. */
  readonly is: 'up' | 'failing' | 'hanging';
  /** The affected regions, identified by user agent. Defaults to all. */
  readonly regions?: readonly string[];
  /** The share of requests affected, chosen at random. Defaults to all. */
  readonly share?: number;
  /** Delay before each response. */
  readonly afterMs?: number;
}

export const UP: Condition = { is: 'up' };
export const DOWN: Condition = { is: 'failing' };

/** How the server answers. By default it speaks plain HTTP, with a few bytes. */
export interface Site {
  readonly tls?: { readonly cert: string; readonly key: string };
  readonly body?: string;
}

interface Change {
  readonly atMs: number;
  readonly isDown: boolean;
}

/** Allows for the coordinator's clock skew and for responses in flight. */
const TOLERANCE_MS = 1_500;

export class Truth {
  readonly url: string;
  readonly #server: Worker;
  readonly #conditions = new Map<string, Condition>();
  readonly #changes = new Map<string, Change[]>();
  readonly #onRequest = new Map<string, () => void>();

  private constructor(server: Worker, url: string) {
    this.url = url;
    this.#server = server.on('message', (id: string) => this.#onRequest.get(id)?.());
  }

  static async start(site: Site = {}): Promise<Truth> {
    const server = new Worker(new URL('truth-server.mjs', import.meta.url), {
      execArgv: [],
      workerData: { ...site, seed: SEED },
    });
    const [port] = (await once(server, 'message')) as [number];
    return new Truth(server, `${site.tls ? 'https' : 'http'}://127.0.0.1:${port}`);
  }

  async close(): Promise<void> {
    await this.#server.terminate();
  }

  urlOf(id: string): string {
    return `${this.url}/${id}`;
  }

  get monitors(): string[] {
    return [...this.#conditions.keys()];
  }

  /** Changes the target's condition and releases hanging requests. */
  set(id: string, condition: Condition): void {
    this.#conditions.set(id, condition);
    const changes = this.#changes.get(id) ?? [];
    this.#changes.set(id, [...changes, { atMs: Date.now(), isDown: isDown(condition) }]);
    this.#server.postMessage({ type: 'set', id, condition }, []);
  }

  forget(id: string): void {
    this.#conditions.delete(id);
    this.#server.postMessage({ type: 'forget', id }, []);
  }

  isDown(id: string): boolean {
    return isDown(this.#conditions.get(id) ?? UP);
  }

  /** Resolves on the target's next request, optionally from a given region. */
  nextRequest(id: string, from?: string): Promise<void> {
    this.#server.postMessage({ type: 'await', id, region: from ?? null }, []);
    return new Promise((resolve) => this.#onRequest.set(id, resolve));
  }

  /** How many requests each target has had. */
  async countRequests(): Promise<ReadonlyMap<string, number>> {
    const { port1, port2: port } = new MessageChannel();
    this.#server.postMessage({ type: 'count', port }, [port]);
    const [counts] = (await once(port1, 'message')) as [Map<string, number>];
    port1.close();
    return counts;
  }

  /** Every time in which a target was down for all regions. */
  outages(): { id: string; fromMs: number; toMs: number }[] {
    return [...this.#changes].flatMap(([id, changes]) =>
      changes.flatMap(({ atMs: fromMs, isDown: down }, i) => {
        if (!down || changes[i - 1]?.isDown === true || !this.#conditions.has(id)) return [];
        const toMs = changes.slice(i).find((later) => !later.isDown)?.atMs ?? Date.now();
        return [{ id, fromMs, toMs }];
      }),
    );
  }

  /** Whether the target was in this state at any time in the range. */
  was(id: string, what: 'down' | 'up', fromMs: number, toMs: number): boolean {
    const changes = this.#changes.get(id) ?? [];
    return changes.some(({ atMs, isDown: down }, i) => {
      const until = changes[i + 1]?.atMs ?? Infinity;
      const overlaps = atMs <= toMs + TOLERANCE_MS && until >= fromMs - TOLERANCE_MS;
      return overlaps && down === (what === 'down');
    });
  }
}

/** A fault that affects only some regions or requests is not an outage. */
function isDown({ is, regions, share }: Condition): boolean {
  return is !== 'up' && regions === undefined && share === undefined;
}
