// `npm run bench -- footprint`: what the whole system costs. Linux only; see docs/benchmarks.md#footprint.
//
//     [--rows system,agent,start,commands,year,hours,month] [--monitors 100,1000] [--stacks one-agent,demo]
//     [--warm-up 180] [--window 1800] [--hours 6] [--quicken 20] [--rounds 8640000] [--program FOLDER]
//     [--fleets real,flapping,plain] [--beside VERSION|FOLDER] [--kuma FOLDER] [--statements] [--wait-for FILE]
//     [--names 1] [--no-reference] [--starve 120]
//
// `--beside` and `--kuma` check the same sites in the same window, with another build or an installed Uptime Kuma 2.
// `--starve` adds a window of so many seconds, in which each stack has half the CPU time that it used before.
// `--wait-for` extends the warm-up until that file exists. A `--window` under 1800 has no checkpoint, so its writes are lower bounds.
// `--names` puts the sites on so many host names. `--monitors 0` measures an idle system. `--statements` adds a minute that counts statements and flushes.
//
// The rows other than `system` use the plain fleet. `hours` runs `--quicken` times as fast, which overstates memory:
// every statement seems slow, and slow statements open more connections. `month` makes `--rounds` probes. For
// `commands`, unset NODE_EXTRA_CA_CERTS, which slows every start of Node.js and flatters the ratio.
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { buildProgram, PROGRAM } from '../../scripts/build/program.ts';
import { FLEETS } from '../fleets.mjs';
import { isKuma } from '../reference/kuma.ts';
import { measureCommands } from './commands.mjs';
import { round } from './figures.mjs';
import { measureHours } from './hours.mjs';
import { measureIdleAgent } from './idle-agent.mjs';
import { measureMonth } from './month.mjs';
import { locateProgram } from './release.mjs';
import { measureStart } from './start.mjs';
import { measureSystem, STACKS } from './system.mjs';

/** Each returns rows of the summary: `what`, `ours`, and perhaps `reference` and `wanted`. */
const ROWS = {
  async system(options) {
    const rows = [];
    for (const monitors of options.monitors) {
      for (const stack of options.stacks) {
        rows.push(...(await measureSystem(stack, monitors, options)));
      }
    }
    return rows;
  },
  agent: measureIdleAgent,
  start: measureStart,
  commands: measureCommands,
  year: async () => (await import('../storage/year.mjs')).measureYear(),
  hours: measureHours,
  month: measureMonth,
};

const { values } = parseArgs({
  options: {
    rows: {
      type: 'string',
      default: Object.keys(ROWS)
        .filter((name) => name !== 'month')
        .join(),
    },
    monitors: { type: 'string', default: '100,1000' },
    names: { type: 'string' },
    stacks: { type: 'string', default: 'one-agent' },
    'warm-up': { type: 'string', default: '180' },
    window: { type: 'string', default: '1800' },
    hours: { type: 'string', default: '6' },
    quicken: { type: 'string', default: '20' },
    rounds: { type: 'string', default: '8640000' },
    program: { type: 'string' },
    beside: { type: 'string' },
    fleets: { type: 'string', default: 'real' },
    kuma: { type: 'string' },
    starve: { type: 'string' },
    statements: { type: 'boolean', default: false },
    'wait-for': { type: 'string' },
    'no-reference': { type: 'boolean', default: false },
  },
});

function refuse(option, expected) {
  console.error(`--${option} takes ${expected}, not "${values[option]}"`);
  process.exit(2);
}

function namesIn(option, known) {
  const names = values[option].split(',');
  if (names.every((name) => Object.hasOwn(known, name))) return names;
  return refuse(option, `some of ${Object.keys(known).join()}`);
}

function numbersIn(option, least = 1) {
  const numbers = /^\d+(,\d+)*$/.test(values[option])
    ? values[option].split(',').map(Number)
    : [-1];
  return Math.min(...numbers) >= least ? numbers : refuse(option, `whole numbers from ${least}`);
}

const chosen = namesIn('rows', ROWS);
if (chosen.includes('system') && process.getuid() !== 0) {
  console.error('The row "system" gives each system a disk and a name server: run it as root.');
  process.exit(2);
}
if (values.kuma !== undefined && !isKuma(values.kuma))
  refuse('kuma', 'the folder of an installed Uptime Kuma 2');
const options = {
  monitors: numbersIn('monitors', 0),
  names: values.names && numbersIn('names')[0],
  stacks: namesIn('stacks', STACKS),
  warmUpMs: numbersIn('warm-up')[0] * 1_000,
  windowMs: numbersIn('window')[0] * 1_000,
  hours: numbersIn('hours')[0],
  rate: numbersIn('quicken')[0],
  rounds: numbersIn('rounds')[0],
  program: values.program ?? PROGRAM,
  fleets: namesIn('fleets', FLEETS),
  beside: values.beside && (await locateProgram(values.beside)),
  kuma: values.kuma && resolve(values.kuma),
  starveMs: values.starve && numbersIn('starve')[0] * 1_000,
  hasReference: !values['no-reference'],
  statements: values.statements,
  waitFor: values['wait-for'],
};
if (values.program === undefined) await buildProgram();

const summary = {};
for (const name of chosen) {
  for (const { what, ours, reference, wanted } of await ROWS[name](options)) {
    summary[what] = {
      ours,
      ...(reference && { reference, ratio: round(ours / reference, 2) }),
      ...(wanted && { 'wanted, at most': wanted }),
    };
  }
}
console.table(summary, ['ours', 'reference', 'ratio', 'wanted, at most']);
