import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { finishesWithin } from '@trustmonitor/timeouts';
import { LogFile } from './log-file.ts';
import { forgetPid, recordPid, type RecordedServer } from './pid-record.ts';
import { lastLines } from './run-command.ts';
import type { ServerExit } from './running-server.ts';

export interface ServerCommand extends RecordedServer {
  readonly command: string;
  readonly args: readonly string[];
  readonly logFile: string;
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
}

export interface ServerProcess {
  readonly pid: number;
  readonly exited: Promise<ServerExit>;
  /** Aborted when the process exits. */
  readonly gone: AbortSignal;
  readonly signal: (signal: NodeJS.Signals) => void;
  readonly stop: () => Promise<void>;
  /** This run's log output. */
  readonly output: () => Promise<string>;
  /** The end of that, for an error message. */
  readonly outputTail: () => Promise<string>;
}

/** Spawns a server in a new session with its output in a file. Does not wait for it. */
export async function spawnServer(server: ServerCommand): Promise<ServerProcess> {
  const log = new LogFile(server.logFile);
  const handle = await log.open();
  try {
    const child = spawn(server.command, server.args, {
      cwd: '/',
      detached: true,
      // A file, not a pipe: the server must be able to log after we have been killed.
      stdio: ['ignore', handle.fd, handle.fd],
      uid: server.uid,
      gid: server.gid,
    });
    await once(child, 'spawn');
    return await supervise(child, server, log);
  } finally {
    await handle.close();
  }
}

async function supervise(
  child: ChildProcess,
  server: ServerCommand,
  log: LogFile,
): Promise<ServerProcess> {
  const pid = child.pid as number; // Set, once 'spawn' was emitted.
  const gone = new AbortController();
  const killOnExit = () => child.kill(server.stopSignals[0]?.signal);
  process.once('exit', killOnExit);

  const exited = new Promise<ServerExit>((resolve) => {
    const settle = (code: number | null, signal: NodeJS.Signals | null) => {
      process.off('exit', killOnExit);
      forgetPid(server.recordFile);
      gone.abort();
      resolve({ code, signal });
    };
    if (child.exitCode !== null || child.signalCode !== null) {
      settle(child.exitCode, child.signalCode);
    } else {
      child.once('exit', settle);
    }
  });
  await recordPid(server.recordFile, pid);
  if (gone.signal.aborted) forgetPid(server.recordFile);

  void log.rotateUntil(exited);
  const output = () => log.read();
  let stopping: Promise<void> | undefined;
  return {
    pid,
    exited,
    gone: gone.signal,
    signal: (signal) => void child.kill(signal),
    stop: () => (stopping ??= stopChild(child, exited, server)),
    output,
    outputTail: async () => lastLines(await output(), 12),
  };
}

async function stopChild(
  child: ChildProcess,
  exited: Promise<ServerExit>,
  { stopSignals }: ServerCommand,
): Promise<void> {
  for (const { signal, graceMs } of stopSignals) {
    child.kill(signal);
    if (await finishesWithin(graceMs, exited)) return;
  }
  await exited;
}
