/** A probe as spans: in the round's trace, below the job that asked for it. */
import { createServer } from 'node:http';
import { ONE_OFF, describeDelays, traceIdOf } from '@trustmonitor/protocol';
import { LOOPBACK, listen, startOtlpCollector } from '@trustmonitor/testkit/targets';
import { jobSpanId } from '@trustmonitor/tracing';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { spansOfProbe } from '../../src/run/spans.ts';
import { httpCheck, startNetwork, type TestNetwork } from '../kit/network.ts';
import { aFailure, someResult } from '../kit/results.ts';

let network: TestNetwork;
beforeAll(async () => {
  network = await startNetwork();
});
afterAll(() => network.stop());

test('the span sent to the target is exported, with its phases as children', async () => {
  const collector = await startOtlpCollector();
  const traceparents: string[] = [];
  const target = await listen(
    createServer((request, response) => {
      traceparents.push(String(request.headers['traceparent']));
      response.end('fine');
    }),
  );
  onTestFinished(async () => {
    await collector.close();
    await target.close();
  });
  const enrolled = await network.enrolAgent('eu-1', { OTEL_EXPORTER_OTLP_ENDPOINT: collector.url });
  const agent = await enrolled.start();
  const job = network.job(httpCheck(`http://${LOOPBACK}:${target.port}/`));
  network.coordinator.send(job);
  await expect.poll(() => network.coordinator.results).toHaveLength(1);
  // Stopping flushes the spans.
  await agent.stop();

  const [probe, ...phases] = collector.spans.filter((one) => one.traceId === traceIdOf(job.round));
  expect(traceparents.at(-1)).toBe(`00-${traceIdOf(job.round)}-${probe?.spanId}-01`);
  expect(probe).toMatchObject({
    name: 'probe',
    traceId: traceIdOf(job.round),
    parentSpanId: jobSpanId(job.round, job.region),
    attributes: { 'trustmonitor.vote': 'up', 'http.response.status_code': 200 },
    resource: { 'service.name': 'trustmonitor-agent', 'service.instance.id': 'eu-1' },
  });
  expect(phases.map(({ name }) => name)).toEqual(['resolve', 'connect', 'processing', 'transfer']);
  expect(phases.every(({ parentSpanId }) => parentSpanId === probe?.spanId)).toBe(true);
});

test('each step is a span, after the one before it and above its phases', () => {
  const failed = aFailure();
  const phases = { ...failed.phases, totalUs: 5_000, connectUs: 5_000 };
  const steps = [
    { name: 'cart', outcome: 'up', timeoutMs: 1_000, phases, status: 200, failure: null },
    {
      name: 'pay',
      outcome: 'down',
      timeoutMs: 1_000,
      phases,
      status: null,
      failure: failed.failure,
    },
  ] as const;
  const result = { ...failed, v: 2, warnings: [], timeoutMs: 1_000, steps: [...steps] };
  const job = { round: failed.round, monitor: 'shop', region: 'eu' };
  const [probe, ...spans] = spansOfProbe(job, 'ab'.repeat(8), [result as typeof failed]);
  const [cart, pay] = spans.filter(({ parentSpanId }) => parentSpanId === probe?.spanId);
  expect(cart).toMatchObject({ name: 'step cart', startMs: probe?.startMs, error: null });
  expect(pay).toMatchObject({ name: 'step pay', startMs: cart?.endMs, error: probe?.error });
  const connects = spans.filter(({ name }) => name === 'connect');
  expect(connects.map(({ parentSpanId }) => parentSpanId)).toEqual([cart?.spanId, pay?.spanId]);
  expect(new Set(spans.map(({ spanId }) => spanId)).size).toBe(spans.length);
});

test('every attempt is reported, and the last one determines the status', () => {
  const [first, last] = [aFailure({ final: false }), aFailure({ attempt: 2 })];
  const job = { round: last.round, monitor: 'shop', region: 'eu' };
  const [probe, ...phases] = spansOfProbe(job, 'ab'.repeat(8), [first, last]);
  expect(probe).toMatchObject({
    error: 'connect_refused: refused',
    attributes: { 'trustmonitor.attempts': 2, 'error.type': 'connect_refused' },
    events: [{ name: 'attempt failed' }],
  });
  expect(new Set(phases.map(({ spanId }) => spanId)).size).toBe(6);
  const [connect, processing] = phases;
  expect(processing?.startMs).toBe(connect?.endMs);
  expect(spansOfProbe(job, 'ab'.repeat(8), [])).toEqual([]);
  // A one-off check has no coordinator span.
  const oneOff = { ...job, monitor: ONE_OFF };
  expect(spansOfProbe(oneOff, 'ab'.repeat(8), [last])[0]?.parentSpanId).toBeNull();
});

test('the spans of a busy agent have the longest times, and say so', () => {
  const job = network.job(httpCheck(`http://${LOOPBACK}/`));
  const { phases: least } = someResult();
  const most = { ...least, processingUs: 500_000, totalUs: least.totalUs + 500_000 };
  const result = { ...someResult(), findings: [describeDelays([{ least, most }])!] };
  const [probe, ...phases] = spansOfProbe(job, 'ab'.repeat(8), [result]);
  expect(probe?.attributes).toMatchObject({ 'trustmonitor.mistimed': true });
  const waiting = phases.find(({ name }) => name === 'processing')!;
  expect(waiting.endMs - waiting.startMs).toBeCloseTo(500);
});
