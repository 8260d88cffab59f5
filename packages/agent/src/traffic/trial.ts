/** Reads whole logs, and scrapes metrics once, as an agent would: for `trustmonitor traffic test`. */
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { isIP } from 'node:net';
import { pipeline, type Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import {
  INPUT_LIMITS,
  STABLE_STAGE,
  TrustMonitorError,
  isTrustMonitorError,
} from '@trustmonitor/protocol';
import { pino } from 'pino';
import { errnoOf, messageOf } from '../errors.ts';
import { NO_ADDRESS } from './coverage.ts';
import { isProbe } from './lines/request.ts';
import { LogLines, type ReadLine } from './log-lines.ts';
import { MetricsReader } from './metrics-source.ts';
import { byLog, readSources, type LogGroup, type MetricsSource } from './settings.ts';
import { Sums, addOutcome, noCounts } from './sums.ts';

export interface TrialSample {
  readonly line: number;
  readonly at: string | null;
  readonly client: string | null;
  readonly status: number;
  readonly latencyMs: number | null;
  readonly path: string | null;
  readonly stage: string | null;
}

export interface LogTrial {
  readonly log: string;
  /** Of users, for one of the sources. */
  readonly requests: number;
  readonly errors: number;
  readonly clientErrors: number;
  /** Those of `clientErrors` whose client left after an unusual wait. */
  readonly abandoned: number;
  /** Answers that broke off after the status 200. */
  readonly cutOff: number;
  /** Attempts that the proxy repeated on another upstream. */
  readonly passedOver: number;
  readonly unread: number;
  /** TrustMonitor's own checks. */
  readonly probes: number;
  /** Requests that no entry matches. */
  readonly unmatched: number;
  /** Null without a latency. */
  readonly p50Ms: number | null;
  readonly p95Ms: number | null;
  readonly p99Ms: number | null;
  readonly stages: readonly { service: string; stage: string; requests: number }[];
  readonly samples: readonly TrialSample[];
  readonly unreadSamples: readonly { line: number; text: string }[];
  /** The fields of the lines that can tell a canary's requests from the others. */
  readonly canaryFields: readonly string[];
  /** What the lines lack for each feature; null if nothing. */
  readonly missing: Readonly<Record<'latency' | 'bans' | 'canaries', string | null>>;
  /** What was guessed or left out. */
  readonly notes: readonly string[];
  /** Settings without effect, and a log that is not read, or only in part. */
  readonly problems: readonly string[];
}

export interface TrafficFileTrial {
  readonly logs: readonly LogTrial[];
  readonly metrics: readonly {
    url: string;
    notes: readonly string[];
    problems: readonly string[];
  }[];
}

const SAMPLES = 5;
const EXCERPT_CHARS = 200;
/** A few lines of any log are cut off or foreign. More mean a wrong format. */
const MAX_UNREAD_SHARE = 0.1;
const MAX_LINE_CHARS = INPUT_LIMITS['log-line-bytes'].value;
/** What tells a canary's requests from the others in nginx, Envoy, Traefik and Apache. */
const UPSTREAM_FIELDS = [
  'upstream_addr',
  'upstream_host',
  'upstream',
  'ServiceName',
  'BALANCER_WORKER_NAME',
];

/** Throws `config.invalid` for a format that cannot be read, and `input.malformed` for such a file. */
export async function tryLog(log: string, format: string | null): Promise<LogTrial> {
  const source = { service: 'service', stage: STABLE_STAGE, log, format, match: [], fields: {} };
  const rest = { trustedProxies: [], ban: null, addresses: 'hidden', paths: 'hidden' } as const;
  return { ...(await tryGroup([{ ...source, ...rest }])), stages: [] };
}

/** Throws `config.invalid` for the file itself. A log that cannot be read is a problem of its sources. */
export async function tryTrafficFile(path: string): Promise<TrafficFileTrial> {
  const sources = await readSources(path, '');
  const logs: LogTrial[] = [];
  for (const group of byLog(sources.logs)) {
    const trial = await tryGroup(group).catch((error: unknown): LogTrial => {
      if (!isTrustMonitorError(error, 'input.malformed')) throw error;
      const empty = new Tally(group, logLinesOf(group)).result();
      return { log: group[0].log, ...empty, notes: [], problems: [error.message] };
    });
    const helpers = await Promise.all(group.map(helperProblems));
    logs.push({ ...trial, problems: [...trial.problems, ...helpers.flat()] });
  }
  return { logs, metrics: await Promise.all(sources.metrics.map(tryMetrics)) };
}

/** Only looks for the socket, because a message to the helper would replace its bans. */
async function helperProblems({ service, ban }: LogGroup[number]): Promise<string[]> {
  const socket = ban?.helper ?? null;
  if (socket === null) return [];
  try {
    if ((await stat(socket)).isSocket()) return [];
  } catch (error) {
    if (errnoOf(error) === 'EACCES') {
      return [
        `this user may not reach the ban helper of ${service} at ${socket}: run this with the agent's user and groups`,
      ];
    }
  }
  return [
    `ban of ${service} can block nobody, because ${socket} is not the socket of a ban helper: start one, or name its socket in \`ban.helper\``,
  ];
}

async function tryMetrics(source: MetricsSource): Promise<TrafficFileTrial['metrics'][number]> {
  const reader = new MetricsReader({ source, sums: new Sums(), log: pino({ level: 'silent' }) });
  await reader.read(0);
  return { url: source.metrics, notes: reader.notes, problems: reader.problems };
}

async function tryGroup(sources: LogGroup): Promise<LogTrial> {
  const { log } = sources[0];
  const lines = logLinesOf(sources);
  const tally = new Tally(sources, lines);
  let number = 0;
  for await (const chunk of linesIn(log)) {
    for (const line of chunk) {
      number += 1;
      if (line !== '') tally.add(number, line, lines.read(line));
    }
  }
  const problems = [...tally.problems(), ...lines.problems({ isWhole: true })];
  return { log, ...tally.result(), notes: lines.notes(), problems };
}

function logLinesOf(sources: LogGroup): LogLines {
  try {
    return new LogLines(sources);
  } catch (cause) {
    const message = `the format cannot be used: ${messageOf(cause)}`;
    throw new TrustMonitorError('config.invalid', message, { where: '--format', cause });
  }
}

/** In chunks. Only a line feed ends a line, as for the agent. */
async function* linesIn(path: string): AsyncGenerator<string[]> {
  const file = createReadStream(path);
  const bytes: Readable = path.endsWith('.gz')
    ? pipeline(file, createGunzip(), () => undefined)
    : file;
  const decoder = new TextDecoder();
  const withoutReturn = (line: string): string => (line.endsWith('\r') ? line.slice(0, -1) : line);
  let rest = '';
  try {
    for await (const chunk of bytes as AsyncIterable<Buffer>) {
      if (rest === '' && /^(?:fffe|feff)/.test(chunk.toString('hex', 0, 2)) && chunk.includes(0)) {
        throw new Error('it is UTF-16, and servers write logs in UTF-8');
      }
      if (!chunk.includes('\n') && chunk.subarray(0, -1).includes('\r')) {
        throw new Error('its lines end in a carriage return, and servers write a line feed');
      }
      const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
      rest = (lines.pop() ?? '').slice(0, MAX_LINE_CHARS);
      yield lines.map(withoutReturn);
    }
  } catch (cause) {
    const why = errnoOf(cause) === 'ENOENT' ? 'there is no such file' : messageOf(cause);
    throw new TrustMonitorError('input.malformed', `the log ${path} cannot be read: ${why}`, {
      hint: 'Name a file as the server wrote it, and run this as a user who may read it.',
      cause,
    });
  }
  yield [withoutReturn(rest)];
}

class Tally {
  readonly #counts = { ...noCounts(), unread: 0, probes: 0, unmatched: 0 };
  readonly #bySource: Map<LogGroup[number], number>;
  /** Requests by microseconds, rounded to four digits to bound memory. */
  readonly #latencies = new Map<number, number>();
  /** The last ones, which have the format that the server writes now. */
  readonly #samples: (readonly [line: number, read: ReadLine])[] = [];
  readonly #unreadSamples: { line: number; text: string }[] = [];
  /** Of the first such line. */
  #whyUnread: string | null = null;
  readonly #lines: LogLines;
  /** The fields that the sources match by. Without any, one of the usual ones will do. */
  readonly #matched: readonly string[];
  readonly #canaryFields = new Set<string>();
  readonly #has = { latency: false, address: false };

  constructor(sources: LogGroup, lines: LogLines) {
    this.#lines = lines;
    this.#bySource = new Map(sources.map((source) => [source, 0]));
    this.#matched = sources.flatMap(({ match }) => match.map(([name]) => name));
  }

  add(line: number, text: string, read: ReadLine | null): void {
    const counts = this.#counts;
    if (read === null) {
      counts.unread += 1;
      if (counts.unread === 1) this.#whyUnread = this.#lines.whyUnread(text);
      if (counts.unread <= SAMPLES)
        this.#unreadSamples.push({ line, text: text.slice(0, EXCERPT_CHARS) });
      return;
    }
    const { request, source, route } = read;
    this.#has.latency ||= request.durationUs !== null;
    this.#has.address ||= isIP(route.client ?? '') !== 0;
    for (const name of this.#matched.length > 0 ? this.#matched : UPSTREAM_FIELDS) {
      if (request.field(name) !== null) this.#canaryFields.add(name);
    }
    this.#samples.push([line, read]);
    if (this.#samples.length > SAMPLES) this.#samples.shift();
    if (!isProbe(request)) counts.passedOver += read.passedOver.length;
    if (source === null) counts.unmatched += 1;
    else if (isProbe(request)) counts.probes += 1;
    else this.#count(source, read);
  }

  problems(): string[] {
    const { requests, probes, unmatched, unread } = this.#counts;
    const all = requests + probes + unmatched + unread;
    const isMany = unread === all || (unread > 1 && unread > MAX_UNREAD_SHARE * all);
    const [first] = this.#unreadSamples;
    if (first === undefined || !isMany) return [];
    const remedy =
      this.#whyUnread === null
        ? "give the format that the server writes, with --format or as the entry's `format`"
        : `line ${first.line} ${this.#whyUnread}; paste the format that the server uses for this log`;
    return [`${unread} of ${all} lines cannot be read: ${remedy}`];
  }

  result(): Omit<LogTrial, 'log' | 'notes' | 'problems'> {
    const { latency, address } = this.#has;
    const found = this.#canaryFields;
    const lacking =
      this.#matched.find((name) => !found.has(name)) ?? (found.size > 0 ? null : 'upstream_addr');
    const {
      unknown: _unknown,
      internal: _served,
      internalErrors: _failed,
      ...counts
    } = this.#counts;
    return {
      ...counts,
      p50Ms: this.#quantileMs(0.5),
      p95Ms: this.#quantileMs(0.95),
      p99Ms: this.#quantileMs(0.99),
      stages: [...this.#bySource].map(([{ service, stage }, requests]) => ({
        service,
        stage,
        requests,
      })),
      samples: this.#samples.map((sample) => sampleOf(...sample)),
      unreadSamples: this.#unreadSamples,
      canaryFields: [...found],
      missing: {
        latency: latency
          ? null
          : 'the lines have no latency: log $request_time, or %D for Apache, and give the entry its `format`',
        bans: address ? null : NO_ADDRESS,
        canaries: lacking === null ? null : this.#lines.whyMissing(lacking),
      },
    };
  }

  #count(source: LogGroup[number], { outcome, isCutOff, request: { durationUs } }: ReadLine): void {
    addOutcome(this.#counts, outcome, 1, isCutOff);
    this.#bySource.set(source, (this.#bySource.get(source) ?? 0) + 1);
    if (durationUs === null) return;
    const us = Number(durationUs.toPrecision(4));
    this.#latencies.set(us, (this.#latencies.get(us) ?? 0) + 1);
  }

  /** By nearest rank. */
  #quantileMs(q: number): number | null {
    const sorted = [...this.#latencies].toSorted(([a], [b]) => a - b);
    let left = Math.ceil(q * sorted.reduce((sum, [, count]) => sum + count, 0));
    const us = sorted.find(([, count]) => (left -= count) <= 0)?.[0];
    return us === undefined ? null : us / 1_000;
  }
}

function sampleOf(line: number, { request, source, route }: ReadLine): TrialSample {
  const { atMs, status, durationUs, path } = request;
  return {
    line,
    at: atMs === null ? null : new Date(atMs).toISOString(),
    client: route.client,
    status,
    latencyMs: durationUs === null ? null : durationUs / 1_000,
    path,
    stage: source?.stage ?? null,
  };
}
