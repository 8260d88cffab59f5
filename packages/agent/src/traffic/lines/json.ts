/**
 * Access logs as JSON lines. Caddy and Traefik have fixed field names; those of nginx, Envoy and
 * HAProxy are configurable. Each field is looked up under its common names, unless the settings
 * name one.
 */
import { durationOf, rememberingTime, type DurationUnit, type TimeReader } from './time.ts';
import { isTunnel, pathOf, type LineReader, type LoggedRequest } from './request.ts';

type Json = Readonly<Record<string, unknown>>;

/** Keys of a nested field, outermost first. */
type KeyPath = readonly string[];

const keyPaths = (names: string): KeyPath[] => names.split(' ').map((name) => name.split('.'));

/** The first match wins. */
const STATUS = keyPaths(
  'status status_code response_code DownstreamStatus http_status response.status_code ST',
);
/** When a request ended. */
const ENDED = keyPaths('ts time_iso8601 msec @timestamp time_local timestamp time datetime');
/** When it began; the latency is added. */
const BEGAN = keyPaths('start_time request_date StartUTC StartLocal date');
const ADDRESS = keyPaths(
  'request.client_ip request.remote_ip remote_addr client_ip ClientHost remote_ip client_addr ' +
    'downstream_remote_address client.ip clientip remote_address',
);
const FORWARDED = keyPaths(
  'request.headers.X-Forwarded-For http_x_forwarded_for x_forwarded_for request_X-Forwarded-For ' +
    'x-forwarded-for X-Forwarded-For forwarded_for xff',
);
const METHOD = keyPaths('request.method request_method RequestMethod method request_line request');
const CONTENT_TYPE = keyPaths(
  'resp_headers.Content-Type sent_http_content_type downstream_Content-Type',
);
const USER_AGENT = keyPaths(
  'http_user_agent user_agent request.headers.User-Agent request_User-Agent userAgent agent',
);
const PATH = keyPaths(
  'request.uri request_uri RequestPath path uri url request_line request request.path',
);
/** `duration` is in seconds for Caddy, and in milliseconds for Envoy: see `unitOf`. */
const DURATION: readonly (readonly [KeyPath, DurationUnit | null])[] = [
  [['request_time'], 's'],
  [['duration'], null],
  [['Duration'], 'ns'],
  [['time_active'], 'ms'],
  [['duration_ms'], 'ms'],
  [['request_time_ms'], 'ms'],
  [['latency_ms'], 'ms'],
  [['duration_us'], 'us'],
  [['response_time'], 's'],
  [['latency'], 's'],
  [['timers', 'request_active_time'], 'ms'],
  [['Ta'], 'ms'],
  [['Tt'], 'ms'],
];

/** Configured field names, which override the common ones. */
export interface JsonNames {
  readonly status?: string | undefined;
  readonly time?: string | undefined;
  readonly duration?: string | undefined;
  readonly unit?: DurationUnit | undefined;
  readonly address?: string | undefined;
  readonly path?: string | undefined;
}

/** Field locations, detected from one line. */
interface Layout {
  readonly status: KeyPath;
  readonly ended: KeyPath | null;
  readonly began: KeyPath | null;
  readonly duration: readonly [KeyPath, DurationUnit] | null;
  readonly address: KeyPath | null;
  readonly method: KeyPath | null;
  readonly path: KeyPath | null;
}

export function jsonReader(names: JsonNames = {}): LineReader {
  const timeOf = rememberingTime();
  let layout: Layout | null = null;
  return (line) => {
    const json = parse(line);
    if (json === null) return null;
    // Reuse the previous line's layout while it still matches.
    if (layout === null || statusIn(json, layout) === null) layout = layoutOf(json, names);
    const status = layout === null ? null : statusIn(json, layout);
    return layout === null || status === null ? null : requestOf(json, layout, status, timeOf);
  };
}

function parse(line: string): Json | null {
  try {
    const value: unknown = JSON.parse(line);
    return typeof value === 'object' && value !== null ? (value as Json) : null;
  } catch {
    return null;
  }
}

function layoutOf(json: Json, names: JsonNames): Layout | null {
  const find = (name: string | undefined, candidates: readonly KeyPath[]): KeyPath | null =>
    (name === undefined ? candidates : [name.split('.')]).find((keys) => hasValue(json, keys)) ??
    null;
  const status = find(names.status, STATUS);
  if (status === null) return null;
  return {
    status,
    ended: find(names.time, ENDED),
    began: names.time === undefined ? find(undefined, BEGAN) : null,
    duration: durationField(json, names),
    address: find(names.address, ADDRESS),
    method: find(undefined, METHOD),
    path: find(names.path, PATH),
  };
}

function durationField(json: Json, { duration, unit }: JsonNames): Layout['duration'] {
  if (duration !== undefined) return [duration.split('.'), unit ?? 's'];
  const found = DURATION.find(([keys]) => hasValue(json, keys));
  return found === undefined ? null : [found[0], unit ?? found[1] ?? unitOf(json)];
}

/** `response_code` identifies Envoy. */
const unitOf = (json: Json): DurationUnit => (json['response_code'] === undefined ? 's' : 'ms');

const hasValue = (json: Json, keys: KeyPath): boolean => {
  const value = valueAt(json, keys);
  return (
    value !== undefined && value !== null && (typeof value !== 'object' || Array.isArray(value))
  );
};

function valueAt(json: Json, keys: KeyPath): unknown {
  let value: unknown = json;
  for (const key of keys) {
    if (typeof value !== 'object' || value === null) return undefined;
    value = (value as Json)[key];
  }
  return value;
}

function statusIn(json: Json, layout: Layout): number | null {
  const value = valueAt(json, layout.status);
  if (value === undefined || value === null || typeof value === 'object') return null;
  // If the client disconnected before a response, HAProxy logs -1, and others `-` or nothing.
  const status = value === '-' || value === '' ? 0 : Number(value);
  return Number.isInteger(status) && status < 1_000 ? Math.max(0, status) : null;
}

function requestOf(json: Json, layout: Layout, status: number, timeOf: TimeReader): LoggedRequest {
  const { ended, began, duration, address, method, path } = layout;
  const durationUs = duration && durationOf(valueAt(json, duration[0]), duration[1]);
  const beganMs = ended === null && began !== null ? timeOf(valueAt(json, began)) : null;
  const text = (keys: KeyPath | null): string | null =>
    keys === null ? null : textOf(valueAt(json, keys));
  // Headers come and go from line to line, so they are no part of the layout.
  const header = (candidates: readonly KeyPath[]): string | null => {
    const keys = candidates.find((one) => hasValue(json, one));
    const value = keys && valueAt(json, keys);
    return Array.isArray(value) ? value.map(textOf).join(', ') : textOf(value);
  };
  const isStream = header(CONTENT_TYPE)?.startsWith('text/event-stream') === true;
  return {
    atMs:
      ended === null
        ? beganMs && beganMs + (durationUs ?? 0) / 1_000
        : timeOf(valueAt(json, ended)),
    status,
    durationUs: isStream || isTunnel(status, text(method)) ? null : durationUs,
    address: text(address),
    get forwardedFor() {
      return header(FORWARDED);
    },
    get path() {
      return pathOf(text(path));
    },
    get userAgent() {
      return header(USER_AGENT);
    },
    // A dot is either part of the name or a path separator.
    field: (name) => textOf(json[name] ?? valueAt(json, name.split('.'))),
  };
}

/** A header has a list of values in Caddy's log. */
function textOf(value: unknown): string | null {
  if (Array.isArray(value)) return textOf(value[0]);
  return typeof value === 'string' || typeof value === 'number' ? String(value) : null;
}
