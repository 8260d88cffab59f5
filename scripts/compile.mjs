// Compiles the packages, and any further projects that are named: `node scripts/compile.mjs [--noCheck] [PROJECT...]`.
// The client's types are generated from the coordinator's routes, so the coordinator comes first.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { DATABASE_FUNCTIONS, joinDatabaseFunctions } from './database-functions.mjs';
import { isFresh } from './freshness.mjs';
import { COMPILER, ROOT, commitSuffix, runMain, runQuietly } from './steps.mjs';

const GENERATOR = 'scripts/generate-api-types.mjs';
/** Written by every run of the generator. The types are written only if they change. */
const DOCUMENT = join(ROOT, 'packages/client/dist/generate/openapi.json');
/** For `--version`. A packaged program has the commit in its package.json instead. */
const COMMIT_FILE = join(ROOT, 'packages/cli/dist/commit.txt');
const SOURCES = ['packages/coordinator/src', 'packages/protocol/src', GENERATOR];

const node = (...args) => runQuietly(process.execPath, args);
// More checkers take twice the CPU time, and are no faster on two cores.
const tsc = (...args) => node(COMPILER, '-b', '--checkers', '1', ...args);

/** @returns {Promise<{ ok: boolean, output: string }>} */
export async function compile(args) {
  const flags = args.filter((one) => one.startsWith('--'));
  const hasTypes = await isFresh(join(ROOT, 'packages/client/src/openapi.ts'), []);
  if (!hasTypes || !(await isFresh(DOCUMENT, SOURCES))) {
    const coordinator = await tsc('packages/coordinator', ...flags);
    const generated = coordinator.ok ? await node(join(ROOT, GENERATOR)) : coordinator;
    if (!generated.ok) return generated;
  }
  const built = await tsc('tsconfig.build.json', ...args);
  if (!built.ok) return built;
  await writeIfChanged(COMMIT_FILE, commitSuffix());
  await writeIfChanged(join(ROOT, DATABASE_FUNCTIONS), joinDatabaseFunctions());
  return built;
}

/** An unchanged file keeps its time, or every run of the tests would bundle the program again. */
async function writeIfChanged(file, text) {
  if ((await readFile(file, 'utf8').catch(() => null)) !== text) await writeFile(file, text);
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) {
  await runMain(async () => {
    const { ok, output } = await compile(process.argv.slice(2));
    process.stdout.write(output);
    return ok ? 0 : 1;
  });
}
