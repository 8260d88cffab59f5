/**
 * Spans over OTLP/HTTP as JSON, by the SDK's batching: a bounded queue (2048 spans), whose surplus is
 * dropped, and a batch every five seconds. `OTEL_EXPORTER_OTLP_HEADERS`,
 * `OTEL_SERVICE_NAME` and `OTEL_RESOURCE_ATTRIBUTES` are read by the SDK itself.
 */
import { SpanKind, SpanStatusCode, TraceFlags, type HrTime } from '@opentelemetry/api';
import { ExportResultCode, getNumberFromEnv } from '@opentelemetry/core';
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http';
import {
  defaultResource,
  detectResources,
  resourceAttributesEnvDetector,
  resourceFromAttributes,
  serviceNameEnvDetector,
  type Resource,
} from '@opentelemetry/resources';
import { BatchSpanProcessor, type ReadableSpan, type SpanExporter } from '@opentelemetry/sdk-trace';
import { outbound } from '@trustmonitor/outbound';
import { finishesWithin } from '@trustmonitor/timeouts';
import type { TraceLog, Tracing, TracingOptions } from './options.ts';
import type { Span } from './span.ts';

/** How long shutdown waits for the last export. */
const CLOSE_LIMIT_MS = 2_000;

const SCOPE = { name: 'trustmonitor' };
const KINDS = {
  internal: SpanKind.INTERNAL,
  producer: SpanKind.PRODUCER,
  client: SpanKind.CLIENT,
} as const;

/** The standard variables for the batching, which the SDK leaves to its caller. */
const BATCHING = {
  maxExportBatchSize: 'OTEL_BSP_MAX_EXPORT_BATCH_SIZE',
  maxQueueSize: 'OTEL_BSP_MAX_QUEUE_SIZE',
  scheduledDelayMillis: 'OTEL_BSP_SCHEDULE_DELAY',
  exportTimeoutMillis: 'OTEL_BSP_EXPORT_TIMEOUT',
} as const;

export function openOtlp(options: TracingOptions & { readonly url: string }): Tracing {
  const { url, log } = options;
  const resource = resourceOf(options);
  const httpAgentOptions = (protocol: string) => outbound.nodeAgent(protocol);
  const exporter = withLogging(new OTLPTraceExporter({ url, httpAgentOptions }), log);
  const processor = new BatchSpanProcessor({ exporter, ...readBatching() });
  return {
    isOn: true,
    record(make) {
      try {
        for (const span of make()) processor.onEnd(readable(span, resource));
      } catch (error) {
        log.warn({ err: error }, 'cannot create spans');
      }
    },
    async close() {
      const done = processor.shutdown().catch(() => undefined);
      await finishesWithin(CLOSE_LIMIT_MS, done);
    },
  };
}

function readBatching(): Partial<Record<keyof typeof BATCHING, number>> {
  return Object.fromEntries(
    Object.entries(BATCHING).flatMap(([option, variable]) => {
      const value = getNumberFromEnv(variable);
      return value === undefined ? [] : [[option, value]];
    }),
  );
}

function resourceOf({ service, version, attributes }: TracingOptions): Resource {
  const own = { 'service.name': service, 'service.version': version, ...attributes };
  return defaultResource()
    .merge(resourceFromAttributes(own))
    .merge(detectResources({ detectors: [resourceAttributesEnvDetector, serviceNameEnvDetector] }));
}

/** Logs once when exports start failing, and once when they recover. */
function withLogging(exporter: SpanExporter, log: TraceLog): SpanExporter {
  let wasFailing = false;
  return {
    export(spans, done) {
      exporter.export(spans, (result) => {
        const isFailing = result.code !== ExportResultCode.SUCCESS;
        if (isFailing && !wasFailing) {
          log.warn({ err: result.error }, 'cannot export traces; dropping them');
        }
        if (wasFailing && !isFailing) log.info('trace export has recovered');
        wasFailing = isFailing;
        done(result);
      });
    },
    shutdown: () => exporter.shutdown(),
  };
}

function readable(span: Span, resource: Resource): ReadableSpan {
  const context = (spanId: string) => ({
    traceId: span.traceId,
    spanId,
    traceFlags: TraceFlags.SAMPLED,
  });
  return {
    name: span.name,
    kind: KINDS[span.kind],
    spanContext: () => context(span.spanId),
    ...(span.parentSpanId === null ? {} : { parentSpanContext: context(span.parentSpanId) }),
    startTime: hrTime(span.startMs),
    endTime: hrTime(span.endMs),
    duration: hrTime(Math.max(0, span.endMs - span.startMs)),
    ended: true,
    status:
      span.error === null
        ? { code: SpanStatusCode.UNSET }
        : { code: SpanStatusCode.ERROR, message: span.error },
    attributes: span.attributes,
    links: [],
    events: span.events.map(({ name, atMs, attributes }) => ({
      name,
      time: hrTime(atMs),
      attributes,
    })),
    resource,
    instrumentationScope: SCOPE,
    droppedAttributesCount: 0,
    droppedEventsCount: 0,
    droppedLinksCount: 0,
  };
}

/** Seconds and nanoseconds. */
function hrTime(ms: number): HrTime {
  const seconds = Math.floor(ms / 1_000);
  return [seconds, Math.min(999_999_999, Math.round((ms - seconds * 1_000) * 1e6))];
}
