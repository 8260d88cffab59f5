/** A visit's first window and its pop-ups, and the course of a step in one of them. */
import { setTimeout as sleep } from 'node:timers/promises';
import { errors, type Page } from 'playwright-core';
import type { BrowserJob, RunnerStep } from '../messages.ts';
import { Loading } from './loading.ts';
import { awaitElement, takeStep } from './steps.ts';
import { pollUntil } from './within.ts';

const MAX_POPUPS = 3;

export class Windows {
  readonly #job: BrowserJob;
  readonly #first: Loading;
  #popups: Loading[] = [];

  constructor(page: Page, job: BrowserJob) {
    this.#job = job;
    this.#first = new Loading(page, job);
    page.context().on('page', (popup) => {
      this.#popups = this.#popups.filter((one) => !one.page.isClosed());
      if (this.#popups.length < MAX_POPUPS) this.#popups.push(new Loading(popup, job));
      else void popup.close().catch(() => undefined);
    });
  }

  async take(step: RunnerStep, leftMs: () => number): Promise<void> {
    const isLast = step === this.#job.steps.at(-1);
    if (step.waitMs !== undefined) await sleep(Math.min(step.waitMs, leftMs()));
    if (await this.#isSkipped(step, leftMs)) return this.#first.judge(isLast, leftMs);
    const shown = await this.#choose(step, leftMs);
    let isAwaiting = true;
    try {
      if (step.popup && step.element && !step.expect)
        await awaitElement(shown.page, step.element, leftMs());
      isAwaiting = step.expect !== undefined;
      await takeStep(shown, step, this.#job.judges, leftMs);
      isAwaiting = false;
      if (isLast && !step.expect && this.#job.judges.forwardingPage)
        await shown.awaitForwarding(leftMs);
      await shown.judge(isLast, leftMs);
    } catch (cause) {
      if (shown === this.#first || !shown.page.isClosed()) throw cause;
      // A sign-in window closes on its last click.
      if (isAwaiting) throw new Error('the pop-up closed before the step', { cause });
      await this.#first.judge(isLast, leftMs);
    }
  }

  /** The status of the newest pop-up's document, if that is an error. */
  async readPopupError(): Promise<number | null> {
    const status = Number(
      await this.#popups.findLast(({ page }) => !page.isClosed())?.readStatus(),
    );
    return Number.isInteger(status) && status >= 400 && status < 600 ? status : null;
  }

  async #choose({ popup }: RunnerStep, leftMs: () => number): Promise<Loading> {
    if (popup !== true) return this.#first;
    const findNewest = () => this.#popups.findLast(({ page }) => !page.isClosed()) ?? false;
    return pollUntil(leftMs, () => Promise.resolve(findNewest()), 'no pop-up opened');
  }

  async #isSkipped(step: RunnerStep, leftMs: () => number): Promise<boolean> {
    if (step.skipAfterMs === undefined || step.element === undefined) return false;
    const endsAt = performance.now() + Math.min(step.skipAfterMs, leftMs());
    const patienceMs = (): number => Math.max(1, endsAt - performance.now());
    let page: Page | undefined;
    try {
      ({ page } = await this.#choose(step, patienceMs));
      await awaitElement(page, step.element, patienceMs());
      return false;
    } catch (error) {
      if (error instanceof errors.TimeoutError || page === undefined || page.isClosed())
        return true;
      throw error;
    }
  }
}
