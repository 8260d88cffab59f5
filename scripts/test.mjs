// `npm test`: installs and builds if needed, runs every gate and all tests but the scenarios, and prints the totals.
//   -- FILES...   only those, with their scenarios; options go to vitest
import { bootstrap } from './bootstrap.mjs';
import { BROWSER, installDebianPackages } from './debian-packages.mjs';
import { GATES, runGates, runBesideTests } from './gates.mjs';
import { conclude, runVitest } from './run-vitest.mjs';
import { runMain } from './steps.mjs';
import { EVERYDAY, selectTests } from './test-selection.mjs';

// The compiler, the linter and esbuild are Go programs: fewer collections trade memory for CPU time.
process.env.GOGC ??= '300';

await runMain(async () => {
  await Promise.all([bootstrap(), installDebianPackages(BROWSER)]);
  const given = process.argv.slice(2);
  const isAll = given.every((argument) => argument.startsWith('-'));
  // End-to-end tests come first and fill the machine. Unit tests often wait, which leaves room for the gates.
  let gates;
  const startGates = () => (gates ??= runGates(GATES, runBesideTests));
  const trigger = {
    onTestModuleStart({ project }) {
      if (project.name === 'unit') startGates();
    },
  };
  const tests = isAll
    ? await runVitest([...given, ...(await selectTests(EVERYDAY))], [trigger], EVERYDAY)
    : await runVitest(given, [trigger]);
  return conclude(tests, await startGates());
});
