// Strips the types from each changed source, into its package's `dist`. All JavaScript that runs is made this way:
// tests import these modules, and program.mjs joins them. The compiler only checks types and writes declarations.
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { DATABASE_FUNCTIONS, joinDatabaseFunctions } from './database-functions.mjs';
import { commitSuffix, ROOT, runMain } from '../steps.mjs';

/** For `--version`. A packaged program has the commit in its package.json instead. */
const COMMIT_FILE = 'packages/cli/dist/commit.txt';
const RELATIVE_IMPORT = /((?:from |import |import\(\s*)"\.[^"]*)\.ts"/g;
/** esbuild takes a quarter of a megabyte for each. */
const MODULES_AT_ONCE = 400;

/** @param {string} root a checkout, or the files of an earlier release */
export async function transpile(root = ROOT) {
  for (const name of fs.readdirSync(join(root, 'packages'))) {
    const folder = join(root, 'packages', name);
    if (name !== 'console' && fs.existsSync(join(folder, 'src'))) await transpilePackage(folder);
  }
  writeIfChanged(join(root, DATABASE_FUNCTIONS), joinDatabaseFunctions(root));
  if (root === ROOT) writeIfChanged(join(root, COMMIT_FILE), commitSuffix());
}

async function transpilePackage(folder) {
  const [source, built] = [join(folder, 'src'), join(folder, 'dist')];
  const modules = listStems(source, '.ts');
  // Or an import of a deleted source would go on working.
  for (const stem of listStems(built, '.js.map')) {
    if (modules.has(stem)) continue;
    for (const end of ['.js', '.js.map']) fs.rmSync(join(built, stem + end), { force: true });
  }
  const changed = [...modules].filter(
    (stem) => changedMs(join(source, `${stem}.ts`)) >= changedMs(join(built, `${stem}.js`)),
  );
  while (changed.length > 0) await stripTypes(changed.splice(0, MODULES_AT_ONCE), source, built);
}

async function stripTypes(stems, source, built) {
  // Imported lazily, because `npm ci` may only just have installed it.
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    entryPoints: stems.map((stem) => join(source, `${stem}.ts`)),
    outbase: source,
    outdir: built,
    target: 'node26',
    charset: 'utf8',
    tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
    sourcemap: true,
    sourcesContent: false,
    write: false,
    logLevel: 'error',
  });
  for (const { path, text } of outputFiles) {
    fs.mkdirSync(dirname(path), { recursive: true });
    fs.writeFileSync(path, text.replaceAll(RELATIVE_IMPORT, '$1.js"'));
  }
}

/** The paths below a folder that have this ending, without it. */
function listStems(folder, ending) {
  const paths = fs.existsSync(folder) ? fs.readdirSync(folder, { recursive: true }) : [];
  return new Set(
    paths.filter((path) => path.endsWith(ending)).map((path) => path.slice(0, -ending.length)),
  );
}

/** Not `mtime`, which a file keeps when it is moved or restored. */
const changedMs = (file) => fs.statSync(file, { throwIfNoEntry: false })?.ctimeMs ?? 0;

/** An unchanged file keeps its time, or every run of the tests would bundle the program again. */
export function writeIfChanged(file, text) {
  if (!fs.existsSync(file) || fs.readFileSync(file, 'utf8') !== text) fs.writeFileSync(file, text);
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) await runMain(transpile);
