// `npm run bench -- load`: the whole system on one machine, with as many monitors as it holds: real
// processes, broker and database, five regions; what it costs, how late rounds open, and whether every
// invariant holds afterwards. Build first (npm run build).
//
//     npm run bench -- load [--fleet real --monitors 5000 --interval 60 --minutes 10 --answered]
//
// With `--answered` the healthy targets are probed once only; see answering-agent.mjs.
// With `--aged` the coordinator also does the work of a network that has run for hours; see past.ts.
// With `--pages` a browser then opens each page of the console; see pages.ts.
// With `--coordinators 2` several share the monitors, and the CPU time of each is printed.
// Prometheus with blackbox_exporter then probes as many targets, unless `--no-reference` is given.
//
// Vitest only runs it: it starts and ends the processes as the tests do. docs/benchmarks.md#capacity has
// the figures.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { FLEETS } from '../fleets.mjs';

const { values: options } = parseArgs({
  options: {
    monitors: { type: 'string', default: '5000' },
    fleet: { type: 'string', default: 'real' },
    interval: { type: 'string', default: '60' },
    minutes: { type: 'string', default: '10' },
    coordinators: { type: 'string', default: '1' },
    // Of the coordinators.
    'node-options': { type: 'string', default: '' },
    'no-reference': { type: 'boolean', default: false },
    aged: { type: 'boolean', default: false },
    pages: { type: 'boolean', default: false },
    answered: { type: 'boolean', default: false },
  },
});
if (!Object.hasOwn(FLEETS, options.fleet)) {
  console.error(`--fleet takes one of ${Object.keys(FLEETS).join()}, not "${options.fleet}"`);
  process.exit(2);
}
if (!/^([1-9]|1[0-6])$/.test(options.coordinators)) {
  console.error(`--coordinators takes a number from 1 to 16, not "${options.coordinators}"`);
  process.exit(2);
}
const root = join(import.meta.dirname, '../..');
const args = ['run', '--config', 'bench/load/vitest.config.ts'];
const child = spawn(process.execPath, [join(root, 'node_modules/vitest/vitest.mjs'), ...args], {
  cwd: root,
  stdio: 'inherit',
  env: {
    ...process.env,
    TM_LOAD_FLEET: options.fleet,
    TM_LOAD_MONITORS: options.monitors,
    TM_LOAD_INTERVAL_S: options.interval,
    TM_LOAD_COORDINATORS: options.coordinators,
    TM_LOAD_MINUTES: options.minutes,
    TM_LOAD_NODE_OPTIONS: options['node-options'],
    TM_LOAD_REFERENCE: options['no-reference'] ? '' : '1',
    TM_LOAD_PAGES: options.pages ? '1' : '',
    TM_LOAD_AGED: options.aged ? '1' : '',
    TM_LOAD_ANSWERED: options.answered ? '1' : '',
  },
});
child.once('exit', (code) => (process.exitCode = code ?? 1));
