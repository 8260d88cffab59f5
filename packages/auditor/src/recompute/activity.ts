/** The seconds in which each region sealed a batch, a bit for each. */
import type { Span } from '@trustmonitor/evidence';

export class Activity {
  readonly #period: Span;
  readonly #bits = new Map<string, Uint8Array>();

  constructor(period: Span) {
    this.#period = period;
  }

  note(region: string, atMs: number): void {
    const { fromMs, toMs } = this.#period;
    if (atMs < fromMs || atMs > toMs) return;
    const bits = this.#bits.getOrInsertComputed(
      region,
      () => new Uint8Array((this.#second(toMs) >> 3) + 1),
    );
    const second = this.#second(atMs);
    bits[second >> 3] = (bits[second >> 3] ?? 0) | (1 << (second & 7));
  }

  has(region: string, { fromMs, toMs }: Span): boolean {
    const bits = this.#bits.get(region);
    for (let second = this.#second(fromMs); second <= this.#second(toMs); second += 1)
      if (((bits?.[second >> 3] ?? 0) & (1 << (second & 7))) !== 0) return true;
    return false;
  }

  #second(atMs: number): number {
    return Math.floor((atMs - this.#period.fromMs) / 1_000);
  }
}
