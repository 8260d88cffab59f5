// `npm run test:all`, the gate: every test once, at its smallest size and with fixed seeds.
//   -- FILES...           only the files that have one of these in their path
//   -- --shard=1/4        a quarter of the files
//   -- --after-npm-test   leaves out the files that `npm test` runs whole
import { bootstrap } from '../start/bootstrap.mjs';
import { installJudges } from '../judges/main.mjs';
import { withAdmission } from './admission.mjs';
import { conclude, runVitest } from './run-vitest.mjs';
import { runMain } from '../steps.mjs';
import { readOptions, SHARD, takeShard } from './options.mjs';
import { Progress } from './progress.mjs';
import { sortLongestFirst } from './scheduling.mjs';
import { AFTER_MAIN, EVERYTHING, selectFiles } from './selection.mjs';

const AFTER_NPM_TEST = 'after-npm-test';

await runMain(async () => {
  const { values, paths } = readOptions(
    process.argv.slice(2),
    { shard: SHARD, [AFTER_NPM_TEST]: /^$/ },
    (option) =>
      `The gate does not take "${option}". Write parts of paths, or --shard=1/4. For vitest's options, use npx vitest run.`,
  );
  const selection = AFTER_NPM_TEST in values ? AFTER_MAIN : EVERYTHING;
  const files = takeShard(sortLongestFirst(selectFiles(selection, paths)), values.shard);
  // The soak's settings, left over in a shell, would change the cases.
  for (const name of ['TM_LONG', 'TM_SEED', 'TM_JITTER']) delete process.env[name];
  await Promise.all([bootstrap(), installJudges()]);
  const tests = await withAdmission((workers) =>
    runVitest(files, {
      isOrdered: true,
      defaults: { reporter: 'minimal', ...workers },
      observers: [new Progress()],
    }),
  );
  return conclude(tests, { remark: `It took ${(process.uptime() / 60).toFixed(1)} minutes.` });
});
