/** Keeps a few failed and slow requests of one step, if their lines have a trace id. */
import {
  MAX_EXEMPLARS,
  MAX_EXEMPLAR_PATH,
  type Exemplar,
  type StepExemplars,
} from '@trustmonitor/protocol';
import type { LoggedRequest } from './lines/request.ts';

/** The server's own id comes before the client's header. */
const FIELDS = (
  'trace_id otel_trace_id opentelemetry_trace_id traceId traceID TraceId traceid trace.id ' +
  'traceparent http_traceparent request.headers.Traceparent request_Traceparent http_x_b3_traceid'
).split(' ');

/**
 * A bare id, or a header whose flags say that it is sampled: https://www.w3.org/TR/trace-context/#traceparent-header
 * An unsampled request has no trace to link to. A bare id, such as nginx's `$otel_trace_id`, does not say which it is.
 */
const TRACE_ID =
  /^(?:((?:[\da-f]{16}){1,2})|[\da-f]{2}-([\da-f]{32})-[\da-f]{16}-[\da-f][13579bdf])$/;

/** A busy log without trace ids must not pay for the search in every line. */
const MAX_SEARCHES = 1_000;

export function readTraceId(request: Pick<LoggedRequest, 'field'>): string | null {
  for (const name of FIELDS) {
    const [, bare, id = bare] = TRACE_ID.exec(request.field(name)?.toLowerCase() ?? '') ?? [];
    if (id !== undefined && /[^0]/.test(id)) return id;
  }
  return null;
}

export class Exemplars {
  readonly #kept: StepExemplars = { failed: [], slow: [] };
  readonly #misses = { failed: 0, slow: 0 };

  /** Undefined if there are none. */
  get kept(): StepExemplars | undefined {
    return this.#kept.failed.length + this.#kept.slow.length > 0 ? this.#kept : undefined;
  }

  offer(request: LoggedRequest, isFailed: boolean, showsPath: boolean): void {
    const { status, durationUs } = request;
    const kind = isFailed ? 'failed' : 'slow';
    const kept = this.#kept[kind];
    const isWanted = isFailed
      ? kept.length < MAX_EXEMPLARS
      : (durationUs ?? 0) > (kept[MAX_EXEMPLARS - 1]?.durationUs ?? 0);
    if (!isWanted || (kept.length === 0 && this.#misses[kind] >= MAX_SEARCHES)) return;
    const traceId = readTraceId(request);
    if (traceId === null) {
      this.#misses[kind] += 1;
      return;
    }
    const path = showsPath ? request.path : null;
    const exemplar: Exemplar = {
      traceId,
      status,
      durationUs,
      ...(path && { path: plainPath(path) }),
    };
    this.#kept[kind] = [...kept, exemplar]
      .toSorted((a, b) => (b.durationUs ?? 0) - (a.durationUs ?? 0))
      .slice(0, MAX_EXEMPLARS);
  }
}

/** Parameters after a semicolon, such as a session id, are as private as a query. */
const plainPath = (path: string): string =>
  path
    .slice(0, MAX_EXEMPLAR_PATH)
    .replace(/;.*/s, '')
    .replaceAll(/[^!-~]/g, '_');
