/** The agent's Prometheus metrics. They name no monitors or targets. */
import type { Result } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { Counter, Gauge, Registry, collectDefaultMetrics } from '@prometheus-io/client';
import { serveHttp, type HttpAddress, type HttpServer } from '../http-server.ts';

/** Sampled on each scrape. */
export interface AgentState {
  readonly queued: number;
  readonly probing: number;
  readonly spooledBatches: number;
  readonly spoolBytes: number;
  readonly loopDelayUs: number;
  readonly receiptLagMs: number;
  /** Null if the agent is not a witness. */
  readonly witnessSize: number | null;
}

/** Their names break the rules of Prometheus. The gauges also exist by type, without the counter's suffix. */
const MISNAMED = [
  ...['handles', 'requests', 'resources'].map((what) => `nodejs_active_${what}_total`),
  ...['histogram', 'summary'].map((type) => `nodejs_eventloop_utilization_${type}`),
];
/** The client would wake the process ten times a second for the utilisation, which is left out. */
const UNSAMPLED = { eventLoopUtilizationTimeout: 2 ** 31 - 1 };
const MAX_CONNECTIONS = 16;

export class AgentMetrics {
  readonly #registry = new Registry();
  readonly #probes: Counter<'outcome' | 'class'>;
  #server: HttpServer | null = null;

  constructor(state: () => AgentState) {
    const registers = [this.#registry];
    collectDefaultMetrics({ register: this.#registry, ...UNSAMPLED });
    for (const name of MISNAMED) this.#registry.removeSingleMetric(name);
    this.#probes = new Counter({
      name: 'trustmonitor_agent_probes_total',
      help: 'Attempts, by outcome and class of failure; the class of success is "none".',
      labelNames: ['outcome', 'class'],
      registers,
    });
    for (const { name, help, read } of GAUGES) {
      new Gauge({
        name: `trustmonitor_agent_${name}`,
        help,
        registers,
        collect() {
          const value = read(state());
          if (value === null) this.remove();
          else this.set(value);
        },
      });
    }
  }

  count(results: readonly Result[]): void {
    for (const { outcome, failure } of results) {
      this.#probes.inc({ outcome, class: failure?.class ?? 'none' });
    }
  }

  /** Serves `GET /metrics` without authentication: only Prometheus should be able to reach the address. */
  async serve(address: HttpAddress, log: Logger): Promise<void> {
    const options = { ...address, setting: 'TM_METRICS_ADDR', maxConnections: MAX_CONNECTIONS };
    const server = await serveHttp(options, async ({ url, method }) => {
      if (url !== '/metrics') return { status: 404, body: 'the only path is /metrics\n' };
      if (method !== 'GET') return { status: 405, body: 'use GET\n' };
      return this.#registry.metrics().then(
        (body) => ({ status: 200, body, headers: { 'content-type': this.#registry.contentType } }),
        () => ({ status: 500, body: 'the metrics cannot be read\n' }),
      );
    });
    log.info({ url: server.url }, 'serving metrics');
    this.#server = server;
  }

  async close(): Promise<void> {
    await this.#server?.close();
  }
}

interface Reading {
  readonly name: string;
  readonly help: string;
  readonly read: (state: AgentState) => number | null;
}

const GAUGES: readonly Reading[] = [
  { name: 'jobs_queued', help: 'Jobs waiting to be probed.', read: ({ queued }) => queued },
  { name: 'jobs_running', help: 'Jobs being probed.', read: ({ probing }) => probing },
  {
    name: 'spool_batches',
    help: 'Batches kept on disk until they have a receipt.',
    read: ({ spooledBatches }) => spooledBatches,
  },
  { name: 'spool_bytes', help: 'Size of the spool on disk.', read: ({ spoolBytes }) => spoolBytes },
  {
    name: 'loop_delay_seconds',
    help: 'Maximum event-loop delay in the last one to two seconds.',
    read: ({ loopDelayUs }) => loopDelayUs / 1_000_000,
  },
  {
    name: 'receipt_lag_seconds',
    help: 'How long the oldest batch has waited for its receipt; 0 when none waits.',
    read: ({ receiptLagMs }) => receiptLagMs / 1_000,
  },
  {
    name: 'witness_size',
    help: 'Leaves in the newest known cosigned checkpoint, if the agent is a witness.',
    read: ({ witnessSize }) => witnessSize,
  },
];
