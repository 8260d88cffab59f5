// How many files of the gate run at once: as few as keep the cores busy.
//
// No fixed number suits both kinds of file. Few leave the cores idle while networks wait out a deadline.
// Many starve those networks, which then need more CPU time in all, because they go on checking while they wait.
import { availableParallelism, cpus } from 'node:os';
import type { PoolOptions, PoolRunnerInitializer, WorkerRequest } from 'vitest/node';

const FEWEST_FILES = availableParallelism();
/** Bounded, because files that wait together may all start to compute. */
const MOST_FILES = FEWEST_FILES + 5;
/** Long enough for the newest file to show its load. */
const SAMPLE_MS = 2_000;
/** There is room for another file above the first number of idle cores, and one too many runs below the second. */
const [ROOMY_CORES, CROWDED_CORES] = [0.3, 0.05];

/** A queue of files that have a worker and wait for their start. */
export class Admission {
  readonly #running = new Set<() => void>();
  readonly #waiting = new Set<() => void>();
  readonly #fewest: number;
  #limit: number;

  /** @param fewest so many run however busy the machine is */
  constructor(fewest: number) {
    this.#fewest = fewest;
    this.#limit = fewest;
  }

  /** Calls `start` in its turn. Returns a function to call when the file ends or is abandoned. */
  enter(start: () => void): () => void {
    this.#waiting.add(start);
    this.#fill();
    return () => {
      this.#waiting.delete(start);
      this.#running.delete(start);
      this.#fill();
    };
  }

  /** Takes the latest sample. A lower limit stops no file: the next one that ends is not replaced. */
  adapt(idleCores: number): void {
    const step = Number(idleCores > ROOMY_CORES) - Number(idleCores < CROWDED_CORES);
    this.#limit = Math.max(this.#fewest, this.#running.size + step);
    this.#fill();
  }

  #fill(): void {
    for (const start of this.#waiting) {
      if (this.#running.size >= this.#limit) return;
      this.#waiting.delete(start);
      this.#running.add(start);
      start();
    }
  }
}

const readIdleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0);

/** Reports how many cores have idled in each sample. Returns a function that stops it. */
function watchIdleCores(report: (idleCores: number) => void): () => void {
  let last = { idleMs: readIdleMs(), atMs: performance.now() };
  const timer = setInterval(() => {
    const now = { idleMs: readIdleMs(), atMs: performance.now() };
    report((now.idleMs - last.idleMs) / (now.atMs - last.atMs));
    last = now;
  }, SAMPLE_MS);
  return () => clearInterval(timer);
}

/** Calls `run` with options for vitest, whose workers then hold each file until it is admitted. */
export async function withAdmission<T>(
  run: (options: { pool: PoolRunnerInitializer; maxWorkers: number }) => Promise<T>,
): Promise<T> {
  // Imported lazily, because `npm ci` may only just have installed it.
  const { ForksPoolWorker } = await import('vitest/node');
  const admission = new Admission(FEWEST_FILES);
  class AdmittedWorker extends ForksPoolWorker {
    override readonly name = 'admitted';
    #leave = (): void => undefined;

    override async start(): Promise<void> {
      await super.start();
      this.on('message', (message?: { type?: string }) => {
        if (message?.type === 'testfileFinished') this.#leave();
      });
      this.on('exit', () => this.#leave());
    }

    override send(message: WorkerRequest): void {
      if (message.type === 'run') this.#leave = admission.enter(() => super.send(message));
      else super.send(message);
    }
  }
  const pool = {
    name: 'admitted',
    createPoolWorker: (options: PoolOptions) => new AdmittedWorker(options),
  };
  const stopWatching = watchIdleCores((cores) => admission.adapt(cores));
  return run({ pool, maxWorkers: MOST_FILES }).finally(stopWatching);
}
