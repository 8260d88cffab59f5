// `npm test`: installs and builds if needed, runs `MAIN` of selection.mjs, and prints the totals.
//   -- FILES...   only those, with their scenarios; options go to vitest
import { bootstrap } from '../start/bootstrap.mjs';
import { BROWSER, installDebianPackages } from '../judges/debian-packages.mjs';
import { conclude, runVitest } from './run-vitest.mjs';
import { runMain } from '../steps.mjs';
import { describeLeftOut, MAIN, selectTests } from './selection.mjs';

await runMain(async () => {
  await Promise.all([bootstrap(), installDebianPackages(BROWSER)]);
  const given = process.argv.slice(2);
  const isAll = given.every((argument) => argument.startsWith('-'));
  if (!isAll) return conclude(await runVitest(given));
  const selection = MAIN;
  const tests = await runVitest([...given, ...selectTests(selection)], { selection });
  return conclude(tests, { remark: describeLeftOut() });
});
