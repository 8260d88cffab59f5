/** Runs one job, from probe to results, within its deadline. */
import { randomBytes } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import {
  hasUsedTimeout,
  AddressBook,
  BoundedCache,
  withValuesInVote,
  type AddressTurns,
  type Attempt,
  type Browsers,
  type DelayMeter,
  type Guard,
  type HelloWatch,
  type PluginHost,
  type ProbeContext,
  type ResolverWatch,
} from '@trustmonitor/probes';
import {
  isOneOff,
  readJobValues,
  traceIdOf,
  type Capture,
  type CheckDefinition,
  type Result,
} from '@trustmonitor/protocol';
import type { Tracing } from '@trustmonitor/tracing';
import { OVERTIME_MS, type AdmittedJob } from '../jobs/admit.ts';
import { AGENT_VERSION } from '../version.ts';
import type { Vitals } from '../vitals/vitals.ts';
import { cluesBeside, withFindings } from './clues.ts';
import type { Investigations } from './investigations.ts';
import { abstention, resultsOf, valuesBeside, type Reporter } from './results.ts';
import { spansOfProbe } from './spans.ts';
import { WarmUp, type Measured } from './warm-up.ts';

/** Probes a check with its retries; the attempts in order, at least one. Never rejects. */
export type CheckRunner = (check: CheckDefinition, context: ProbeContext) => Promise<Attempt[]>;

export interface RunnerOptions {
  readonly runCheck: CheckRunner;
  readonly guard: Guard;
  readonly pluginHost: PluginHost;
  readonly containerSockets?: readonly string[];
  readonly browsers?: Browsers | undefined;
  readonly onCapture?: (capture: Capture, leftMs: number) => Promise<void>;
  readonly vitals: Vitals;
  readonly resolverWatch?: ResolverWatch;
  readonly helloWatch?: HelloWatch;
  readonly isWayOpen: AddressTurns['isWayOpen'];
  readonly startMeter: () => DelayMeter;
  readonly reporter: Reporter;
  readonly tracing: Pick<Tracing, 'record'>;
  readonly investigations: Pick<Investigations, 'begin' | 'of'>;
}

export function createRunner(options: RunnerOptions) {
  const { runCheck, vitals, reporter, tracing, investigations } = options;
  // Shared by all jobs, because making a signal is as slow as parsing a response.
  let stopping = stopController();
  const warmUp = new WarmUp();
  const nextSpanId = spanIds();
  const [ofAgent, findTurns] = [contextOf(options), addressTurns(options)];

  async function measure(
    job: AdmittedJob,
    spanId: string,
    signal: AbortSignal,
  ): Promise<Measured | null> {
    let isRepeatable = true;
    const probeBeganAt = performance.now();
    const attempts = await runCheck(job.check.definition, {
      deadlineAt: job.deadlineAt + OVERTIME_MS,
      signal,
      // Always sampled: the collector decides what to keep.
      traceparent: `00-${traceIdOf(job.round)}-${spanId}-01`,
      secrets: job.secrets,
      investigate: job.investigate === true,
      warn: job.warn ?? [],
      values: readJobValues(job),
      listsFields: job.listsFields,
      lenient: job.lenient,
      turns: findTurns(job),
      forbidRetry: () => void (isRepeatable = false),
      ...ofAgent,
    });
    if (signal.aborted) return null;
    const last = attempts.at(-1);
    const fitness = await vitals.afterProbe({
      beganAt: probeBeganAt,
      check: job.check.definition,
      last,
      secrets: job.secrets,
      timeoutMs: last !== undefined && hasUsedTimeout(last) ? last.timeoutMs : null,
      isRepeated: job.isRepeated === true,
    });
    return { attempts, fitness, isRepeatable };
  }

  async function probe(job: AdmittedJob, signal: AbortSignal): Promise<readonly Result[]> {
    const spanId = nextSpanId();
    const measured = await warmUp.measure(job, () => measure(job, spanId, signal));
    if (measured === null) return [];
    const { attempts, fitness } = measured;
    const last = attempts.at(-1);
    const explained = withFindings(job, attempts, investigations.of(job));
    const reported = isOneOff(job) ? explained.map(withValuesInVote) : explained;
    const results = resultsOf(job, reported, fitness, reporter);
    tracing.record(() => spansOfProbe(job, spanId, results));
    investigations.begin(job, last, results.at(-1));
    // Before the vote, so that the picture is there when the incident is notified.
    if (last?.capture && results.at(-1)?.outcome === 'down' && wantsCapture(job)) {
      const capture: Capture = { v: 1, monitor: job.monitor, round: job.round, ...last.capture };
      await options.onCapture?.(capture, job.deadlineAt - performance.now());
    }
    const clues = cluesBeside(job, attempts, results, reporter);
    return [...results, ...clues, ...valuesBeside(job, attempts, results, reporter)];
  }

  return {
    /** A job's results in attempt order; empty if it was abandoned. */
    async run(job: AdmittedJob): Promise<readonly Result[]> {
      if (performance.now() >= job.deadlineAt) {
        return [abstention(job, vitals.overloaded('the job expired in the queue'), reporter)];
      }
      return probe(job, stopping.signal);
    },
    /** Aborts all running probes. They report nothing, which counts as an abstention. */
    abandon(): void {
      stopping.abort();
      stopping = stopController();
    },
  };
}

const wantsCapture = (job: AdmittedJob): boolean => job.unrecorded !== true || isOneOff(job);

/** What is the same for all of an agent's probes. */
function contextOf({
  guard,
  pluginHost,
  startMeter,
  browsers,
  resolverWatch,
  helloWatch,
  reporter,
  containerSockets = [],
}: RunnerOptions) {
  // Without the commit: targets' allow lists may match the whole text.
  const userAgent = `TrustMonitor/${AGENT_VERSION.replace(/\+.*/, '')} (region ${reporter.region})`;
  return {
    guard,
    pluginHost,
    containerSockets,
    userAgent,
    startMeter,
    ...(browsers && { browsers }),
    ...(resolverWatch && { resolverWatch }),
    ...(helloWatch && { helloWatch }),
  };
}

const MAX_ADDRESS_BOOKS = 100_000;

/** An edit of the check begins a new book. */
function addressTurns({ isWayOpen }: RunnerOptions) {
  const books = new BoundedCache<AddressBook>(MAX_ADDRESS_BOOKS);
  return (job: AdmittedJob): AddressTurns | undefined => {
    if (isOneOff(job)) return undefined;
    const book = books.get(`${job.monitor} ${job.check.digest}`, () => new AddressBook());
    return { book, isRoutine: job.routine === true, isCrowded: job.crowded === true, isWayOpen };
  };
}

/** Each job that waits for a retry listens to it. */
function stopController(): AbortController {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  return controller;
}

/** A random prefix per process and a counter, because random bytes for each span take 20 us. */
function spanIds(): () => string {
  const start = randomBytes(4).toString('hex');
  let spans = 0;
  return () => {
    spans = (spans + 1) % 2 ** 32;
    return `${start}${spans.toString(16).padStart(8, '0')}`;
  };
}
