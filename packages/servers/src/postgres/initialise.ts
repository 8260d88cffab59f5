import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { lastLines, runCommand } from '../run-command.ts';
import type { Log } from '../running-server.ts';
import { giveTo, type Layout } from './layout.ts';
import type { Identity } from './identity.ts';
import type { Launch } from './reach.ts';
import type { Durability } from './settings.ts';

export interface Initialisation {
  readonly layout: Layout;
  readonly launch: Launch;
  readonly identity: Identity;
  readonly durability: Durability;
  readonly log: Log;
}

/**
 * Creates the data directory if it is missing. It is built under another name and renamed
 * when complete, so that an interrupted run leaves nothing that looks like a database.
 *
 * @throws TrustMonitorError `postgres.start_failed` when initdb fails or when the directory
 *   belongs to another major version.
 */
export async function ensureDatabase(job: Initialisation): Promise<void> {
  const { layout, launch, identity, log } = job;
  const found = await dataVersion(layout.data);
  if (found === launch.binaries.major) return;
  if (found !== undefined) throw otherMajor(layout.data, found, launch.binaries.major);

  log(`creating a PostgreSQL ${launch.binaries.major} database in ${layout.folder}`);
  const draft = `${layout.data}.new`;
  await rm(draft, { recursive: true, force: true });
  await mkdir(draft, { mode: 0o700 });
  await giveTo(identity, draft);
  await initdb(job, draft);
  await rename(draft, layout.data);
}

/** The major version that created the data directory, if it exists. */
export async function dataVersion(data: string): Promise<string | undefined> {
  return readFile(`${data}/PG_VERSION`, 'utf8').then(
    (text) => text.trim(),
    () => undefined,
  );
}

async function initdb({ layout, launch, durability }: Initialisation, data: string): Promise<void> {
  const { command, args, identity } = launch.commandLine(launch.binaries.initdb, [
    `--pgdata=${data}`,
    '--username=postgres',
    `--pwfile=${layout.passwordFile}`,
    '--auth=scram-sha-256',
    '--encoding=UTF8',
    // Sorting that is the same on every machine, whatever locales it has.
    '--locale=C',
    ...unicodeCase(launch.binaries.major),
    ...(durability === 'none' ? ['--no-sync'] : []),
  ]);
  const env = hasUserName() ? undefined : await nameUser(layout.folder);
  const made = await runCommand(command, args, {
    ...identity,
    env,
    cwd: '/',
    // No limit: it waits for nothing but a core and the disk.
    timeoutMs: 0,
  });
  if (!made.ok) {
    const why = lastLines(made.stderr, 8);
    throw new TrustMonitorError('postgres.start_failed', `initdb failed:\n${why}`, {
      where: data,
      ...(env && {
        hint: 'this user id has no name: install libnss-wrapper, or add it to /etc/passwd',
      }),
    });
  }
}

function hasUserName(): boolean {
  try {
    return userInfo().username !== '';
  } catch {
    return false;
  }
}

/**
 * initdb refuses a user id without a name, such as a NAS's own in a container. nss_wrapper gives it one, as in
 * PostgreSQL's official image. Returns the environment for that.
 */
async function nameUser(folder: string): Promise<NodeJS.ProcessEnv> {
  const [uid, gid] = [process.getuid?.(), process.getgid?.()];
  const [passwd, group] = [`${folder}/passwd`, `${folder}/group`];
  await writeFile(passwd, `trustmonitor:x:${uid}:${gid}::/:/bin/false\n`);
  await writeFile(group, `trustmonitor:x:${gid}:\n`);
  const files = { NSS_WRAPPER_PASSWD: passwd, NSS_WRAPPER_GROUP: group };
  return { ...process.env, LD_PRELOAD: 'libnss_wrapper.so', ...files };
}

/** Enables case folding beyond ASCII. Before version 17 that needs a system locale. */
function unicodeCase(major: string): string[] {
  if (Number(major) >= 17) return ['--locale-provider=builtin', '--builtin-locale=C.UTF-8'];
  return [`--lc-ctype=${process.platform === 'darwin' ? 'en_US.UTF-8' : 'C.UTF-8'}`];
}

function otherMajor(data: string, found: string, needed: string): TrustMonitorError {
  return new TrustMonitorError(
    'postgres.start_failed',
    `${data} was made by PostgreSQL ${found}, and this is PostgreSQL ${needed}`,
    {
      where: data,
      hint:
        `install that version (apt install postgresql-${found}), ` +
        `or serve it with a PostgreSQL ${found} of yours and set DATABASE_URL. ` +
        'In a container, make a backup with the earlier image, and restore it with this one',
    },
  );
}
