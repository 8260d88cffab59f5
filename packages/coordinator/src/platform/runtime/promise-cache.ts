/**
 * A cache of the most recent values by key. Failures are not cached. A value that is still being made does not
 * expire: under load, each caller would otherwise start the same slow work again.
 */
export class PromiseCache<T> {
  readonly #made = new Map<
    string,
    { readonly atMs: number; readonly what: Promise<T>; isReady: boolean }
  >();
  readonly #most: number;
  readonly #forMs: number;

  constructor(most: number, forMs = Infinity) {
    this.#most = most;
    this.#forMs = forMs;
  }

  get(key: string, nowMs: number, make: () => Promise<T>, forMs = this.#forMs): Promise<T> {
    const known = this.#made.get(key);
    if (known !== undefined && (!known.isReady || nowMs - known.atMs < forMs)) return known.what;
    const made = { atMs: nowMs, what: make(), isReady: false };
    this.#made.delete(key);
    this.#made.set(key, made);
    made.what.then(
      () => (made.isReady = true),
      () => {
        if (this.#made.get(key) === made) this.#made.delete(key);
      },
    );
    const [oldest] = this.#made.keys();
    if (this.#made.size > this.#most && oldest !== undefined) this.#made.delete(oldest);
    return made.what;
  }
}
