// Bundles the function agents, one file each. `trustmonitor agents function` writes their settings above them.
import { mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isFresh } from './freshness.mjs';
import { ROOT } from '../steps.mjs';

export const FUNCTIONS = 'packages/agent/dist/functions';

const SOURCES = [
  ...['agent', 'evidence', 'probes', 'protocol'].map((name) => `packages/${name}/src`),
  'package-lock.json',
  'scripts/build/functions.mjs',
];

/** Lets the bundler drop our modules that an index exports and the function does not use. */
const withoutUnused = {
  name: 'without-unused',
  setup(build) {
    build.onResolve({ filter: /^\.\.?\/.*\.ts$/ }, ({ path, resolveDir }) => ({
      path: join(resolveDir, path),
      sideEffects: false,
    }));
  },
};

/** A Worker cannot interrupt itself, and its clock stands still while it computes. Cloudflare limits its CPU time. */
const withoutNodeClocks = {
  name: 'without-node-clocks',
  setup(build) {
    build.onLoad({ filter: /probes[/\\]src[/\\]stalls\.ts$/ }, () => ({
      contents: 'export const watchStalls = () => () => {}; export const stalledMs = () => 0;',
    }));
    build.onLoad({ filter: /probes[/\\]src[/\\]time-limit\.ts$/ }, () => ({
      contents: 'export const withinTime = (_what, evaluate) => evaluate();',
    }));
  },
};

const PLATFORMS = {
  lambda: {
    entryPoints: ['packages/agent/src/function/lambda.ts'],
    // Optional add-ons of `ws`, and the browser and the clients of services, on which Lambda abstains.
    external: [
      ...['bufferutil', 'utf-8-validate', 'playwright-core'],
      ...['pg', 'mysql2', 'bson', '@mongodb-js/saslprep', 'net-snmp'],
    ],
    banner: {
      js: "import{createRequire as __createRequire}from'node:module';const require=__createRequire(import.meta.url);",
    },
    plugins: [withoutUnused],
  },
  workers: {
    entryPoints: ['packages/agent/src/function/worker.ts'],
    banner: { js: "import{connect as connectSocket}from'cloudflare:sockets';" },
    plugins: [withoutUnused, withoutNodeClocks],
  },
};

export async function buildFunctions() {
  for (const [platform, options] of Object.entries(PLATFORMS)) {
    const file = join(ROOT, FUNCTIONS, `${platform}.mjs`);
    if (await isFresh(file, SOURCES)) continue;
    // Imported lazily: loading it takes longer than the freshness check.
    const { build } = await import('esbuild');
    const { outputFiles } = await build({
      ...options,
      absWorkingDir: ROOT,
      bundle: true,
      write: false,
      platform: 'node',
      format: 'esm',
      target: 'node26',
      conditions: ['@trustmonitor/source'],
      minifySyntax: true,
      minifyWhitespace: true,
      legalComments: 'eof',
      logLevel: 'error',
    });
    await mkdir(join(ROOT, FUNCTIONS), { recursive: true });
    await writeFile(`${file}.${process.pid}`, outputFiles[0].contents);
    await rename(`${file}.${process.pid}`, file);
  }
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) await buildFunctions();
