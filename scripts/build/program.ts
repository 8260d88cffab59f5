// Bundles the CLI, the coordinator and the agent into `dist/program`: plain JavaScript that needs
// only Node. The npm package, the archives and the .deb are built from this folder.
//
// The layout mirrors the checkout, with `dist` in place of each `src`, so relative paths keep working.
import { globSync } from 'node:fs';
import { cp, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Plugin } from 'esbuild';
import { buildWithinBudget, FONTS, OPTIONS, ourModules, PDF_DATA, toAscii } from './bundling.ts';
import { buildClientBundle } from './client-bundle.ts';
import { buildConsole } from './console.ts';
import {
  CARRIED,
  digestSources,
  isBuiltFrom,
  PARTS,
  PROGRAM,
  recordDigest,
  writeVersions,
} from './freshness.ts';
import { buildFunctions } from './functions.ts';
import { buildWithLibrariesApart } from './libraries-apart.ts';
import { licences } from './licences.ts';
import { loadModules, toModulePath, placeInProgram } from './modules.ts';
import { buildPages } from './page.ts';
import { buildServices } from './services.ts';
import { buildVerifier } from './verifier.ts';
import { sizeEnvironment } from '../start/room.mjs';
import { ROOT, runMain } from '../steps.mjs';

export { PROGRAM };

const ENTRIES = {
  'packages/cli/dist/main': 'packages/cli/src/main.ts',
  'packages/supervisor/dist/demo-target/main': 'packages/supervisor/src/demo-target/main.ts',
  'packages/supervisor/dist/chores/main': 'packages/supervisor/src/chores/main.ts',
  'packages/cli/dist/verifier': 'packages/cli/src/commands/evidence/verify/verifier.ts',
  'packages/client/dist/generate/main': 'packages/client/src/generate/main.ts',
};
const SHARED = 'packages/shared';
const SERVICES = [
  'packages/agent/src/main.ts',
  'packages/coordinator/src/main.ts',
  'packages/coordinator/src/history-thread.ts',
  'packages/coordinator/src/pdf-thread.ts',
];

/** Apart from the agent, which loads none of it. Playwright reads its own files, so it is copied. */
const RUNNER_FOLDER = 'packages/probes/dist/browser/runner';
const RUNNER = { [`${RUNNER_FOLDER}/main`]: 'packages/probes/src/browser/runner/main.ts' };
const PLAYWRIGHT = ['package.json', 'browsers.json', 'index.js', 'index.mjs']
  .concat('LICENSE', 'NOTICE', 'ThirdPartyNotices.txt')
  .concat(
    ['bootstrap.js', 'coreBundle.js', 'package.js', 'utilsBundle.js'].map((one) => `lib/${one}`),
  )
  .concat('lib/utilsBundle.js.LICENSE');

/** Assets that are read at run time through relative paths. */
const BESIDE = [
  'packages/cli/bin',
  ...Object.values(PARTS),
  'packages/coordinator/migrations',
  'packages/coordinator/pages',
  ...CARRIED,
  // From these, a server generates the API's clients.
  ...['README.md', 'package.json', 'runtime'].map((path) => `packages/client/${path}`),
  ...globSync('packages/client/src/*.ts', { cwd: ROOT, exclude: ['**/openapi.ts'] }),
];
const DATABASE_FUNCTIONS = 'packages/coordinator/src/**/*.sql';

/** Builds the program from the sources, unless it is up to date. */
export async function buildProgram(): Promise<void> {
  const digest = digestSources();
  if (isBuiltFrom(digest)) {
    writeVersions(PROGRAM);
    return;
  }
  recordDigest(null);
  // One at a time, to save memory. The console is first, because its bundler runs beside an empty esbuild then.
  await buildConsole();
  await buildPages();
  await buildFunctions();
  await bundleProgram();
  recordDigest(digest);
}

async function bundleProgram(): Promise<void> {
  await loadModules();
  const partial = `${PROGRAM}.${process.pid}`;
  try {
    const modules = [
      ...(await bundleCommands(partial)),
      ...(await buildServices(SERVICES, partial)),
      ...(await bundleRunner(partial)),
      ...FONTS.map((font) => join(ROOT, 'node_modules', font)),
      // The console's typeface and icons.
      join(ROOT, 'node_modules/@fontsource-variable/inter/wght.css'),
      join(ROOT, 'node_modules/@iconify-json/tabler/icons.json'),
      join(ROOT, 'node_modules/playwright-core/index.js'),
    ];
    await buildClientBundle(join(partial, 'packages/cli/dist/client'));
    for (const path of BESIDE)
      await cp(join(ROOT, path), join(partial, path), { recursive: true, dereference: true });
    for (const file of globSync(DATABASE_FUNCTIONS, { cwd: ROOT }).map((path) =>
      join(ROOT, path),
    )) {
      await cp(file, join(partial, placeInProgram(toModulePath(file))));
    }
    writeVersions(partial);
    for (const [from, to] of Object.entries(PDF_DATA)) {
      await cp(join(ROOT, 'node_modules', from), join(partial, to));
    }
    for (const file of PLAYWRIGHT) {
      const to = join(partial, RUNNER_FOLDER, 'playwright', file);
      await cp(join(ROOT, 'node_modules/playwright-core', file), to);
    }
    await buildVerifier(partial);
    const icons = await readFile(join(ROOT, 'packages/console/ICONS-LICENSE.txt'), 'utf8');
    await writeFile(join(partial, 'THIRD-PARTY.txt'), await licences(modules, [icons]));
    await rm(PROGRAM, { recursive: true, force: true });
    await rename(partial, PROGRAM);
  } finally {
    await rm(partial, { recursive: true, force: true });
  }
}

const programOptions = (outdir: string) => ({
  ...OPTIONS,
  outdir,
  format: 'esm' as const,
  banner: { js: BANNER },
});

/** Returns the absolute paths of all input files, as `bundleRunner` does. */
async function bundleCommands(outdir: string): Promise<string[]> {
  const options = {
    ...programOptions(outdir),
    entryPoints: ENTRIES,
    splitting: true,
    chunkNames: `${SHARED}/[name]-[hash]`,
    plugins: [ourModules()],
  };
  const { files, inputs } = await buildWithLibrariesApart(options, SHARED);
  for (const [path, text] of files) await writeScript(path, text);
  return inputs.map((path) => join(ROOT, path));
}

async function bundleRunner(outdir: string): Promise<string[]> {
  const { outputFiles, metafile } = await buildWithinBudget({
    ...programOptions(outdir),
    entryPoints: RUNNER,
    plugins: [ourModules(), requiredBuiltins, copiedPlaywright],
  });
  for (const { path, text } of outputFiles) await writeScript(path, text);
  return Object.keys(metafile.inputs).map((path) => join(ROOT, path));
}

async function writeScript(path: string, text: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, toAscii(text), { mode: text.startsWith('#!') ? 0o755 : 0o644 });
}

/** Defines the CommonJS globals, and `__root` as the equivalent of the checkout's root. */
const BANNER = [
  "import{createRequire as __createRequire}from'node:module'",
  "import{fileURLToPath as __pathOf}from'node:url'",
  'const require=__createRequire(import.meta.url)',
  'const __filename=__pathOf(import.meta.url)',
  "const __dirname=__pathOf(new URL('.',import.meta.url))",
  "const __root=import.meta.url.slice(0,import.meta.url.lastIndexOf('/packages/')+1)",
  '',
].join(';');

/**
 * `import` reads every export of a built-in module, which defeats lazy loading in Node.js:
 * `node:http` would load all of undici.
 */
const requiredBuiltins: Plugin = {
  name: 'required-builtins',
  setup(build) {
    build.onResolve({ filter: /^node:/ }, ({ path, kind }) =>
      kind === 'import-statement' ? { path, namespace: 'builtin', sideEffects: false } : undefined,
    );
    build.onLoad({ filter: /^/, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = require(${JSON.stringify(path)})`,
    }));
  },
};

const copiedPlaywright: Plugin = {
  name: 'copied-playwright',
  setup(build) {
    const copy = { path: './playwright/index.mjs', external: true };
    build.onResolve({ filter: /^playwright-core$/ }, () => copy);
  },
};

if (import.meta.main) {
  Object.assign(process.env, sizeEnvironment());
  await runMain(buildProgram);
}
