/**
 * Runs tasks in a second thread, so that they do not compete with the decision loop. That costs a second heap and two
 * connections, so a small network never starts it.
 *
 *     absent  -- a task, while this coordinator has many monitors --> running
 *     running -- it has fewer than half as many, and no task -------> absent
 *     running -- the thread fails ----------------------------------> absent; its tasks fail, and their jobs retry
 */
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { DatabaseTime } from '../store/network-time.ts';
import type { FromThread, Order, ThreadSettings, ToThread } from './messages.ts';
import type { Pace, Task, TaskThread } from './task.ts';

const SCRIPT = import.meta.resolve('../../history-thread.ts');
const MANY_MONITORS = 5_000;
/** A step's rounds outlive any young generation, so a larger one saves no CPU time. */
const HEAP = { maxYoungGenerationSizeMb: 12 };

export interface HistoryThreadDeps {
  readonly settings: ThreadSettings;
  readonly time: DatabaseTime;
  /** Of this coordinator's shards. */
  readonly countMonitors: () => number;
  readonly cores?: number;
  readonly script?: URL;
}

interface Run {
  readonly pace: Pace;
  readonly resolve: (output: unknown) => void;
  readonly reject: (error: unknown) => void;
}

export class HistoryThread implements TaskThread {
  readonly #deps: HistoryThreadDeps;
  readonly #runs = new Map<number, Run>();
  #worker: Worker | null = null;
  #lastId = 0;

  constructor(deps: HistoryThreadDeps) {
    this.#deps = deps;
  }

  get isRunning(): boolean {
    return this.#worker !== null;
  }

  get isWanted(): boolean {
    const { countMonitors, cores } = this.#deps;
    // A running thread takes the task, and ends after it if it should.
    return (
      this.isRunning || (countMonitors() >= MANY_MONITORS && (cores ?? availableParallelism()) > 1)
    );
  }

  async run<Input, Output>(task: Task<Input, Output>, input: Input, pace: Pace): Promise<Output> {
    const id = (this.#lastId += 1);
    try {
      return (await new Promise<unknown>((resolve, reject) => {
        this.#runs.set(id, { pace, resolve, reject });
        this.#worker ??= this.#start();
        this.#send(id, { type: 'run', task: task.name, input });
      })) as Output;
    } finally {
      this.#runs.delete(id);
      if (this.#runs.size === 0 && this.#deps.countMonitors() < MANY_MONITORS / 2) {
        await this.stop();
      }
    }
  }

  /** A task that still runs fails, and PostgreSQL rolls its step back. */
  async stop(): Promise<void> {
    const worker = this.#worker;
    this.#lose(worker, new Error('the history thread was stopped'));
    await worker?.terminate();
  }

  #start(): Worker {
    const { settings, script = new URL(SCRIPT) } = this.#deps;
    const worker: Worker = new Worker(script, {
      workerData: settings,
      execArgv: [],
      resourceLimits: HEAP,
    })
      .on('message', (message: FromThread) => this.#receive(message))
      .on('error', (error) => this.#lose(worker, error))
      .on('exit', (code) => {
        this.#lose(worker, new Error(`the history thread ended with code ${code}`));
      });
    return worker;
  }

  #lose(worker: Worker | null, error: unknown): void {
    if (worker !== this.#worker) return;
    this.#worker = null;
    for (const { reject } of this.#runs.values()) reject(error);
    this.#runs.clear();
  }

  #receive(message: FromThread): void {
    const { id } = message;
    const run = this.#runs.get(id);
    if (run === undefined) return;
    if (message.type === 'done') run.resolve(message.output);
    else if (message.type === 'failed') run.reject(Object.assign(new Error(), message.error));
    else {
      const answer = (goesOn: boolean): void => this.#send(id, { type: 'paced', goesOn });
      run.pace().then(answer, () => answer(false));
    }
  }

  #send(id: number, order: Order): void {
    const { clock, settled, isDatabaseOff } = this.#deps.time;
    const time = { nowMs: clock(), settledMs: settled(), isDatabaseOff };
    this.#worker?.postMessage({ ...order, id, time } satisfies ToThread);
  }
}
