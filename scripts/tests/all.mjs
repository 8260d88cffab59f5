// `npm run test:all`, the gate: every test once, at its smallest size and with fixed seeds.
//   -- FILES...           only the files that have one of these in their path
//   -- --shard=1/4        a quarter of the files; other options go to vitest too
//   -- --after-npm-test   leaves out the files that `npm test` runs whole
import { bootstrap } from '../start/bootstrap.mjs';
import { installJudges } from '../judges/main.mjs';
import { withAdmission } from './admission.mjs';
import { conclude, runVitest } from './run-vitest.mjs';
import { runMain } from '../steps.mjs';
import { Progress } from './progress.mjs';
import { sortLongestFirst } from './scheduling.mjs';
import { AFTER_MAIN, EVERYTHING, selectFiles } from './selection.mjs';

const AFTER_NPM_TEST = '--after-npm-test';

await runMain(async () => {
  const given = process.argv.slice(2);
  const selection = given.includes(AFTER_NPM_TEST) ? AFTER_MAIN : EVERYTHING;
  const options = given.filter((one) => one.startsWith('-') && one !== AFTER_NPM_TEST);
  const paths = given.filter((one) => !one.startsWith('-'));
  const files = sortLongestFirst(selectFiles(selection, paths));
  // The soak's settings, left over in a shell, would change the cases.
  for (const name of ['TM_LONG', 'TM_SEED', 'TM_JITTER']) delete process.env[name];
  await Promise.all([bootstrap(), installJudges()]);
  const tests = await withAdmission((workers) =>
    runVitest([...options, ...files], {
      isOrdered: true,
      defaults: { reporter: 'minimal', ...workers },
      observers: [new Progress()],
    }),
  );
  return conclude(tests, { remark: `It took ${(process.uptime() / 60).toFixed(1)} minutes.` });
});
