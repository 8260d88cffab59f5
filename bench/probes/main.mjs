// The CPU time of one probe, for each kind of page.
//
//     npm run build && npm run bench -- probes [--beside BUILT_CHECKOUT] [--rounds 30]
//
// A process with an agent's memory settings runs whole checks against a target on loopback, each with a lookup and a
// full handshake. The figure is the mean of the rounds after a warm-up, without the target's time.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import os from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { lightly } from '../../packages/supervisor/src/stack/memory.ts';
import { DOMAIN } from '../fleets.mjs';

const { values: options } = parseArgs({
  options: { beside: { type: 'string' }, rounds: { type: 'string', default: '30' } },
});

const WARM_UP_ROUNDS = 10;
const PROBES = 10;
/** `share` is its part of the real fleet. */
const PAGES = [
  { name: '200 bytes without TLS', scheme: 'http', path: '/', probes: 6 * PROBES },
  { name: '30 kB', path: '/small', probes: 3 * PROBES, share: 2 / 3 },
  { name: 'a redirect, then 30 kB', path: '/to/small' },
  { name: '200 kB of gzip, unchanged', path: '/constant' },
  { name: '200 kB of gzip, changing', path: '/changing' },
  { name: 'a redirect, then 200 kB unchanged', path: '/to/constant', share: 1 / 6 },
  { name: 'a redirect, then 200 kB changing', path: '/to/changing', share: 1 / 6 },
];

const target = start(new URL('./target.mjs', import.meta.url));
const [site] = await once(target, 'message');
const engines = [];
for (const checkout of [join(import.meta.dirname, '../..'), options.beside].filter(Boolean)) {
  const { flags, env } = lightly(process.env);
  const child = start(new URL('./engine.mjs', import.meta.url), [checkout], {
    execArgv: flags,
    env,
  });
  await once(child, 'message');
  engines.push({ child, costs: PAGES.map(() => []) });
}

for (let round = -WARM_UP_ROUNDS; round < Number(options.rounds); round += 1) {
  for (const [page, { scheme = 'https', path, probes = PROBES }] of shuffle([...PAGES.entries()])) {
    for (const { child, costs } of round % 2 === 0 ? engines : engines.toReversed()) {
      const url = `${scheme}://site.${DOMAIN}:${site[scheme]}${path}`;
      child.send({ ...site, url, probes });
      const [ms] = await once(child, 'message');
      if (round >= 0) costs[page].push(ms);
    }
  }
}
for (const child of [target, ...engines.map((engine) => engine.child)]) child.disconnect();

// Not medians, which would leave out garbage collection.
const means = engines.map(({ costs }) =>
  costs.map((all) => all.reduce((a, b) => a + b) / all.length),
);
const mix = (costs) => PAGES.reduce((sum, { share = 0 }, page) => sum + share * costs[page], 0);
console.log(`${os.cpus()[0]?.model}, Node ${process.version}, ${options.rounds} rounds\n`);
console.log('| CPU ms a probe | this checkout | the other | ratio |\n|---|---:|---:|---:|');
for (const [page, { name }] of PAGES.entries())
  printRow(
    name,
    means.map((costs) => costs[page]),
  );
printRow('the mix of the real fleet', means.map(mix));

/** In a fixed order, the same page would pay for each full garbage collection. */
function shuffle(items) {
  const drawn = items.map((item) => ({ item, rank: Math.random() }));
  return drawn.toSorted((a, b) => a.rank - b.rank).map(({ item }) => item);
}

function start(file, args = [], settings = {}) {
  return fork(file, args, settings).on('exit', (code) => {
    if (code !== 0) process.exit(1);
  });
}

function printRow(name, [ours, other]) {
  const cells = [ours, other, other && ours / other].map((value) => value?.toFixed(2) ?? '');
  console.log(`| ${[name, ...cells].join(' | ')} |`);
}
