/** This checkout's .deb, and later versions derived from it. */
import { execFile } from 'node:child_process';
import { readdir, readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { Machine } from './machine.ts';

const ROOT = resolve(import.meta.dirname, '../../..');
const ARCHIVES = join(ROOT, 'dist/archives');

export async function buildPackage(): Promise<{ deb: Buffer; checksums: string }> {
  await promisify(execFile)(
    process.execPath,
    ['scripts/release/archives.mjs', `linux-${process.arch}`],
    { cwd: ROOT, env: { ...process.env, TM_NODE_FROM: 'npm' } },
  );
  const name = (await readdir(ARCHIVES)).find((file) => file.endsWith('.deb')) ?? '';
  return {
    deb: await readFile(join(ARCHIVES, name)),
    checksums: await readFile(join(ARCHIVES, 'SHA256SUMS'), 'utf8'),
  };
}

/** Installs the package as `version`, with one more migration and with `change` made in its `packages`. */
export function installVersion(machine: Machine, version: string, change = ':'): Promise<string> {
  return machine.sh(`
    rm -rf next && dpkg-deb --raw-extract trustmonitor.deb next
    sed -i 's/^Version: .*/Version: ${version}/' next/DEBIAN/control
    cd next/usr/lib/trustmonitor/packages
    sed -i 's/"version":"[^"]*"/"version":"${version}"/' */package.json
    echo 'create table next ()' > coordinator/migrations/9999_next.sql
    ${change}
    cd && dpkg-deb -Znone --build next next.deb
    apt-get install --yes ./next.deb`);
}
