/**
 * Runs a task repeatedly without overlap: after the delay that it returns, or sooner when woken. It
 * can be restarted after a stop.
 */
import { Wakeup } from './wakeup.ts';

export class Repeater {
  readonly #work: () => Promise<number>;
  readonly #wakeup = new Wakeup();
  #stopping = false;
  #running: Promise<void> = Promise.resolve();

  /** `work` handles its own errors and returns the delay until its next run, in milliseconds. */
  constructor(work: () => Promise<number>) {
    this.#work = work;
  }

  start(firstInMs = 0): void {
    this.#stopping = false;
    this.#running = this.#run(firstInMs);
  }

  wake(): void {
    this.#wakeup.wake();
  }

  /** Stops after the current run. */
  async stop(): Promise<void> {
    this.#stopping = true;
    this.#wakeup.wake();
    await this.#running;
  }

  async #run(firstInMs: number): Promise<void> {
    let waitMs = firstInMs;
    for (;;) {
      await this.#wakeup.wait(waitMs);
      if (this.#stopping) return;
      waitMs = await this.#work();
    }
  }
}
