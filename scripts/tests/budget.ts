// Part of `npm run check`: refuses a gate whose files take more CPU time than its budget.
import { runMain, StepFailed } from '../steps.mjs';
import { GATE, selectFiles } from './selection.ts';
import { ALLOWANCES, findTime, isMeasured, TIMES_FILE } from './times.ts';

/**
 * `.ci/run` must end in 45 minutes on two cores. They get through about 88 of these seconds a minute, because the shared
 * servers need the rest. So this is 34 minutes, which leaves 11 for installing, `npm run check` and the site.
 */
const BUDGET_SECONDS = 3_000;
const NAMED_FILES = 10;

const cost = (file: string): number => findTime(file).cpuSeconds;

await runMain(() => {
  const files = selectFiles(GATE).toSorted((a, b) => cost(b) - cost(a));
  const total = Math.ceil(files.reduce((sum, file) => sum + cost(file), 0));
  const { endToEnd, inPackage } = ALLOWANCES;
  const state =
    `The gate takes ${total} s of CPU time, and its budget is ${BUDGET_SECONDS} s.\n` +
    `Files that ${TIMES_FILE} lacks: ${files.filter((file) => !isMeasured(file)).length}. ` +
    `Each counts for ${endToEnd.cpuSeconds} s in test/, and ${inPackage.cpuSeconds} s in a package.\n`;
  if (total <= BUDGET_SECONDS) {
    process.stdout.write(state);
    return Promise.resolve(0);
  }
  const costliest = files
    .slice(0, NAMED_FILES)
    .map((file) => `${cost(file).toFixed(1).padStart(7)} s  ${file}\n`);
  throw new StepFailed(
    `${state}The costliest files:\n${costliest.join('')}` +
      'Make a test cheaper, or tag its file `soak`. Then measure it: npm run test:all -- --record FILE',
  );
});
