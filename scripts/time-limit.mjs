// Ends a run of vitest in time. The files start in a given order, and those whose turn comes too late are left out.
// Cancelling the run would leave files half run, and several shorter runs would each end on an idle machine.
import { relative } from 'node:path';
import { ROOT, StepFailed } from './steps.mjs';

const MINUTES = '--minutes=';
/** Vitest bundles its configuration, which so gets a second copy of this module. */
const CURRENT = Symbol.for('trustmonitor.timeLimit');

const nameOf = (path) => relative(ROOT, path).replaceAll('\\', '/');

/** Takes `--minutes=N` out of a command's arguments. */
export function takeMinutes(args) {
  const given = args.find((one) => one.startsWith(MINUTES))?.slice(MINUTES.length);
  if (given !== undefined && !/^\d+(?:\.\d+)?$/.test(given))
    throw new StepFailed(`"${given}" is no number of minutes. Write, for example, ${MINUTES}8.`);
  return {
    minutes: given === undefined ? undefined : Number(given),
    others: args.filter((one) => !one.startsWith(MINUTES)),
  };
}

export class TimeLimit {
  /** @type {Set<string>} */
  leftOut = new Set();
  #order;
  #required;
  #endsAt;

  /**
   * @param {number} minutes after which no file starts, counted from the start of this process
   * @param {readonly string[]} files the most important first
   * @param {readonly string[]} [required] files that start before those, and whatever the time is
   */
  constructor(minutes, files, required = []) {
    this.#endsAt = minutes * 60;
    this.#order = [...required, ...files];
    this.#required = new Set(required);
  }

  /**
   * Applies the limit to the run that `start` makes with the settings that it is given.
   * @template T
   * @param {(settings: object) => Promise<T>} start
   */
  async apply(start) {
    const { BaseSequencer } = await import('vitest/node');
    const rankOf = ({ moduleId }) => this.#order.indexOf(nameOf(moduleId));
    class InOrder extends BaseSequencer {
      sort(files) {
        return Promise.resolve(files.toSorted((a, b) => rankOf(a) - rankOf(b)));
      }
    }
    globalThis[CURRENT] = this;
    try {
      return await start({ sequence: { sequencer: InOrder } });
    } finally {
      delete globalThis[CURRENT];
    }
  }

  /** Called when a file's turn has come. */
  leavesOut(file) {
    const isOptional = this.#order.includes(file) && !this.#required.has(file);
    if (isOptional && process.uptime() > this.#endsAt) this.leftOut.add(file);
    return this.leftOut.has(file);
  }
}

/** A plugin for Vite, which loads a test file when a worker takes it up. */
export const leaveOutLateFiles = {
  name: 'leave-out-late-files',
  enforce: 'pre',
  load: (path) =>
    globalThis[CURRENT]?.leavesOut(nameOf(path))
      ? `import { test } from 'vitest'; test.skip('left out, to end in time');`
      : null,
};
