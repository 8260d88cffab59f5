// Bundles the CLI, the coordinator and the agent into `dist/program`: plain JavaScript that needs
// only Node. The npm package, the archives and the .deb are built from this folder.
//
// The layout mirrors the checkout (`packages/coordinator/dist/main.js`,
// `packages/coordinator/migrations`), so relative paths keep working.
import { existsSync, readdirSync } from 'node:fs';
import { cp, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildClientBundle } from './client-bundle.mjs';
import { buildConsole } from './console.mjs';
import { buildFunctions, FUNCTIONS } from './functions.mjs';
import { buildPage, PAGE_FILE, PROOF_FILE, REPORT_FILE } from './page.mjs';
import { buildServices } from './services.mjs';
import { packageFile } from './verifier.mjs';
import { buildWithinBudget, FONTS, OPTIONS, PDF_DATA, samePlaces, toAscii } from './bundling.mjs';
import { DATABASE_FUNCTIONS } from './database-functions.mjs';
import { isFresh } from './freshness.mjs';
import { buildWithLibrariesApart } from './libraries-apart.mjs';
import { licences } from './licences.mjs';
import { sizeEnvironment } from '../start/room.mjs';
import { ROOT, commitSuffix, runMain } from '../steps.mjs';
import { transpile, writeIfChanged } from './transpile.mjs';

export const PROGRAM = join(ROOT, 'dist/program');

const ENTRIES = {
  'packages/cli/dist/main': 'packages/cli/dist/main.js',
  'packages/supervisor/dist/demo-target/main': 'packages/supervisor/dist/demo-target/main.js',
  'packages/supervisor/dist/chores/main': 'packages/supervisor/dist/chores/main.js',
  'packages/cli/dist/verifier/verifier': 'packages/cli/dist/commands/evidence/verify/verifier.js',
};
const SHARED = 'packages/shared';
const SERVICES = [
  'packages/agent/dist/main.js',
  'packages/coordinator/dist/main.js',
  'packages/coordinator/dist/history-thread.js',
  'packages/coordinator/dist/pdf-thread.js',
];

/** Apart from the agent, which loads none of it. Playwright reads its own files, so it is copied. */
const RUNNER_FOLDER = 'packages/probes/dist/browser/runner';
const RUNNER = { [`${RUNNER_FOLDER}/main`]: `${RUNNER_FOLDER}/main.js` };
const PLAYWRIGHT = ['package.json', 'browsers.json', 'index.js', 'index.mjs']
  .concat('LICENSE', 'NOTICE', 'ThirdPartyNotices.txt')
  .concat(
    ['bootstrap.js', 'coreBundle.js', 'package.js', 'utilsBundle.js'].map((one) => `lib/${one}`),
  )
  .concat('lib/utilsBundle.js.LICENSE');

/** Assets that are read at run time through relative paths. */
const BESIDE = [
  'packages/cli/bin',
  FUNCTIONS,
  'packages/console/dist',
  DATABASE_FUNCTIONS,
  'packages/coordinator/migrations',
  'packages/coordinator/pages',
  'docs/runbooks',
];
const WITH_VERSION = ['packages/agent', 'packages/cli', 'packages/coordinator', 'packages/probes'];

const SOURCES = [
  ...readdirSync(join(ROOT, 'packages'))
    .map((name) => `packages/${name}/src`)
    .filter((folder) => existsSync(join(ROOT, folder))),
  ...BESIDE,
  'packages/evidence/dist/page',
  'package.json',
  'package-lock.json',
  'scripts',
];

/** A source that is itself built may be missing. */
export const isProgramFresh = () =>
  isFresh(join(PROGRAM, 'THIRD-PARTY.txt'), SOURCES).catch(() => false);

/** Builds the program from the sources, unless it is up to date. */
export async function buildProgram() {
  // One after another, to save memory. The console is first, because its bundler runs beside an empty esbuild then.
  for (const build of [buildConsole, transpile, buildPage, buildFunctions]) await build();
  if (await isProgramFresh()) return writeVersions(PROGRAM);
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
    for (const path of BESIDE) await cp(join(ROOT, path), join(partial, path), { recursive: true });
    await writeVersions(partial);
    for (const [from, to] of Object.entries(PDF_DATA)) {
      await cp(join(ROOT, 'node_modules', from), join(partial, to));
    }
    for (const file of PLAYWRIGHT) {
      const to = join(partial, RUNNER_FOLDER, 'playwright', file);
      await cp(join(ROOT, 'node_modules/playwright-core', file), to);
    }
    await copyVerifier(partial);
    const icons = await readFile(join(ROOT, 'packages/console/ICONS-LICENSE.txt'), 'utf8');
    await writeFile(join(partial, 'THIRD-PARTY.txt'), await licences(modules, [icons]));
    await rm(PROGRAM, { recursive: true, force: true });
    await rename(partial, PROGRAM);
  } finally {
    await rm(partial, { recursive: true, force: true });
  }
}

const programOptions = (outdir) => ({ ...OPTIONS, outdir, format: 'esm', banner: { js: BANNER } });

/** Returns the absolute paths of all input files, as `bundleRunner` does. */
async function bundleCommands(outdir) {
  const options = {
    ...programOptions(outdir),
    entryPoints: ENTRIES,
    splitting: true,
    chunkNames: `${SHARED}/[name]-[hash]`,
    plugins: [samePlaces],
  };
  const { files, inputs } = await buildWithLibrariesApart(options, SHARED);
  for (const [path, text] of files) await writeScript(path, text);
  return inputs.map((path) => join(ROOT, path));
}

async function bundleRunner(outdir) {
  const { outputFiles, metafile } = await buildWithinBudget({
    ...programOptions(outdir),
    entryPoints: RUNNER,
    plugins: [samePlaces, requiredBuiltins, copiedPlaywright],
  });
  for (const { path, text } of outputFiles) await writeScript(path, text);
  return Object.keys(metafile.inputs).map((path) => join(ROOT, path));
}

async function writeScript(path, text) {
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
const requiredBuiltins = {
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

const copiedPlaywright = {
  name: 'copied-playwright',
  setup(build) {
    const copy = { path: './playwright/index.mjs', external: true };
    build.onResolve({ filter: /^playwright-core$/ }, () => copy);
  },
};

/** They name the commit, which also changes when no source does. */
async function writeVersions(target) {
  const suffix = commitSuffix();
  for (const file of WITH_VERSION.map((path) => `${path}/package.json`)) {
    const { name, version, type } = JSON.parse(await readFile(join(ROOT, file), 'utf8'));
    writeIfChanged(
      join(target, file),
      `${JSON.stringify({ name, version: version + suffix, type })}\n`,
    );
  }
}

async function copyVerifier(target) {
  const folder = join(target, 'packages/cli/dist/verifier');
  await cp(PAGE_FILE, join(folder, 'verify.html'));
  await writeFile(join(folder, 'package.json'), await packageFile());
  await cp(PAGE_FILE, join(target, 'packages/evidence/dist/page/verify.html'));
  await cp(PROOF_FILE, join(target, 'packages/evidence/dist/page/proof.html'));
  await cp(REPORT_FILE, join(target, 'packages/evidence/dist/page/report.js'));
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) {
  Object.assign(process.env, sizeEnvironment());
  await runMain(buildProgram);
}
