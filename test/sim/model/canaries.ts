/** An agent's canary logic, following `vitals/controls/control.ts`. */

/** A canary failure older than this is ignored. */
const SILENCE_COUNTS_MS = 30_000;

export class Canaries {
  #silentAt = -Infinity;
  #backAt = -Infinity;

  /**
   * Records a canary result, and returns whether a failed probe that began at `beganAt` can be
   * trusted. A probe that overlapped our own outage cannot, even if the canaries have recovered.
   */
  heard(answer: boolean, beganAt: number, now: number): boolean {
    if (!answer) {
      this.#silentAt = now;
      return false;
    }
    if (now - this.#silentAt < SILENCE_COUNTS_MS) this.#backAt = now;
    this.#silentAt = -Infinity;
    return beganAt >= this.#backAt;
  }
}
