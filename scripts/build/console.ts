// Builds packages/console into static files, which the coordinator serves at `/`.
import { cp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import * as esbuild from 'esbuild';
import * as rolldown from 'rolldown';
import { PARTS } from './freshness.ts';
import { ROOT, StepFailed } from '../steps.mjs';

const CONSOLE = join(ROOT, 'packages/console');
const CONSOLE_SITE = join(ROOT, PARTS.console);
const HASHED = 'assets/[name]-[hash].js';

export async function buildConsole(): Promise<void> {
  const partial = `${CONSOLE_SITE}.${process.pid}`;
  try {
    await buildInto(partial);
    await requireSmall(partial);
    await replaceSite(partial);
  } finally {
    await rm(partial, { recursive: true, force: true });
  }
}

/** Swaps in the whole site with two renames, retrying if a concurrent build gets in between. */
async function replaceSite(partial: string): Promise<void> {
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
  (...codes: readonly unknown[]) =>
  (error: unknown) => {
    if (codes.includes((error as NodeJS.ErrnoException).code)) return IGNORED;
    throw error;
  };

/** Parts find each other under any sub-path. The coordinator puts it before the page's own links. */
async function buildInto(folder: string): Promise<void> {
  const [main, styles] = await Promise.all([buildScripts(folder), buildStyles(folder)]);
  const built: Record<string, string> = { ...styles, 'src/main.tsx': main.fileName };
  const preloads = main.imports.map((file) => `  <link rel="modulepreload" href="/${file}" />\n  `);
  const page = (await readFile(join(CONSOLE, 'index.html'), 'utf8'))
    .replaceAll(/(?<=="\/)src\/[^"]+/g, (source) => built[source] ?? source)
    .replace('</head>', `${preloads.join('')}</head>`);
  await writeFile(join(folder, 'index.html'), page);
  await cp(join(CONSOLE, 'public'), folder, { recursive: true });
}

/** Returns the first page's chunk. esbuild would split it into 60 files, half as large again. */
async function buildScripts(dir: string): Promise<rolldown.OutputChunk> {
  const { output } = await rolldown.build({
    cwd: CONSOLE,
    input: ['src/main.tsx', 'src/push-worker.ts', 'src/event-worker.ts'],
    preserveEntrySignatures: false,
    platform: 'browser',
    tsconfig: false,
    transform: {
      target: 'es2025',
      jsx: 'react-jsx',
      define: { 'process.env.NODE_ENV': '"production"' },
    },
    // Schema builders are pure, so unused schemas can be dropped.
    treeshake: { manualPureFunctions: ['Type', 'Strict', 'Nullable'] },
    onLog: (_level, log, report) => {
      if (log.code === 'UNRESOLVED_IMPORT') report('error', log);
    },
    output: {
      dir,
      minify: true,
      codeSplitting: {
        groups: [{ name: 'first', tags: ['$initial'], test: (id) => !id.endsWith('-worker.ts') }],
      },
      chunkFileNames: HASHED,
      // Workers need stable names, and the service worker must be at the root of its scope.
      entryFileNames: ({ name }) => (name.endsWith('-worker') ? '[name].js' : HASHED),
    },
  });
  const main = output.filter((file) => file.type === 'chunk').find(({ name }) => name === 'main');
  if (main === undefined) throw new Error('the console has no chunk named main');
  return main;
}

/** Returns the built file of each source. */
async function buildStyles(folder: string): Promise<Record<string, string>> {
  const { metafile } = await esbuild.build({
    absWorkingDir: CONSOLE,
    entryPoints: ['src/style/main.css', 'src/style/icon.svg'],
    outdir: join(folder, 'assets'),
    entryNames: '[name]-[hash]',
    bundle: true,
    minify: true,
    // Inlined `data:` URLs would need a looser content security policy.
    loader: { '.svg': 'copy', '.woff2': 'file' },
    metafile: true,
    logLevel: 'error',
    plugins: [icons],
  });
  return Object.fromEntries(
    Object.entries(metafile.outputs).flatMap(([path, { inputs }]) =>
      Object.keys(inputs).map((source) => [source, `assets/${basename(path)}`]),
    ),
  );
}

/** Makes a file of each `url('tabler:NAME.svg')`. Their package has all in one JSON file, which is quick to install. */
const icons: esbuild.Plugin = {
  name: 'icons',
  async setup(build) {
    const file = join(ROOT, 'node_modules/@iconify-json/tabler/icons.json');
    const {
      icons: all,
      width,
      height,
    } = JSON.parse(await readFile(file, 'utf8')) as {
      icons: Record<string, { body: string }>;
      width: number;
      height: number;
    };
    build.onResolve({ filter: /^tabler:/ }, ({ path }) => ({
      path: path.replace('tabler:', ''),
      namespace: 'tabler',
    }));
    build.onLoad({ filter: /^/, namespace: 'tabler' }, ({ path }) => {
      const icon = all[basename(path, '.svg')];
      if (icon === undefined) return { errors: [{ text: `Tabler has no icon ${path}` }] };
      return {
        contents: `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}">${icon.body}</svg>`,
        loader: 'file',
      };
    });
  },
};

/** Size budget for what the first page waits for. Other pages load on demand, and text does not wait for its typeface. */
const MOST_MAIN_BYTES = 200_000;

async function requireSmall(folder: string): Promise<void> {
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
