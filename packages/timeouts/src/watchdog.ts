/**
 * Has this process killed when it hangs, so that its supervisor restarts it. It sends a sign of life
 * every few seconds to one of three watchers:
 *
 *     a stack (`up`, `server run`)   through the pipe that `WATCHDOG_PIPE` names
 *     systemd                        through `NOTIFY_SOCKET`
 *     neither (containers, launchd)  a thread of this process
 */
import { execFile } from 'node:child_process';
import { write } from 'node:fs';
import { Worker } from 'node:worker_threads';

/** The variable in which a parent names the descriptor for signs of life. */
export const WATCHDOG_PIPE = 'TM_WATCHDOG_FD';
/** A process without a sign of life for this long hangs. */
export const WATCHDOG_LIMIT_MS = 60_000;
const SIGNS_PER_LIMIT = 4;

export interface WatchdogOptions {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** False withholds the sign of life, for a process that runs but does no work. */
  readonly isWorking?: () => boolean;
  readonly limitMs?: number;
}

/** Runs until the process ends, and does not keep it alive. */
export function startWatchdog(options: WatchdogOptions): void {
  const { env, isWorking = () => true, limitMs = WATCHDOG_LIMIT_MS } = options;
  // systemd passes an operator's `WatchdogSec` here.
  const withinMs = Number(env['WATCHDOG_USEC']) / 1_000 || limitMs;
  const sign = signToParent(env) ?? signToSystemd(env, withinMs) ?? signToThread(withinMs);
  sign();
  setInterval(() => {
    if (isWorking()) sign();
  }, withinMs / SIGNS_PER_LIMIT).unref();
}

function signToParent(env: WatchdogOptions['env']): (() => void) | null {
  const fd = Number(env[WATCHDOG_PIPE]);
  // An error means that the parent is gone, which is no reason to stop.
  return fd > 2 ? () => write(fd, '.', () => undefined) : null;
}

/**
 * Node has no Unix datagram sockets, so `systemd-notify` sends the message. `WATCHDOG_USEC` arms the
 * watchdog (sd_notify(3)). With `WatchdogSec` in the unit instead, a rollback to a release that sends
 * nothing would be killed every minute.
 */
function signToSystemd(env: WatchdogOptions['env'], limitMs: number): (() => void) | null {
  const { NOTIFY_SOCKET, PATH } = env;
  if (NOTIFY_SOCKET === undefined) return null;
  const args = [`WATCHDOG_USEC=${Math.round(limitMs * 1_000)}`, 'WATCHDOG=1'];
  const options = { env: { NOTIFY_SOCKET, PATH }, timeout: limitMs };
  return () => {
    try {
      execFile('systemd-notify', args, options, () => undefined);
    } catch {
      // Out of memory or descriptors. If that lasts, a restart is right.
    }
  };
}

/** Counts its own ticks instead of time, so that a machine that was suspended is not taken for hung. */
const THREAD = `
const { workerData: { missed, everyMs, most } } = require('node:worker_threads');
setInterval(() => {
  if (Atomics.add(missed, 0, 1) < most) return;
  try {
    require('node:fs').writeSync(2, '{"level":60,"msg":"the process hangs, and its watchdog kills it"}\\n');
  } finally {
    process.kill(process.pid, 'SIGKILL');
  }
}, everyMs);`;

function signToThread(limitMs: number): () => void {
  const missed = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const workerData = { missed, everyMs: limitMs / SIGNS_PER_LIMIT, most: SIGNS_PER_LIMIT };
  new Worker(THREAD, { eval: true, workerData, execArgv: [], env: {} }).unref();
  return () => void Atomics.store(missed, 0, 0);
}

/** The parent's side. Calls `onHung` if `signs` falls silent after its first sign. */
export function watchSigns(signs: NodeJS.ReadableStream, limitMs: number, onHung: () => void) {
  let missed = -Infinity;
  signs.on('data', () => (missed = 0)).on('error', () => undefined);
  const timer = setInterval(() => {
    if (missed++ === SIGNS_PER_LIMIT) onHung();
  }, limitMs / SIGNS_PER_LIMIT).unref();
  signs.once('close', () => clearInterval(timer));
}
