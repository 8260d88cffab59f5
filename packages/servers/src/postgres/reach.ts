import { cp, mkdtemp, readFile, rename, rm, chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { ensureWritableFolder } from '../folders.ts';
import { onPath, runCommand } from '../run-command.ts';
import type { Log } from '../running-server.ts';
import { binariesIn, whyNotRunnable, type PostgresBinaries } from './binaries.ts';
import type { Identity } from './identity.ts';

/*
 * In containers, root often has a checkout in /root (mode 0700), where the user `postgres` can
 * reach neither the binaries nor the data. Rather than open up the home folder, copy the binaries
 * (60 MB) to a world-readable folder owned by root, and give the server one capability to traverse
 * folders. The data stays in place.
 */
const SHARED_FOLDER = '/var/cache/trustmonitor';

/** In order of preference: the first is read-only, but containers often have only the second. */
const CAPABILITIES = [
  { name: 'dac_read_search', bit: 2n },
  { name: 'dac_override', bit: 1n },
];

/** How to run PostgreSQL's programs with access to their files. */
export interface Launch {
  readonly binaries: PostgresBinaries;
  /** The command line for `program`, and the user to spawn it as. */
  readonly commandLine: (
    program: string,
    args: readonly string[],
  ) => { readonly command: string; readonly args: readonly string[]; readonly identity: Identity };
}

/** Finds a way for `identity` to run `binaries` on `folder`, or throws `postgres.start_failed`. */
export async function launchFor(
  binaries: PostgresBinaries,
  identity: Identity,
  folder: string,
  log: Log,
): Promise<Launch> {
  const usable = await reachableBinaries(binaries, identity, log);
  if (await canEnter(folder, identity)) {
    return { binaries: usable, commandLine: (command, args) => ({ command, args, identity }) };
  }
  const setpriv = await onPath('setpriv', process.env);
  const capability = await heldCapability();
  if (setpriv === undefined || capability === undefined) throw unreachable(folder);

  log(`running PostgreSQL with the capability ${capability}, to reach ${folder}`);
  const privileges = [
    `--reuid=${identity.uid}`,
    `--regid=${identity.gid}`,
    '--clear-groups',
    `--inh-caps=-all,+${capability}`,
    `--ambient-caps=-all,+${capability}`,
    `--bounding-set=-all,+${capability}`,
    '--no-new-privs',
    '--',
  ];
  return {
    binaries: usable,
    commandLine: (program, args) => ({
      command: setpriv,
      args: [...privileges, program, ...args],
      identity: {},
    }),
  };
}

async function reachableBinaries(
  binaries: PostgresBinaries,
  identity: Identity,
  log: Log,
): Promise<PostgresBinaries> {
  const problem = await whyNotRunnable(binaries, identity);
  if (problem === undefined) return binaries;
  if (identity.uid === undefined) throw notRunnable(binaries, problem);

  const shared = binariesIn(join(SHARED_FOLDER, `postgresql-${binaries.build}`), binaries.build);
  if ((await whyNotRunnable(shared, identity)) === undefined) return shared;
  log(`copying PostgreSQL to ${shared.root}, where its user can reach it`);
  await copyAtomically(binaries.root, shared.root);
  const remaining = await whyNotRunnable(shared, identity);
  if (remaining !== undefined) throw notRunnable(shared, remaining);
  return shared;
}

/** Copies and then renames, so that a partial copy is never visible. */
async function copyAtomically(source: string, target: string): Promise<void> {
  await ensureWritableFolder(SHARED_FOLDER, 0o755);
  const draft = await mkdtemp(`${target}.`);
  try {
    await cp(source, draft, { recursive: true, verbatimSymlinks: true });
    await chmod(draft, 0o755);
    await rename(draft, target).catch((error: unknown) => {
      // Another process copied the same files first.
      if (!['ENOTEMPTY', 'EEXIST'].includes((error as NodeJS.ErrnoException).code ?? ''))
        throw error;
    });
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
}

/** Tries it as that user, since modes do not reflect ACLs or mount options. */
async function canEnter(folder: string, identity: Identity): Promise<boolean> {
  const attempt = await runCommand('/bin/sh', ['-c', 'cd -- "$1"', 'sh', folder], {
    ...identity,
    cwd: '/',
  });
  return attempt.ok;
}

async function heldCapability(): Promise<string | undefined> {
  const status = await readFile('/proc/self/status', 'utf8').catch(() => '');
  const effective = BigInt(`0x${/^CapEff:\s*([0-9a-f]+)$/m.exec(status)?.[1] ?? '0'}`);
  return CAPABILITIES.find(({ bit }) => ((effective >> bit) & 1n) === 1n)?.name;
}

function unreachable(folder: string): TrustMonitorError {
  return new TrustMonitorError(
    'postgres.start_failed',
    `PostgreSQL runs as the user postgres, who cannot enter ${folder}`,
    {
      where: folder,
      hint:
        'choose a data folder below one that every user may enter (such as /srv or /var/lib), ' +
        'run this as an ordinary user instead of root, or set DATABASE_URL to a server of yours',
    },
  );
}

function notRunnable(binaries: PostgresBinaries, problem: string): TrustMonitorError {
  return new TrustMonitorError(
    'postgres.start_failed',
    `the embedded PostgreSQL does not run here: ${problem}`,
    {
      where: binaries.postgres,
      hint:
        'its binaries need glibc (Alpine has none) and a file system that allows execution; ' +
        'otherwise set DATABASE_URL to a PostgreSQL 15 or newer of yours',
    },
  );
}
