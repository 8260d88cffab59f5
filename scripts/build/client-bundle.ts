// Bundles the commands that only read files, call the API or supervise into one classic script, because V8
// can keep the compiled code of such a script. `packages/cli/src/client-bundle.ts` loads it.
import { createHash } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { buildWithinBudget, OPTIONS, plainNamespaces } from './bundling.ts';
import { joinChunks } from './lazy-chunks.ts';
import { onlyAgentOfUndici, plainGuardsOfTypebox, undiciWithoutHttp2 } from './library-patches.ts';
import { scanImports, separateModules, type Imports } from './module-chunks.ts';
import { resolveModule } from './modules.ts';
import { ROOT } from '../steps.mjs';

const ENTRY = 'packages/cli/src/start.ts';
const LOADER = 'packages/cli/src/client-bundle.ts';
const INDEX = 'packages/cli/src/commands/index.ts';
/** A command that can load any of this stays out: it would make the script several times as large. */
const LARGE =
  /^packages\/(agent\/|bus\/|coordinator\/|servers\/|import\/src\/index)|@modelcontextprotocol\//;
/** Libraries that would otherwise share a chunk with the module that imports them. */
const RARELY_USED = ['css-select'];
/** `check` can run every probe, `completion` loads all other commands, `coordinator` imports a program, and `verify` has its own bundle. */
const APART = ['check', 'completion', 'coordinator', 'verify'];
/** They run for months, so they must not hold the modules that they never use. Their chores have a process. */
const SUPERVISORS = ['up', 'server run'];

interface Command {
  readonly name: string;
  readonly file: string;
}

export async function buildClientBundle(folder: string): Promise<void> {
  const inputs = scanImports([ENTRY]);
  const all = await listCommands();
  const isSmall = ({ file }: Command) =>
    !reachedFrom(file, inputs).some((path) => LARGE.test(path));
  const bundled = all.filter(
    (one) => SUPERVISORS.includes(one.name) || (!APART.includes(one.name) && isSmall(one)),
  );
  const leftOut = all.filter((one) => !bundled.includes(one));
  const files = new Set(leftOut.map(({ file }) => file));
  const modules = reachedFrom(ENTRY, inputs, files).filter((path) => inputs.has(path));
  const { entryPoints, external, read } = separateModules(modules, inputs);
  const built = await buildWithinBudget({
    ...OPTIONS,
    external: [...OPTIONS.external, ...external],
    entryPoints: [
      ...entryPoints,
      ...RARELY_USED.map((path, i) => ({ in: path, out: `m${modules.length + i}` })),
    ],
    outdir: folder,
    splitting: true,
    format: 'esm',
    logOverride: { 'import-is-undefined': 'error' },
    plugins: [
      without(leftOut),
      onlyAgentOfUndici,
      undiciWithoutHttp2,
      plainGuardsOfTypebox,
      plainNamespaces(read),
    ],
  });
  const { script, rangesWithout } = await joinChunks(built, 'm0.js');
  const digest = createHash('sha256').update(script).digest('hex').slice(0, 16);
  // A command's name may follow these two.
  const commands: Record<string, unknown> = {
    '--help': rangesWithout([]),
    '--version': rangesWithout([]),
  };
  for (const { name, file } of bundled) {
    const reached = reachedFrom(file, inputs);
    const others = bundled.filter((one) => !reached.includes(one.file));
    commands[name] = rangesWithout(others.map((one) => `m${modules.indexOf(one.file)}.js`));
  }
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, 'script.js'), script);
  await writeFile(join(folder, 'manifest.json'), JSON.stringify({ digest, commands }));
  const outfile = join(folder, 'load.cjs');
  await build({ ...OPTIONS, entryPoints: [LOADER], format: 'cjs', outfile });
}

async function listCommands(): Promise<Command[]> {
  const { COMMANDS, LOADED_ALONE } = (await import(pathToFileURL(join(ROOT, INDEX)).href)) as {
    COMMANDS: Record<string, [name: string, description: string, load: () => unknown][]>;
    LOADED_ALONE: Map<string, () => unknown>;
  };
  const whole = Object.values(COMMANDS)
    .flat()
    .map(([name, , load]) => [name, load] as const);
  return [...whole, ...LOADED_ALONE].map(([name, load]) => {
    const specifier = /import\(['"](.+)['"]\)/.exec(String(load))?.[1];
    if (specifier === undefined) throw new Error(`${INDEX} names no module for ${name}`);
    return { name, file: resolveModule(specifier, INDEX) };
  });
}

function reachedFrom(file: string, inputs: Imports, avoided = new Set<string>()): string[] {
  const reached = new Set([file]);
  for (const from of reached) {
    for (const { path } of inputs.get(from) ?? []) if (!avoided.has(path)) reached.add(path);
  }
  return [...reached];
}

const without = (commands: readonly Command[]): Plugin => ({
  name: 'without-commands',
  setup(bundle) {
    bundle.onResolve({ filter: /^\.\// }, ({ path, importer, resolveDir }) => {
      const file = join(resolveDir, path);
      const isLeftOut =
        importer === join(ROOT, INDEX) && commands.some((one) => join(ROOT, one.file) === file);
      return isLeftOut ? { path, external: true } : undefined;
    });
  },
});
