/** Counts the clicks that a browser receives during a task, and times it. */
import type { BrowserContext } from 'playwright-core';

export class TaskMeter {
  readonly #rows: string[] = [];
  #clicks = 0;

  async watch(context: BrowserContext): Promise<void> {
    await context.exposeFunction('countClick', () => this.#clicks++);
    // Playwright stops a click on a moving element at the window, and tries it again. Only the second reaches the document.
    await context.addInitScript(
      `document.addEventListener('pointerdown', () => countClick(), true)`,
    );
  }

  /** Returns the click count. The duration is reported but never asserted. */
  async measure(task: string, work: () => Promise<unknown>): Promise<number> {
    this.#clicks = 0;
    const startMs = performance.now();
    await work();
    const seconds = (performance.now() - startMs) / 1_000;
    this.#rows.push(`| ${task} | ${this.#clicks} | ${seconds.toFixed(2)} |`);
    return this.#clicks;
  }

  get table(): string {
    return ['| task | clicks | seconds |', '| - | - | - |', ...this.#rows, ''].join('\n');
  }
}
