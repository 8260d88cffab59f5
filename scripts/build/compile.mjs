// Checks the packages' types and writes their declarations, also for further projects: `node scripts/build/compile.mjs [PROJECT...]`.
// The client's types are generated from the coordinator's routes first.
import { join } from 'node:path';
import { isFresh } from './freshness.mjs';
import { COMPILER, ROOT, runMain, runOrFail } from '../steps.mjs';
import { transpile } from './transpile.mjs';

const GENERATOR = 'scripts/build/api-types.mjs';
/** Written by every run of the generator. The types are written only if they change. */
const DOCUMENT = join(ROOT, 'packages/client/dist/generate/openapi.json');
const SOURCES = ['packages/coordinator/src', 'packages/protocol/src', GENERATOR];

// The compiler is a Go program: fewer collections trade memory for CPU time.
process.env.GOGC ??= '300';

await runMain(async () => {
  await transpile();
  const hasTypes = await isFresh(join(ROOT, 'packages/client/src/openapi.ts'), []);
  if (!hasTypes || !(await isFresh(DOCUMENT, SOURCES))) {
    await runOrFail(GENERATOR);
    await transpile();
  }
  // More checkers take twice the CPU time, and are no faster on two cores.
  await runOrFail(
    COMPILER,
    '-b',
    '--checkers',
    '1',
    'tsconfig.build.json',
    ...process.argv.slice(2),
  );
});
