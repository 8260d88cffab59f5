// Which tests a command takes, by their folder or by a tag. A whole file has a tag by a comment such as
// `@module-tag scenario`, and a single test by `{ tags: 'scenario' }`.
import { StepFailed } from '../steps.mjs';
import { listTestFiles, readSource, startsServer } from './files.ts';

export const hasTag = (file: string, tag: string): boolean =>
  new RegExp(`^// @module-tag ${tag}$`, 'm').test(readSource(file));
const isUnit = (file: string) => file.startsWith('packages/') && !startsServer(file);
const isMain = (file: string) =>
  isUnit(file) || file.startsWith('test/sim/') || hasTag(file, 'main');

export interface Selection {
  /** For vitest's `--tags-filter`. */
  readonly filter: string;
  /** Judged from its text, because importing a file may start a network. */
  readonly hasFile: (file: string) => boolean;
  readonly hasTest: (tags: readonly string[]) => boolean;
}

export const EVERYTHING: Selection = {
  filter: 'scenario || !scenario',
  hasFile: () => true,
  hasTest: () => true,
};

export const GATE: Selection = { ...EVERYTHING, hasFile: (file) => !hasTag(file, 'soak') };

export const NO_SCENARIOS: Selection = {
  filter: '!scenario',
  hasFile: (file) => !hasTag(file, 'scenario'),
  hasTest: (tags) => !tags.includes('scenario'),
};

/** What `npm test` runs of the gate. */
export const MAIN: Selection = {
  ...NO_SCENARIOS,
  hasFile: (file) => GATE.hasFile(file) && NO_SCENARIOS.hasFile(file) && isMain(file),
};

/** Whether `npm test` leaves out no test of this file. */
export const isWholeInMain = (file: string): boolean =>
  MAIN.hasFile(file) && !readSource(file).includes("'scenario'");

/** What `npm test` says of the other tests. */
export function describeLeftOut(): string {
  const others = listTestFiles().filter((file) => !isWholeInMain(file));
  const inGate = others.filter(GATE.hasFile).length;
  return (
    `Left out, wholly or in part: ${inGate} files that \`npm run test:all\` runs, ` +
    `and ${others.length - inGate} that only \`npm run soak\` runs.`
  );
}

/** @param paths if any, only files whose path has one of them */
export function selectFiles({ hasFile }: Selection, paths: readonly string[] = []): string[] {
  const all = listTestFiles().filter(hasFile);
  const unknown = paths.filter((path) => !all.some((file) => file.includes(path)));
  if (unknown.length > 0) throw refuseNames(unknown);
  return all.filter((file) => paths.length === 0 || paths.some((path) => file.includes(path)));
}

export const refuseNames = (names: readonly string[]): Error =>
  new StepFailed(`No test file matches ${names.join(', ')}. Write a file's path, or a part of it.`);
