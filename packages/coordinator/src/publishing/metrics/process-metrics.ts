/**
 * The usual `process_*` and `nodejs_*` metrics. Measuring the event loop's lag wakes the process a hundred
 * times a second, which costs more than a small network's work, so it begins with the first scrape.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Counter, Registry } from '@prometheus-io/client';
import { awaitSlice } from '../../platform/runtime/yield.ts';

/** Their names break the rules of Prometheus. The gauges also exist by type, without the counter's suffix. */
const MISNAMED = [
  ...['handles', 'requests', 'resources'].map((what) => `nodejs_active_${what}_total`),
  ...['histogram', 'summary'].map((type) => `nodejs_eventloop_utilization_${type}`),
];
/** The client would wake the process ten times a second for the utilisation, which is left out. */
const UNSAMPLED = { eventLoopUtilizationTimeout: 2 ** 31 - 1 };
const SAMPLE_EVERY_MS = 10;
/** A lag lies between two samples. Without one, its mean is no number and its minimum is 292 years. */
const FIRST_SAMPLES = 3;

/** One for the process: its sampling cannot be stopped. */
let registry: Promise<Registry> | null = null;

export async function exposeProcess(): Promise<string> {
  return (await (registry ??= startCollecting())).metrics();
}

async function startCollecting(): Promise<Registry> {
  // Loading it is one long step.
  await awaitSlice();
  const { default: client } = await import('@prometheus-io/client');
  const register = new client.Registry();
  client.collectDefaultMetrics({
    register,
    eventLoopMonitoringPrecision: SAMPLE_EVERY_MS,
    ...UNSAMPLED,
  });
  for (const name of MISNAMED) register.removeSingleMetric(name);
  countEarlierCpu(register);
  for (let i = 0; i < FIRST_SAMPLES; i += 1) await sleep(SAMPLE_EVERY_MS + 1);
  return register;
}

/** The client counts from now on. */
function countEarlierCpu(register: Registry): void {
  const { user, system } = process.cpuUsage();
  const used = { user_: user, system_: system, '': user + system };
  for (const [kind, microseconds] of Object.entries(used)) {
    const counter = register.getSingleMetric(`process_cpu_${kind}seconds_total`) as Counter;
    counter.inc(microseconds / 1e6);
  }
}
