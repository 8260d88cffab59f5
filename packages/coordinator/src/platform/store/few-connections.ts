/**
 * Keeps a quiet pool small. Each connection holds 5 to 10 MB in the server, and the short statements
 * of one tick would open them all.
 *
 *     quiet -- a caller has waited PATIENCE_MS for one of FEW connections --> busy: nobody waits here
 *     busy --- BUSY_MS later -----------------------------------------------> quiet
 */
export const FEW = 2;
const PATIENCE_MS = 50;
const BUSY_MS = 10_000;

export class FewConnections {
  readonly #waiting: (() => void)[] = [];
  #inUse = 0;
  #busyUntil = -Infinity;

  /** Runs `work`, which takes one connection. */
  async use<T>(work: () => Promise<T>): Promise<T> {
    if (this.#inUse < FEW || performance.now() < this.#busyUntil) this.#inUse += 1;
    else await this.#wait();
    try {
      return await work();
    } finally {
      this.#inUse -= 1;
      if (this.#inUse < FEW) this.#waiting.shift()?.();
    }
  }

  #wait(): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        this.#busyUntil = performance.now() + BUSY_MS;
        for (const admit of this.#waiting.splice(0)) admit();
      }, PATIENCE_MS);
      this.#waiting.push(() => {
        clearTimeout(timer);
        this.#inUse += 1;
        resolve();
      });
    });
  }
}
