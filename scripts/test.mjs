// `npm test`: installs and builds if needed, runs every gate and test, and prints the totals.
import { bootstrap } from './bootstrap.mjs';
import { installCondaPackages } from './conda-packages.mjs';
import { installDebianPackages } from './debian-packages.mjs';
import { GATES, runGates, runBesideTests } from './gates.mjs';
import { leftOut } from './long-tests.mjs';
import { conclude, runVitest } from './run-vitest.mjs';
import { runMain } from './steps.mjs';

// The compiler, the linter and esbuild are Go programs: fewer collections trade memory for CPU time.
process.env.GOGC ??= '300';

await runMain(async () => {
  await Promise.all([bootstrap(), installDebianPackages().then(installCondaPackages)]);
  const given = process.argv.slice(2);
  // Files that are named run even if they are not in the sample.
  if (given.length === 0) process.env.TM_TEST_LEFT_OUT = (await leftOut()).join(',');
  // End-to-end tests come first and fill the machine. Unit tests often wait, which leaves room for the gates.
  let gates;
  const startGates = () => (gates ??= runGates(GATES, runBesideTests));
  const trigger = {
    onTestModuleStart({ project }) {
      if (project.name === 'unit') startGates();
    },
  };
  const tests = await runVitest(given, [trigger]);
  return conclude(tests, await startGates());
});
