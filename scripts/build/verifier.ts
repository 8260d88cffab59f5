// Bundles the verifier into one file that needs only Node.js. Run by itself, this writes the package
// `trustmonitor-verify` around the built program's copy, to packages/cli/dist/verifier. Run `npm pack` there.
import { cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buildWithinBudget, OPTIONS } from './bundling.ts';
import { PROGRAM } from './freshness.ts';
import { licences } from './licences.ts';
import { PAGE_FILE } from './page.ts';
import { ROOT, runMain } from '../steps.mjs';

/** In the program. */
const VERIFIER = 'packages/cli/dist/verify.mjs';
const PACKAGE = join(ROOT, 'packages/cli/dist/verifier');

/**
 * Node.js exits with 1 for a syntax error or an exception, which would read as "not verified". So the file has the
 * syntax of the oldest Node.js that loads an .mjs file, imports nothing that may be missing, and catches everything.
 */
const OLDEST_SYNTAX = 'node12.17';
const writeStart = (version: string): string => `#!/usr/bin/env node
// TrustMonitor's verifier, version ${version}. Apache License 2.0; the licences of its libraries are at the end.
import { createRequire } from 'module';

function refuse(reason) {
  console.error('error: the verifier cannot run, which says nothing about the evidence: ' + reason);
  process.exit(2);
}
process.on('uncaughtException', refuse);
if (parseInt(process.versions.node, 10) < 26)
  refuse('it needs Node.js 26 or newer, and this is ' + process.versions.node + '.');
const require = createRequire(import.meta.url);
const __url = import.meta.url;
`;

export async function buildVerifier(program: string): Promise<void> {
  const { outputFiles, metafile } = await buildWithinBudget({
    ...OPTIONS,
    entryPoints: ['packages/cli/src/commands/evidence/verify/standalone.ts'],
    format: 'iife',
    globalName: 'verifier',
    target: OLDEST_SYNTAX,
    // Left readable, for those who audit it.
    minifyWhitespace: false,
    minifySyntax: false,
    define: { 'import.meta.url': '__url' },
  });
  const modules = Object.values(metafile.outputs).flatMap(({ inputs }) => Object.keys(inputs));
  const notices = await licences(modules.map((path) => join(ROOT, path)));
  const { version } = await readManifest();
  const page = JSON.stringify(await readFile(PAGE_FILE, 'utf8'));
  const parts = [
    writeStart(version),
    outputFiles[0]?.text,
    `verifier.runAlone('${version}', ${page}).catch(refuse);\n`,
    `${notices.trimEnd().replaceAll(/^/gm, '// ')}\n`,
  ];
  await writeFile(join(program, VERIFIER), parts.join('\n'));
}

type Manifest = Readonly<Record<'version' | 'license', string> & { engines: unknown }>;

const readManifest = async (): Promise<Manifest> =>
  JSON.parse(await readFile(join(ROOT, 'packages/cli/package.json'), 'utf8')) as Manifest;

async function writePackage(): Promise<void> {
  const { version, license, engines } = await readManifest();
  const manifest = {
    name: 'trustmonitor-verify',
    version,
    description: 'Checks TrustMonitor evidence offline: one file and a pinned root key.',
    license,
    type: 'module',
    engines,
    bin: { 'trustmonitor-verify': './bin.js' },
    exports: {},
    files: ['bin.js'],
  };
  await rm(PACKAGE, { recursive: true, force: true });
  await mkdir(PACKAGE, { recursive: true });
  await writeFile(join(PACKAGE, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  await writeFile(join(PACKAGE, 'bin.js'), await readFile(join(PROGRAM, VERIFIER)), {
    mode: 0o755,
  });
  await cp(join(ROOT, 'packages/cli/verifier/README.md'), join(PACKAGE, 'README.md'));
  await cp(join(ROOT, 'LICENSE'), join(PACKAGE, 'LICENSE'));
}

if (import.meta.main) await runMain(writePackage);
