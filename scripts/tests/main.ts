// `npm test`: installs and builds if needed, runs `MAIN` of selection.ts, and prints the totals.
//   -- FILES...   only those, with their scenarios; options go to vitest
//   -- --record   writes the times of the files that pass whole to times.tsv
import { bootstrap } from '../start/bootstrap.mjs';
import { BROWSER, installDebianPackages } from '../judges/debian-packages.mjs';
import { runMain } from '../steps.mjs';
import { conclude, runVitest } from './run-vitest.ts';
import { longestFirst } from './scheduling.ts';
import { describeLeftOut, GATE, isWholeInMain, MAIN, selectFiles } from './selection.ts';
import { recordTimes } from './times.ts';

const RECORD = '--record';

await runMain(async () => {
  await Promise.all([bootstrap(), installDebianPackages(BROWSER)]);
  const given = process.argv.slice(2).filter((argument) => argument !== RECORD);
  const isAll = given.every((argument) => argument.startsWith('-'));
  const tests = isAll
    ? await runVitest([...given, `--tags-filter=${MAIN.filter}`, ...selectFiles(MAIN)], {
        selection: MAIN,
        order: longestFirst,
      })
    : await runVitest(given);
  if (process.argv.includes(RECORD))
    recordTimes(selectFiles(GATE), new Map(tests.times.filter(([file]) => isWholeInMain(file))));
  return conclude(tests, { remark: isAll ? describeLeftOut() : '' });
});
