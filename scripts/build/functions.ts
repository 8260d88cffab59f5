// Bundles the function agents, one file each. `trustmonitor agents function` writes their settings above them.
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { build, type BuildOptions, type Plugin } from 'esbuild';
import { PARTS } from './freshness.ts';
import { ROOT } from '../steps.mjs';

/** Lets the bundler drop our modules that an index exports and the function does not use. */
const withoutUnused: Plugin = {
  name: 'without-unused',
  setup(bundle) {
    bundle.onResolve({ filter: /^\.\.?\/.*\.ts$/ }, ({ path, resolveDir }) => ({
      path: join(resolveDir, path),
      sideEffects: false,
    }));
  },
};

/** A Worker cannot interrupt itself, and its clock stands still while it computes. Cloudflare limits its CPU time. */
const withoutNodeClocks: Plugin = {
  name: 'without-node-clocks',
  setup(bundle) {
    bundle.onLoad({ filter: /probes[/\\]src[/\\]stalls\.ts$/ }, () => ({
      contents: 'export const watchStalls = () => () => {}; export const stalledMs = () => 0;',
    }));
    bundle.onLoad({ filter: /probes[/\\]src[/\\]time-limit\.ts$/ }, () => ({
      contents: 'export const withinTime = (_what, evaluate) => evaluate();',
    }));
  },
};

const PLATFORMS: Readonly<Record<string, BuildOptions>> = {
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

export async function buildFunctions(): Promise<void> {
  for (const [platform, options] of Object.entries(PLATFORMS)) {
    const file = join(ROOT, PARTS.functions, `${platform}.mjs`);
    const partial = `${file}.${process.pid}`;
    await build({
      ...options,
      absWorkingDir: ROOT,
      bundle: true,
      outfile: partial,
      platform: 'node',
      format: 'esm',
      target: 'node26',
      minifySyntax: true,
      minifyWhitespace: true,
      legalComments: 'eof',
      logLevel: 'error',
    });
    await rename(partial, file);
  }
}
