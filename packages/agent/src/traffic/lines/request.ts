import type { DurationUnit } from './time.ts';

/** One request from an access log. */
export interface LoggedRequest {
  /** End time; null if the line has none. */
  readonly atMs: number | null;
  /** 0 if the client disconnected before a response. */
  readonly status: number;
  /** Null for a tunnel or stream, whose lifetime is no latency. */
  readonly durationUs: number | null;
  /** The proxy's peer. */
  readonly address: string | null;
  /** Raw `X-Forwarded-For`. */
  readonly forwardedFor: string | null;
  /** Without the query. */
  readonly path: string | null;
  readonly userAgent: string | null;
  /** Any other field, by its name in the log. */
  field(name: string): string | null;
}

export interface LineReader {
  /** Null if the line is not a request in this format. */
  (line: string): LoggedRequest | null;
  /** What it has guessed or left out so far, each with its remedy. */
  readonly notes?: () => readonly string[];
  /** With a given format: why it has no field of this name, with the remedy. */
  readonly whyMissing?: (name: string) => string;
  /** With a given format: where an unread line departs from it. */
  readonly whyUnread?: (line: string) => string;
}

/** A source's `fields`, which override the usual names. */
export interface FieldNames {
  readonly status?: string | undefined;
  readonly time?: string | undefined;
  readonly duration?: string | undefined;
  readonly unit?: DurationUnit | undefined;
  readonly address?: string | undefined;
  readonly path?: string | undefined;
}

/** `GET /cart?id=1 HTTP/1.1` or `/cart?id=1` -> `/cart` */
export function pathOf(request: string | null): string | null {
  if (request === null) return null;
  const [first = '', second] = request.split(' ', 2);
  const target = second ?? first;
  const end = target.search(/[?#]/);
  return end < 0 ? target : target.slice(0, end);
}

/** A WebSocket is status 101 in HTTP/1.1, and an accepted CONNECT in HTTP/2 and 3 (RFC 8441). */
export function isTunnel(status: number, request: string | null): boolean {
  return status === 101 || (status < 300 && request !== null && /^CONNECT(?: |$)/.test(request));
}

export const isEventStream = (contentType: string | null): boolean =>
  contentType?.startsWith('text/event-stream') === true;

/** By its user agent, which any client can send. */
export function isProbe({ userAgent }: Pick<LoggedRequest, 'userAgent'>): boolean {
  return userAgent?.startsWith('TrustMonitor/') === true;
}
