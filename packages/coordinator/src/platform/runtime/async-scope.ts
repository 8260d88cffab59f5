/** A value that follows asynchronous work until that work has ended. */
import { AsyncLocalStorage } from 'node:async_hooks';

export class AsyncScope<Value> {
  readonly #storage = new AsyncLocalStorage<{ value: Value | undefined }>();

  /** Undefined outside `run`, and in a timer that has outlived it. */
  get current(): Value | undefined {
    return this.#storage.getStore()?.value;
  }

  async run<T>(value: Value, work: () => T): Promise<Awaited<T>> {
    const store: { value: Value | undefined } = { value };
    try {
      return await this.#storage.run(store, work);
    } finally {
      store.value = undefined;
    }
  }
}
