// `npm test`: installs and builds if needed, runs all tests but the scenarios, and prints the totals.
// A file that fails runs again alone, and is named as flaky if it then passes. In CI it fails the run all the same.
//   -- FILES...   only those, with their scenarios; options go to vitest
import { bootstrap } from './bootstrap.mjs';
import { BROWSER, installDebianPackages } from './debian-packages.mjs';
import { conclude, runVitest } from './run-vitest.mjs';
import { runMain } from './steps.mjs';
import { EVERYDAY, selectTests } from './test-selection.mjs';

await runMain(async () => {
  await Promise.all([bootstrap(), installDebianPackages(BROWSER)]);
  const given = process.argv.slice(2);
  const isAll = given.every((argument) => argument.startsWith('-'));
  const isCi = !['', '0', 'false'].includes(process.env.CI ?? '');
  const onFailure = isCi ? 'name' : 'forgive';
  const tests = isAll
    ? await runVitest([...given, ...selectTests(EVERYDAY)], { selection: EVERYDAY, onFailure })
    : await runVitest(given, { onFailure });
  return conclude(tests);
});
