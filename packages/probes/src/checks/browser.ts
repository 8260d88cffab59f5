/** `browser`: steps in Chromium, which a runner drives in isolation. */
import {
  PAGE_METRICS,
  browserStepName,
  browserStepsOf,
  type Assertion,
  type Bounds,
  type BrowserCheck,
  type Measurement,
  type PageMetric,
  type Step,
} from '@trustmonitor/protocol';
import { judge } from '../assertions/evaluate-all.ts';
import { attempt } from '../attempt.ts';
import { captureOf, withCleanErrors } from './browser/capture.ts';
import { noteCertificates } from './browser/certificates.ts';
import { jobOf, reserveMs } from './browser/job.ts';
import type { BrowserReport } from '../browser/messages.ts';
import { Tunnels } from './browser/tunnels.ts';
import { judgeReport } from './browser/verdict.ts';
import { ProbeFailure } from '../failure.ts';
import { emptyPhases } from '../observation.ts';
import type { Attempt, Probe } from '../probe.ts';
import type { Run } from '../run.ts';
import { timesWithin } from '../timing.ts';
import { withoutSecrets } from '../secrets.ts';

/** Times say nothing about the target if the browser waited for a processor for more than this share of them. */
const DISTORTING_SHARE = 0.2;

interface Visit {
  readonly report: BrowserReport;
  readonly run: Run;
  readonly tunnels: Tunnels;
}

export const probeBrowser: Probe<BrowserCheck> = async (check, context) => {
  let visit: Visit | undefined;
  const warn = [...(context.warn ?? [])];
  const steps = async (run: Run): Promise<void> => {
    const { browsers } = context;
    if (browsers === undefined) throw new ProbeFailure('unsupported', 'this agent has no browser');
    const tunnels = new Tunnels(run, check.browser.ipFamily);
    const lateMs = check.timeoutMs - run.remainingMs();
    const job = () => jobOf(check, run, browsers.limits.memoryBytes);
    const reported = await browsers.run(run, { job, tunnel: tunnels.open });
    const report = withCleanErrors(reported, run.sensitive);
    visit = { report, run, tunnels };
    // A click may have ordered something.
    if (report.steps.length > 1) context.forbidRetry?.();
    if (report.failure === null) await noteCertificates(check, report.log.url, run);
    record(visit);
    const delayMs = Math.max(lateMs, check.timeoutMs - reserveMs(check) - stepsMs(report));
    const failure = judgeReport(report, tunnels, delayMs);
    if (failure !== null) throw named(failure, check, visit);
    if (report.lostMs.all <= stepsMs(report) * DISTORTING_SHARE) return;
    warn.splice(0, warn.length, ...warn.filter((line) => !isAboutTime(line)));
    refuseDistorted(check, visit);
  };
  const seen = await attempt(check, { ...context, warn }, steps, 'the browser');
  return visit === undefined ? seen : completed(seen, check, visit);
};

const stepsMs = ({ steps }: BrowserReport): number =>
  steps.reduce((sum, { durationMs }) => sum + durationMs, 0);

function record({ report, run, tunnels }: Visit): void {
  const { document, metrics, log } = report;
  // The queue, the browser's start and the screenshot are not the target's time.
  run.endAfter(stepsMs(report));
  if (document !== null) {
    run.answer.status = run.seen.status = document.status;
    run.answer.headers = new Map(Object.entries(document.headers));
  }
  const failed = log.requests.find(
    ({ status, failure }) => failure !== null || (status ?? 0) >= 400,
  );
  const firsts: Partial<Record<PageMetric, string | undefined>> = {
    errors: log.errors.find(({ kind }) => kind === 'script')?.text,
    consoleErrors: log.errors.find(({ kind }) => kind === 'console')?.text,
    failedRequests: failed && `${failed.url}: ${failed.failure ?? `HTTP ${failed.status}`}`,
  };
  for (const metric of Object.keys(PAGE_METRICS) as PageMetric[]) {
    const [value, first] = [metrics[metric], firsts[metric]];
    if (value !== undefined) run.answer.page[metric] = { value, ...(first && { first }) };
  }
  if (tunnels.exceeded !== null) run.warn('page_cut_off', tunnels.exceeded);
  const [blocked] = [...tunnels.failures].filter(
    ([, why]) => why.failureClass === 'blocked_target',
  );
  if (blocked) run.warn('address_blocked', `${blocked[0]} is not reached: ${blocked[1].message}`);
}

function named(failure: ProbeFailure, check: BrowserCheck, { report, run }: Visit): ProbeFailure {
  const index = report.steps.length - 1;
  const step = browserStepsOf(check)[index];
  const detail = (step === undefined ? '' : `${browserStepName(step, index)}: `) + failure.message;
  // Redact before truncating: a partial secret would not be recognised.
  const { failureClass, attribution } = failure;
  return new ProbeFailure(failureClass, withoutSecrets(detail, run.sensitive), attribution);
}

const isAboutTime = (line: Assertion): boolean =>
  line.subject === 'latency' ||
  (line.subject === 'page' && PAGE_METRICS[line.metric].unit === 'ms');

/** Throws if only distorted times would make the attempt down or slow. */
function refuseDistorted({ assertions, degradedAfterMs }: BrowserCheck, { report, run }: Visit) {
  const fails = (isTimed: boolean): boolean =>
    judge(
      assertions.filter((line) => isAboutTime(line) === isTimed),
      run,
    ) !== null;
  const isSlow = stepsMs(report) > (degradedAfterMs ?? Infinity);
  const isExcused = (isSlow || fails(true)) && !fails(false);
  run.seen.failedAssertions = [];
  if (!isExcused) return;
  const lost = `${report.lostMs.all} ms of ${stepsMs(report)} ms`;
  throw new ProbeFailure(
    'agent_overloaded',
    `this machine is too slow to time the page: it lost ${lost}`,
  );
}

function completed(seen: Attempt, check: BrowserCheck, { report, run, tunnels }: Visit): Attempt {
  const failedAt = report.failure === null ? -1 : report.steps.length - 1;
  const steps = browserStepsOf(check).flatMap((step, i): Step[] => {
    const ran = report.steps[i];
    if (ran === undefined) return [];
    const { outcome, failure } =
      i === failedAt ? seen : ({ outcome: 'up', failure: null } as const);
    const totalUs = ran.durationMs * 1_000;
    const phases = { ...emptyPhases(), processingUs: totalUs, totalUs };
    const timeoutMs = step.timeoutMs ?? check.browser.stepTimeoutMs;
    return [
      { name: browserStepName(step, i), outcome, timeoutMs, phases, status: ran.status, failure },
    ];
  });
  const measurements = measurementsOf(run);
  return {
    ...seen,
    ...(seen.outcome === 'up' && timesWithin(boundByLoss(seen, report))),
    ...(steps.length > 0 && { steps }),
    ...(measurements.length > 0 && { measurements }),
    ...(seen.outcome === 'down' && captureOf(report, tunnels.failures, run.sensitive)),
  };
}

/** The browser's waits for a processor may be part of the time. */
function boundByLoss({ phases }: Attempt, { lostMs }: BrowserReport): Bounds {
  const totalUs = Math.max(0, phases.totalUs - Math.round(lostMs.all * 1_000));
  return { least: { ...phases, totalUs }, most: phases };
}

function measurementsOf({ answer }: Run): Measurement[] {
  return Object.entries(answer.page).map(([name, { value }]) => {
    const { unit } = PAGE_METRICS[name as PageMetric];
    if (unit === 'count') return { name, value: String(value), unit: '' };
    return { name, value: (value / 1_000).toFixed(3), unit: unit === 'ms' ? 's' : '' };
  });
}
