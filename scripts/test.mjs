// `npm test`: installs and builds if needed, runs all tests but the scenarios, and prints the totals.
//   -- FILES...   only those, with their scenarios; options go to vitest
import { bootstrap } from './bootstrap.mjs';
import { BROWSER, installDebianPackages } from './debian-packages.mjs';
import { conclude, runVitest } from './run-vitest.mjs';
import { runMain } from './steps.mjs';
import { EVERYDAY, selectTests } from './test-selection.mjs';

// The compiler and esbuild are Go programs: fewer collections trade memory for CPU time.
process.env.GOGC ??= '300';

await runMain(async () => {
  await Promise.all([bootstrap(), installDebianPackages(BROWSER)]);
  const given = process.argv.slice(2);
  const isAll = given.every((argument) => argument.startsWith('-'));
  const tests = isAll
    ? await runVitest([...given, ...(await selectTests(EVERYDAY))], [], EVERYDAY)
    : await runVitest(given);
  return conclude(tests);
});
