// The files of the Terraform provider, under the names that a registry wants.
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { zipSync } from 'fflate';
import { PROGRAM } from '../build/program.ts';
import { writeChecksums } from './checksums.mjs';

const NAME = 'terraform-provider-trustmonitor';
const LAUNCHER = `#!/bin/sh
here=$(dirname "$0")
exec "$here/node" "$here/packages/cli/bin/trustmonitor.js" terraform serve
`;
const UNIX = 3;

/** `platform` is such as `linux-x64`, and `node` the path of its Node.js. */
export async function packProvider(output, version, platform, node) {
  const { nameTarget } = await import('../../packages/cli/src/terraform/install.ts');
  // A zip file holds local times, so this one is the same in every zone.
  const entry = (bytes, mode) => [bytes, { os: UNIX, attrs: mode << 16, mtime: new Date(2000, 0) }];
  const files = {
    [`${NAME}_v${version}`]: entry(Buffer.from(LAUNCHER), 0o755),
    node: entry(await readFile(node), 0o755),
  };
  const found = await readdir(PROGRAM, { recursive: true, withFileTypes: true });
  const paths = found.filter((one) => one.isFile()).map((one) => join(one.parentPath, one.name));
  for (const path of paths.toSorted()) {
    files[relative(PROGRAM, path)] = entry(await readFile(path), 0o644);
  }
  const target = nameTarget(...platform.split('-'));
  await writeFile(join(output, `${NAME}_${version}_${target}.zip`), zipSync(files));
}

/** The manifest, and the checksums of it and of the archives. */
export async function writeProviderIndex(output, version) {
  const prefix = `${NAME}_${version}_`;
  const manifest = { version: 1, metadata: { protocol_versions: ['6.0'] } };
  await writeFile(join(output, `${prefix}manifest.json`), `${JSON.stringify(manifest)}\n`);
  await writeChecksums(output, prefix);
}
