// `npm run soak`, the search: every test, also those that the gate leaves out, with new seeds, full sizes, limits on time, and seeded delays.
// By default it makes one pass, of hours.
//   -- --minutes=N   makes passes with new seeds, and ends after this time
//   -- --seed=N      the seed of the first pass
//   -- FILES...      only the files that have one of these in their path
//   -- --shard=1/4   a quarter of the files
import { hash, randomInt } from 'node:crypto';
import type { CliOptions } from 'vitest/node';
import { bootstrap } from '../start/bootstrap.mjs';
import { installJudges } from '../judges/main.mjs';
import { conclude, runVitest } from './run-vitest.ts';
import { runMain } from '../steps.mjs';
import { startsServer } from './files.ts';
import { readOptions, SHARD } from './options.ts';
import { Progress, say } from './progress.ts';
import { asListed, takeShard } from './scheduling.ts';
import {
  EVERYTHING,
  GATE,
  hasTag,
  NO_SCENARIOS,
  selectFiles,
  type Selection,
} from './selection.ts';
import { TestSummary } from './summary.ts';

const OPTIONS = {
  minutes: /^\d+(?:\.\d+)?$/,
  seed: /^[1-9]\d{0,8}$/,
  shard: SHARD,
};

interface Stage {
  readonly title: string;
  readonly hasFile: (file: string) => boolean;
  readonly defaults?: CliOptions;
  readonly selection?: Selection;
  readonly isDelayed?: boolean;
  readonly share: number;
}

/**
 * A pass. With `--minutes`, each stage may take its `share` of the time that is left. Isolated files get a process each, so
 * that hours of accumulated state cannot affect the next.
 */
const STAGES: readonly Stage[] = [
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
  const repeats = new Set<string>();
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

function runStage(
  { title, defaults, selection = EVERYTHING, isDelayed }: Stage,
  files: readonly string[],
  seed: number,
  limitMs: number,
): Promise<TestSummary> {
  say(`${title}: ${files.length}, with seed ${seed}`);
  process.env.TM_SEED = String(seed);
  process.env.TM_LONG = isDelayed ? '' : '1';
  if (isDelayed) process.env.TM_JITTER = String(seed);
  else delete process.env.TM_JITTER;
  return runVitest([`--tags-filter=${selection.filter}`, '--passWithNoTests', ...files], {
    selection,
    order: asListed(files),
    limitMs,
    defaults: { reporter: 'minimal', ...defaults },
    observers: [new Progress((file) => writeRepeat(seed, file))],
  });
}

function writeRepeat(seed: number, file: string): string {
  return `To repeat it: npm run soak -- --seed=${seed} ${file}`;
}

function drawSeed(): number {
  return randomInt(1, 1e9);
}

/** The files that the gate leaves out come first, because a stage may not have time for all. */
function shuffle(files: readonly string[], seed: number): string[] {
  const place = (file: string) =>
    `${Number(GATE.hasFile(file))} ${hash('sha256', `${seed} ${file}`)}`;
  return files
    .map((file) => ({ file, place: place(file) }))
    .toSorted((a, b) => a.place.localeCompare(b.place))
    .map(({ file }) => file);
}

function readArguments(args: readonly string[]) {
  const { values, paths } = readOptions(
    args,
    OPTIONS,
    (option) =>
      `The soak does not take "${option}". Write, for example, --minutes=60, --seed=4711 or --shard=1/4.`,
  );
  const files = takeShard(selectFiles(EVERYTHING, paths), values.shard);
  const toNumber = (text: string | undefined) => (text === undefined ? undefined : Number(text));
  return { minutes: toNumber(values.minutes), seed: toNumber(values.seed), files };
}
