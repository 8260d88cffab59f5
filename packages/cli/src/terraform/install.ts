/** Puts the provider where Terraform and OpenTofu look before they ask a registry. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { chmod, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { homeFolder } from '@trustmonitor/cli-base/settings';

/** Nobody can publish under this host, so a machine without the provider downloads no stranger's. */
export const SOURCE = 'terraform.local/trustmonitor/trustmonitor';

/** Holds this machine's paths. It is outside the package, whose checksum a shared lock file records. */
const LAUNCHER = '.terraform.d/trustmonitor-provider';

const GO_ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386' };

/** @public Also names the archives of `scripts/release/terraform-archives.mjs`. */
export const nameTarget = (platform: string, arch: string): string =>
  `${platform}_${GO_ARCHITECTURES[arch] ?? arch}`;

/** Returns the folder of the mirror. */
export async function installProvider(build: string, script: string): Promise<string> {
  if (process.platform === 'win32') {
    throw new TrustMonitorError('config.invalid', 'the provider runs on Linux and macOS only', {
      hint: 'run Terraform and this command in WSL',
    });
  }
  const version = build.replace(/\+.*/, '');
  const mirror = join(homeFolder(), '.terraform.d/plugins');
  const folder = join(mirror, SOURCE, version, nameTarget(process.platform, process.arch));
  const program = [process.execPath, script].map((path) => `'${path.replaceAll("'", `'\\''`)}'`);
  await writeScript(join(homeFolder(), LAUNCHER), `${program.join(' ')} terraform serve`);
  await writeScript(join(folder, `terraform-provider-trustmonitor_v${version}`), `~/${LAUNCHER}`);
  return mirror;
}

async function writeScript(path: string, command: string): Promise<void> {
  try {
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, `#!/bin/sh\nexec ${command}\n`);
    await chmod(path, 0o755);
  } catch (cause) {
    throw new TrustMonitorError('data.unwritable', `${path} cannot be written`, {
      where: path,
      hint: 'set HOME to a folder that this user can write, also for Terraform',
      cause,
    });
  }
}
