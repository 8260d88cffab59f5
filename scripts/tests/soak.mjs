// `npm run soak`, the search: new seeds, full sizes, limits on time, and seeded delays. By default it makes one pass, of hours.
//   -- --minutes=N   makes passes with new seeds, and ends after this time
//   -- --seed=N      the seed of the first pass
//   -- FILES...      only the files that have one of these in their path
//   -- --shard=1/4   a quarter of the files
import { hash, randomInt } from 'node:crypto';
import { bootstrap } from '../start/bootstrap.mjs';
import { installJudges } from '../judges/main.mjs';
import { conclude, runVitest } from './run-vitest.mjs';
import { runMain } from '../steps.mjs';
import { startsServer } from './files.mjs';
import { readOptions, SHARD, takeShard } from './options.mjs';
import { Progress, say } from './progress.mjs';
import { EVERYTHING, hasTag, NO_SCENARIOS, selectFiles } from './selection.mjs';
import { TestSummary } from './summary.mjs';

const OPTIONS = {
  minutes: /^\d+(?:\.\d+)?$/,
  seed: /^[1-9]\d{0,8}$/,
  shard: SHARD,
};

/**
 * A pass. With `--minutes`, each stage may take its `share` of the time that is left. Isolated files get a process each, so
 * that hours of accumulated state cannot affect the next.
 */
const STAGES = [
  {
    title: 'Files with limits on time that need the whole machine',
    hasFile: (file) => hasTag(file, 'alone'),
    defaults: { maxWorkers: 1, isolate: true },
    share: 1 / 6,
  },
  {
    title: 'Files with limits on time that mostly wait',
    hasFile: (file) => hasTag(file, 'timed'),
    defaults: { maxWorkers: 4, isolate: true },
    share: 1 / 3,
  },
  {
    title: 'Files that start a server, with delays',
    hasFile: (file) => NO_SCENARIOS.hasFile(file) && startsServer(file),
    selection: NO_SCENARIOS,
    isDelayed: true,
    share: 1 / 4,
  },
  {
    title: 'Files without limits on time',
    hasFile: (file) => !hasTag(file, 'alone') && !hasTag(file, 'timed'),
    share: 1,
  },
];

await runMain(async () => {
  const { minutes, seed, files } = readArguments(process.argv.slice(2));
  await Promise.all([bootstrap(), installJudges({ isLongRun: true })]);
  const endsAtMs = performance.now() + (minutes ?? Infinity) * 60_000;
  const countLeftMs = () => endsAtMs - performance.now();
  const tests = new TestSummary();
  const repeats = new Set();
  const goesOn = () => countLeftMs() > 0 && !tests.isInterrupted;
  for (let passSeed = seed ?? drawSeed(); goesOn(); passSeed = drawSeed()) {
    for (const stage of STAGES) {
      const own = shuffle(files.filter(stage.hasFile), passSeed);
      if (own.length === 0 || !goesOn()) continue;
      const result = await runStage(stage, own, passSeed, stage.share * countLeftMs());
      for (const [file] of result.failures) repeats.add(writeRepeat(passSeed, file));
      tests.add(result);
    }
    if (minutes === undefined) break;
  }
  return conclude(tests, { remark: [...repeats].join('\n') });
});

function runStage({ title, defaults, selection = EVERYTHING, isDelayed }, files, seed, limitMs) {
  say(`${title}: ${files.length}, with seed ${seed}`);
  process.env.TM_SEED = String(seed);
  process.env.TM_LONG = isDelayed ? '' : '1';
  if (isDelayed) process.env.TM_JITTER = String(seed);
  else delete process.env.TM_JITTER;
  return runVitest([`--tags-filter=${selection.filter}`, '--passWithNoTests', ...files], {
    selection,
    isOrdered: true,
    limitMs,
    defaults: { reporter: 'minimal', ...defaults },
    observers: [new Progress((file) => writeRepeat(seed, file))],
  });
}

function writeRepeat(seed, file) {
  return `To repeat it: npm run soak -- --seed=${seed} ${file}`;
}

function drawSeed() {
  return randomInt(1, 1e9);
}

function shuffle(files, seed) {
  const places = new Map(files.map((file) => [file, hash('sha256', `${seed} ${file}`)]));
  return files.toSorted((a, b) => places.get(a).localeCompare(places.get(b)));
}

function readArguments(args) {
  const { values, paths } = readOptions(
    args,
    OPTIONS,
    (option) =>
      `The soak does not take "${option}". Write, for example, --minutes=60, --seed=4711 or --shard=1/4.`,
  );
  const files = takeShard(selectFiles(EVERYTHING, paths), values.shard);
  const toNumber = (text) => (text === undefined ? undefined : Number(text));
  return { minutes: toNumber(values.minutes), seed: toNumber(values.seed), files };
}
