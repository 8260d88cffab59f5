export { jobSpanId, roundSpanId, spanIdOf } from './ids.ts';
export { openLogOutput } from './log-output.ts';
export { ShortageWatch } from './shortages.ts';
export type { Tracing } from './options.ts';
export type { Span, SpanEvent } from './span.ts';
export { EndpointError, TRACING_OFF, openTracing, tracesUrlIn, tracesUrlOf } from './tracing.ts';
