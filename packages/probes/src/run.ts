/** The course of one attempt: its deadline, its phases, and what it has seen so far. */
import { isIP } from 'node:net';
import {
  FAILURE_CLASSES,
  failureClassV1,
  type Failure,
  type Observation,
  type Phases,
  type Secrets,
  type Warning,
} from '@trustmonitor/protocol';
import { type Answer, emptyAnswer } from './answer.ts';
import { Document } from './assertions/document.ts';
import {
  deadlineFailure,
  excerpt,
  MAX_DETAIL,
  ProbeFailure,
  toFailure,
  type Stage,
} from './failure.ts';
import { decodeText } from './http/charset.ts';
import type { Attempt, ProbeContext } from './probe.ts';
import { emptyObservation } from './observation.ts';
import { redacted, withoutSecrets } from './secrets.ts';
import { stalledMs, watchStalls } from './stalls.ts';

const MAX_EXCERPT_CHARS = 512;
/** Per attempt. */
export const MAX_WARNINGS = 16;
const MAX_WARNING_CHARS = 300;
/** Classes that say no more than that no answer came. */
export const TIMEOUTS: ReadonlySet<string> = new Set([
  'dns_timeout',
  'connect_timeout',
  'read_timeout',
]);

type Phase = Exclude<keyof Phases, 'totalUs'>;
type Begin<T> = (done: (value: T) => void, fail: (error: unknown) => void) => void;

export interface RunOptions {
  /**
   * The program of this machine that asks the target: it may say what it saw for as long as that is of
   * use, and when it says nothing, nothing is known.
   */
  readonly program?: string;
}

/**
 * Everything is written down as it is seen, so that a failed attempt carries all it got to see.
 * One timer serves the whole attempt; what it means when it fires depends on the stage.
 */
export class Run {
  readonly context: ProbeContext;
  readonly phases: Phases = {
    resolveUs: null,
    connectUs: null,
    tlsUs: null,
    processingUs: null,
    transferUs: null,
    totalUs: 0,
  };
  readonly seen: Observation = emptyObservation();
  /** What assertions look at. */
  readonly answer: Answer = emptyAnswer();
  /** The same as text and as JSON: asked for once its content is there. */
  readonly document = new Document(this.answer);
  /** Content that the report may quote when the attempt fails. */
  quotable: Buffer | null = null;
  /** Appended to the failure reason for an unexpected response. */
  remark: string | null = null;
  stage: Stage = 'resolve';

  /** Texts that no report may contain: the secrets, and what was made of them. */
  readonly sensitive: string[];

  private readonly program: string | undefined;
  /** What the attempt was given, and what the check allows. */
  private readonly timeoutMs: number;
  private readonly wholeTimeoutMs: number;
  private deadlineAt: number;
  private readonly startedAtMs = Date.now();
  private readonly startedAt: number;
  private endedAt: number | null = null;
  private timer: NodeJS.Timeout | undefined;
  /** When the target last had nothing to wait for from us. */
  private handedOverAt = 0;
  /** How far the deadline was extended to make up for stalls of this process. */
  private givenBackMs = 0;
  private readonly unwatchStalls = watchStalls();
  private readonly waiting: ((failure: ProbeFailure) => void)[] = [];
  private stopped: ProbeFailure | null = null;
  private readonly closers: (() => void)[] = [];
  /** What was odd so far. */
  readonly warnings: Warning[] = [];

  constructor(context: ProbeContext, timeoutMs: number, { program }: RunOptions = {}) {
    this.context = context;
    this.program = program;
    this.sensitive = Object.values(context.secrets ?? {});
    this.wholeTimeoutMs = timeoutMs;
    this.startedAt = context.beganAt ?? performance.now();
    const leftMs = Math.floor(context.deadlineAt - this.startedAt);
    this.timeoutMs = Math.max(0, Math.min(timeoutMs, leftMs));
    this.deadlineAt = this.startedAt + this.timeoutMs;
    this.startTimer();
    runsOf(context.signal).add(this);
    if (context.signal.aborted) this.abort();
    else if (this.remainingMs() <= 0) {
      this.stopped = new ProbeFailure('job_expired', 'the deadline had passed before the attempt');
    }
  }

  /**
   * Waits for one thing under the attempt's deadline. Whatever `begin` starts is also
   * registered with `onClose`, and ended there when the deadline comes first. An answer may be
   * enough by then: `atDeadline` returns it, or null.
   */
  step<T>(stage: Stage, begin: Begin<T>, atDeadline?: () => T | null): Promise<T> {
    this.stage = stage;
    this.handOver();
    return new Promise<T>((resolve, reject) => {
      if (this.stopped !== null) {
        reject(this.stopped);
        return;
      }
      this.waiting.push(
        atDeadline === undefined
          ? reject
          : (failure) => {
              const enough = failure.failureClass === 'read_timeout' ? atDeadline() : null;
              if (enough === null) reject(failure);
              else resolve(enough);
            },
      );
      begin(resolve, reject);
    });
  }

  /** Writes down what was odd and did not keep the attempt from going on. */
  warn(code: string, text: string): void {
    // Cleaned before it is cut: half a secret would not be recognised.
    const detail = excerpt(withoutSecrets(text, this.sensitive), MAX_WARNING_CHARS);
    const isKnown = this.warnings.some((one) => one.code === code && one.detail === detail);
    if (!isKnown && this.warnings.length < MAX_WARNINGS) this.warnings.push({ code, detail });
  }

  /** `close` is called at the end of the attempt, however it ends; the last one first. */
  onClose(close: () => void): void {
    this.closers.push(close);
  }

  /** Adds the time since `from` to a phase (redirects repeat phases). Returns the time now. */
  mark(phase: Phase, from: number): number {
    const now = this.handOver();
    this.phases[phase] = (this.phases[phase] ?? 0) + microsBetween(from, now);
    return now;
  }

  /**
   * Something was sent, or taken in: from now on it is the target's turn. While it is, a stall of this
   * process costs the target nothing, as its answer waits in the socket.
   */
  handOver(): number {
    this.handedOverAt = performance.now();
    return this.handedOverAt;
  }

  /** The address that the attempt now is about. */
  tries(address: string): void {
    this.handOver();
    this.seen.address = address;
    this.seen.family = isIP(address) === 6 ? 6 : 4;
  }

  /** The answer was there at `at`: what came later is not the target's time. */
  endAt(at: number): void {
    this.endedAt = at;
  }

  remainingMs(): number {
    return this.deadlineAt - performance.now();
  }

  get secrets(): Secrets {
    return this.context.secrets ?? {};
  }

  /** Releases everything and stops the clock: judging an answer is not the target's time. */
  close(): void {
    this.endedAt ??= performance.now();
    clearTimeout(this.timer);
    this.unwatchStalls();
    runsOf(this.context.signal).delete(this);
    while (this.closers.length > 0) this.closers.pop()?.();
  }

  /** The attempt's duration so far, or in total, excluding stalls of this process. */
  elapsedUs(): number {
    return microsBetween(this.startedAt, this.endedAt ?? performance.now());
  }

  private wholeUs(): number {
    return Math.round(((this.endedAt ?? performance.now()) - this.startedAt) * 1_000);
  }

  report(judged: Failure | null): Attempt {
    const failure = this.remarked(this.excused(judged));
    // A timeout reports the real elapsed time.
    const isTimeout = failure !== null && TIMEOUTS.has(failure.class);
    this.phases.totalUs = isTimeout ? this.wholeUs() : this.elapsedUs();
    if (failure !== null && this.quotable !== null) {
      // Cleaned before it is cut: half a secret would not be recognised.
      const content = decodeText(this.quotable, this.answer.headers.get('content-type') ?? '');
      const text = withoutSecrets(content, this.sensitive);
      this.seen.bodyExcerpt = excerpt(text, MAX_EXCERPT_CHARS);
    }
    const response =
      this.seen.address === null && this.seen.addresses.length === 0 ? null : this.seen;
    return redacted(
      {
        startedAtMs: this.startedAtMs,
        durationMs: Math.round(this.phases.totalUs / 1_000),
        phases: this.phases,
        outcome: outcomeOf(failure),
        failure,
        response,
        warnings: this.warnings,
        timeoutMs: this.timeoutMs,
      },
      this.sensitive,
    );
  }

  private remarked(failure: Failure | null): Failure | null {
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

  /** What a timeout means in an attempt that had less than its whole time; null in any other. */
  private lateness(): ProbeFailure | null {
    const { timeoutMs, wholeTimeoutMs } = this;
    if (timeoutMs < wholeTimeoutMs) {
      const left = `${timeoutMs} ms that were left of ${wholeTimeoutMs} ms`;
      return new ProbeFailure('job_late', `no answer in the ${left}`);
    }
    return null;
  }

  /** Time that the target lost to stalls of this process and has not been given back. */
  private lostMs(): number {
    // A handshake and a look-up are several turns in one.
    const isOneTurn = this.stage === 'connect' || this.stage === 'exchange';
    const until = isOneTurn ? this.handedOverAt : performance.now();
    return Math.round(stalledMs(this.startedAt, until)) - this.givenBackMs;
  }

  private startTimer(): void {
    // A busy process comes late to timers and sockets alike, and timers go first: what has
    // arrived in time is looked at before the target is called silent.
    const look = (): unknown => setImmediate(() => this.reachDeadline());
    const endsAt = this.program === undefined ? this.deadlineAt : this.context.deadlineAt;
    // Timers count whole milliseconds, and may be one early: the target gets all of its time.
    this.timer = setTimeout(look, Math.max(0, Math.ceil(endsAt - performance.now()) + 1));
  }

  /** Time that was lost here is added, as far as an answer is still of use. */
  private reachDeadline(): void {
    if (this.endedAt !== null || this.stopped !== null) return;
    const lostMs = this.lostMs();
    if (
      this.program === undefined &&
      lostMs > 0 &&
      this.deadlineAt + lostMs <= this.context.deadlineAt
    ) {
      this.givenBackMs += lostMs;
      this.deadlineAt += lostMs;
      this.startTimer();
      return;
    }
    this.stop(this.lateness() ?? this.ownFailure(lostMs) ?? deadlineFailure(this.stage));
  }

  private ownFailure(lostMs: number): ProbeFailure | null {
    const { program, timeoutMs } = this;
    if (program !== undefined && this.stage !== 'resolve') {
      return new ProbeFailure('agent_overloaded', `\`${program}\` did not say in time what it saw`);
    }
    const stood = `this agent stood still for ${lostMs} ms of the ${timeoutMs} ms`;
    return lostMs > 0 ? new ProbeFailure('job_late', `no answer, but ${stood}`) : null;
  }

  /** The agent stops. */
  abort(): void {
    this.stop(new ProbeFailure('job_expired', 'the agent stopped during the attempt'));
  }

  private stop(failure: ProbeFailure): void {
    this.stopped = failure;
    for (const reject of this.waiting) reject(failure);
  }
}

/** An agent's attempts share one signal: one listener serves all of them. */
const runs = new WeakMap<AbortSignal, Set<Run>>();

function runsOf(signal: AbortSignal): Set<Run> {
  const known = runs.get(signal);
  if (known !== undefined) return known;
  const made = new Set<Run>();
  runs.set(signal, made);
  signal.addEventListener('abort', () => {
    for (const run of made) run.abort();
  });
  return made;
}

/** Only what is the target's fault, or its resolver's, says that it is down. */
function outcomeOf(failure: Failure | null): Attempt['outcome'] {
  if (failure === null) return 'up';
  return failure.attribution === 'target' || failure.attribution === 'resolver'
    ? 'down'
    : 'abstain';
}

/** Excludes stalls of this process. */
function microsBetween(from: number, until: number): number {
  return Math.max(0, Math.round((until - from - stalledMs(from, until)) * 1_000));
}
