/** Exports spans to a collector, if one is set, without blocking the traced work. */
import type { Tracing, TracingOptions } from './options.ts';

export const TRACING_OFF: Tracing = {
  isOn: false,
  record: () => undefined,
  close: () => Promise.resolve(),
};

/** The SDK is loaded only where it is used: it takes 60 ms and 15 MB. */
export async function openTracing(options: TracingOptions): Promise<Tracing> {
  const { url } = options;
  if (url === null) return TRACING_OFF;
  const { openOtlp } = await import('./otlp.ts');
  return openOtlp({ ...options, url });
}

type Environment = Readonly<Record<string, string | undefined>>;

/** An invalid endpoint, with the variable that holds it. */
export class EndpointError extends Error {
  readonly variable: string;

  constructor(variable: string) {
    super('is not an http or https URL such as http://collector:4318');
    this.variable = variable;
  }
}

/**
 * The traces endpoint from the OpenTelemetry variables; null if tracing is off
 * (https://opentelemetry.io/docs/specs/otel/configuration/sdk-environment-variables and
 * https://opentelemetry.io/docs/specs/otel/protocol/exporter/#endpoint-urls-for-otlphttp).
 * Throws an `EndpointError`.
 */
export function tracesUrlIn(env: Environment): string | null {
  const given = (name: string): string => env[name]?.trim() ?? '';
  if (given('OTEL_SDK_DISABLED').toLowerCase() === 'true') return null;
  const exporters = given('OTEL_TRACES_EXPORTER')
    .toLowerCase()
    .split(/\s*,\s*/);
  if (!exporters.some((name) => name === '' || name === 'otlp')) return null;
  // The traces-specific endpoint takes precedence and is used unchanged.
  const specific = given(TRACES_ENDPOINT);
  if (specific !== '') return httpUrl(TRACES_ENDPOINT, specific);
  const base = given(ENDPOINT);
  return base === '' ? null : tracesUrlOf(base);
}

/** The traces endpoint below a collector's base URL. Throws an `EndpointError`. */
export function tracesUrlOf(endpoint: string): string {
  return `${httpUrl(ENDPOINT, endpoint).replace(/\/+$/, '')}/v1/traces`;
}

const ENDPOINT = 'OTEL_EXPORTER_OTLP_ENDPOINT';
const TRACES_ENDPOINT = 'OTEL_EXPORTER_OTLP_TRACES_ENDPOINT';

function httpUrl(variable: string, text: string): string {
  if (/^https?:\/\/[^/]/.test(text) && URL.canParse(text)) return text;
  throw new EndpointError(variable);
}
