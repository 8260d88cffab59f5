/** The other end of `history-thread.ts`. */
import type { MessagePort } from 'node:worker_threads';
import { errorText } from '../runtime/errors.ts';
import { openDatabase, type Database } from '../store/database.ts';
import { onNetworkTime, type DatabaseTime } from '../store/network-time.ts';
import type { FromThread, SentError, ThreadSettings, TimeReading, ToThread } from './messages.ts';
import type { Pace, Task } from './task.ts';

/** One for each job that sends tasks: rollups and baselines. */
const POOL_SIZE = 2;

/** The main thread's last reading, and the time that has passed since. */
class RelayedTime implements DatabaseTime {
  isDatabaseOff = false;
  #nowOffsetMs = 0;
  #settledOffsetMs = 0;

  readonly clock = (): number => performance.now() + this.#nowOffsetMs;
  readonly settled = (): number => performance.now() + this.#settledOffsetMs;

  set({ nowMs, settledMs, isDatabaseOff }: TimeReading): void {
    this.isDatabaseOff = isDatabaseOff;
    this.#nowOffsetMs = nowMs - performance.now();
    this.#settledOffsetMs = settledMs - performance.now();
  }
}

export function serveTasks(
  port: MessagePort,
  settings: ThreadSettings,
  tasks: readonly Task<never, unknown>[],
): void {
  const time = new RelayedTime();
  const pacing = new Map<number, (goesOn: boolean) => void>();
  const send = (message: FromThread): void => port.postMessage(message);
  let opened: Promise<Database> | null = null;

  async function open(): Promise<Database> {
    try {
      return onNetworkTime(await openDatabase({ ...settings, poolSize: POOL_SIZE }), time);
    } catch (error) {
      opened = null;
      throw error;
    }
  }

  async function run(id: number, name: string, input: unknown): Promise<void> {
    const task = tasks.find((one) => one.name === name);
    if (task === undefined) throw new Error(`the history thread has no task ${name}`);
    const pace: Pace = () =>
      new Promise((resolve) => {
        pacing.set(id, resolve);
        send({ type: 'pace', id });
      });
    const database = await (opened ??= open());
    send({ type: 'done', id, output: await task.run(database, input as never, pace) });
  }

  port.on('message', (message: ToThread) => {
    const { id } = message;
    time.set(message.time);
    if (message.type === 'run') {
      run(id, message.task, message.input).catch((error: unknown) => {
        send({ type: 'failed', id, error: describe(error) });
      });
    } else {
      pacing.get(id)?.(message.goesOn);
      pacing.delete(id);
    }
  });
}

function describe(error: unknown): SentError {
  const message = errorText(error);
  if (!(error instanceof Error)) return { message };
  return { message, stack: error.stack, code: 'code' in error ? error.code : undefined };
}
