/**
 * A value that follows asynchronous work until that work has ended. Before Node.js 24, an `AsyncLocalStorage` slows every
 * promise and timer of the process from its first use on, so this one is switched off while no work is under way.
 */
import { AsyncLocalStorage } from 'node:async_hooks';

export class AsyncScope<Value> {
  readonly #storage = new AsyncLocalStorage<{ value: Value | undefined }>();
  #running = 0;

  /** Undefined outside `run`, and in a timer that has outlived it. */
  get current(): Value | undefined {
    return this.#storage.getStore()?.value;
  }

  async run<T>(value: Value, work: () => T): Promise<Awaited<T>> {
    const store: { value: Value | undefined } = { value };
    this.#running += 1;
    try {
      return await this.#storage.run(store, work);
    } finally {
      store.value = undefined;
      this.#running -= 1;
      if (this.#running === 0) this.#storage.disable();
    }
  }
}
