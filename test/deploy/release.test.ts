/** What a tag would publish. Nothing is sent anywhere. */
// @module-tag scenario
import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { findHelm } from './support/helm.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const { version } = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8')) as {
  version: string;
};
const env = {
  ...process.env,
  GITHUB_REPOSITORY: 'Acme/Monitor',
  GITHUB_REF: 'refs/tags/v0.0.0',
  IMAGE_REGISTRY: 'registry.example',
};

interface Manifest {
  readonly name: string;
  readonly bin: Readonly<Record<string, string>>;
  readonly repository: { readonly url: string };
  readonly dependencies?: object;
}

async function run(program: string, ...args: string[]): Promise<string> {
  return (await promisify(execFile)(program, args, { cwd: ROOT, env })).stdout;
}
const release = (...args: string[]) => run(process.execPath, 'scripts/release/main.mjs', ...args);

test('actionlint accepts the workflows', async ({ skip }) => {
  const files = await readdir(join(ROOT, '.github/workflows'));
  const ran = spawnSync(
    'actionlint',
    files.map((file) => `.github/workflows/${file}`),
    { cwd: ROOT, encoding: 'utf8' },
  );
  if (ran.error !== undefined) skip('actionlint is not installed (conda-forge: actionlint)');
  expect([ran.status, ran.stdout]).toEqual([0, '']);
});

test('the .deb of a preview sorts between the releases around it', async ({ skip }) => {
  if (spawnSync('dpkg', ['--version']).error !== undefined) skip('dpkg is not installed');
  const { toDebianVersion } = (await import(join(ROOT, 'scripts/release/names.mjs'))) as {
    toDebianVersion: (version: string) => string;
  };
  const versions = ['0.9.0', '1.0.0-beta-2', '1.0.0-rc.2', '1.0.0-rc.10', '1.0.0', '1.0.1-rc.1'];
  const written = versions.map(toDebianVersion);
  for (const [i, later] of written.slice(1).entries()) {
    await run('dpkg', '--compare-versions', written[i]!, 'lt', later);
  }
});

// With this machine's Node.js, and unpacked. test/systemd-install installs the real package.
test('the .deb has a command that runs, and the programs that its units start', async ({
  skip,
}) => {
  if (spawnSync('dpkg', ['--version']).error !== undefined) skip('dpkg is not installed');
  const { packDebian } = (await import(join(ROOT, 'scripts/release/debian-package.mjs'))) as {
    packDebian: (folder: string, output: string, details: object) => Promise<string>;
  };
  const { LAUNCHER } = (await import(join(ROOT, 'scripts/release/launchers.mjs'))) as {
    LAUNCHER: string;
  };
  const scratch = await mkdtemp(join(tmpdir(), 'tm-release-'));
  onTestFinished(() => rm(scratch, { recursive: true }));
  const [folder, machine] = [join(scratch, 'archive'), join(scratch, 'machine')];
  await cp(join(ROOT, 'dist/program'), folder, { recursive: true });
  await writeFile(join(folder, 'trustmonitor'), LAUNCHER, { mode: 0o755 });
  await writeFile(join(folder, 'node'), `#!/bin/sh\nexec '${process.execPath}' "$@"`, {
    mode: 0o755,
  });
  const file = await packDebian(folder, scratch, { version, architecture: 'amd64', epoch: '1' });

  expect(await run('dpkg-deb', '--show', file)).toBe(`trustmonitor\t${version}\n`);
  await run('dpkg-deb', '--extract', file, machine);
  expect(await run(join(machine, 'usr/bin/tm'), '--version')).toContain(version);
  const starts = await run('grep', '-rh', '^ExecStart=', join(machine, 'usr/lib/systemd/system'));
  expect(starts.trim().split('\n')).toHaveLength(3);
  const programs = starts.replaceAll('/usr/bin/env ', '/usr/bin/').match(/\/(?:usr|opt)\/\S+/g)!;
  expect(programs.filter((path) => !existsSync(join(machine, path)))).toEqual([]);
});

test('the tag of another version is refused', async () => {
  await expect(release('docs', '--publish')).rejects.toThrow(`only the tag v${version} publishes`);
});

test('the chart runs an image that the release pushes', async ({ skip }) => {
  const helm = findHelm();
  if ('missing' in helm) skip(helm.missing);
  const [, chart = ''] =
    /helm push (\S+) oci:\/\/registry.example\/acme\/monitor\//.exec(await release('chart')) ?? [];
  const image = `registry.example/acme/monitor:${version}`;
  expect(await run('helm', 'template', chart)).toContain(`image: "${image}"`);
  const builds = await release('images');
  expect(builds).toContain(`--tag=${image} `);
  const dockerfile = await readFile(join(ROOT, 'deploy/Dockerfile'), 'utf8');
  const targets = builds.match(/(?<=--target=)\w+/g) ?? [];
  expect(targets.filter((target) => dockerfile.includes(` AS ${target}\n`))).toHaveLength(3);
});

test('the npm packages have the repository’s name, and run when unpacked', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tm-release-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const files = (await release('npm')).match(/(?<=npm publish )\S+/g) ?? [];
  const answers: Record<string, string> = {};
  for (const [i, file] of files.entries()) {
    const unpacked = join(folder, String(i));
    await mkdir(unpacked);
    await run('tar', '-xzf', file, '-C', unpacked, '--strip-components=1');
    const manifest = JSON.parse(await readFile(join(unpacked, 'package.json'), 'utf8')) as Manifest;
    expect(manifest).not.toHaveProperty('private');
    // npm refuses a provenance that names another repository.
    expect(manifest.repository.url).toMatch(/\/Acme\/Monitor\.git$/);
    // In the place of an installation, which would need the registry.
    for (const name of Object.keys(manifest.dependencies ?? {})) {
      const link = join(unpacked, 'node_modules', name);
      await mkdir(dirname(link), { recursive: true });
      await symlink(join(ROOT, 'node_modules', name), link);
    }
    const isVerifier = manifest.name.endsWith('-verify');
    const command = manifest.bin[isVerifier ? 'trustmonitor-verify' : 'trustmonitor']!;
    const flag = isVerifier ? '--help' : '--version';
    answers[manifest.name] = await run(process.execPath, join(unpacked, command), flag);
  }
  expect(answers).toEqual({
    '@acme/monitor': expect.stringContaining(version),
    '@acme/monitor-verify': expect.stringContaining('--root'),
  });
});

test(
  'the npm packages install under the repository’s name, and run',
  { tags: 'long' },
  async () => {
    const prefix = await mkdtemp(join(tmpdir(), 'tm-release-'));
    onTestFinished(() => rm(prefix, { recursive: true }));
    const files = (await release('npm')).match(/(?<=npm publish )\S+/g) ?? [];
    await run(
      'npm',
      'install',
      '--prefix',
      prefix,
      '--omit=optional',
      '--prefer-offline',
      ...files,
    );
    expect(await readdir(join(prefix, 'node_modules/@acme'))).toEqual([
      'monitor',
      'monitor-verify',
    ]);
    const commands = join(prefix, 'node_modules/.bin');
    expect(await run(join(commands, 'trustmonitor'), '--version')).toContain(version);
    expect(await run(join(commands, 'trustmonitor-verify'), '--help')).toContain('--root');
  },
);
