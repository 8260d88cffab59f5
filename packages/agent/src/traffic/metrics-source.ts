/** Scrapes a service's metrics, and counts the increase between scrapes. */
import { OutboundClient } from '@trustmonitor/outbound';
import type { Logger } from 'pino';
import { messageOf } from '../errors.ts';
import type { MetricsSource } from './settings.ts';
import type { Sums } from './sums.ts';
import { grownBuckets, grownBy, spread } from './metrics/growth.ts';
import { readProtobuf } from './metrics/protobuf-format.ts';
import type { Series } from './metrics/series.ts';
import { readText } from './metrics/text-format.ts';

export interface MetricsReaderOptions {
  readonly source: MetricsSource;
  readonly sums: Sums;
  readonly log: Logger;
}

const TIMEOUT_MS = 3_000;
const MAX_BYTES = 32 * 1024 * 1024;
const PROTOBUF = 'application/vnd.google.protobuf';
const ACCEPT = `${PROTOBUF};proto=io.prometheus.client.MetricFamily;encoding=delimited;q=0.9,text/plain;version=0.0.4;q=0.5`;

/** Unguarded: a node's own services may listen on link-local addresses. */
const client = new OutboundClient();

/** Common names of request histograms; the first one found is used. */
const LATENCIES = [
  'http_server_request_duration_seconds',
  'http_request_duration_seconds',
  'http_server_requests_seconds',
  'http_server_duration_milliseconds',
  'traefik_service_request_duration_seconds',
  'caddy_http_request_duration_seconds',
  'http_request_duration_ms',
] as const;
const STATUS = ['code', 'status', 'status_code', 'http_status_code', 'http_response_status_code'];
const PPM = 1_000_000;

export class MetricsReader {
  readonly #options: MetricsReaderOptions;
  /** The last reading, by series. */
  #before: ReadonlyMap<string, Series> | null = null;
  #problem: string | null = null;
  #unmatched: readonly string[] = [];
  #notes: readonly string[] = [];

  constructor(options: MetricsReaderOptions) {
    this.#options = options;
  }

  /** Why the last scrape failed, or the settings that matched nothing in it. */
  get problems(): readonly string[] {
    return this.#problem === null ? this.#unmatched : [`it cannot be read: ${this.#problem}`];
  }

  /** The labels of `match` that the gauges lack. */
  get notes(): readonly string[] {
    return this.#notes;
  }

  /** Scrapes once, and adds the increase to the step containing `atMs`. Never rejects. */
  async read(atMs: number): Promise<void> {
    try {
      const all = await readMetrics(this.#options.source.metrics);
      this.#count(all, atMs);
      this.#report(null);
    } catch (error) {
      // The next successful scrape covers the gap.
      this.#report(messageOf(error));
    }
  }

  #count(all: readonly Series[], atMs: number): void {
    const { source, sums } = this.#options;
    const name = source.latency ?? LATENCIES.find((one) => isHistogram(all, one));
    if (name === undefined || !isHistogram(all, name)) {
      throw new Error(`there is no histogram ${name ?? 'of requests: name it as `latency`'}`);
    }
    const matching = all.filter((series) => matches(series, source));
    this.#reportSettings(unmatchedIn(all, matching, name, source), labelNotes(all, source));
    const latencies = matching.filter(
      (series) => series.name === name && series.buckets.length > 0,
    );
    const counters = matching.filter((series) => series.name === source.requests);
    const now = new Map([...latencies, ...counters].map((series) => [keyOf(series), series]));
    const before = this.#before;
    this.#before = now;
    // The first scrape is only a baseline. A series that appears later counts from zero.
    if (before === null) return;
    const toUs = /_(ms|milliseconds)$/.test(name) ? 1_000 : PPM;
    const found = { requests: 0, errors: 0, clientErrors: 0, totalUs: 0 };
    const histogram = new Map<number, number>();
    for (const series of latencies) {
      const last = before.get(keyOf(series)) ?? { ...series, buckets: [], sum: 0 };
      const grown = grownBuckets(series, last);
      if (!isTunnel(series)) {
        for (const bucket of grown) spread(bucket, toUs, histogram);
        found.totalUs += Math.round(grownBy(series.sum, last.sum) * toUs);
      }
      const count = grown.reduce((sum, bucket) => sum + bucket.count, 0);
      if (source.requests === undefined) add(found, series, count);
    }
    for (const series of counters) {
      add(found, series, grownBy(series.value, before.get(keyOf(series))?.value ?? 0));
    }
    sums.addCounted(source, atMs, {
      ...found,
      histogram,
      saturationPpm: saturationOf(all, source),
    });
  }

  /** Logs each once while it lasts. */
  #reportSettings(unmatched: readonly string[], notes: readonly string[]): void {
    const { source, log } = this.#options;
    const known = [...this.#unmatched, ...this.#notes];
    for (const text of [...unmatched, ...notes]) {
      if (!known.includes(text)) log.warn({ url: source.metrics }, text);
    }
    this.#unmatched = unmatched;
    this.#notes = notes;
  }

  /** Logs only changes. */
  #report(problem: string | null): void {
    const { source, log } = this.#options;
    if (problem === this.#problem) return;
    this.#problem = problem;
    const url = source.metrics;
    if (problem === null) log.info({ url }, 'metrics of requests can be read');
    else log.warn({ url, reason: problem }, `metrics of requests cannot be read: ${problem}`);
  }
}

async function readMetrics(url: string): Promise<Series[]> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const response = await client.request(url, { headers: { accept: ACCEPT }, signal });
  if (!response.ok) {
    response.discard();
    throw new Error(`HTTP ${response.status}`);
  }
  const bytes = await response.bytes(MAX_BYTES);
  if (bytes === null) throw new Error(`the response exceeds ${MAX_BYTES} bytes`);
  const isProtobuf = response.header('content-type')?.startsWith(PROTOBUF) === true;
  return isProtobuf ? readProtobuf(bytes) : readText(bytes.toString('utf8'));
}

const isHistogram = (all: readonly Series[], name: string): boolean =>
  all.some((series) => series.name === name && series.buckets.length > 0);

const matches = ({ labels }: Series, { match }: MetricsSource): boolean =>
  match.every(([name, texts]) => texts.includes(labels[name] ?? ''));

const keyOf = ({ name, labels }: Series): string =>
  JSON.stringify([name, ...Object.entries(labels).toSorted(([a], [b]) => (a < b ? -1 : 1))]);

/** Its durations are lifetimes. Traefik names the protocol; others show the status. */
const isTunnel = ({ labels }: Series): boolean =>
  /^(websocket|sse)$/.test(labels['protocol'] ?? '') ||
  STATUS.some((name) => labels[name] === '101');

/** Counts requests by their status label. */
function add(
  found: { requests: number; errors: number; clientErrors: number },
  { labels }: Series,
  count: number,
): void {
  const status = STATUS.map((name) => labels[name]).find((value) => value !== undefined) ?? '';
  found.requests += count;
  if (status.startsWith('5')) found.errors += count;
  if (status.startsWith('4')) found.clientErrors += count;
}

const gaugesOf = ({ saturation }: MetricsSource): string[] =>
  saturation?.split('/').map((name) => name.trim()) ?? [];

/** A gauge of the whole process has none of the labels that select requests, so only those that it has count. */
function seriesOfGauge(all: readonly Series[], name: string, source: MetricsSource): Series[] {
  const named = all.filter((series) => series.name === name);
  const match = source.match.filter(([label]) => named.some(({ labels }) => label in labels));
  return named.filter((series) => matches(series, { ...source, match }));
}

/** `in_flight / limit`, or a single gauge that is already a ratio. */
function saturationOf(all: readonly Series[], source: MetricsSource): number | null {
  const [part, whole] = gaugesOf(source).map((name) => {
    const found = seriesOfGauge(all, name, source);
    return found.length === 0 ? null : found.reduce((sum, { value }) => sum + value, 0);
  });
  if (part === null || part === undefined || whole === null || whole === 0) return null;
  const share = Math.round((part / (whole ?? 1)) * PPM);
  return Number.isFinite(share) && share >= 0 ? share : null;
}

function labelNotes(all: readonly Series[], source: MetricsSource): string[] {
  return gaugesOf(source).flatMap((name) => {
    const found = seriesOfGauge(all, name, source);
    return source.match
      .filter(([label]) => found.length > 0 && !found.some(({ labels }) => label in labels))
      .map(
        ([label]) =>
          `the saturation gauge ${name} has no label ${label}, so \`match\` does not narrow it`,
      );
  });
}

/** The settings that select no series. */
function unmatchedIn(
  all: readonly Series[],
  matching: readonly Series[],
  latency: string,
  source: MetricsSource,
): string[] {
  const labels = source.match.map(([name, texts]) => `${name}=${texts.join('|')}`).join(', ');
  const missing = (setting: string, name: string, among: readonly Series[]): string[] => {
    if (among.some((series) => series.name === name)) return [];
    const exists = all.some((series) => series.name === name);
    const why = exists ? `no series of ${name} has ${labels}` : `there is no metric ${name}`;
    return [`${setting} of ${source.service} matches nothing: ${why}`];
  };
  return [
    ...missing('latency', latency, matching),
    ...(source.requests === undefined ? [] : missing('requests', source.requests, matching)),
    ...gaugesOf(source).flatMap((name) =>
      missing('saturation', name, seriesOfGauge(all, name, source)),
    ),
  ];
}
