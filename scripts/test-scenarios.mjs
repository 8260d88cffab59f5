// `npm run test:scenarios`: the tests that `npm test` leaves out, in their short form.
//   -- --again-alone   runs each file that failed again, alone, and names it as flaky if it then passes
//   -- --minutes=N     starts no file after this time, apart from those in REQUIRED
//   -- FILES...        only the scenarios in those; other options go to vitest
import { createHash } from 'node:crypto';
import { bootstrap } from './bootstrap.mjs';
import { git, listChangedLately } from './changed-files.mjs';
import { installJudges } from './judges.mjs';
import { conclude, runVitest } from './run-vitest.mjs';
import { runMain } from './steps.mjs';
import { SCENARIOS, selectTests } from './test-selection.mjs';
import { takeMinutes, TimeLimit } from './time-limit.mjs';

const AGAIN_ALONE = '--again-alone';
/** The promises to users of earlier releases, the simulator's safeguards, and the loss of a coordinator. */
const REQUIRED = ['test/released/', 'test/sim/', 'test/faults/coordinator'];

await runMain(async () => {
  const { minutes, others: given } = takeMinutes(process.argv.slice(2));
  await Promise.all([bootstrap(), installJudges()]);
  const options = given.filter((one) => one.startsWith('-') && one !== AGAIN_ALONE);
  const parts = given.filter((one) => !one.startsWith('-'));
  const [filter, ...files] = selectTests(SCENARIOS, parts);
  const tests = await runVitest([...options, filter, ...files], {
    selection: SCENARIOS,
    onFailure: given.includes(AGAIN_ALONE) ? 'forgive' : undefined,
    limit: minutes === undefined ? undefined : limitTo(minutes, files),
  });
  return conclude(tests);
});

/** Files that changed lately come first. Each commit gives the others another order, so that none is always left out. */
function limitTo(minutes, files) {
  const commit = git('rev-parse', 'HEAD');
  const lotOf = (file) => createHash('sha256').update(`${commit}${file}`).digest().readUInt32BE();
  return new TimeLimit(
    minutes,
    [
      ...listChangedLately().filter((file) => files.includes(file)),
      ...files.toSorted((a, b) => lotOf(a) - lotOf(b)),
    ],
    files.filter((file) => REQUIRED.some((start) => file.startsWith(start))),
  );
}
