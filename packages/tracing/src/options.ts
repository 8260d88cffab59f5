/** The tracing interface and its options. */
import type { Attributes, Span } from './span.ts';

export interface Tracing {
  /** False if tracing is off, so spans need not be collected. */
  readonly isOn: boolean;
  /** Calls `make` synchronously if tracing is on. Never blocks or throws. */
  record(make: () => readonly Span[]): void;
  /** Flushes pending spans, with a short timeout. */
  close(): Promise<void>;
}

export interface TraceLog {
  info(message: string): void;
  warn(detail: object, message: string): void;
}

export interface TracingOptions {
  /** The collector's traces endpoint; null if there is none. */
  readonly url: string | null;
  /** `service.name`, unless `OTEL_SERVICE_NAME` says otherwise. */
  readonly service: string;
  readonly version: string;
  /** Process attributes, added to every span. */
  readonly attributes: Attributes;
  readonly log: TraceLog;
}
