// Builds packages/console into static files, which the coordinator serves at `/`.
import { readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { isFresh } from './freshness.mjs';
import { ROOT, StepFailed } from './steps.mjs';

const CONSOLE = join(ROOT, 'packages/console');
export const CONSOLE_SITE = join(CONSOLE, 'dist');
const SOURCES = [
  'packages/client/src/routes.ts',
  'packages/console/src',
  'packages/console/index.html',
  'packages/console/public',
  'packages/console/package.json',
  'packages/evidence/src',
  'packages/import/src',
  'packages/protocol/src',
  'packages/quorum/src',
  'package-lock.json',
  'scripts/build-console.mjs',
];

/** Builds the console unless it is newer than all its sources. */
export async function buildConsole() {
  if (await isFresh(join(CONSOLE_SITE, 'index.html'), SOURCES)) return;
  // Imported lazily: loading it takes longer than the freshness check.
  const { build } = await import('vite');
  const partial = `${CONSOLE_SITE}.${process.pid}`;
  try {
    await buildInto(partial, build);
    await requireSmall(partial);
    await replaceSite(partial);
  } finally {
    await rm(partial, { recursive: true, force: true });
  }
}

/** Swaps in the whole site with two renames, retrying if a concurrent build gets in between. */
async function replaceSite(partial) {
  const before = `${partial}.before`;
  for (;;) {
    await rename(CONSOLE_SITE, before).catch(unless('ENOENT'));
    const isTaken = await rename(partial, CONSOLE_SITE).catch(unless('ENOTEMPTY', 'EEXIST'));
    await rm(before, { recursive: true, force: true });
    if (isTaken !== IGNORED) return;
  }
}

const IGNORED = Symbol('ignored');
const unless =
  (...codes) =>
  (error) => {
    if (codes.includes(error.code)) return IGNORED;
    throw error;
  };

async function buildInto(outDir, build) {
  await build({
    root: CONSOLE,
    configFile: false,
    logLevel: 'error',
    // Parts find each other under any sub-path. The coordinator puts it before the page's own links.
    base: './',
    experimental: {
      renderBuiltUrl: (file, { hostType }) =>
        hostType === 'html' ? `/${file}` : { relative: true },
    },
    // Force production mode for both JSX and React: development JSX needs functions that production
    // React lacks.
    esbuild: { jsx: 'automatic', jsxDev: false },
    define: { 'process.env.NODE_ENV': '"production"' },
    resolve: { conditions: ['@trustmonitor/source', 'import', 'module', 'browser', 'default'] },
    build: {
      outDir,
      emptyOutDir: true,
      target: 'es2022',
      // Inlined `data:` URLs would need a looser content security policy.
      assetsInlineLimit: 0,
      modulePreload: { polyfill: false },
      rollupOptions: {
        // Schema builders are pure, so unused schemas can be dropped.
        treeshake: { manualPureFunctions: ['Type', 'Strict', 'Nullable'] },
        input: {
          index: join(CONSOLE, 'index.html'),
          'push-worker': join(CONSOLE, 'src/push-worker.ts'),
          'event-worker': join(CONSOLE, 'src/event-worker.ts'),
        },
        output: {
          // Workers need stable names, and the service worker must be at the root of its scope.
          entryFileNames: ({ name }) =>
            name.endsWith('-worker') ? '[name].js' : 'assets/[name]-[hash].js',
        },
      },
      chunkSizeWarningLimit: 1_000,
    },
  });
}

/** Size budget for what the first page waits for. Other pages load on demand, and text does not wait for its typeface. */
const MOST_MAIN_BYTES = 200_000;

async function requireSmall(folder) {
  const assets = join(folder, 'assets');
  const page = await readFile(join(folder, 'index.html'), 'utf8');
  const main = page.match(/(?<="\/assets\/)[^"]+\.(?:js|css)(?=")/g) ?? [];
  const parts = await Promise.all(main.map((name) => readFile(join(assets, name))));
  const bytes = parts.reduce((sum, part) => sum + gzipSync(part).length, 0);
  process.stdout.write(`console: ${(bytes / 1_000).toFixed(1)} kB at first, compressed\n`);
  // Expect at least the script and the stylesheet, or the wrong files are being measured.
  if (main.length >= 2 && bytes <= MOST_MAIN_BYTES) return;
  throw new StepFailed(
    `the console loads ${bytes} bytes in ${main.length} files at first, compressed; ` +
      `${MOST_MAIN_BYTES} is the limit`,
  );
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) await buildConsole();
