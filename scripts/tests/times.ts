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

const ROW = /^(\d+(?:\.\d+)?)\t(\d+(?:\.\d+)?)\t(\S+)$/;

function readRow(line: string, index: number): [string, Time][] {
  if (line === '' || line.startsWith('#')) return [];
  const [, cpu, wall, file] = ROW.exec(line) ?? [];
  if (file === undefined)
    throw new Error(
      `${TIMES_FILE}:${index + 1}: write two numbers such as 1.5, and a path, with tabs between them`,
    );
  return [[file, { cpuSeconds: Number(cpu), wallSeconds: Number(wall) }]];
}

const measured = new Map(readSource(TIMES_FILE).split(/\r?\n/).flatMap(readRow));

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
