/** The state of one attempt: its deadline, phases and observations. */
import { isIP } from 'node:net';
import {
  FAILURE_CLASSES,
  failureClassV1,
  type Bounds,
  type Failure,
  type Phases,
  type Secrets,
  type Warning,
} from '@trustmonitor/protocol';
import { Document } from './document.ts';
import {
  deadlineFailure,
  excerpt,
  MAX_DETAIL,
  ProbeFailure,
  toFailure,
  type Stage,
} from './failure.ts';
import { decodeText } from './charset.ts';
import type { Attempt, ProbeContext } from './probe.ts';
import { Answer, emptyObservation, emptyPhases } from './observation.ts';
import { onAbort } from './on-abort.ts';
import type { Issued } from './x509.ts';
import { echoesOf, redacted, quoteSafely, withoutSecrets } from './secrets.ts';
import { stalledMs, watchStalls } from './stalls.ts';
import { Stopwatch } from './stopwatch.ts';
import { addPhases, timesWithin } from './timing.ts';

const MAX_EXCERPT_CHARS = 512;
/** Per attempt. */
export const MAX_WARNINGS = 16;
export const MAX_WARNING_CHARS = 300;
export const TIMEOUTS: ReadonlySet<string> = new Set([
  'dns_timeout',
  'connect_timeout',
  'read_timeout',
]);

type Phase = Exclude<keyof Phases, 'totalUs'>;
const PHASES = ['resolveUs', 'connectUs', 'tlsUs', 'processingUs', 'transferUs'] as const;
type Begin<T> = (done: (value: T) => void, fail: (error: unknown) => void) => void;

/**
 * Observations are recorded as they occur, so that a failed attempt keeps them. One timer covers
 * the whole attempt; the current stage determines the kind of timeout.
 */
export class Run {
  readonly context: ProbeContext;
  /** The least that each phase took. Assertions judge these, so that our own delay fails none. */
  readonly phases = emptyPhases();
  readonly seen = emptyObservation();
  readonly answer = new Answer();
  /** The body as text and JSON. Use only after the body has been read. */
  document = new Document(this.answer);
  /** Content that the report may quote when the attempt fails. */
  quotable: Buffer | null = null;
  /** Appended to the failure reason for an unexpected response. */
  remark: string | null = null;
  /** The certificates that verified, each with the OCSP answer that came with it. */
  readonly handshakes: { readonly issued: Issued; readonly staple: Buffer | null }[] = [];
  /** What failed as browsers do it, and then worked in a plainer way. A web page is down for it, and anything else warns. */
  readonly browserFailures: ProbeFailure[] = [];
  /** Each is told whether the attempt was up, not slow, and broke no `warn` line. */
  readonly onJudged: ((isFine: boolean) => void)[] = [];
  /** Of the last request, after redirects. */
  finalUrl: URL | null = null;
  stage: Stage = 'resolve';
  /** For `auth.oauth2`. */
  accessToken: string | null = null;

  /** Texts to redact: the secrets and their encodings. */
  readonly sensitive: string[];

  /** An external program doing the probing. It has until the job's deadline; silence abstains. */
  private readonly program: string | undefined;
  /** The time available to this attempt, and the check's full timeout. */
  private readonly timeoutMs: number;
  private readonly fullTimeoutMs: number;
  private deadlineAt: number;
  private readonly startedAtMs = Date.now();
  private readonly startedAt: number;
  private endedAt: number | null = null;
  private timer: NodeJS.Timeout | undefined;
  /** When the agent last started waiting for the target. */
  private handedOverAt = 0;
  /** How far the deadline was extended to make up for stalls of this process. */
  private extendedMs = 0;
  private readonly stopwatch: Stopwatch;
  /** How much longer each phase may have taken. */
  private doubt: Partial<Record<Phase, number>> = {};
  /** The latency, where it is not the time that the attempt took. */
  private latency: { readonly leastUs: number; readonly mostUs: number } | null = null;
  private readonly unwatchStalls = watchStalls();
  private readonly waiting: ((failure: ProbeFailure) => void)[] = [];
  private stopped: ProbeFailure | null = null;
  private readonly closers: (() => void)[] = [];
  readonly warnings: Warning[] = [];

  constructor(context: ProbeContext, timeoutMs: number, program?: string) {
    this.context = context;
    this.program = program;
    this.sensitive = echoesOf(context.secrets ?? {});
    this.fullTimeoutMs = timeoutMs;
    this.startedAt = context.beganAt ?? performance.now();
    this.stopwatch = new Stopwatch(context.startMeter?.());
    const leftMs = Math.floor(context.deadlineAt - this.startedAt);
    this.timeoutMs = Math.max(0, Math.min(timeoutMs, leftMs));
    this.deadlineAt = this.startedAt + this.timeoutMs;
    this.startTimer();
    this.onClose(onAbort(context.signal, () => this.abort()));
    if (context.signal.aborted) this.abort();
    else if (this.remainingMs() <= 0) {
      this.stopped = new ProbeFailure('job_expired', 'the deadline had passed before the attempt');
    }
  }

  /**
   * Runs one asynchronous step under the deadline. `begin` must register its cleanup with
   * `onClose`.
   */
  step<T>(stage: Stage, begin: Begin<T>): Promise<T> {
    this.lap();
    this.stage = stage;
    return new Promise<T>((resolve, reject) => {
      if (this.stopped !== null) {
        reject(this.stopped);
        return;
      }
      this.waiting.push(reject);
      begin(resolve, reject);
    });
  }

  /** Records a non-fatal anomaly. */
  readonly warn = (code: string, text: string): void => {
    // Redact before truncating: a partial secret would not be recognised.
    const detail = excerpt(withoutSecrets(text, this.sensitive), MAX_WARNING_CHARS);
    const isKnown = this.warnings.some((one) => one.code === code && one.detail === detail);
    if (!isKnown && this.warnings.length < MAX_WARNINGS) this.warnings.push({ code, detail });
  };

  /** Registers cleanup for the end of the attempt, run in reverse order. */
  onClose(close: () => void): void {
    this.closers.push(close);
  }

  /** Adds the time since `from` to a phase (redirects repeat phases). Returns the time now. */
  mark(phase: Phase, from: number): number {
    const now = this.lap();
    const { leastUs, mostUs } = this.stopwatch.measure(from, now);
    this.addTo(phase, leastUs, mostUs);
    return now;
  }

  /** Counts as `processing` all that came after the connection was open. */
  markRestAsProcessing(): void {
    this.lap();
    this.phases.processingUs = this.doubt.processingUs = 0;
    const { least, most } = this.bounds();
    const restUs = ({ totalUs, resolveUs, connectUs, tlsUs }: Phases): number =>
      Math.max(0, totalUs - (resolveUs ?? 0) - (connectUs ?? 0) - (tlsUs ?? 0));
    this.addTo('processingUs', restUs(least), Math.max(restUs(least), restUs(most)));
  }

  /** Adds the times of a journey's step. The latency is then the sum of the steps. */
  addStep({ least, most }: Bounds): void {
    for (const phase of PHASES) {
      const leastUs = least[phase];
      if (leastUs !== null) this.addTo(phase, leastUs, most[phase] ?? leastUs);
    }
    const { leastUs = 0, mostUs = 0 } = this.latency ?? {};
    this.latency = { leastUs: leastUs + least.totalUs, mostUs: mostUs + most.totalUs };
  }

  private addTo(phase: Phase, leastUs: number, mostUs: number): void {
    this.phases[phase] = (this.phases[phase] ?? 0) + leastUs;
    this.doubt[phase] = (this.doubt[phase] ?? 0) + mostUs - leastUs;
  }

  private lap(): number {
    this.handedOverAt = this.stopwatch.lap(!this.isOneRoundTrip);
    return this.handedOverAt;
  }

  /** Handshakes and lookups take several round trips, so any stall may delay them. */
  private get isOneRoundTrip(): boolean {
    return this.stage === 'connect' || this.stage === 'exchange';
  }

  /** Adds the last wait to a phase, when it ended in a refusal and the attempt goes on in another way. */
  markRefused(phase: Phase): void {
    this.mark(phase, this.handedOverAt);
  }

  /**
   * Marks that the agent is now waiting for the target. A stall during that wait costs the target
   * nothing, since its response is buffered in the socket.
   */
  handOver(): void {
    this.handedOverAt = performance.now();
  }

  /** Records the address being tried. */
  tries(address: string): void {
    this.lap();
    this.context.choice?.tries(address);
    this.seen.address = address;
    this.seen.family = isIP(address) === 6 ? 6 : 4;
  }

  /** Stops the clock at `at`: later time is not charged to the target. */
  endAt(at: number): void {
    this.stopwatch.lap(!this.isOneRoundTrip);
    this.endedAt = at;
  }

  /** Leaves the time since `from` out of the latency. It still counts towards the timeout. */
  exclude(from: number): void {
    this.stopwatch.exclude(from);
  }

  /** Before a request is made again, so that nothing of the first response is reported or judged. */
  forgetResponse(): void {
    Object.assign(this.seen, emptyObservation());
    Object.assign(this.answer, new Answer());
    this.document = new Document(this.answer);
    this.quotable = this.remark = null;
    delete this.seen.shape;
  }

  /** Returns a function that forgets what is seen from here on, and its latency. The deadline stays, so that no vote is late. */
  savepoint(): () => void {
    const [seen, answer, phases] = [
      { ...this.seen },
      Object.assign(new Answer(), this.answer),
      { ...this.phases },
    ];
    const [at, warnings, doubt] = [performance.now(), this.warnings.length, { ...this.doubt }];
    return () => {
      delete this.seen.shape;
      Object.assign(this.seen, seen);
      Object.assign(this.answer, answer);
      Object.assign(this.phases, phases);
      this.doubt = { ...doubt };
      this.warnings.length = warnings;
      this.exclude(at);
    };
  }

  get isStopped(): boolean {
    return this.stopped !== null;
  }

  /** Sets the attempt's duration, where a program has measured it. */
  endAfter(ms: number): void {
    this.endedAt = this.startedAt + ms;
    this.setLatency(Math.round(ms * 1_000));
  }

  /** Sets a latency that a program has measured, which no delay of this process is part of. */
  setLatency(us: number): void {
    this.latency = { leastUs: us, mostUs: us };
  }

  remainingMs(): number {
    return this.deadlineAt - performance.now();
  }

  get secrets(): Secrets {
    return this.context.secrets ?? {};
  }

  /** Releases resources and stops the clock, so that assertions do not count as latency. */
  close(): void {
    this.endedAt ??= this.lap();
    clearTimeout(this.timer);
    this.unwatchStalls();
    while (this.closers.length > 0) this.closers.pop()?.();
  }

  /** The least that the target has taken so far, or in total. */
  elapsedUs(): number {
    return this.measure().leastUs;
  }

  bounds(): Bounds {
    const { leastUs, mostUs } = this.measure();
    const least = { ...this.phases, totalUs: leastUs };
    return { least, most: addPhases(least, { ...this.doubt, totalUs: mostUs - leastUs }) };
  }

  private measure(): ReturnType<Stopwatch['measure']> {
    const { latency, startedAt, endedAt } = this;
    return latency ?? this.stopwatch.measure(startedAt, endedAt ?? performance.now());
  }

  private wallTimeUs(): number {
    return Math.round(((this.endedAt ?? performance.now()) - this.startedAt) * 1_000);
  }

  report(judged: Failure | null): Attempt {
    const failure = this.withRemark(this.excused(judged));
    // A timeout reports the real elapsed time.
    const isTimeout = failure !== null && TIMEOUTS.has(failure.class);
    const { least, most } = this.bounds();
    if (isTimeout) least.totalUs = most.totalUs = this.wallTimeUs();
    if (failure !== null && this.quotable !== null) {
      // Redact before truncating: a partial secret would not be recognised.
      const content = decodeText(this.quotable, this.answer.headers.get('content-type') ?? '');
      const text = quoteSafely(content, this.sensitive);
      this.seen.bodyExcerpt = excerpt(text, MAX_EXCERPT_CHARS);
    }
    const response =
      this.seen.address === null && this.seen.addresses.length === 0 ? null : this.seen;
    return redacted(
      {
        startedAtMs: this.startedAtMs,
        ...timesWithin({ least, most }),
        outcome: outcomeOf(failure),
        failure,
        response,
        warnings: this.warnings,
        ...(this.answer.keyExchange !== null && { keyExchange: this.answer.keyExchange }),
        timeoutMs: this.timeoutMs,
      },
      this.sensitive,
    );
  }

  private withRemark(failure: Failure | null): Failure | null {
    if (failure === null || this.remark === null) return failure;
    if (FAILURE_CLASSES[failureClassV1(failure.class)].kind !== 'application') return failure;
    return { ...failure, detail: excerpt(`${failure.detail}; ${this.remark}`, MAX_DETAIL) };
  }

  /** A timeout counts against the target only if it had the full time; otherwise the agent was late. */
  private excused(failure: Failure | null): Failure | null {
    if (failure === null || !TIMEOUTS.has(failure.class)) return failure;
    const late = this.lateness();
    return late === null ? failure : toFailure(late);
  }

  /** The failure to report for a timeout if the attempt had less than its full time; otherwise null. */
  private lateness(): ProbeFailure | null {
    const { timeoutMs, fullTimeoutMs } = this;
    if (timeoutMs < fullTimeoutMs) {
      const left = `${timeoutMs} ms that were left of ${fullTimeoutMs} ms`;
      return new ProbeFailure('job_late', `no answer in the ${left}`);
    }
    return null;
  }

  /** Time that the target lost to stalls of this process before `at`, unless it has had its full time by then. */
  private lostMs(at: number): number {
    const until = this.isOneRoundTrip ? Math.min(this.handedOverAt, at) : at;
    const lostMs = Math.round(stalledMs(this.startedAt, until)) - this.extendedMs;
    return this.deadlineAt + lostMs > at ? lostMs : 0;
  }

  private startTimer(): void {
    // Timers run before sockets, so let a busy process first read what arrived in time.
    const onTimeout = (): unknown =>
      setImmediate((at) => this.reachDeadline(at), performance.now());
    const endsAt = this.program === undefined ? this.deadlineAt : this.context.deadlineAt;
    // Timers may fire a millisecond early, and the target must get its full time.
    this.timer = setTimeout(onTimeout, Math.max(0, Math.ceil(endsAt - performance.now()) + 1));
  }

  /** Extends the deadline by the time lost to stalls, if the job's deadline allows. */
  private reachDeadline(at: number): void {
    if (this.endedAt !== null || this.stopped !== null) return;
    const lostMs = this.lostMs(at);
    const canExtend = this.deadlineAt + lostMs <= this.context.deadlineAt;
    if (this.program === undefined && lostMs > 0 && canExtend) {
      this.extendedMs += lostMs;
      this.deadlineAt += lostMs;
      this.startTimer();
      return;
    }
    this.stop(this.lateness() ?? this.localFailure(lostMs) ?? deadlineFailure(this.stage));
  }

  private localFailure(lostMs: number): ProbeFailure | null {
    const { program, timeoutMs } = this;
    if (program !== undefined && this.stage !== 'resolve') {
      return new ProbeFailure('agent_overloaded', `\`${program}\` did not report in time`);
    }
    const stalled = `this agent stalled for ${lostMs} ms of the ${timeoutMs} ms`;
    return lostMs > 0 ? new ProbeFailure('job_late', `no answer, but ${stalled}`) : null;
  }

  /** Called when the agent stops. */
  abort(): void {
    this.stop(new ProbeFailure('job_expired', 'the agent stopped during the attempt'));
  }

  private stop(failure: ProbeFailure): void {
    this.stopped = failure;
    for (const reject of this.waiting) reject(failure);
  }
}

/** Only a failure of the target or its resolver counts as down. */
export function outcomeOf(failure: Failure | null): Attempt['outcome'] {
  if (failure === null) return 'up';
  return failure.attribution === 'target' || failure.attribution === 'resolver'
    ? 'down'
    : 'abstain';
}
