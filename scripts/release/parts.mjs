// The parts of a release. Each builds its files, and returns the commands that publish them.
import { spawnSync } from 'node:child_process';
import { cp, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { bootstrap } from '../start/bootstrap.mjs';
import { ROOT, StepFailed } from '../steps.mjs';

/** @typedef {(release: import('./names.mjs').Release) => Promise<string[][]> | string[][]} Part */

const PLATFORMS = ['linux-x64', 'linux-arm64', 'darwin-x64', 'darwin-arm64', 'win-x64'];
/** What only a checkout needs. */
const DEVELOPMENT_FIELDS = [
  'private',
  'workspaces',
  'scripts',
  'devDependencies',
  'packageManager',
  'allowScripts',
];

/** @type {Record<string, Part>} */
export const PARTS = {
  npm: packForNpm,
  archives: buildArchives,
  images: listImageBuilds,
  chart: packChart,
  docs: buildDocs,
};

/** @type {Part} */
async function packForNpm({ npmName, url, isPreview }) {
  await bootstrap();
  runCommand([process.execPath, 'scripts/build/verifier.ts']);
  const folder = await makeEmptyFolder('npm');
  const packages = [
    { name: npmName, source: ROOT, files: ['bin', 'dist/program', 'README.md', 'LICENSE'] },
    { name: `${npmName}-verify`, source: join(ROOT, 'packages/cli/dist/verifier'), files: ['.'] },
  ];
  for (const { name, source, files } of packages) {
    const copy = join(folder, 'package');
    for (const file of files) await cp(join(source, file), join(copy, file), { recursive: true });
    const fields = Object.entries(JSON.parse(await readFile(join(source, 'package.json'), 'utf8')));
    const manifest = {
      ...Object.fromEntries(fields.filter(([field]) => !DEVELOPMENT_FIELDS.includes(field))),
      name,
      repository: { type: 'git', url: `git+${url}.git` },
    };
    await writeFile(join(copy, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
    runCommand(['npm', 'pack', copy, '--loglevel=error', '--pack-destination', folder]);
    await rm(copy, { recursive: true });
  }
  const options = ['--access=public', '--provenance', `--tag=${isPreview ? 'next' : 'latest'}`];
  return (await listFiles(folder)).map((file) => ['npm', 'publish', file, ...options]);
}

/** @type {Part} */
async function buildArchives({ repository, url, tag, isPreview }) {
  await bootstrap();
  runCommand([process.execPath, 'scripts/release/archives.mjs', ...PLATFORMS]);
  const files = await listFiles(join(ROOT, 'dist/archives'));
  const options = [
    `--repo=${repository}`,
    '--verify-tag',
    `--prerelease=${isPreview}`,
    `--notes=${url}/blob/${tag}/CHANGELOG.md`,
  ];
  return [['gh', 'release', 'create', tag, ...files, ...options]];
}

/**
 * One command builds and pushes, because Docker's classic store cannot hold an image of several platforms.
 * @type {Part}
 */
function listImageBuilds({ image, url, version, isPreview }) {
  const targets = [
    ['default', version, 'latest'],
    ['standalone', `${version}-standalone`, 'standalone'],
    ['browser', `${version}-browser`, 'browser'],
  ];
  return targets.map(([target, exact, moving]) => [
    ...['docker', 'buildx', 'build', '--push', '--platform=linux/amd64,linux/arm64'],
    '--file=deploy/Dockerfile',
    `--target=${target}`,
    `--build-arg=IMAGE=${image}:${exact}`,
    `--label=org.opencontainers.image.source=${url}`,
    `--label=org.opencontainers.image.version=${version}`,
    ...(isPreview ? [exact] : [exact, moving]).map((tag) => `--tag=${image}:${tag}`),
    '.',
  ]);
}

/** @type {Part} */
async function packChart({ image, version }) {
  const folder = await makeEmptyFolder('chart');
  const copy = join(folder, 'trustmonitor');
  await cp(join(ROOT, 'deploy/kubernetes/trustmonitor'), copy, { recursive: true });
  const values = await readFile(join(copy, 'values.yaml'), 'utf8');
  await writeFile(join(copy, 'values.yaml'), values.replace(/(?<=^ {2}repository: ).*/m, image));
  runCommand([
    'helm',
    'package',
    copy,
    `--version=${version}`,
    `--app-version=${version}`,
    `--destination=${folder}`,
  ]);
  await rm(copy, { recursive: true });
  return (await listFiles(folder)).map((file) => ['helm', 'push', file, `oci://${image}/charts`]);
}

/**
 * GitHub Pages takes `site/dist` only from its own action.
 * @type {Part}
 */
function buildDocs() {
  runCommand(['npm', 'run', 'site']);
  return [];
}

/** @param {readonly string[]} command run in the repository's root, with its output shown */
export function runCommand([program, ...args]) {
  const { status, error } = spawnSync(program, args, { cwd: ROOT, stdio: 'inherit' });
  if (status === 0) return;
  if (error?.code === 'ENOENT')
    throw new StepFailed(
      `This part needs ${program}, which is not on PATH. Install it, and try again.`,
    );
  throw new StepFailed(`${program} ${args[0]} failed: ${error?.message ?? 'the reason is above'}`);
}

/** @param {string} name */
async function makeEmptyFolder(name) {
  const folder = join(ROOT, 'dist/release', name);
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  return folder;
}

/** @param {string} folder */
async function listFiles(folder) {
  return (await readdir(folder)).toSorted().map((name) => join(folder, name));
}
