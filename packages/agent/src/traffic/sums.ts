/** Adds requests up, by service, stage and step of ten seconds. */
import { bucketOf, histogramFrom } from '@trustmonitor/alerting';
import { TRAFFIC_STEP_MS, formatTimestamp, type TrafficSum } from '@trustmonitor/protocol';

export interface Origin {
  readonly service: string;
  readonly stage: string;
}

export interface CountedRequests {
  readonly requests: number;
  readonly errors: number;
  readonly clientErrors: number;
  readonly totalUs: number;
  /** Latencies by bucket. */
  readonly histogram: ReadonlyMap<number, number>;
  readonly saturationPpm: number | null;
}

interface Cell {
  readonly origin: Origin;
  readonly at: number;
  requests: number;
  errors: number;
  clientErrors: number;
  unread: number;
  totalUs: number;
  saturationPpm: number | null;
  flood: string | null;
  readonly latencies: Map<number, number>;
}

export const isServerError = (status: number): boolean => status >= 500;
export const isClientError = (status: number): boolean =>
  status === 0 || (status >= 400 && status < 500);

export class Sums {
  readonly #cells = new Map<string, Cell>();
  /** Most lines are of the same service and step as the one before. */
  #last: Cell | null = null;

  get size(): number {
    return this.#cells.size;
  }

  add(
    origin: Origin,
    atMs: number,
    { status, durationUs }: { readonly status: number; readonly durationUs: number | null },
  ): void {
    const cell = this.#cell(origin, atMs);
    cell.requests += 1;
    if (isServerError(status)) cell.errors += 1;
    else if (isClientError(status)) cell.clientErrors += 1;
    if (durationUs === null) return;
    const bucket = bucketOf(durationUs);
    cell.totalUs += durationUs;
    cell.latencies.set(bucket, (cell.latencies.get(bucket) ?? 0) + 1);
  }

  /** Adds totals from a metrics scrape. */
  addCounted(origin: Origin, atMs: number, counted: CountedRequests): void {
    const cell = this.#cell(origin, atMs);
    cell.requests += counted.requests;
    cell.errors += counted.errors;
    cell.clientErrors += counted.clientErrors;
    cell.totalUs += counted.totalUs;
    cell.saturationPpm = counted.saturationPpm ?? cell.saturationPpm;
    for (const [bucket, count] of counted.histogram) {
      cell.latencies.set(bucket, (cell.latencies.get(bucket) ?? 0) + count);
    }
  }

  /** Counts an unparsable line. */
  addUnread(origin: Origin, atMs: number): void {
    this.#cell(origin, atMs).unread += 1;
  }

  /** Attaches the description of an ongoing flood. */
  addFlood(origin: Origin, atMs: number, words: string): void {
    this.#cell(origin, atMs).flood = words;
  }

  /** Records that the source was read, even without requests. */
  touch(origin: Origin, atMs: number): void {
    this.#cell(origin, atMs);
  }

  /** Removes and returns all sums, oldest first. */
  take(): TrafficSum[] {
    const cells = [...this.#cells.values()].toSorted((a, b) => a.at - b.at);
    this.#cells.clear();
    this.#last = null;
    return cells.map(({ origin: { service, stage }, at, latencies, flood, ...sums }) => {
      const { buckets, counts } = histogramFrom(latencies);
      return {
        service,
        stage,
        at: formatTimestamp(at),
        ...sums,
        buckets: [...buckets],
        counts: [...counts],
        ...(flood !== null && { flood }),
      };
    });
  }

  #cell(origin: Origin, atMs: number): Cell {
    const at = Math.floor(atMs / TRAFFIC_STEP_MS) * TRAFFIC_STEP_MS;
    if (this.#last?.at === at && this.#last.origin === origin) return this.#last;
    const key = `${at} ${origin.stage} ${origin.service}`;
    let cell = this.#cells.get(key);
    if (cell === undefined) {
      const none = { requests: 0, errors: 0, clientErrors: 0, unread: 0, totalUs: 0 };
      cell = { origin, at, ...none, saturationPpm: null, flood: null, latencies: new Map() };
      this.#cells.set(key, cell);
    }
    this.#last = cell;
    return cell;
  }
}
