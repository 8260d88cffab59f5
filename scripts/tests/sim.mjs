// `npm run sim`: bundles the simulator with the product's sources and runs it in this process.
//
// Bundling speeds up the hot loop: modules rewritten by a loader take about 50% longer.
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'vite';
import { ROOT } from '../steps.mjs';

const folder = await mkdtemp(join(ROOT, 'node_modules/.sim-'));
try {
  await build({
    root: ROOT,
    configFile: false,
    logLevel: 'error',
    resolve: { conditions: ['@trustmonitor/source', 'node'] },
    ssr: {
      noExternal: true,
      // Bundled, they would fail for lack of their optional add-ons.
      external: ['pg', 'ws'],
      resolve: { conditions: ['@trustmonitor/source', 'node'] },
    },
    build: {
      ssr: join(ROOT, 'test/sim/main.ts'),
      outDir: folder,
      target: 'node26',
      minify: false,
      rollupOptions: { output: { entryFileNames: 'main.mjs', inlineDynamicImports: true } },
    },
  });
  const { main } = await import(pathToFileURL(join(folder, 'main.mjs')).href);
  process.exitCode = main(process.argv.slice(2));
} finally {
  await rm(folder, { recursive: true, force: true });
}
