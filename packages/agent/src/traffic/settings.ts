/** The traffic file: YAML that lists each service's access logs and metrics endpoints. */
import { readFile, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import {
  GateStage,
  STABLE_STAGE,
  ServiceName,
  Strict,
  TrustMonitorError,
  decodeText,
  isTrustMonitorError,
  parseNamingSlips,
  parserOf,
} from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { parse } from 'yaml';
import { BAN_HELPER_SOCKET } from '../ban-helper/protocol.ts';
import { errnoOf, messageOf } from '../errors.ts';
import { rangeOf } from '../address-ranges.ts';
import { MAX_SETTINGS_BYTES, TOO_LARGE } from '../settings-size.ts';
import { lineReader } from './lines/detect.ts';
import { exactReader } from './lines/exact.ts';
import { compileFormat } from './lines/format/compile.ts';
import type { LineReader } from './lines/request.ts';

const Text = Type.String({ minLength: 1, maxLength: 4_096 });
const Unit = Type.Enum(['ns', 'us', 'ms', 's']);

const common = {
  service: ServiceName,
  stage: Type.Optional(GateStage),
  /** Filters by log fields or metric labels. In logs, `*` matches any text. */
  match: Type.Optional(
    Type.Record(Text, Type.Union([Text, Type.Array(Text, { minItems: 1, maxItems: 100 })]), {
      maxProperties: 16,
    }),
  ),
};

const WrittenMetrics = Strict({
  ...common,
  metrics: Type.String({ pattern: '^https?://.', patternErrorMessage: 'must be an http URL' }),
  /** Histogram of how long requests take. */
  latency: Type.Optional(Text),
  /** Counter of requests, where the histogram has no label for the status. */
  requests: Type.Optional(Text),
  /** A gauge that is a ratio, or two gauges: `in_flight / limit`. */
  saturation: Type.Optional(Text),
});

const Ranges = Type.Array(Type.String({ maxLength: 64 }), { maxItems: 1_000 });

const WrittenBan = Strict({
  mode: Type.Optional(Type.Enum(['dry-run', 'enforce'])),
  allow: Type.Optional(Ranges),
  /** Likely proxies that may be banned, with every client behind them. */
  confirmedProxies: Type.Optional(Ranges),
  maxClientsPercent: Type.Optional(Type.Number({ minimum: 1, maximum: 90 })),
  minRequests: Type.Optional(Type.Integer({ minimum: 120 })),
  helper: Type.Optional(Type.String({ minLength: 1, maxLength: 100 })),
});

const WrittenLog = Strict({
  ...common,
  log: Text,
  /** nginx's `log_format` or Apache's `LogFormat`. Without it, the format is detected. */
  format: Type.Optional(Type.String({ minLength: 1, maxLength: 16_384 })),
  /** Proxies whose `X-Forwarded-For` is trusted. */
  trustedProxies: Type.Optional(Type.Array(Text, { maxItems: 100 })),
  /** Whether alerts of floods name addresses: as they are, or as a keyed hash. */
  addresses: Type.Optional(Type.Enum(['hidden', 'hash', 'shown'])),
  paths: Type.Optional(Type.Enum(['hidden', 'shown'])),
  ban: Type.Optional(WrittenBan),
  /** Custom field names. */
  fields: Type.Optional(
    Strict({
      status: Type.Optional(Text),
      time: Type.Optional(Text),
      duration: Type.Optional(Text),
      unit: Type.Optional(Unit),
      address: Type.Optional(Text),
      path: Type.Optional(Text),
    }),
  ),
});
type WrittenLog = Static<typeof WrittenLog>;

const logParser = parserOf(WrittenLog, 'config.invalid');
const metricsParser = parserOf(WrittenMetrics, 'config.invalid');
const MAX_SOURCES = 200;

interface Source {
  readonly service: string;
  readonly stage: string;
  /** Each field with its accepted values. */
  readonly match: readonly (readonly [string, readonly string[]])[];
}

export interface BanSettings {
  /** Socket of the ban helper; null in a dry run. */
  readonly helper: string | null;
  readonly allow: readonly string[];
  readonly confirmedProxies: readonly string[];
  readonly maxClientsPercent: number;
  /** Per address and minute. */
  readonly minRequests: number;
}

export interface LogSource extends Source {
  /** Absolute. */
  readonly log: string;
  readonly format: string | null;
  readonly fields: NonNullable<WrittenLog['fields']>;
  readonly trustedProxies: readonly string[];
  /** Null: floods are only reported. */
  readonly ban: BanSettings | null;
  readonly addresses: NonNullable<WrittenLog['addresses']>;
  readonly paths: NonNullable<WrittenLog['paths']>;
}

/** The sources that share a log, in the order of the settings. */
export type LogGroup = readonly [LogSource, ...LogSource[]];

export type MetricsSource = Source & Omit<Static<typeof WrittenMetrics>, keyof Source>;

export interface Sources {
  readonly logs: readonly LogSource[];
  readonly metrics: readonly MetricsSource[];
}

const NONE: Sources = { logs: [], metrics: [] };

/** The default, in the data folder. */
const FILE_NAME = 'traffic.yaml';
const SOURCE_HINT =
  'Each entry has a service, and a log or metrics, such as:\n- service: checkout\n  log: /var/log/nginx/access.log';
const FORMAT_HINT = `Paste the server's directive as a block, such as:\n  format: |\n    log_format short '$remote_addr [$time_local] "$request" $status $request_time';`;

/** Empty if the default file is missing. Throws `config.invalid` with the location in the file. */
export async function readSources(file: string | null, dataDirectory: string): Promise<Sources> {
  const path = file ?? join(dataDirectory, FILE_NAME);
  let bytes: Buffer | null;
  try {
    bytes = (await stat(path)).size > MAX_SETTINGS_BYTES ? null : await readFile(path);
  } catch (error) {
    const isMissing = errnoOf(error) === 'ENOENT';
    if (isMissing && file === null) return NONE;
    throw invalid(path, isMissing ? 'there is no such file' : 'it cannot be read', error);
  }
  if (bytes === null) throw invalid(path, TOO_LARGE);
  return parseSources(decodeText(bytes, path), path);
}

export function parseSources(text: string, path: string): Sources {
  let value: unknown;
  try {
    value = parseNamingSlips(text, parse);
  } catch (error) {
    // A pasted directive has quotes, braces and colons, which YAML takes only in a block.
    throw invalid(
      path,
      messageOf(error),
      error,
      /\bformat:/.test(text) ? FORMAT_HINT : SOURCE_HINT,
    );
  }
  if (value === null || value === undefined) return NONE;
  if (!Array.isArray(value)) throw invalid(path, 'it must be a list of entries');
  if (value.length > MAX_SOURCES) throw invalid(path, `it has more than ${MAX_SOURCES} entries`);
  const all = value.map((one: unknown, index) => sourceOf(one, path, index + 1));
  const logs = all.filter((one) => 'log' in one);
  const banning = logs.filter(({ ban }) => ban !== null).map(({ service }) => service);
  const twice = banning.find((service, index) => banning.indexOf(service) < index);
  if (twice !== undefined) {
    throw invalid(
      path,
      `ban is set twice for ${twice}; set it on one entry, and it applies to all`,
    );
  }
  for (const group of byLog(logs)) {
    try {
      readerOf(group);
    } catch (error) {
      const number = all.indexOf(group.findLast(({ format }) => format !== null) ?? group[0]) + 1;
      throw invalid(path, `entry ${number}: format: ${messageOf(error)}`, error, FORMAT_HINT);
    }
  }
  return { logs, metrics: all.filter((one) => 'metrics' in one) };
}

export function byLog(sources: readonly LogSource[]): LogGroup[] {
  const logs = new Map<string, LogGroup>();
  for (const source of sources) {
    const others = logs.get(source.log);
    logs.set(source.log, others === undefined ? [source] : [...others, source]);
  }
  return [...logs.values()];
}

/** A `format` or `fields` of one source holds for its whole log. Throws for a format that cannot be read. */
export function readerOf(group: readonly Pick<LogSource, 'format' | 'fields'>[]): LineReader {
  const names = group.reduce((all, { fields }) => ({ ...fields, ...all }), {});
  const [format, other] = new Set(group.flatMap((source) => source.format?.trim() ?? []));
  if (other !== undefined) {
    throw new Error('another entry gives this log another format: give it once');
  }
  return format === undefined ? lineReader(names) : exactReader(compileFormat(format), names);
}

function sourceOf(value: unknown, path: string, number: number): LogSource | MetricsSource {
  try {
    const isMetrics = typeof value === 'object' && value !== null && 'metrics' in value;
    if (isMetrics) {
      const written = metricsParser.parse(value);
      return { ...written, ...commonOf(written) };
    }
    const written = logParser.parse(value);
    const { trustedProxies = [] } = written;
    requireRanges('trustedProxies', trustedProxies);
    requireRanges('ban/allow', written.ban?.allow ?? []);
    requireRanges('ban/confirmedProxies', written.ban?.confirmedProxies ?? []);
    return {
      ...commonOf(written),
      log: resolve(written.log),
      fields: written.fields ?? {},
      format: written.format ?? null,
      trustedProxies,
      addresses: written.addresses ?? 'hidden',
      paths: written.paths ?? 'hidden',
      ban: written.ban === undefined ? null : banSettingsOf(written.ban),
    };
  } catch (error) {
    if (!isTrustMonitorError(error)) {
      throw invalid(path, `entry ${number}: ${messageOf(error)}`, error);
    }
    const { pointer = '', detail = error.message } = error.fields[0] ?? {};
    throw invalid(path, `entry ${number}: ${pointer.slice(1)} ${detail}`.trim(), error);
  }
}

function requireRanges(field: string, texts: readonly string[]): void {
  const bad = texts.find((text) => rangeOf(text) === null);
  if (bad === undefined) return;
  throw new Error(`${field}: ${bad} is not an address or a network such as 192.0.2.0/24`);
}

function commonOf({ service, stage, match = {} }: Pick<WrittenLog, keyof typeof common>): Source {
  const wanted = Object.entries(match).map(
    ([name, texts]) => [name, typeof texts === 'string' ? [texts] : texts] as const,
  );
  return { service, stage: stage ?? STABLE_STAGE, match: wanted };
}

function invalid(
  path: string,
  detail: string,
  cause?: unknown,
  hint = SOURCE_HINT,
): TrustMonitorError {
  return new TrustMonitorError('config.invalid', `${path}: ${detail}`, {
    where: path,
    hint,
    cause,
  });
}

function banSettingsOf(written: Static<typeof WrittenBan>): BanSettings {
  return {
    helper: written.mode === 'enforce' ? resolve(written.helper ?? BAN_HELPER_SOCKET) : null,
    allow: written.allow ?? [],
    confirmedProxies: written.confirmedProxies ?? [],
    maxClientsPercent: written.maxClientsPercent ?? 10,
    minRequests: written.minRequests ?? 600,
  };
}
