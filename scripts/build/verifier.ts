// Bundles `trustmonitor verify` into a separate package, packages/cli/dist/verifier: one file that depends
// only on the cryptography and canonical JSON libraries. It needs the built program's page. Run `npm pack` there.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { build } from 'esbuild';
import { licences } from './licences.ts';
import { PAGE_FILE } from './page.ts';
import { ROOT, runMain } from '../steps.mjs';

const OUTPUT = join(ROOT, 'packages/cli/dist/verifier');

/** Left unbundled, so that users can audit or update them separately. */
const DEPENDENCIES = ['@noble/ed25519', '@noble/hashes', 'canonicalize'];

const BIN = `#!/usr/bin/env node
import { runAlone } from './verifier.js';
await runAlone();
`;

const BANNER =
  "import{createRequire as __createRequire}from'node:module';const require=__createRequire(import.meta.url);";

async function buildVerifier(): Promise<void> {
  await mkdir(OUTPUT, { recursive: true });
  const { metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: ['packages/cli/src/commands/evidence/verify/verifier.ts'],
    outdir: OUTPUT,
    bundle: true,
    external: DEPENDENCIES,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    banner: { js: BANNER },
    minify: true,
    metafile: true,
    logLevel: 'error',
  });
  const modules = Object.values(metafile.outputs).flatMap(({ inputs }) => Object.keys(inputs));
  const files = {
    'package.json': await packageFile(),
    'THIRD-PARTY.txt': await licences(modules.map((path) => join(ROOT, path))),
    'verify.html': await readFile(PAGE_FILE),
    'README.md': await readFile(join(ROOT, 'packages/cli/verifier/README.md')),
    LICENSE: await readFile(join(ROOT, 'LICENSE')),
  };
  for (const [name, text] of Object.entries(files)) await writeFile(join(OUTPUT, name), text);
  await writeFile(join(OUTPUT, 'bin.js'), BIN, { mode: 0o755 });
}

interface Manifest {
  readonly version: string;
  readonly license: string;
  readonly engines: unknown;
  readonly dependencies: Readonly<Record<string, string>>;
}

const readManifest = async (name: string): Promise<Manifest> =>
  JSON.parse(await readFile(join(ROOT, 'packages', name, 'package.json'), 'utf8')) as Manifest;

export async function packageFile(): Promise<string> {
  const { dependencies } = await readManifest('evidence');
  const { version, license, engines } = await readManifest('cli');
  const manifest = {
    name: 'trustmonitor-verify',
    version,
    description: 'Checks TrustMonitor evidence offline: one file and a pinned root key.',
    license,
    type: 'module',
    engines,
    bin: { 'trustmonitor-verify': './bin.js' },
    exports: {},
    files: ['*.js', 'verify.html', 'THIRD-PARTY.txt'],
    dependencies: Object.fromEntries(DEPENDENCIES.map((name) => [name, dependencies[name]])),
  };
  return `${JSON.stringify(manifest, null, 2)}\n`;
}

if (import.meta.main) await runMain(buildVerifier);
