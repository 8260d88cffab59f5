// `npm run test:all`, the gate: every file that is not tagged `soak`, once, at its smallest size and with fixed seeds.
//   -- FILES...           instead, the files that have one of these in their path, whatever their tags
//   -- --shard=1/4        a quarter of the CPU time
//   -- --after-npm-test   leaves out the files that `npm test` runs whole
//   -- --record           writes the times of the files that pass to times.tsv
import { bootstrap } from '../start/bootstrap.mjs';
import { installJudges } from '../judges/main.mjs';
import { runMain } from '../steps.mjs';
import { withAdmission } from './admission.ts';
import { FLAG, readOptions, SHARD } from './options.ts';
import { Progress } from './progress.ts';
import { conclude, runVitest } from './run-vitest.ts';
import { longestFirst, takeShard } from './scheduling.ts';
import { EVERYTHING, GATE, isWholeInMain, selectFiles } from './selection.ts';
import { recordTimes } from './times.ts';

const AFTER_NPM_TEST = 'after-npm-test';

await runMain(async () => {
  const { values, paths } = readOptions(
    process.argv.slice(2),
    { shard: SHARD, [AFTER_NPM_TEST]: FLAG, record: FLAG },
    (option) =>
      `The gate does not take "${option}". Write parts of paths, --shard=1/4 or --record. For vitest's options, use npx vitest run.`,
  );
  const selected = selectFiles(paths.length === 0 ? GATE : EVERYTHING, paths).filter(
    (file) => !(AFTER_NPM_TEST in values && isWholeInMain(file)),
  );
  const files = takeShard(selected, values.shard);
  // The soak's settings, left over in a shell, would change the cases.
  delete process.env.TM_LONG;
  delete process.env.TM_SEED;
  delete process.env.TM_JITTER;
  await Promise.all([bootstrap(), installJudges()]);
  const tests = await withAdmission((workers) =>
    runVitest(files, {
      order: longestFirst,
      defaults: { reporter: 'minimal', ...workers },
      observers: [new Progress()],
    }),
  );
  if ('record' in values) recordTimes(selectFiles(GATE), new Map(tests.times));
  return conclude(tests, { remark: `It took ${(process.uptime() / 60).toFixed(1)} minutes.` });
});
