/** Times one attempt. It subtracts what is known to be ours, and keeps apart what only may be. */
import type { DelayMeter } from './probe.ts';
import { stalledMs } from './stalls.ts';

/** Of the time between `from` and `to`, `ms` are ours or may be. */
interface Stretch {
  readonly from: number;
  to: number;
  ms: number;
  readonly isCertain: boolean;
}

export class Stopwatch {
  readonly #meter: DelayMeter | undefined;
  /** In order, without overlap. */
  readonly #stretches: Stretch[] = [];
  #readAt = performance.now();

  constructor(meter: DelayMeter | undefined) {
    this.#meter = meter;
  }

  /** Notes the delay since the last lap. Call it when a request leaves or an answer is read. Returns the time. */
  lap(isHandshake: boolean): number {
    const meteredMs = this.#meter?.(isHandshake) ?? 0;
    const [from, to] = [this.#readAt, performance.now()];
    const ms = Math.max(meteredMs, stalledMs(from, to));
    if (ms > 0) this.#stretches.push({ from, to, ms, isCertain: false });
    return (this.#readAt = to);
  }

  /** Takes all time since `from` for ours. */
  exclude(from: number): void {
    const to = this.lap(false);
    const stretches = this.#stretches;
    while ((stretches.at(-1)?.from ?? -Infinity) >= from) stretches.pop();
    const last = stretches.at(-1);
    if (last !== undefined && last.to > from) {
      last.to = from;
      last.ms = Math.min(last.ms, from - last.from);
    }
    stretches.push({ from, to, ms: to - from, isCertain: true });
  }

  /** The least and the most that the target took between two moments. */
  measure(from: number, to: number): { readonly leastUs: number; readonly mostUs: number } {
    let mostMs = to - from;
    let doubtMs = to > this.#readAt ? stalledMs(this.#readAt, to) : 0;
    for (const stretch of this.#stretches) {
      const overlapMs = Math.min(to, stretch.to) - Math.max(from, stretch.from);
      const ms = Math.max(0, Math.min(stretch.ms, overlapMs));
      if (stretch.isCertain) mostMs -= ms;
      else doubtMs += ms;
    }
    return { leastUs: toMicros(mostMs - doubtMs), mostUs: toMicros(mostMs) };
  }
}

const toMicros = (ms: number): number => Math.max(0, Math.round(ms * 1_000));
