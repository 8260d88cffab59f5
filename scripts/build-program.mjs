// Bundles the commands, the coordinator and the agent into `dist/program`: plain JavaScript that needs
// Node and nothing else. The npm package, the archives and the .deb are made of this folder.
//
// Files lie as they do in the checkout (`packages/coordinator/dist/main.js`, `packages/coordinator/migrations`),
// so that code finds what is beside it at the same relative place.
import { cp, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildConsole } from './build-console.mjs';
import { buildPage, PAGE_FILE, PROOF_FILE } from './build-page.mjs';
import { buildVerifier } from './build-verifier.mjs';
import { isFresh } from './freshness.mjs';
import { licences } from './licences.mjs';
import { ROOT } from './steps.mjs';

export const PROGRAM = join(ROOT, 'dist/program');

const ENTRIES = {
  'packages/cli/dist/main': 'packages/cli/dist/main.js',
  'packages/cli/dist/demo-target/main': 'packages/cli/dist/demo-target/main.js',
  'packages/cli/dist/verifier/verifier': 'packages/cli/dist/verify/verifier.js',
  'packages/coordinator/dist/main': 'packages/coordinator/dist/main.js',
};
/** One file with nothing beside it but its version: agents run on small machines. */
const AGENT = { 'packages/agent/dist/main': 'packages/agent/dist/main.js' };

/** Read at run time, by code that finds them from its own place. */
const BESIDE = [
  'packages/cli/bin',
  'packages/console/dist',
  'packages/coordinator/migrations',
  'packages/coordinator/pages',
  'docs/runbooks',
];
const FONT = 'dejavu-fonts-ttf/ttf/DejaVuSans.ttf';
/** Files of packages that making a PDF reads, and where the bundled code looks for each. */
const PDF_DATA = {
  [FONT]: 'packages/shared/data/DejaVuSans.ttf',
  'pdfkit/js/data/sRGB_IEC61966_2_1.icc': 'packages/shared/data/sRGB_IEC61966_2_1.icc',
  'unicode-properties/data.trie': 'packages/shared/data.trie',
};
const WITH_VERSION = ['packages/agent', 'packages/cli', 'packages/coordinator'];

const SOURCES = [
  ...['agent', 'alerting', 'bus', 'cli', 'console', 'coordinator', 'evidence', 'probes', 'protocol']
    .concat('quorum', 'servers', 'timeouts', 'tracing')
    .map((name) => `packages/${name}/dist`),
  ...BESIDE,
  'package.json',
  'package-lock.json',
  'scripts/build-program.mjs',
];

/** Builds the folder from what `tsc -b` has compiled, unless it is newer than that. */
export async function buildProgram() {
  await buildPage();
  await buildVerifier();
  await buildConsole();
  if (await isFresh(join(PROGRAM, 'THIRD-PARTY.txt'), SOURCES)) return;
  const partial = `${PROGRAM}.${process.pid}`;
  try {
    const modules = [
      ...(await bundle(ENTRIES, true, partial)),
      ...(await bundle(AGENT, false, partial)),
      join(ROOT, 'node_modules', FONT),
    ];
    await keepToAscii(join(partial, 'packages/agent/dist/main.js'));
    for (const path of BESIDE) await cp(join(ROOT, path), join(partial, path), { recursive: true });
    for (const path of WITH_VERSION) await writeVersion(path, partial);
    for (const [from, to] of Object.entries(PDF_DATA)) {
      await cp(join(ROOT, 'node_modules', from), join(partial, to));
    }
    await copyVerifier(partial);
    await writeFile(join(partial, 'THIRD-PARTY.txt'), await licences(modules));
    await rm(PROGRAM, { recursive: true, force: true });
    await rename(partial, PROGRAM);
  } finally {
    await rm(partial, { recursive: true, force: true });
  }
}

/** Returns the absolute paths of all files that went in. */
async function bundle(entryPoints, splitting, outdir) {
  // Loaded only when there is something to build: it takes longer than the check.
  const { build } = await import('esbuild');
  const { metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints,
    outdir,
    splitting,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20.19',
    // Names stay: they stand in stack traces, which people send us.
    minifySyntax: true,
    minifyWhitespace: true,
    legalComments: 'none',
    chunkNames: 'packages/shared/[name]-[hash]',
    // Native parts that `pg` and `ws` use where somebody has installed them.
    external: ['pg-native', 'bufferutil', 'utf-8-validate'],
    banner: { js: BANNER },
    plugins: splitting ? [samePlaces] : [samePlaces, requiredBuiltins],
    metafile: true,
    logLevel: 'error',
  });
  return Object.keys(metafile.inputs).map((path) => join(ROOT, path));
}

/** What CommonJS packages expect, and the folder that stands for the checkout. */
const BANNER = [
  "import{createRequire as __createRequire}from'node:module'",
  "import{fileURLToPath as __pathOf}from'node:url'",
  'const require=__createRequire(import.meta.url)',
  'const __filename=__pathOf(import.meta.url)',
  "const __dirname=__pathOf(new URL('.',import.meta.url))",
  "const __root=import.meta.url.slice(0,import.meta.url.lastIndexOf('/packages/')+1)",
  '',
].join(';');

/** Lets each of our modules believe that it is where it was compiled. */
const samePlaces = {
  name: 'same-places',
  setup(build) {
    build.onLoad({ filter: /\/packages\/[^/]+\/dist\/.*\.js$/ }, async ({ path }) => {
      const source = await readFile(path, 'utf8');
      if (!source.includes('import.meta')) return undefined;
      // The bundled verifier has its page beside it.
      const place = relative(ROOT, path).replace(
        '/dist/verify/verifier.js',
        '/dist/verifier/verifier.js',
      );
      const contents = source
        .replaceAll(
          /import\.meta\.resolve\('@trustmonitor\/([a-z]+)'\)/g,
          (_call, name) => `(__root+'packages/${name}/dist/index.js')`,
        )
        .replaceAll(`import.meta.resolve('${FONT}')`, `(__root+'${PDF_DATA[FONT]}')`)
        .replaceAll('import.meta.url', `(__root+${JSON.stringify(place)})`);
      return { contents, loader: 'js' };
    });
  },
};

/** `import` reads every export of a built-in module, which loads what Node.js keeps for first use: all of undici for `node:http`. */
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

/** V8 keeps the source in memory, at two bytes a character if a single one needs that. esbuild leaves them in regular expressions. */
async function keepToAscii(file) {
  const escape = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  await writeFile(file, (await readFile(file, 'utf8')).replaceAll(/[\u0080-\uffff]/g, escape));
}

async function writeVersion(path, target) {
  const { name, version, type } = JSON.parse(
    await readFile(join(ROOT, path, 'package.json'), 'utf8'),
  );
  const file = join(target, path, 'package.json');
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, `${JSON.stringify({ name, version, type })}\n`);
}

async function copyVerifier(target) {
  const folder = join(target, 'packages/cli/dist/verifier');
  await cp(PAGE_FILE, join(folder, 'verify.html'));
  await cp(join(ROOT, 'packages/cli/dist/verifier/package.json'), join(folder, 'package.json'));
  await cp(PAGE_FILE, join(target, 'packages/evidence/dist/page/verify.html'));
  await cp(PROOF_FILE, join(target, 'packages/evidence/dist/page/proof.html'));
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) await buildProgram();
