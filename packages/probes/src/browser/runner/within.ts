/** A limit for calls that Playwright does not limit, and that a busy page never answers. */
import { setTimeout as sleep } from 'node:timers/promises';

export const POLL_MS = 100;

/** Its message, if it has one, says what did not happen in time. */
export class Unmet extends Error {}

export class Overdue extends Error {}

export function within<T>(ms: number, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Overdue(`no answer in ${Math.round(ms)} ms`)), ms);
    void work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

export async function pollUntil<T>(
  leftMs: () => number,
  look: () => Promise<T | false>,
  unmet = '',
): Promise<T> {
  for (let isFirst = true; ; isFirst = false) {
    const found = await within(leftMs(), look()).catch((error: unknown) => {
      throw error instanceof Overdue && !isFirst ? new Unmet(unmet) : error;
    });
    if (found !== false) return found;
    await sleep(Math.min(POLL_MS, leftMs()));
    if (leftMs() <= 1) throw new Unmet(unmet);
  }
}
