/** The steps of `trustmonitor check`. */
import type { Context } from '@trustmonitor/cli-base/context';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { parseDuration, TrustMonitorError, type CheckInput } from '@trustmonitor/protocol';
import type { ApiDataOptions, EnvFileOption } from '../../../platform/input/options.ts';
import { hasSelector, type SelectorOptions } from '../../../platform/input/selector.ts';
import { openRemote } from './remote.ts';
import {
  clearReports,
  parseReports,
  saveScreenshots,
  takesOutput,
  writeReports,
} from './reports/write.ts';
import { parseBaseUrls, rebase } from './suite/base-url.ts';
import { findExitCode, type Outcome } from './suite/outcome.ts';
import { SuiteOutput } from './suite/output.ts';
import { listTargets, type Checker, type PlannedCheck, type Suite } from './suite/plan.ts';
import { notRun, runAll, runCheck } from './suite/run.ts';
import { listIds, selectSuite } from './suite/select.ts';
import { stopOnSignal } from './suite/stop.ts';
import { waitForSites } from './suite/wait.ts';
import { regionFiltersFrom, targetFrom } from './target.ts';
import { reportError } from '../../../platform/output/report-error.ts';

export interface CheckOptions extends ApiDataOptions, SelectorOptions, EnvFileOption {
  readonly file: readonly string[];
  readonly local?: boolean;
  readonly from: readonly string[];
  readonly assert: readonly string[];
  readonly timing?: boolean;
  readonly timeout?: string;
  readonly quorum?: string;
  readonly baseUrl: readonly string[];
  readonly sendSecrets?: boolean;
  readonly wait?: string;
  readonly report: readonly string[];
  readonly screenshots: string;
}

export async function runCheckCommand(
  words: readonly string[],
  options: CheckOptions,
  context: Context,
): Promise<void> {
  const { terminal, settings } = context;
  const reports = parseReports(options.report, options.json === true);
  const waitMs = options.wait === undefined ? null : parseDuration(options.wait, '--wait');
  await clearReports(reports);
  const { suite, awaited } = await planSuite(words, options, context);
  const opened =
    options.local === true
      ? (await import('./local.ts')).openLocal(settings)
      : await openRemote(options, regionFiltersFrom(options.from), context);
  await using _closing = { [Symbol.asyncDispose]: async () => opened.close?.() };
  using checker = stopOnSignal(opened);
  const output = new SuiteOutput(context, checker, {
    ...options,
    isTaken: reports.some(takesOutput),
  });
  const startedAt = performance.now();
  const say = (line: string): void => terminal.say(printable(line));
  const obstacle = waitMs === null ? null : await waitForSites(awaited, { checker, waitMs, say });
  output.begin(suite);
  const outcomes =
    obstacle === null
      ? await runChecks(suite.checks, checker, output, options.screenshots)
      : suite.checks.map((check) => notRun(check, obstacle));
  const result = { outcomes, skipped: suite.skipped, durationMs: performance.now() - startedAt };
  await output.mentionMachines(result);
  await writeReports(reports, result, context);
  context.exitCode = findExitCode(result);
  const [first] = outcomes;
  if (options.file.length > 0) await output.end(result);
  else if (typeof first?.verdict === 'object') reportError(first.verdict, terminal, settings);
}

/** A single check shows each region as it reports. */
async function runChecks(
  checks: readonly PlannedCheck[],
  checker: Checker,
  output: SuiteOutput,
  folder: string,
): Promise<Outcome[]> {
  const [first, second] = checks;
  if (first !== undefined && second === undefined)
    return [await saveScreenshots(await runCheck(first, checker, output.follow(first)), folder)];
  return runAll(checks, checker, (outcome) => {
    output.add(outcome);
    return saveScreenshots(outcome, folder);
  });
}

/** `awaited` are the checks whose sites `--wait` waits for. */
async function planSuite(
  words: readonly string[],
  options: CheckOptions,
  context: Context,
): Promise<{ suite: Suite; awaited: readonly PlannedCheck[] }> {
  const bases = parseBaseUrls(options.baseUrl);
  const { checks: written, skipped } =
    options.file.length > 0
      ? await selectSuite(words, options, context)
      : planAddress(words, options, context);
  const chosen = written.map((one) => ({ ...one, body: withOptions(one.body, options) }));
  if (bases.length === 0) return { suite: { checks: chosen, skipped }, awaited: chosen };
  const { checks, moves, moved } = rebase(chosen, bases, options.sendSecrets === true);
  for (const [from, to] of moves) context.terminal.say(`Checking ${to.href} in place of ${from}`);
  const unmoved = new Set(checks).difference(new Set(moved));
  if (unmoved.size > 0) context.terminal.say(`Checked as written: ${listIds([...unmoved])}`);
  return { suite: { checks, skipped }, awaited: moved };
}

function planAddress(
  [address, extra]: readonly string[],
  options: CheckOptions,
  { terminal }: Context,
): Suite {
  if (hasSelector(options) || extra !== undefined) {
    throw new TrustMonitorError('input.malformed', 'several checks need a monitors file', {
      hint: 'write one URL, or add --file with a monitors file or a folder',
    });
  }
  if (address === undefined) {
    throw new TrustMonitorError('input.malformed', 'no target was given', {
      hint: 'write a URL, or --file with a monitors file',
    });
  }
  const body = targetFrom(address, (line) => terminal.say(line));
  const [name = ''] = listTargets(body);
  return { checks: [{ id: 'check', name, group: null, place: null, body }], skipped: [] };
}

function withOptions(body: CheckInput, options: CheckOptions): CheckInput {
  const { from, timeout, assert, quorum } = options;
  const regions = regionFiltersFrom(from).flatMap(({ patterns }) => patterns);
  return {
    ...body,
    ...(regions.length > 0 && { regions }),
    ...(timeout !== undefined && { timeout }),
    ...(assert.length > 0 && { assertions: [...assert] }),
    ...(quorum !== undefined && { quorum }),
  };
}
