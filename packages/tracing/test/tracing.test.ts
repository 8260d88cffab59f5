import { closedPort, startOtlpCollector } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test, vi } from 'vitest';
import {
  TRACING_OFF,
  jobSpanId,
  openTracing,
  roundSpanId,
  tracesUrlIn,
  type Span,
} from '../src/index.ts';

const CLOSED_PORT = await closedPort();

const ROUND = '01900000-0000-7000-8000-000000000001';
const TRACE = '01900000000070008000000000000001';

const span = (changes: Partial<Span> = {}): Span => ({
  traceId: TRACE,
  spanId: jobSpanId(ROUND, 'eu'),
  parentSpanId: roundSpanId(ROUND),
  name: 'job',
  kind: 'producer',
  startMs: 1_769_860_800_000.25,
  endMs: 1_769_860_800_134.5,
  attributes: { 'trustmonitor.region': 'eu' },
  events: [{ name: 'again', atMs: 1_769_860_800_001, attributes: {} }],
  error: null,
  ...changes,
});

async function tracingTo(url: string | null) {
  const lines: string[] = [];
  const tracing = await openTracing({
    url,
    service: 'trustmonitor-test',
    version: '1.2.3',
    attributes: { 'trustmonitor.network': 'test-net' },
    log: { info: (text) => lines.push(text), warn: (_detail, text) => lines.push(text) },
  });
  return { tracing, lines };
}

async function collector() {
  const started = await startOtlpCollector();
  onTestFinished(() => started.close());
  return started;
}

test('spans are exported with their ids and times unchanged', async () => {
  const { url, spans } = await collector().then(async (started) => {
    const { tracing } = await tracingTo(
      tracesUrlIn({ OTEL_EXPORTER_OTLP_ENDPOINT: `${started.url}/` }),
    );
    tracing.record(() => [span(), span({ spanId: 'ab'.repeat(8), error: 'refused' })]);
    await tracing.close();
    return started;
  });
  expect(url).toMatch(/^http:/);
  expect(spans).toMatchObject([
    {
      traceId: TRACE,
      spanId: jobSpanId(ROUND, 'eu'),
      parentSpanId: roundSpanId(ROUND),
      name: 'job',
      kind: 4,
      startTimeUnixNano: '1769860800000250000',
      endTimeUnixNano: '1769860800134500000',
      attributes: { 'trustmonitor.region': 'eu' },
      events: [{ name: 'again' }],
      resource: {
        'service.name': 'trustmonitor-test',
        'service.version': '1.2.3',
        'trustmonitor.network': 'test-net',
      },
    },
    { spanId: 'ab'.repeat(8), status: { code: 2, message: 'refused' } },
  ]);
});

test('an unreachable or overloaded collector blocks nothing', async () => {
  const { tracing, lines } = await tracingTo(`http://127.0.0.1:${CLOSED_PORT}/v1/traces`);
  // Far more than the queue holds; the excess is dropped.
  for (let i = 0; i < 20; i++) tracing.record(() => Array.from({ length: 1_000 }, () => span()));
  tracing.record(() => {
    throw new Error('a bug');
  });
  expect(lines).toEqual(['cannot create spans']);
  await tracing.close();
});

test('an export failure is logged once, and so is the recovery', async () => {
  const started = await collector();
  const { tracing, lines } = await tracingTo(
    tracesUrlIn({ OTEL_EXPORTER_OTLP_ENDPOINT: started.url }),
  );
  // A whole batch is sent at once.
  const batch = () => tracing.record(() => Array.from({ length: 512 }, () => span()));
  started.answerWith(400);
  batch();
  const refused = 'cannot export traces; dropping them';
  await expect.poll(() => lines).toEqual([refused]);
  batch();
  started.answerWith(200);
  await until('a second line', () => {
    batch();
    return lines.length > 1;
  });
  expect(lines).toEqual([refused, 'trace export has recovered']);
  await tracing.close();
});

test('the standard variables set the batching', async () => {
  vi.stubEnv('OTEL_BSP_MAX_EXPORT_BATCH_SIZE', '2');
  vi.stubEnv('OTEL_BSP_SCHEDULE_DELAY', '3600000');
  onTestFinished(() => void vi.unstubAllEnvs());
  const started = await collector();
  const { tracing } = await tracingTo(tracesUrlIn({ OTEL_EXPORTER_OTLP_ENDPOINT: started.url }));
  tracing.record(() => [span(), span(), span()]);
  await until('a batch', () => started.spans.length > 0);
  expect(started.spans).toHaveLength(2);
  await tracing.close();
});

test('without a collector no spans are built', async () => {
  const { tracing } = await tracingTo(null);
  expect(tracing).toBe(TRACING_OFF);
  tracing.record(() => {
    throw new Error('must not be called');
  });
  await tracing.close();
});

const ALL = 'http://collector:4318';
const OWN = 'http://tempo:4318/otlp/traces';

test.each<[string | null, Record<string, string>]>([
  [`${ALL}/v1/traces`, {}],
  [OWN, { OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: OWN }],
  [`${ALL}/v1/traces`, { OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: '' }],
  [null, { OTEL_SDK_DISABLED: 'True' }],
  [`${ALL}/v1/traces`, { OTEL_SDK_DISABLED: '1' }],
  [null, { OTEL_TRACES_EXPORTER: 'none' }],
  [null, { OTEL_TRACES_EXPORTER: 'zipkin' }],
  [`${ALL}/v1/traces`, { OTEL_TRACES_EXPORTER: 'console, otlp' }],
])('traces go to %s with %j', (url, changes) => {
  expect(tracesUrlIn({ OTEL_EXPORTER_OTLP_ENDPOINT: ALL, ...changes })).toBe(url);
});

test.each(['collector:4318', 'ftp://collector', 'http://'])(
  '%j is not a valid endpoint',
  (text) => {
    for (const variable of ['OTEL_EXPORTER_OTLP_ENDPOINT', 'OTEL_EXPORTER_OTLP_TRACES_ENDPOINT']) {
      expect(() => tracesUrlIn({ [variable]: text })).toThrow(
        expect.objectContaining({ variable }),
      );
    }
  },
);
