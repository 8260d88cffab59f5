/**
 * Keeps a suite from failing by its own load on one host.
 *
 * Checks start together until one gets a 429 or a 503. That check is repeated alone, after a silence. If it then
 * passes, the refusal was a rate limit, and later checks start further apart. If it fails again, it counts. After
 * several such in a row, the site is failing, and refusals count as they come.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { listVotes, readStatus, type Outcome } from './outcome.ts';

/** Leaves room for a check at a limit of one request a second. */
const SILENCE_MS = 2_000;
const FIRST_GAP_MS = 100;
const SEVERAL = 3;

const isRefused = (outcome: Outcome): boolean =>
  readStatus(outcome) !== 'passed' &&
  listVotes(outcome).some(({ result }) => [429, 503].includes(result.response?.status ?? 0));

/** Runs tasks one after the other. */
class Lane {
  #last: Promise<unknown> = Promise.resolve();

  run<T>(task: () => Promise<T>): Promise<T> {
    const result = this.#last.then(task);
    this.#last = result.catch(() => undefined);
    return result;
  }
}

export class HostThrottle {
  readonly #starts = new Lane();
  readonly #running = new Set<Promise<Outcome>>();
  #started = 0;
  #gapMs = 0;
  #failedAlone = 0;

  async run(attempt: () => Promise<Outcome>): Promise<Outcome> {
    for (;;) {
      const { running, gapMs } = await this.#starts.run(() => this.#start(attempt));
      const outcome = await running.finally(() => this.#running.delete(running));
      if (!isRefused(outcome) || this.#started === 1) return outcome;
      const settled = await this.#starts.run(async () => {
        if (this.#gapMs > gapMs) return null;
        return this.#failedAlone >= SEVERAL ? outcome : this.#repeatAlone(attempt);
      });
      if (settled !== null) return settled;
    }
  }

  async #start(attempt: () => Promise<Outcome>) {
    if (this.#gapMs > 0) await sleep(this.#gapMs);
    const running = attempt();
    this.#running.add(running);
    this.#started += 1;
    return { running, gapMs: this.#gapMs };
  }

  async #repeatAlone(attempt: () => Promise<Outcome>): Promise<Outcome> {
    await Promise.allSettled(this.#running);
    await sleep(SILENCE_MS);
    const outcome = await attempt();
    if (isRefused(outcome)) {
      this.#failedAlone += 1;
    } else {
      this.#failedAlone = 0;
      this.#gapMs = Math.min(SILENCE_MS, Math.max(FIRST_GAP_MS, 2 * this.#gapMs));
    }
    return outcome;
  }
}
