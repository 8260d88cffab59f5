/** Scrapes a service's metrics, and counts the increase between scrapes. */
import { describeExcess, INPUT_LIMITS } from '@trustmonitor/protocol';
import { OutboundClient, type Reply } from '@trustmonitor/outbound';
import type { Logger } from 'pino';
import { messageOf } from '../errors.ts';
import type { MetricsSource } from './settings.ts';
import type { Sums } from './sums.ts';
import { readProtobuf } from './metrics/protobuf-format.ts';
import {
  findIdleMetrics,
  findRequestMetrics,
  matches,
  readStatus,
  type RequestMetrics,
} from './metrics/request-metrics.ts';
import { ScrapeCounter } from './metrics/scrape-counter.ts';
import type { Series } from './metrics/series.ts';
import { readText } from './metrics/text-format.ts';

export interface MetricsReaderOptions {
  readonly source: MetricsSource;
  readonly sums: Sums;
  readonly log: Logger;
}

const TIMEOUT_MS = 3_000;
const MAX_BYTES = INPUT_LIMITS['metrics-bytes'].value;
const PROTOBUF = 'application/vnd.google.protobuf';
const OPENMETRICS = 'application/openmetrics-text';
const ACCEPT = `${PROTOBUF};proto=io.prometheus.client.MetricFamily;encoding=delimited;q=0.9,text/plain;version=0.0.4;q=0.5`;

/** Unguarded: a node's own services may listen on link-local addresses. */
const client = new OutboundClient();

const PPM = 1_000_000;
const NO_HISTOGRAM =
  'the metrics have no histogram, so percentiles are unknown: name one as `latency`, or in Spring Boot set management.metrics.distribution.percentiles-histogram.http.server.requests=true';

export class MetricsReader {
  readonly #options: MetricsReaderOptions;
  readonly #counter: ScrapeCounter;
  /** As last found: a process that has just started has no series until its first request. */
  #metrics: RequestMetrics | null = null;
  #problem: string | null = null;
  #unmatched: readonly string[] = [];
  #notes: readonly string[] = [];

  constructor(options: MetricsReaderOptions) {
    this.#options = options;
    this.#counter = new ScrapeCounter(options.source);
  }

  get sources(): readonly MetricsSource[] {
    return [this.#options.source];
  }

  /** Why its requests are not counted; null if they are. It leaves out the parts of the URL that may be secret. */
  get failure(): string | null {
    if (this.#problem === null) return null;
    const { metrics } = this.#options.source;
    const shown = metrics.replace(/\/\/.*@/, '//').replace(/[?#].*/, '');
    return `${shown}: ${this.#problem.replaceAll(metrics, () => shown)}`;
  }

  /** Why the last scrape failed, or the settings that matched nothing in it. */
  get problems(): readonly string[] {
    return this.#problem === null ? this.#unmatched : [`it cannot be read: ${this.#problem}`];
  }

  /** What the metrics lack, although they can be used. */
  get notes(): readonly string[] {
    return this.#notes;
  }

  /** Scrapes once, and adds the increase to the step containing `atMs`. Never rejects. */
  async read(atMs: number): Promise<void> {
    try {
      this.#count(await readMetrics(this.#options.source.metrics), atMs);
      this.#report(null);
    } catch (error) {
      // The next successful scrape covers the gap.
      this.#report(messageOf(error));
    }
  }

  /** Records that the source was read up to this time, as a log does. */
  touch(atMs: number): void {
    const { source, sums } = this.#options;
    if (this.#problem === null) sums.touch(source, atMs);
  }

  #count({ all, declared, unread }: Scrape, atMs: number): void {
    const { source, sums } = this.#options;
    const used = findRequestMetrics(all, source);
    const metrics =
      used ?? findIdleMetrics(declared, source) ?? (declared.length > 0 ? this.#metrics : null);
    if (metrics === null) {
      throw new Error(
        `there is no histogram ${source.latency ?? 'of requests: name it as `latency`'}`,
      );
    }
    this.#metrics = metrics;
    const matching = all.filter((series) => matches(series, source));
    this.#reportSettings(
      [
        ...(used === null ? [] : unmatchedIn(all, matching, used, source)),
        ...statusProblems(matching, metrics, source),
      ],
      [
        ...labelNotes(all, source),
        ...(metrics.latency === null ? [NO_HISTOGRAM] : []),
        ...(unread === undefined
          ? []
          : [`lines that are not valid samples are skipped, the first of them at ${unread}`]),
      ],
    );
    const scraped = this.#counter.count(matching, metrics);
    if (scraped !== null) sums.addScraped(source, atMs, scraped, saturationOf(all, source));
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

interface Scrape {
  readonly all: readonly Series[];
  /** The names of its metrics, also of those without series. Some other page, such as a sign-in form, has none. */
  readonly declared: readonly string[];
  /** The name in the first line that is no sample. */
  readonly unread?: string | undefined;
}

/** Follows one redirect within the server, as FastAPI's to `/metrics/`. The client has no guard for other hosts. */
async function requestMetrics(url: string): Promise<Reply> {
  const options = { headers: { accept: ACCEPT }, signal: AbortSignal.timeout(TIMEOUT_MS) };
  const response = await client.request(url, options);
  const location =
    response.status >= 300 && response.status < 400 ? response.header('location') : null;
  if (location === null || !URL.canParse(location, url)) return response;
  response.discard();
  const [from, to] = [new URL(url), new URL(location, url)];
  if (to.origin !== from.origin)
    throw new Error(`it redirects to ${to.origin}: write that address as \`metrics\``);
  // It keeps the user and the password.
  return client.request(
    Object.assign(from, { pathname: to.pathname, search: to.search }).href,
    options,
  );
}

async function readMetrics(url: string): Promise<Scrape> {
  const response = await requestMetrics(url);
  if (!response.ok) {
    response.discard();
    throw new Error(`HTTP ${response.status}`);
  }
  const bytes = await response.bytes(MAX_BYTES);
  if (bytes === null) throw new Error(`there are ${describeExcess('metrics-bytes')}`);
  const type = response.header('content-type') ?? '';
  if (type.startsWith(PROTOBUF)) {
    const all = readProtobuf(bytes);
    return { all, declared: all.map(({ name }) => name) };
  }
  const text = new TextDecoder().decode(bytes);
  // The series that are missing would count from zero when they return.
  if (type.startsWith(OPENMETRICS) && !text.trimEnd().endsWith('# EOF'))
    throw new Error('the response ends before its # EOF');
  let unread: string | undefined;
  const all = readText(text, (name) => (unread ??= name));
  return { all, unread, declared: text.match(/(?<=^# TYPE )\S+/gm) ?? [] };
}

function statusProblems(
  matching: readonly Series[],
  { requests }: RequestMetrics,
  { service }: MetricsSource,
): string[] {
  const counted = matching.filter(({ name }) => name === requests);
  if (counted.length === 0 || counted.some((series) => readStatus(series) !== null)) return [];
  return [
    `the errors of ${service} are unknown, because ${requests} has no HTTP status: name a counter with a label \`code\` or \`status\` as \`requests\``,
  ];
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
  { latency, requests }: RequestMetrics,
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
    ...(latency === null ? [] : missing('latency', latency, matching)),
    ...(requests === latency ? [] : missing('requests', requests, matching)),
    ...gaugesOf(source).flatMap((name) =>
      missing('saturation', name, seriesOfGauge(all, name, source)),
    ),
  ];
}
