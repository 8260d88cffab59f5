// `npm run test:scenarios`: the tests that `npm test` leaves out, in their short form.
//   -- --again-alone   runs each file that failed once more, alone, and names it as flaky if it then passes
//   -- FILES...        only the scenarios in those; other options go to vitest
import { bootstrap } from './bootstrap.mjs';
import { installJudges } from './judges.mjs';
import { conclude, runVitest } from './run-vitest.mjs';
import { runMain } from './steps.mjs';
import { SCENARIOS, selectTests } from './test-selection.mjs';

const AGAIN_ALONE = '--again-alone';
/** More failures than this have a common cause, and repeating them would only take the hour. */
const MOST_REPEATED = 10;

await runMain(async () => {
  await Promise.all([bootstrap(), installJudges()]);
  const given = process.argv.slice(2);
  const options = given.filter((one) => one.startsWith('-') && one !== AGAIN_ALONE);
  const run = async (parts) =>
    runVitest([...options, ...(await selectTests(SCENARIOS, parts))], [], SCENARIOS);

  const tests = await run(given.filter((one) => !one.startsWith('-')));
  const { failedFiles } = tests;
  if (!given.includes(AGAIN_ALONE) || failedFiles.length > MOST_REPEATED) return conclude(tests);
  for (const file of failedFiles) {
    process.stdout.write(`\n${file} failed, and runs once more alone.\n`);
    tests.add(await run([file]));
  }
  return conclude(tests);
});
