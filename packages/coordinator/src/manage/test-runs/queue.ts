/** Where test runs wait, so that they take nothing from monitors: neither a server's rate nor an agent's browser. */
import { setTimeout as sleep } from 'node:timers/promises';
import { checkKindOf, targetOf, type CheckDefinition } from '@trustmonitor/protocol';
import { readFirstEndpoint } from '../../core/rounds/pacing/endpoint.ts';
import type { Pacer } from '../../core/rounds/pacing/pacer.ts';
import type { Clock } from '../../platform/runtime/clock.ts';

const POLL_MS = 25;

interface QueueDeps {
  readonly loop: { readonly monitors: { readonly pacer: Pacer } };
  readonly clock: Clock;
}

export class TestRunQueue {
  readonly #deps: QueueDeps;
  /** The end of the last run that has joined each lane. */
  readonly #lanes = new Map<string, Promise<void>>();

  constructor(deps: QueueDeps) {
    this.#deps = deps;
  }

  /** An agent has one browser by default, so a monitor's check waits behind one test run at most. */
  async holdBrowser(check: CheckDefinition): Promise<Disposable | null> {
    return checkKindOf(check).publishesScreenshots === undefined ? null : this.#join('browser');
  }

  /** Yields each job when the check's server may get it. Ends early if `signal` aborts. */
  async *pace<Job>(
    check: CheckDefinition,
    jobs: readonly Job[],
    signal: AbortSignal,
  ): AsyncGenerator<Job> {
    const { loop, clock } = this.#deps;
    using _lane = await this.#join(`host ${readFirstEndpoint(check)?.host ?? targetOf(check)}`);
    for (const job of jobs) {
      const sinceMs = performance.now();
      const isAdmitted = () =>
        loop.monitors.pacer.admitTest(check, performance.now() - sinceMs, clock());
      while (!signal.aborted && !isAdmitted()) await sleep(POLL_MS);
      if (signal.aborted) return;
      yield job;
    }
  }

  async #join(lane: string): Promise<Disposable> {
    const before = this.#lanes.get(lane);
    const { promise, resolve }: PromiseWithResolvers<void> = Promise.withResolvers();
    this.#lanes.set(lane, promise);
    await before;
    return {
      [Symbol.dispose]: () => {
        if (this.#lanes.get(lane) === promise) this.#lanes.delete(lane);
        resolve();
      },
    };
  }
}
