/** A child process in a separate session that logs to a file. */
import { spawn, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { WATCHDOG_PIPE, finishesWithin, watchSigns } from '@trustmonitor/timeouts';
import { LogFile } from './log-file.ts';
import type { ServerExit } from './running-server.ts';

export interface StopSignal {
  readonly signal: NodeJS.Signals;
  readonly graceMs: number;
}

export interface DaemonOptions extends Pick<SpawnOptions, 'cwd' | 'env' | 'uid' | 'gid'> {
  readonly logFile: string;
  /** Kills a child whose watchdog (`startWatchdog`) falls silent for this long. */
  readonly watchdog?: { readonly limitMs: number; readonly onHung: () => void };
  /** What to send if this process exits first, without waiting for the child. */
  readonly signalOnExit: (wasSignalled: boolean) => NodeJS.Signals | undefined;
}

const SIGNS_FD = 3;

/** Does not wait until the process is ready. */
export async function spawnDaemon(
  command: string,
  args: readonly string[],
  { logFile, signalOnExit, watchdog, ...options }: DaemonOptions,
) {
  const log = new LogFile(logFile);
  const handle = await log.open();
  try {
    const child = spawn(command, args, {
      ...options,
      ...(watchdog && { env: { ...options.env, [WATCHDOG_PIPE]: String(SIGNS_FD) } }),
      // A separate session, so that Ctrl-C reaches only us and we stop the children in order.
      detached: true,
      // A file, not a pipe, so that the child can still log if this process is killed.
      stdio: ['ignore', handle.fd, handle.fd, watchdog ? 'pipe' : 'ignore'],
    });
    await once(child, 'spawn');
    if (watchdog) {
      watchSigns(child.stdio[SIGNS_FD] as Readable, watchdog.limitMs, () => {
        watchdog.onHung();
        child.kill('SIGKILL');
      });
    }
    const killOnExit = () => child.kill(signalOnExit(child.killed));
    process.once('exit', killOnExit);
    const exited = new Promise<ServerExit>((resolve) => {
      child.once('exit', (code, signal) => resolve({ code, signal }));
    }).finally(() => process.off('exit', killOnExit));
    void log.rotateUntil(exited);
    return {
      pid: child.pid as number, // Set, once 'spawn' was emitted.
      log,
      /** Never rejects. */
      exited,
      signal: (signal: NodeJS.Signals): void => void child.kill(signal),
      /** Sends the signals in order, each followed by its grace period, until the process exits. */
      async stop(signals: readonly StopSignal[]): Promise<void> {
        for (const { signal, graceMs } of signals) {
          child.kill(signal);
          if (await finishesWithin(graceMs, exited)) return;
        }
        await exited;
      },
    };
  } finally {
    await handle.close();
  }
}
