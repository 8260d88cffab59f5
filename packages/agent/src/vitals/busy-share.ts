/** Notices when this agent is so busy that it delays a good part of its probes. */
import { CPU_SHORTAGE, wasAgentBusy, type Result, type Shortage } from '@trustmonitor/protocol';

const WINDOW_MS = 60_000;
/** An agent with fewer checks in a minute is judged by a longer time. */
const FEWEST_RESULTS = 20;
/** A few stalls, as after a start, are no shortage. */
const LEAST = { results: 10, share: 0.2 };

export class BusyShare {
  readonly #now: () => number;
  #beganAt: number;
  #results = 0;
  #busy = 0;
  #shortages: Shortage[] = [];

  constructor(now = (): number => performance.now()) {
    this.#now = now;
    this.#beganAt = now();
  }

  count(result: Result): void {
    this.#results += 1;
    if (wasAgentBusy(result) || result.failure?.class === 'agent_overloaded') this.#busy += 1;
  }

  /** Judges the last whole minute, or as many as had enough checks. */
  report(): readonly Shortage[] {
    const isOver = this.#now() - this.#beganAt >= WINDOW_MS && this.#results >= FEWEST_RESULTS;
    if (!isOver) return this.#shortages;
    const isShort = this.#busy >= Math.max(LEAST.results, LEAST.share * this.#results);
    const detail =
      `it was busy during ${this.#busy} of its last ${this.#results} checks, so their response times may be too long. ` +
      'Give it a core of its own, or add an agent to its region';
    this.#shortages = isShort ? [{ kind: CPU_SHORTAGE, detail }] : [];
    this.#beganAt = this.#now();
    this.#results = this.#busy = 0;
    return this.#shortages;
  }
}
