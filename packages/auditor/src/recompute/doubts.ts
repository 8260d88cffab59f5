/** What the server does not show, and the time that it could concern. */
import type { Span } from '@trustmonitor/evidence';
import { MINUTE_MS } from '@trustmonitor/protocol';
import { plural } from '@trustmonitor/cli-base/output/words';

const DETAILS = {
  'batch.missing': (count: number, agent: string) =>
    `the chain of ${agent} lacks ${plural(count, 'batch', 'batches')}`,
  'batch.withheld': (count: number, agent: string) =>
    `the server does not show ${plural(count, 'logged batch', 'logged batches')} that ${agent} signed`,
  'batch.forked': (_count: number, agent: string) => `the batches of ${agent} are not one chain`,
  'result.withheld': (count: number, agent: string) =>
    `the server does not show ${plural(count, 'result')} that ${agent} signed`,
};

export type DoubtCode = keyof typeof DETAILS;

export interface Doubt extends Span {
  readonly code: DoubtCode;
  readonly detail: string;
}

/** Bounds memory, and the output, if a whole month is withheld. */
const JOINED_WITHIN_MS = 10 * MINUTE_MS;

type Counted = Span & { readonly code: DoubtCode; readonly agent: string; readonly count: number };

export class Doubts {
  readonly #within: Span;
  readonly #lists = new Map<string, Counted[]>();

  /** Batches that were sealed outside `within` cannot concern the report. */
  constructor(within: Span) {
    this.#within = within;
  }

  add(code: DoubtCode, agent: string, count: number, sealed: Span): void {
    let fromMs = Math.max(sealed.fromMs, this.#within.fromMs);
    let toMs = Math.min(sealed.toMs, this.#within.toMs);
    if (fromMs > toMs) return;
    const list = this.#lists.getOrInsert(`${code} ${agent}`, []);
    const last = list.at(-1);
    const isNear =
      last !== undefined && Math.max(fromMs - last.toMs, last.fromMs - toMs) < JOINED_WITHIN_MS;
    if (isNear) {
      [fromMs, toMs] = [Math.min(fromMs, last.fromMs), Math.max(toMs, last.toMs)];
      list[list.length - 1] = { code, agent, count: count + last.count, fromMs, toMs };
    } else list.push({ code, agent, count, fromMs, toMs });
  }

  list(): Doubt[] {
    return [...this.#lists.values()].flat().map(({ agent, count, ...doubt }) => ({
      ...doubt,
      detail: DETAILS[doubt.code](count, agent),
    }));
  }
}
