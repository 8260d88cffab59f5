/** Detects the floods of one service, and learns its baseline. */
import {
  NO_BASELINE,
  judgeMinute,
  learnMinute,
  type Flood,
  type FloodBaseline,
} from '@trustmonitor/alerting';
import { RequestWindow, type Client, type CountedRequest, type CountedRoute } from './window.ts';

/** The last minute of a service. */
export interface Sighting {
  /** Largest first. */
  readonly floods: readonly Flood[];
  readonly requests: number;
  readonly clients: readonly Client[];
  readonly paths: readonly string[];
  /** Whether an address or network forwards requests for several clients. */
  readonly isProxy: (name: string) => boolean;
  readonly activityOf: RequestWindow['activityOf'];
}

const LEARN_EVERY_MS = 60_000;

export class FloodWatch {
  readonly #window = new RequestWindow();
  #baseline: FloodBaseline;
  #learnAtMs: number | null = null;

  constructor(baseline = NO_BASELINE) {
    this.#baseline = baseline;
  }

  get baseline(): FloodBaseline {
    return this.#baseline;
  }

  add(atMs: number, address: string | null, request: CountedRequest, route?: CountedRoute): void {
    this.#window.add(atMs, address, request, route);
  }

  look(nowMs: number): Sighting {
    const { all, clients } = this.#window.minute(nowMs);
    const judged = judgeMinute(clients, all, this.#baseline, nowMs);
    // The window takes a minute to fill.
    this.#learnAtMs ??= nowMs + LEARN_EVERY_MS;
    if (nowMs >= this.#learnAtMs) {
      this.#baseline = learnMinute(this.#baseline, judged, nowMs);
      this.#learnAtMs = nowMs + LEARN_EVERY_MS;
    }
    return {
      floods: judged.floods,
      requests: all.requests,
      clients,
      paths: this.#window.busiestPaths(),
      isProxy: (name) => this.#window.forwarders.isProxy(name, nowMs),
      activityOf: (names) => this.#window.activityOf(names),
    };
  }
}
