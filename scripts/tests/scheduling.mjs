// When each file of the gate starts. Nothing here decides whether it runs.
import { availableParallelism } from 'node:os';
import { readSource, startsServer } from './files.mjs';
import { hasScenario } from './selection.mjs';

/** Tests wait more than they compute. But each has several processes, and more workers starve rounds that have a second. */
export const WORKERS = availableParallelism() + 2;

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
