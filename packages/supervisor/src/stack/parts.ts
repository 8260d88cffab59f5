/**
 * Runs the parts of a stack under supervision.
 *
 * While the stack starts, a part that keeps failing ends it, because somebody waits for the reason. Afterwards nothing
 * ends it: the other parts go on checking and notifying, and the failed one is retried for as long as it takes.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { RunningServer } from '@trustmonitor/servers';
import { access, constants, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { startChild } from './child.ts';
import { readTail } from './log-tail.ts';
import type { Runtime } from './runtime.ts';
import {
  BACKOFF,
  supervise,
  type Failure,
  type RunningPart,
  type Supervised,
} from './supervise.ts';

/** The time a process gets to stop; its own limit is 10 s. */
const STOP_GRACE_MS = 12_000;
const FAILURES_AT_START = 3;
/** By then the backoff is at its longest, and further lines would only fill the log. */
const FAILURES_SHOWN = 6;
/** PostgreSQL needs room for two files of its write-ahead log to recover. */
const NEEDED_BYTES = 32 * 1024 * 1024;

interface Part {
  readonly name: string;
  /** Its names in `stack.json`. */
  readonly ids: readonly string[];
  readonly logFile: string;
  readonly start: () => Promise<RunningPart>;
}

export function filesOf(name: string, { paths }: Runtime) {
  return {
    logFile: join(paths.logsFolder, `${name}.log`),
    recordFile: join(paths.recordsFolder, `${name}.json`),
  };
}

/** Returns a function that starts processes of ours, which are stopped together. */
export function processGroup(groupName: string, runtime: Runtime) {
  const started: Supervised[] = [];
  runtime.cleanup.add({
    name: groupName,
    stop: () => Promise.all(started.map((one) => one.stop())),
  });
  return async (
    name: string,
    [script, ...args]: [string, ...string[]],
    env: NodeJS.ProcessEnv,
    ids = [name.replace(' ', '-')],
  ): Promise<Supervised> => {
    const spec = { name, script, args, env, ...filesOf(name.replace(' ', '-'), runtime) };
    const start = async (): Promise<RunningPart> => {
      const child = await startChild(spec);
      return { ...child, program: process.execPath, stop: () => child.stop(STOP_GRACE_MS) };
    };
    const kept = await keepRunning({ name, ids, logFile: spec.logFile, start }, runtime);
    started.push(kept);
    return {
      async stop() {
        await kept.stop();
        for (const id of ids) runtime.pids.delete(id);
      },
    };
  };
}

const SERVER_NAMES = { nats: 'NATS', postgres: 'PostgreSQL' };

/**
 * Starts the broker or the database. A restart is given the first server's port, where its clients reconnect. Returns
 * a function that gives the newest server.
 */
export async function keepServer<Server extends RunningServer>(
  id: keyof typeof SERVER_NAMES,
  startOn: (port: number | null) => Promise<Server>,
  runtime: Runtime,
): Promise<() => Server> {
  const name = SERVER_NAMES[id];
  let server = await startOn(null);
  const { logFile, port } = server;
  let isFirst = true;
  const start = async (): Promise<RunningPart> => {
    const logStart = (await stat(logFile).catch(() => null))?.size ?? 0;
    if (!isFirst) server = await startOn(port);
    isFirst = false;
    const { pid, program, exited, stop } = server;
    return { pid, program, exited, stop, logTail: () => readTail(logFile, logStart) };
  };
  const kept = await keepRunning({ name, ids: [id], logFile, start }, runtime);
  runtime.cleanup.add({ name, stop: () => kept.stop() });
  return () => server;
}

function keepRunning({ name, ids, logFile, start }: Part, runtime: Runtime): Promise<Supervised> {
  const { say, pids, published } = runtime;
  return supervise(start, {
    onStart(pid) {
      for (const id of ids) pids.set(id, pid);
      published.refresh().catch(() => undefined);
    },
    onFailure({ what, details, count }, delayMs) {
      runtime.onFailure?.(`${name} ${what}`);
      if (count > FAILURES_SHOWN) return;
      const when =
        count < FAILURES_SHOWN
          ? `in ${delayMs / 1_000}s`
          : `every ${BACKOFF.longestDelayMs / 1_000}s until it stays up; see ${logFile}`;
      say(`${name} ${what}; it is started again ${when}`, details);
    },
    onReplaced(program, fault) {
      if (fault === null) say(`${program} was replaced, as by an update; ${name} is restarted`);
      else
        say(`${program} no longer runs, so ${name} cannot be restarted; install it again`, [fault]);
    },
    async givesUp(failure) {
      if (runtime.signal.aborted) return true;
      if (runtime.hasStarted || failure.count < FAILURES_AT_START) return false;
      if (await isDiskUnusable(runtime.paths.root)) return false;
      runtime.fail(explainFailedStart(name, failure, logFile));
      return true;
    },
  });
}

function explainFailedStart(
  name: string,
  { what, details }: Failure,
  logFile: string,
): TrustMonitorError {
  const tail = details.map((line) => `\n    ${line}`).join('');
  return new TrustMonitorError(
    'internal',
    `${name} ${what} repeatedly; the stack stops. Its last output:${tail}`,
    { where: logFile, hint: `read the whole log: ${logFile}` },
  );
}

async function isDiskUnusable(folder: string): Promise<boolean> {
  try {
    const { bavail, bsize, files, ffree } = await statfs(folder);
    await access(folder, constants.W_OK);
    return bavail * bsize < NEEDED_BYTES || (files > 0 && ffree === 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EROFS';
  }
}
