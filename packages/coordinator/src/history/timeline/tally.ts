/** One monitor's time in each state, between instants that are chosen beforehand. Its size does not depend on the changes. */
import {
  measureTimeline,
  type Availability,
  type Span,
  type Timeline,
} from '@trustmonitor/evidence';
import { TrustMonitorError, type Verdict } from '@trustmonitor/protocol';

export const VERDICTS = [
  'up',
  'degraded',
  'partial',
  'down',
  'unknown',
] as const satisfies Verdict[];

export class Tally {
  readonly #period: Span;
  /** Ascending, from the start of the period to its end. Two neighbours enclose a segment. */
  readonly #cutsMs: readonly number[];
  /** By segment, then by verdict. */
  readonly #timesMs: Float64Array;

  /** Ignores cuts outside the period. */
  constructor(period: Span, cutsMs: readonly number[]) {
    const { fromMs } = period;
    const toMs = Math.max(fromMs, period.toMs);
    const inner = cutsMs.filter((atMs) => atMs > fromMs && atMs < toMs);
    this.#period = { fromMs, toMs };
    this.#cutsMs = [...new Set([fromMs, ...inner, toMs])].sort((a, b) => a - b);
    this.#timesMs = new Float64Array((this.#cutsMs.length - 1) * VERDICTS.length);
  }

  get segments(): Span[] {
    return this.#cutsMs.slice(1).map((_, i) => this.#segment(i));
  }

  /** Whether a span of the period lies in one segment. */
  isUncut({ fromMs, toMs }: Span): boolean {
    return toMs <= this.#segment(this.#find(fromMs)).toMs;
  }

  /** The span must be uncut. `timesMs` is in the order of `VERDICTS`. */
  addTotal({ fromMs }: Span, timesMs: readonly number[]): void {
    const segment = this.#find(fromMs);
    timesMs.forEach((ms, verdict) => this.#add(segment, verdict, ms));
  }

  /** Adds the time of spans of the period outside `excluded`, or takes it away. */
  addSpans(spans: Timeline, excluded: readonly Span[], sign: 1 | -1 = 1): void {
    const [first, last] = [spans[0], spans.at(-1)];
    if (first === undefined || last === undefined) return;
    for (let i = this.#find(first.fromMs); this.#segment(i).fromMs < last.toMs; i += 1) {
      const { timeMs } = measureTimeline(spans, excluded, this.#segment(i));
      VERDICTS.forEach((name, verdict) => this.#add(i, verdict, sign * timeMs[name]));
    }
  }

  /** Each end of the part must be a cut, or outside the period. */
  sum({ fromMs, toMs }: Span): Availability['timeMs'] {
    const [first, end] = fromMs < toMs ? [this.#findCut(fromMs), this.#findCut(toMs)] : [0, 0];
    const sumOf = (name: Verdict): number => {
      const verdict = VERDICTS.indexOf(name);
      let ms = 0;
      for (let i = first; i < end; i += 1) ms += this.#timesMs[i * VERDICTS.length + verdict] ?? 0;
      return ms;
    };
    return {
      up: sumOf('up'),
      degraded: sumOf('degraded'),
      partial: sumOf('partial'),
      down: sumOf('down'),
      unknown: sumOf('unknown'),
    };
  }

  #add(segment: number, verdict: number, ms: number): void {
    const at = segment * VERDICTS.length + verdict;
    this.#timesMs[at] = (this.#timesMs[at] ?? 0) + ms;
  }

  #segment(i: number): Span {
    const { toMs } = this.#period;
    return { fromMs: this.#cutsMs[i] ?? toMs, toMs: this.#cutsMs[i + 1] ?? toMs };
  }

  #findCut(atMs: number): number {
    const i = this.#find(atMs);
    if (this.#cutsMs[i] === atMs || atMs < this.#period.fromMs || atMs > this.#period.toMs)
      return i;
    throw new TrustMonitorError('internal', `the timeline was read without a cut at ${atMs}`);
  }

  /** The last cut that is not later, or else the first. */
  #find(atMs: number): number {
    let [low, high] = [0, this.#cutsMs.length - 1];
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if ((this.#cutsMs[middle] ?? Infinity) <= atMs) low = middle;
      else high = middle - 1;
    }
    return low;
  }
}
