/** Waits for a timeout or a call to `wake`, whichever comes first. */
import { untilTick } from './tick.ts';

export class Wakeup {
  #wake: (() => void) | null = null;
  #pending = false;

  /** Ends the wait in progress, or the next one at once. */
  wake(): void {
    this.#pending = true;
    this.#wake?.();
  }

  /** A wait of whole seconds ends on the shared tick, up to a second sooner. */
  async wait(ms: number): Promise<void> {
    if (!this.#pending && ms > 0) {
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, untilTick(ms));
        this.#wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
      this.#wake = null;
    } else {
      // Let sockets be read between turns even when there is always something to do.
      await new Promise<void>((resolve) => setImmediate(resolve));
    }
    this.#pending = false;
  }
}
