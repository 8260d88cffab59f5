/** A cache that is emptied when it is full, which is cheaper than tracking use. */
export class BoundedCache<T> {
  readonly #values = new Map<string, T>();
  readonly #maxSize: number;

  constructor(maxSize: number) {
    this.#maxSize = maxSize;
  }

  get(key: string, compute: (key: string) => T): T {
    const cached = this.#values.get(key);
    if (cached !== undefined) return cached;
    const value = compute(key);
    this.set(key, value);
    return value;
  }

  find(key: string): T | undefined {
    return this.#values.get(key);
  }

  set(key: string, value: T): void {
    if (this.#values.size >= this.#maxSize && !this.#values.has(key)) this.#values.clear();
    this.#values.set(key, value);
  }
}
