/**
 * What one plan or apply does with each resource, as far as the provider has been told.
 *
 * Terraform asks about one address at a time, in no fixed order. When a `for_each` key changes, one address
 * gives up an id and another creates it, and only this record shows that they belong together. A call that
 * depends on another waits for it, and gives up once Terraform has stopped asking.
 */
import { setTimeout as sleep } from 'node:timers/promises';

const POLL_MS = 20;
const IDLE_MS = 5_000;

export interface Entry {
  /** An address of the workspace's state has it. */
  isInState: boolean;
  /** An address keeps it. */
  isKept: boolean;
  /** An address creates it. */
  isCreated: boolean;
  /** An address destroys it, or changes to another id. */
  isGivenUp: boolean;
  isRemoved: boolean;
}

export class Run {
  readonly #entries = new Map<string, Entry>();
  /** The kinds of which one is planned whose id is not known yet. */
  readonly unnamed = new Set<string>();
  /** How many resources it has removed. */
  removals = 0;
  /** Terraform was interrupted. */
  isStopped = false;
  #calls = 0;
  #waits = 0;
  #activeAtMs = 0;
  #hasGivenUp = false;

  entry(kind: string, id: string): Entry {
    const key = `${kind}/${id}`;
    const entry = this.#entries.get(key) ?? {
      isInState: false,
      isKept: false,
      isCreated: false,
      isGivenUp: false,
      isRemoved: false,
    };
    this.#entries.set(key, entry);
    return entry;
  }

  /** Wraps each of Terraform's calls. */
  async during<T>(call: () => T | Promise<T>): Promise<T> {
    this.#calls += 1;
    try {
      return await call();
    } finally {
      this.#calls -= 1;
      this.#activeAtMs = performance.now();
    }
  }

  /** Whether it has come true. After one wait in vain the run has failed, so later ones end at once. */
  async waitFor(condition: () => boolean): Promise<boolean> {
    this.#activeAtMs = performance.now();
    this.#waits += 1;
    while (!condition() && !this.#hasGivenUp) {
      await sleep(POLL_MS);
      if (this.#calls > this.#waits) this.#activeAtMs = performance.now();
      this.#hasGivenUp ||= !condition() && performance.now() - this.#activeAtMs > IDLE_MS;
    }
    this.#waits -= 1;
    return condition();
  }
}
