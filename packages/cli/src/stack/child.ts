/** Starts a child process that logs to a file, and stops it gracefully. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { finishesWithin } from '@trustmonitor/timeouts';
import { LogFile, type ServerExit } from '@trustmonitor/servers';
import { writeAtomically } from './files.ts';
import { readTail } from './log-tail.ts';
import { identityOf, isAlive, parseIdentity, terminate } from './process-identity.ts';

export interface ChildSpec {
  /** The display name: `coordinator`, `agent eu-west-1`. */
  readonly name: string;
  readonly script: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly logFile: string;
  /** Identifies the process, so that the next start can stop it after a crash. */
  readonly recordFile: string;
}

export interface Child {
  readonly pid: number;
  /** Never rejects. */
  readonly exited: Promise<ServerExit>;
  /** Sends SIGTERM, then SIGKILL after `graceMs`. Resolves once the process has exited. */
  stop(graceMs: number): Promise<void>;
  /** The end of this run's log, for error messages. */
  logTail(): Promise<string[]>;
}

/** Does not wait until the process is ready. */
export async function startChild(spec: ChildSpec): Promise<Child> {
  await mkdir(dirname(spec.logFile), { recursive: true, mode: 0o700 });
  const log = new LogFile(spec.logFile);
  const handle = await log.open();
  try {
    const child = spawn(process.execPath, [spec.script, ...spec.args], {
      env: spec.env,
      // A separate session, so that Ctrl-C reaches only us and we stop the children in order.
      detached: true,
      // A file, not a pipe, so that the child can still log if this process is killed.
      stdio: ['ignore', handle.fd, handle.fd],
    });
    await once(child, 'spawn');
    return await watch(child, spec, log);
  } finally {
    await handle.close();
  }
}

async function watch(child: ChildProcess, spec: ChildSpec, log: LogFile): Promise<Child> {
  const pid = child.pid ?? 0; // Set, once 'spawn' was emitted.
  let isStopRequested = false;
  // We exit without waiting. A child that was already asked to stop is not asked again.
  const killOnExit = () => child.kill(isStopRequested ? 'SIGKILL' : 'SIGTERM');
  process.once('exit', killOnExit);
  const exited = new Promise<ServerExit>((resolve) => {
    const settle = (code: number | null, signal: NodeJS.Signals | null) => {
      process.off('exit', killOnExit);
      resolve({ code, signal });
    };
    if (child.exitCode !== null || child.signalCode !== null) {
      settle(child.exitCode, child.signalCode);
    } else child.once('exit', settle);
  });
  void log.rotateUntil(exited);
  const identity = await identityOf(pid);
  await mkdir(dirname(spec.recordFile), { recursive: true, mode: 0o700 });
  if (identity !== null) await writeAtomically(spec.recordFile, JSON.stringify(identity), 0o600);
  const gone = exited.then(async (exit) => {
    await rm(spec.recordFile, { force: true });
    return exit;
  });

  return {
    pid,
    exited: gone,
    async stop(graceMs) {
      isStopRequested = true;
      child.kill('SIGTERM');
      if (!(await finishesWithin(graceMs, gone))) child.kill('SIGKILL');
      await gone;
    },
    logTail: () => readTail(spec.logFile, log.startsAt),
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
