// `npm run bench -- NAME [OPTIONS]`: runs one benchmark, after a build. Each script begins with its options.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, runMain, StepFailed } from './steps.mjs';

const inVitest = (folder, ...files) => [
  'node_modules/vitest/vitest.mjs',
  'run',
  `--config=bench/${folder}/vitest.config.ts`,
  ...files,
];

/** Node's arguments, by name. A folder of bench/ with a main.mjs needs no row. */
const BENCHMARKS = {
  ...Object.fromEntries(
    readdirSync(join(ROOT, 'bench'))
      .map((name) => [name, [`bench/${name}/main.mjs`]])
      .filter(([, [main]]) => existsSync(join(ROOT, main))),
  ),
  anomaly: ['--expose-gc', 'bench/anomaly/main.mjs'],
  crowd: inVitest('paging', 'paging/crowd'),
  gaps: inVitest('paging', 'paging/gaps'),
  limits: inVitest('limits'),
  paging: inVitest('paging', 'paging/paging'),
  restore: ['bench/storage/restore.mjs'],
  sim: ['test/sim/main.ts'],
};

await runMain(() => {
  const [name = '', ...options] = process.argv.slice(2);
  if (!Object.hasOwn(BENCHMARKS, name)) {
    const names = Object.keys(BENCHMARKS).toSorted().join(', ');
    throw new StepFailed(`Write \`npm run bench -- NAME\`, with one of these names: ${names}.`);
  }
  // Ctrl-C reaches the benchmark too, which then stops its servers.
  process.on('SIGINT', () => undefined);
  const args = [...BENCHMARKS[name], ...options];
  return spawnSync(process.execPath, args, { cwd: ROOT, stdio: 'inherit' }).status ?? 1;
});
