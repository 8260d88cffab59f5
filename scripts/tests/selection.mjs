// Which tests a command takes, by their folder or by a tag. A whole file has a tag by a comment such as
// `@module-tag scenario`, and a single test by `{ tags: 'scenario' }`.
import { StepFailed } from '../steps.mjs';
import { listTestFiles, readSource, startsServer } from './files.mjs';

const SCENARIO_TEST = /\btags: [^}]*'scenario'/g;
/** A table of cases counts once. */
const TEST = /^\s*(?:test|it)(?:\.\w+)*[(<]/gm;

export const hasTag = (file, tag) =>
  new RegExp(`^// @module-tag ${tag}$`, 'm').test(readSource(file));
export const hasScenario = (file) =>
  hasTag(file, 'scenario') || readSource(file).includes("'scenario'");
const count = (file, pattern) => readSource(file).match(pattern)?.length ?? 0;
const isUnit = (file) => file.startsWith('packages/') && !startsServer(file);
const isMain = (file) => isUnit(file) || file.startsWith('test/sim/') || hasTag(file, 'main');

/**
 * @typedef {object} Selection
 * @property {string} filter for vitest's `--tags-filter`
 * @property {(file: string) => boolean} hasFile from its text, because importing a file may start a network
 * @property {(tags: readonly string[]) => boolean} hasTest
 */

/** @type {Selection} */
export const EVERYTHING = {
  filter: 'scenario || !scenario',
  hasFile: () => true,
  hasTest: () => true,
};

/** @type {Selection} */
export const NO_SCENARIOS = {
  filter: '!scenario',
  hasFile: (file) => !hasTag(file, 'scenario'),
  hasTest: (tags) => !tags.includes('scenario'),
};

/** @type {Selection} What `npm test` runs. */
export const MAIN = {
  ...NO_SCENARIOS,
  hasFile: (file) => NO_SCENARIOS.hasFile(file) && isMain(file),
};

/** @type {Selection} The files with a test that `npm test` leaves out. */
export const AFTER_MAIN = {
  ...EVERYTHING,
  hasFile: (file) => !MAIN.hasFile(file) || hasScenario(file),
};

/** What `npm test` says of the other tests. */
export function describeLeftOut() {
  const counts = listTestFiles()
    .map((file) => count(file, MAIN.hasFile(file) ? SCENARIO_TEST : TEST))
    .filter((tests) => tests > 0);
  const total = counts.reduce((sum, tests) => sum + tests, 0);
  return `Left out: ${total} tests and tables of tests, in ${counts.length} files. \`npm run test:all\` runs them.`;
}

/**
 * @param {Selection} selection
 * @param {readonly string[]} [paths] if any, only files whose path has one of them
 */
export function selectFiles({ hasFile }, paths = []) {
  const all = listTestFiles().filter(hasFile);
  const unknown = paths.filter((path) => !all.some((file) => file.includes(path)));
  if (unknown.length > 0) throw refuseNames(unknown);
  return all.filter((file) => paths.length === 0 || paths.some((path) => file.includes(path)));
}

export const refuseNames = (names) =>
  new StepFailed(`No test file matches ${names.join(', ')}. Write a file's path, or a part of it.`);

/** Vitest's arguments for `selectFiles`. */
export const selectTests = (selection, paths = []) => [
  `--tags-filter=${selection.filter}`,
  ...selectFiles(selection, paths),
];
