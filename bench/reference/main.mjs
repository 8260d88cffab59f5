// Prometheus with blackbox_exporter alone: CPU, memory and disk for each probe.
//
//     node bench/reference/main.mjs [--targets 1000] [--interval 30] [--seconds 60] [--tls]
import { parseArgs } from 'node:util';
import { NO_REFERENCE, measureReference } from './prometheus.mjs';

const { values: options } = parseArgs({
  options: {
    targets: { type: 'string', default: '1000' },
    interval: { type: 'string', default: '30' },
    seconds: { type: 'string', default: '60' },
    tls: { type: 'boolean', default: false },
  },
});
const measured = await measureReference({
  targets: Number(options.targets),
  intervalMs: Number(options.interval) * 1_000,
  durationMs: Number(options.seconds) * 1_000,
  scheme: options.tls ? 'https' : 'http',
});
console.log(measured ?? NO_REFERENCE);
