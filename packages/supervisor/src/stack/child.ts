/** Starts a child process that logs to a file, and stops it gracefully. */
import { spawnDaemon, type ServerExit } from '@trustmonitor/servers';
import { WATCHDOG_LIMIT_MS } from '@trustmonitor/timeouts';
import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import { readTail } from './log-tail.ts';
import { lightly } from './memory.ts';
import { identityOf, isAlive, parseIdentity, terminate } from '@trustmonitor/locks';

export interface ChildSpec {
  /** The display name: `coordinator`, `agent eu-west-1`. */
  readonly name: string;
  readonly script: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly logFile: string;
  /** Identifies the process, so that the next start can stop it after a crash. */
  readonly recordFile: string;
  /** How long it may hang before it is killed. */
  readonly hangMs?: number;
}

export interface Child {
  readonly pid: number;
  /** Never rejects. */
  readonly exited: Promise<ServerExit>;
  /** Whether it was killed because it hung. */
  hasHung(): boolean;
  /** Sends SIGTERM, then SIGKILL after `graceMs`. Resolves once the process has exited. */
  stop(graceMs: number): Promise<void>;
  /** The end of this run's log, for error messages. */
  logTail(): Promise<string[]>;
}

/** Does not wait until the process is ready. */
export async function startChild(spec: ChildSpec): Promise<Child> {
  await mkdir(dirname(spec.logFile), { recursive: true, mode: 0o700 });
  await mkdir(dirname(spec.recordFile), { recursive: true, mode: 0o700 });
  let hasHung = false;
  const { flags, env } = lightly(spec.env);
  const daemon = await spawnDaemon(process.execPath, [...flags, spec.script, ...spec.args], {
    env,
    logFile: spec.logFile,
    watchdog: { limitMs: spec.hangMs ?? WATCHDOG_LIMIT_MS, onHung: () => (hasHung = true) },
    // A child that was already asked to stop is not asked again.
    signalOnExit: (wasSignalled) => (wasSignalled ? 'SIGKILL' : 'SIGTERM'),
  });
  const identity = await identityOf(daemon.pid);
  // On a full or read-only disk, the process matters more than its record.
  if (identity !== null) {
    await writeAtomically(spec.recordFile, JSON.stringify(identity), 0o600).catch(() => undefined);
  }
  const exited = daemon.exited.finally(() =>
    rm(spec.recordFile, { force: true }).catch(() => undefined),
  );
  return {
    pid: daemon.pid,
    exited,
    hasHung: () => hasHung,
    async stop(graceMs) {
      await daemon.stop([
        { signal: 'SIGTERM', graceMs },
        { signal: 'SIGKILL', graceMs },
      ]);
      await exited;
    },
    logTail: () => readTail(spec.logFile, daemon.log.startsAt),
  };
}

const ORPHAN_GRACE_MS = 10_000;

/** Stops the children that a killed stack left behind. */
export async function stopOrphans(
  recordsFolder: string,
  note: (line: string) => void,
): Promise<void> {
  const names = await readdir(recordsFolder).catch(() => []);
  await Promise.all(names.map((name) => stopOrphan(join(recordsFolder, name), note)));
}

async function stopOrphan(recordFile: string, note: (line: string) => void): Promise<void> {
  const identity = parseIdentity(await readFile(recordFile, 'utf8').catch(() => ''));
  if (identity !== null && (await isAlive(identity))) {
    const name = basename(recordFile, '.json');
    note(`stopping ${name} (process ${identity.pid}), left behind by a stack that was killed`);
    // Another user's process cannot be signalled.
    await terminate(identity, ORPHAN_GRACE_MS).catch(() => undefined);
  }
  await rm(recordFile, { force: true });
}
