/** The paths of an installed server. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { homeFolder } from '../settings.ts';
import { quoted } from '../quoted.ts';

export interface Places {
  /** `folder`: below `--root`, without a service manager. */
  readonly scope: 'system' | 'user' | 'folder';
  /** One folder for each installed version. */
  readonly releases: string;
  /** A symlink to the active release. */
  readonly current: string;
  readonly command: string;
  readonly settings: string;
  /** CAs that the server and its agents trust in addition to the public ones. */
  readonly authorities: string;
  /** Holds the root key until the operator moves it off the machine. */
  readonly rootKey: string;
  /** The log of the process that has the root vouch for the first agents. */
  readonly vouchLog: string;
  readonly data: string;
  readonly cache: string;
}

/** System paths for root and home paths for other users, unless `root` replaces `/`. */
export function placesOf(root?: string): Places {
  if (root !== undefined) return below(resolve(root), 'folder');
  return process.getuid?.() === 0 ? below('/', 'system') : inHome(homeFolder());
}

/** The data folder of the server that this user has installed; undefined for none. */
export function installedData(): string | undefined {
  const { current, data } = placesOf();
  return existsSync(current) ? data : undefined;
}

/** The installed server whose data folder this is; null for the data of `up`. */
export function serverAround(data: string): Places | null {
  const root = resolve(data, '../../..');
  const candidates = [below(root, root === '/' ? 'system' : 'folder'), inHome(root)];
  return candidates.find((one) => one.data === resolve(data) && existsSync(one.settings)) ?? null;
}

/** `trustmonitor server VERB` for this installation, as hints name it. */
export function serverCommand({ scope, data }: Places, verb: string): string {
  const root = scope === 'folder' ? ` --root ${quoted(resolve(data, '../../..'))}` : '';
  return `trustmonitor server ${verb}${root}`;
}

function below(root: string, scope: Places['scope']): Places {
  return {
    scope,
    ...within(join(root, 'opt/trustmonitor-server'), join(root, 'etc/trustmonitor')),
    command: join(root, 'usr/local/bin/trustmonitor'),
    data: join(root, 'var/lib/trustmonitor'),
    cache: join(root, 'var/cache/trustmonitor-server'),
  };
}

function inHome(home: string): Places {
  return {
    scope: 'user',
    ...within(join(home, '.local/lib/trustmonitor-server'), join(home, '.config/trustmonitor')),
    command: join(home, '.local/bin/trustmonitor'),
    data: join(home, '.local/share/trustmonitor'),
    cache: join(home, '.cache/trustmonitor-server'),
  };
}

function within(program: string, configuration: string) {
  return {
    releases: join(program, 'releases'),
    current: join(program, 'current'),
    settings: join(configuration, 'server.env'),
    authorities: join(configuration, 'server-ca.pem'),
    rootKey: join(configuration, 'offline/root.key'),
    vouchLog: join(configuration, 'vouch.log'),
  };
}
