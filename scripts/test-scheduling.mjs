// When each file of the gate starts. Nothing here decides whether it runs.
import { availableParallelism, cpus } from 'node:os';
import { clearInterval, setInterval } from 'node:timers';
import { readSource, startsServer } from './test-files.mjs';
import { hasScenario } from './test-selection.mjs';

/** Tests wait more than they compute. But each has several processes, and more workers starve rounds that have a second. */
export const WORKERS = availableParallelism() + 2;
const SPARE_WORKERS = 4;
/** Long enough for a file that has just begun to start its servers. */
const SAMPLE_MS = 3_000;
const IDLE_SHARE = 0.15;

const isEndToEnd = (file) => /^test\/(?!sim\/)/.test(file);

/** Each of vitest's projects stays together, because a worker that changes its project must load all modules again. */
const SLOWEST_FIRST = [
  (file) => /^test\/(?:faults|released)\//.test(file) && hasScenario(file),
  (file) => isEndToEnd(file) && hasScenario(file),
  isEndToEnd,
  (file) => startsServer(file) && hasScenario(file),
  startsServer,
  (file) => file.startsWith('test/sim/'),
  hasScenario,
  () => true,
];

/** The run then ends with short files, and not with one slow story on an idle machine. */
export function sortLongestFirst(files) {
  const ranks = new Map(files.map((file) => [file, SLOWEST_FIRST.findIndex((is) => is(file))]));
  const size = (file) => readSource(file).length;
  return files.toSorted((a, b) => ranks.get(a) - ranks.get(b) || size(b) - size(a));
}

/** Settings for `runVitest` by which further files start while those that run leave the cores idle. */
export function shareCores() {
  // In a container, the idle time may be that of cores which it cannot use.
  if (cpus().length !== availableParallelism()) return { defaults: {}, observers: [] };
  return { defaults: { maxWorkers: WORKERS + SPARE_WORKERS }, observers: [new Admission()] };
}

/** A vitest reporter. A worker waits for `onTestModuleQueued` before it loads a file. */
class Admission {
  #running = 0;
  /** @type {(() => void)[]} */
  #waiting = [];
  #sampler;

  onTestRunStart() {
    let before = readCpuTimes();
    this.#sampler = setInterval(() => {
      const now = readCpuTimes();
      if (now.idle - before.idle > IDLE_SHARE * (now.all - before.all)) this.#admitNext();
      before = now;
    }, SAMPLE_MS);
  }

  onTestModuleQueued() {
    const admitted = new Promise((resolve) => this.#waiting.push(resolve));
    if (this.#running < WORKERS) this.#admitNext();
    return admitted;
  }

  onTestModuleEnd() {
    this.#running -= 1;
    if (this.#running < WORKERS) this.#admitNext();
  }

  onTestRunEnd() {
    clearInterval(this.#sampler);
  }

  #admitNext() {
    if (this.#waiting.length === 0) return;
    this.#running += 1;
    this.#waiting.shift()();
  }
}

function readCpuTimes() {
  const sum = (read) => cpus().reduce((total, { times }) => total + read(times), 0);
  return {
    idle: sum(({ idle }) => idle),
    all: sum(({ idle, user, nice, sys, irq }) => idle + user + nice + sys + irq),
  };
}
