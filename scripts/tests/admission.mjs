// How many files of the gate run at once: one more than there are cores, and further ones while the machine idles.
//
// No fixed number suits both kinds of file. Few workers leave the cores idle while networks wait out a deadline.
// Many starve those networks, which then need more CPU time in all, because they go on checking while they wait.
import { availableParallelism, cpus } from 'node:os';
import { clearInterval, setInterval } from 'node:timers';

const FEWEST_FILES = availableParallelism() + 1;
/** Bounded, because files that wait together may all start to compute. */
const MOST_FILES = 2 * FEWEST_FILES;
/** Long enough for the newest file to show its load. */
const SAMPLE_MS = 2_000;
/** About what a network takes while it waits. */
const SPARE_CORES = 0.3;

/** A queue of files that have a worker and wait for their start. */
export class Admission {
  #running = 0;
  #waiting = [];
  #fewest;

  /** @param {number} fewest so many run however busy the machine is */
  constructor(fewest) {
    this.#fewest = fewest;
  }

  /** Calls `start` in its turn. Returns a function to call when the file ends or is abandoned. */
  enter(start) {
    let hasLeft = false;
    const entry = { start };
    this.#waiting.push(entry);
    this.#fill();
    return () => {
      if (hasLeft) return;
      hasLeft = true;
      if (this.#waiting.includes(entry)) this.#waiting.splice(this.#waiting.indexOf(entry), 1);
      else this.#running -= 1;
      this.#fill();
    };
  }

  /** Starts the next file, if one waits. */
  admitOne() {
    const next = this.#waiting.shift();
    if (next === undefined) return;
    this.#running += 1;
    next.start();
  }

  #fill() {
    while (this.#running < this.#fewest && this.#waiting.length > 0) this.admitOne();
  }
}

const readIdleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0);

/** Calls `onIdle` after each sample in which the machine had room. Returns a function that stops it. */
function watchIdleTime(onIdle) {
  let last = { idleMs: readIdleMs(), atMs: performance.now() };
  const timer = setInterval(() => {
    const now = { idleMs: readIdleMs(), atMs: performance.now() };
    if (now.idleMs - last.idleMs > SPARE_CORES * (now.atMs - last.atMs)) onIdle();
    last = now;
  }, SAMPLE_MS);
  return () => clearInterval(timer);
}

/** Calls `run` with options for vitest, whose workers then hold each file until it is admitted. */
export async function withAdmission(run) {
  // Imported lazily, because `npm ci` may only just have installed it.
  const { ForksPoolWorker } = await import('vitest/node');
  const admission = new Admission(FEWEST_FILES);
  class AdmittedWorker extends ForksPoolWorker {
    name = 'admitted';
    #leave = () => undefined;

    async start() {
      await super.start();
      this.on('message', (message) => message?.type === 'testfileFinished' && this.#leave());
      this.on('exit', () => this.#leave());
    }

    send(message) {
      if (message?.type === 'run') this.#leave = admission.enter(() => super.send(message));
      else super.send(message);
    }
  }
  const pool = { name: 'admitted', createPoolWorker: (options) => new AdmittedWorker(options) };
  const stopWatching = watchIdleTime(() => admission.admitOne());
  return run({ pool, maxWorkers: MOST_FILES }).finally(stopWatching);
}
