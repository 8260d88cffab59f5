/** The join tokens of `regions add` for whose agents the root has yet to vouch: an empty file for each. */
import { existsSync } from 'node:fs';
import { readdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { isAlive, LockHeld, parseIdentity, takeLock } from '@trustmonitor/locks';
import { localPaths, type ApiOptions } from '@trustmonitor/cli-base/api/locate';
import { normalizeUrl } from '@trustmonitor/cli-base/api/logins';
import { ensurePrivateFolder, readIfExists } from '@trustmonitor/cli-base/data-folder/files';
import { serverAround } from '@trustmonitor/cli-base/data-folder/installed-server';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import type { Settings } from '@trustmonitor/cli-base/settings';

export interface Invitation {
  readonly region: string;
  /** The token's id, which is no secret. */
  readonly id: string;
  /** The digest of the key ring that added the region. */
  readonly after: string;
  readonly untilMs: number;
}

const FILE_NAME = /^([a-z\d-]+)\.([\da-f]{8})\.([\da-f]{64})\.(\d+)$/;

/**
 * A machine without the network's data folder keeps them beside its logins, apart for each server. A data folder that
 * was created for them would hide the login from later commands.
 */
export function openInvitations(options: ApiOptions, settings: Settings): Invitations {
  const paths = localPaths(options, settings);
  const url = URL.parse(options.url ?? settings.apiUrl ?? '');
  if (url === null || existsSync(paths.rootFile)) return new Invitations(paths);
  const server = encodeURIComponent(normalizeUrl(url));
  return new Invitations({ root: join(dirname(settings.loginsFile), 'servers', server) });
}

export class Invitations {
  readonly logFile: string;
  readonly #lockFile: string;
  readonly #folder: string;

  /** An installed server must not be able to invite, so there they are outside its data folder. */
  constructor({ root }: Pick<StackPaths, 'root'>) {
    this.logFile = serverAround(root)?.vouchLog ?? join(root, 'vouch.log');
    this.#folder = join(dirname(this.logFile), 'invitations');
    this.#lockFile = join(this.#folder, 'lock');
  }

  async add(invitation: Invitation): Promise<void> {
    await ensurePrivateFolder(this.#folder);
    await writeFile(this.#locate(invitation), '', { flag: 'wx' });
  }

  remove(invitation: Invitation): Promise<void> {
    return rm(this.#locate(invitation), { force: true });
  }

  /** Deletes those that have expired. */
  async list(): Promise<Invitation[]> {
    const open: Invitation[] = [];
    for (const name of existsSync(this.#folder) ? await readdir(this.#folder) : []) {
      const [, region, id, after = '', until] = FILE_NAME.exec(name) ?? [];
      if (region === undefined || id === undefined) continue;
      const invitation = { region, id, after, untilMs: Number(until) };
      if (invitation.untilMs > Date.now()) open.push(invitation);
      else await this.remove(invitation);
    }
    return open;
  }

  /** For the process that serves them. Null if another one does. */
  lock(): Promise<(() => Promise<void>) | null> {
    return takeLock(this.#lockFile, { write: JSON.stringify, read: parseIdentity }).catch(
      (error: unknown) => {
        if (error instanceof LockHeld) return null;
        throw error;
      },
    );
  }

  /** An invitation outlasts a reboot, and the process with the root key does not. */
  async isServed(region: string): Promise<boolean> {
    if ((await this.list()).every((one) => one.region !== region)) return false;
    const holder = parseIdentity((await readIfExists(this.#lockFile)) ?? '');
    return holder !== null && isAlive(holder);
  }

  #locate({ region, id, after, untilMs }: Invitation): string {
    return join(this.#folder, `${region}.${id}.${after}.${untilMs}`);
  }
}
