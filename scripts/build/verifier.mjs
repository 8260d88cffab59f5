// Bundles `trustmonitor verify` into a separate package, packages/cli/dist/verifier: one file that
// depends only on the cryptography and canonical JSON libraries. Run `npm pack` there.
import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { buildPage, PAGE_FILE } from './page.mjs';
import { isFresh } from './freshness.mjs';
import { licences } from './licences.mjs';
import { ROOT } from '../steps.mjs';
import { transpile } from './transpile.mjs';

const CLI = join(ROOT, 'packages/cli');
const ENTRY = join(CLI, 'dist/commands/evidence/verify/verifier.js');
const OUTPUT = join(CLI, 'dist/verifier');
const BUNDLE = 'verifier.js';

const SOURCES = [
  ...['cli', 'cli-base', 'auditor', 'evidence', 'protocol', 'quorum'].map(
    (name) => `packages/${name}/src`,
  ),
  'packages/evidence/page',
  'packages/cli/verifier',
  'package-lock.json',
  'scripts/build/verifier.mjs',
];

/** Left unbundled, so that users can audit or update them separately. */
const DEPENDENCIES = ['@noble/ed25519', '@noble/hashes', 'canonicalize'];

/** Builds the package unless it is up to date. */
async function buildVerifier() {
  if (await isFresh(join(OUTPUT, BUNDLE), SOURCES)) return;
  await transpile();
  await buildPage();
  const { code, modules } = await bundle();
  await mkdir(OUTPUT, { recursive: true });
  await writeWhole('package.json', await packageFile());
  await writeWhole('bin.js', BIN);
  await writeWhole('THIRD-PARTY.txt', await licences(modules));
  await writeWhole('verify.html', await readFile(PAGE_FILE));
  await writeWhole('README.md', await readFile(join(CLI, 'verifier/README.md')));
  await writeWhole('LICENSE', await readFile(join(ROOT, 'LICENSE')));
  // Written last, because its timestamp marks the package as up to date.
  await writeWhole(BUNDLE, code);
}

const BIN = `#!/usr/bin/env node
import { runAlone } from './${BUNDLE}';
await runAlone();
`;

async function bundle() {
  // Imported lazily: loading it takes longer than the freshness check.
  const { build } = await import('vite');
  const result = await build({
    root: CLI,
    configFile: false,
    logLevel: 'error',
    ssr: { noExternal: true, external: DEPENDENCIES },
    build: {
      ssr: ENTRY,
      write: false,
      target: 'node26',
      minify: 'esbuild',
      rollupOptions: {
        external: [/^@noble\/(ed25519|hashes)/, 'canonicalize'],
        output: { format: 'esm', inlineDynamicImports: true },
      },
    },
  });
  const { output } = Array.isArray(result) ? result[0] : result;
  if (output.length !== 1) throw new Error(`the verifier has ${output.length} parts, not one`);
  return { code: output[0].code, modules: output[0].moduleIds };
}

export async function packageFile() {
  const read = async (file) => JSON.parse(await readFile(join(ROOT, file), 'utf8'));
  const evidence = await read('packages/evidence/package.json');
  const { version, license, engines } = await read('packages/cli/package.json');
  return `${JSON.stringify(
    {
      name: 'trustmonitor-verify',
      version,
      description: 'Checks TrustMonitor evidence offline: one file and a pinned root key.',
      license,
      type: 'module',
      engines,
      bin: { 'trustmonitor-verify': './bin.js' },
      exports: {},
      files: ['*.js', 'verify.html', 'THIRD-PARTY.txt'],
      dependencies: Object.fromEntries(
        DEPENDENCIES.map((name) => [name, evidence.dependencies[name]]),
      ),
    },
    null,
    2,
  )}\n`;
}

/** Writes atomically, because the file may be in use. */
async function writeWhole(name, text) {
  const file = join(OUTPUT, name);
  const partial = `${file}.${process.pid}`;
  await mkdir(dirname(file), { recursive: true });
  try {
    await writeFile(partial, text, { mode: name === 'bin.js' ? 0o755 : 0o644 });
    await rename(partial, file);
  } finally {
    await rm(partial, { force: true });
  }
}

if (import.meta.url === pathToFileURL(process.argv[1] ?? '').href) await buildVerifier();
