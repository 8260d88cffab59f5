// What each file of the gate costs, as times.tsv keeps it.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../steps.mjs';
import { readSource } from './files.ts';

export const TIMES_FILE = 'scripts/tests/times.tsv';
const HEADER = '# CPU seconds, elapsed seconds, file. `.ci/run --record` writes this.\n';

export interface Time {
  /** Of the file and the processes that it starts. The shared servers are not counted. */
  readonly cpuSeconds: number;
  readonly wallSeconds: number;
}

/** What a file counts for until it is measured: a little more than the average of its kind. */
export const ALLOWANCES = {
  endToEnd: { cpuSeconds: 20, wallSeconds: 60 },
  inPackage: { cpuSeconds: 2, wallSeconds: 5 },
} satisfies Record<string, Time>;

const measured = new Map<string, Time>(
  readSource(TIMES_FILE)
    .matchAll(/^([\d.]+)\t([\d.]+)\t(\S+)/gm)
    .map(([, cpu, wall, file]) => [
      String(file),
      { cpuSeconds: Number(cpu), wallSeconds: Number(wall) },
    ]),
);

export const isMeasured = (file: string): boolean => measured.has(file);

export const findTime = (file: string): Time =>
  measured.get(file) ?? (file.startsWith('test/') ? ALLOWANCES.endToEnd : ALLOWANCES.inPackage);

/** Writes a row for each of `files` that has a time: that of this run, or else the one that it had. */
export function recordTimes(files: readonly string[], ofRun: ReadonlyMap<string, Time>): void {
  const rows = files.flatMap((file) => {
    const time = ofRun.get(file) ?? measured.get(file);
    return time ? `${time.cpuSeconds.toFixed(1)}\t${time.wallSeconds.toFixed(1)}\t${file}\n` : [];
  });
  writeFileSync(join(ROOT, TIMES_FILE), HEADER + rows.join(''));
}
