// Runs whole parts of the tests, each in the way that it needs, for `npm run test:due` and `npm run test:long`.
import { constants } from 'node:os';
import { bootstrap } from './bootstrap.mjs';
import { installJudges } from './judges.mjs';
import { ALONE, ONE_AT_A_TIME, WAITING } from './long-tests.mjs';
import { runSimulator } from './run-simulator.mjs';
import { conclude, runVitest } from './run-vitest.mjs';
import { describeParts, readPlan } from './test-plan.mjs';
import { TestRecord } from './test-record.mjs';
import { EVERYTHING, LONG_PARTS, PARTS } from './test-selection.mjs';
import { TestSummary } from './test-summary.mjs';
import { takeMinutes, TimeLimit } from './time-limit.mjs';

/** The exit code when nothing failed, but files are still due. */
const UNFINISHED = 2;

/**
 * @param {readonly string[]} args see test-due.mjs
 * @param {{ isRepeated?: boolean }} [how] whether files that have passed run again
 * @returns {Promise<number>} the exit code, which is 0 only if all chosen files have passed
 */
export async function runParts(args, { isRepeated = false } = {}) {
  const { minutes = Infinity, others } = takeMinutes(args);
  const { chosen, isListed, options } = readPlan(others);
  const record = new TestRecord();
  const due = isRepeated ? chosen : record.listDue(chosen);
  if (isListed) {
    for (const [part, files] of due)
      process.stdout.write(files.map((file) => `${part.padEnd(10)} ${file}\n`).join(''));
  }
  process.stdout.write(`\n${describeParts(chosen, record)}`);
  if (isListed || countFiles(due) === 0) return 0;

  // Without a listener, a signal would skip the listeners for `exit`, which stop the simulator.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
    process.once(signal, () => process.exit(128 + constants.signals[signal]));
  const code = await runFiles(due, { record, minutes, options, isRepeated });
  process.stdout.write(`\n${describeParts(chosen, record)}`);
  const left = countFiles(record.listDue(chosen));
  say(
    left === 0
      ? 'All of these have passed on the present code.'
      : `Still due: ${left}. \`npm run test:due\` with the same options runs only those.`,
  );
  return code === 0 && left > 0 ? UNFINISHED : code;
}

async function runFiles(due, { record, minutes, options, isRepeated }) {
  const long = LONG_PARTS.flatMap((part) => due.get(part) ?? []);
  await Promise.all([bootstrap(), installJudges({ isLongRun: long.length > 0 })]);
  const tests = new TestSummary();
  const isLate = () => process.uptime() > minutes * 60;
  const run = async (title, selection, files, flags = []) => {
    if (files.length === 0 || tests.isInterrupted) return;
    if (isLate()) return tests.leaveOut(files);
    say(`${title}: ${files.length} files`);
    const args = [
      ...override(flags, options),
      '--passWithNoTests',
      `--tags-filter=${selection.filter}`,
    ];
    const limit = minutes === Infinity ? undefined : new TimeLimit(minutes, files);
    const observers = [showFailures];
    tests.add(await runVitest([...args, ...files], { selection, record, limit, observers }));
  };

  delete process.env.TM_LONG;
  for (const [part, selection] of Object.entries(PARTS)) {
    // A pass at full size counts for this part too, unless the file has failed in it.
    const isOwn = (file) => !long.includes(file) || record.hasFailed(file, part);
    await run(`The part ${part}`, selection, (due.get(part) ?? []).filter(isOwn));
  }

  process.env.TM_LONG = '1';
  const among = (names) => long.filter((file) => names.includes(file));
  await run('Long tests that need a quiet machine', EVERYTHING, among(ALONE), ONE_AT_A_TIME);
  const simulates = due.get('simulator')?.length > 0 && !isLate();
  const simulating = simulates ? runSimulator(record, { isRepeated, isLate, say }) : undefined;
  const waiting = ['--maxWorkers=4', '--isolate'];
  await run('Long tests that mostly wait', EVERYTHING, among(WAITING), waiting);
  const unlimited = long.filter((file) => ![...WAITING, ...ALONE].includes(file));
  await run('Long tests without limits on time', EVERYTHING, unlimited);
  return conclude(tests, { simulated: await simulating });
}

/** A reporter that shows a failure at once, because its part may end hours later, or be stopped. */
const showFailures = {
  onTestModuleEnd(module) {
    if (module.ok()) return;
    const errors = [...module.children.allTests('failed')].map((test) => test.result().errors);
    const suites = [module, ...module.children.allSuites()].map((suite) => suite.errors());
    const details = [...suites, ...errors].flat().map((one) => one.stack ?? one.message);
    say(`FAILED ${module.relativeModuleId}\n${details.join('\n')}`);
  },
};

/** Vitest refuses an option that is given twice. */
function override(defaults, options) {
  const nameOf = (option) => option.split('=')[0];
  const given = new Set(options.map(nameOf));
  return [...defaults.filter((one) => !given.has(nameOf(one))), ...options];
}

const countFiles = (filesByPart) => new Set([...filesByPart.values()].flat()).size;

function say(text) {
  process.stdout.write(`\n[${Math.round(process.uptime() / 60)} min] ${text}\n`);
}
