/** A minimal Debian for machines to boot from: built once by debootstrap, and kept in the checkout's cache. */
import { execFile, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { isLongRun } from '../../support/long-run.ts';

const PACKAGES =
  'systemd,dbus,libpam-systemd,sudo,curl,iproute2,iputils-ping,procps,nftables,libatomic1,nats-server,pebble,postgresql-15';
/** All that a machine starts before its services. */
const AT_BOOT = [
  'systemd-journald.service',
  'systemd-tmpfiles-setup.service',
  'systemd-journald.socket',
  'dbus.socket',
];

/** Arguments of `unshare` for a build that downloads packages: what it mounts or starts ends with it. */
const ISOLATED = [
  ...['--mount', '--pid', '--uts', '--ipc', '--kill-child', '--mount-proc'],
  ...['setpriv', '--bounding-set', '-sys_boot,-sys_time,-sys_module,-net_admin'],
];

/** Why machines cannot be run here; null if they can. */
export function whyNoMachines(): string | null {
  if (!isLongRun) return 'runs in npm run soak';
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'needs root on Linux';
  return spawnSync('debootstrap', ['--version']).status === 0
    ? null
    : 'debootstrap is not installed';
}

export async function debianImage(): Promise<string> {
  const digest = createHash('sha256').update(PACKAGES).digest('hex').slice(0, 8);
  const image = resolve(import.meta.dirname, `../../../.cache/debian-${digest}`);
  if (existsSync(image)) return image;
  const partial = `${image}.${process.pid}`;
  await mkdir(partial, { recursive: true });
  await promisify(execFile)('unshare', [
    ...ISOLATED,
    ...['debootstrap', '--variant=minbase', `--include=${PACKAGES}`, 'bookworm', partial],
  ]);
  await trimBootUnits(partial);
  await rename(partial, image);
  return image;
}

async function trimBootUnits(image: string): Promise<void> {
  for (const units of ['etc/systemd/system', 'usr/lib/systemd/system'].map((path) =>
    join(image, path),
  )) {
    for (const wants of (await readdir(units)).filter((name) => name.endsWith('.target.wants'))) {
      for (const unit of await readdir(join(units, wants))) {
        if (!AT_BOOT.includes(unit)) await rm(join(units, wants, unit));
      }
    }
  }
  await rm(join(image, 'usr/lib/systemd/system-generators'), { recursive: true });
  const own = join(image, 'etc/systemd/system');
  for (const unit of ['systemd-remount-fs', 'systemd-sysctl', 'systemd-binfmt', 'modprobe@']) {
    await symlink('/dev/null', join(own, `${unit}.service`));
  }
  await writeFile(
    join(own, 'machine.target'),
    '[Unit]\nRequires=basic.target\nAfter=basic.target\n',
  );
  // Machines reach nothing but each other.
  await rename(join(image, 'etc/apt/sources.list'), join(image, 'etc/apt/sources.list.disabled'));
  await writeFile(join(image, 'etc/resolv.conf'), 'nameserver 127.0.0.1\n');
}
