/**
 * `journey`: the requests of its steps one after the other, each by the client of `http`, and one
 * attempt of it all.
 *
 *     steps    run in order until one fails, which is the failure of the attempt. Those with `always`
 *              run regardless, once what they use is known, and decide nothing: what goes wrong there
 *              is a warning
 *     time     a step has its own timeout, and no more than is left of the budget for all. The time of
 *              `always` steps is kept free, and is no part of the latency
 *     secrets  no text of the attempt has a secret, a saved value or a cookie
 */
import type {
  Failure,
  FailureClass,
  JourneyCheck,
  JourneyStep,
  Observation,
  Step,
} from '@trustmonitor/protocol';
import { formatSaved, referencesTo } from '@trustmonitor/protocol';
import { attempt } from '../attempt.ts';
import { excerpt, MAX_DETAIL, ProbeFailure, toFailure, toProbeFailure } from '../failure.ts';
import { Cookies } from '../http/cookies.ts';
import { type Filled, filledStep } from '../http/filled-step.ts';
import { recordHeadersAgain } from '../http/record.ts';
import { type Saved, savedFrom, spellingsOf } from '../http/saved-values.ts';
import type { Attempt, Probe, ProbeContext } from '../probe.ts';
import { type Run, TIMEOUTS } from '../run.ts';
import { redacted } from '../secrets.ts';
import { stalledMs } from '../stalls.ts';
import { request } from './http.ts';

const MAX_REPORTED_ASSERTIONS = 16;

export const probeJourney: Probe<JourneyCheck> = async (check, context) => {
  const journey = new Journey(check, context);
  const whole = await attempt(check, context, (run) => journey.go(run));
  return journey.reported(whole);
};

class Journey {
  private readonly check: JourneyCheck;
  private readonly context: ProbeContext;
  private readonly startedAt: number;
  private readonly cookies = new Cookies();
  private readonly saved = new Map<string, Saved>();
  /** Those of the whole attempt. */
  private sensitive: string[] = [];
  private readonly steps: Step[] = [];
  /** URL of the latest answer. */
  private base: URL | null = null;
  /** The attempt of the latest step that affects the verdict. */
  private decisive: Attempt | null = null;
  private ofWhole: Observation | null = null;

  constructor(check: JourneyCheck, context: ProbeContext) {
    this.check = check;
    this.context = context;
    this.startedAt = context.beganAt ?? performance.now();
  }

  /** Throws the failure of the first step that fails, once all has run that is to run. */
  async go(run: Run): Promise<void> {
    this.ofWhole = run.seen;
    this.sensitive = run.sensitive;
    this.sensitive.push(...run.sensitive.flatMap(spellingsOf));
    let failed: ProbeFailure | null = null;
    for (const step of this.check.journey.steps) {
      if (step.always === true) await this.tidy(run, step);
      else if (failed === null) {
        failed = await this.decide(run, step);
        // Cleanup steps do not count towards the latency.
        run.endAt(performance.now());
      }
    }
    if (failed !== null) throw failed;
  }

  private async decide(run: Run, step: JourneyStep): Promise<ProbeFailure | null> {
    // A step that the job's deadline leaves less than this abstains, like any late attempt.
    const leftMs = this.budgetLeftMs();
    const timeoutMs = Math.min(step.timeoutMs, leftMs);
    const isShort = timeoutMs < step.timeoutMs;
    const seen = timeoutMs <= 0 ? null : await this.ask(step, timeoutMs);
    const { budgetMs } = this.check.journey;
    const used = `the steps before it used ${budgetMs - Math.max(0, leftMs)} of ${budgetMs} ms`;
    let failure: Failure | null =
      seen === null ? toFailure(new ProbeFailure('read_timeout', used)) : seen.failure;
    if (seen !== null && failure !== null && TIMEOUTS.has(failure.class) && isShort) {
      failure = { ...failure, detail: `${failure.detail}; ${used}` };
    }
    this.note(run, step, seen, failure, seen?.timeoutMs ?? 0);
    this.decisive = seen;
    if (failure === null) return null;
    const { class: name, attribution, detail } = failure;
    const named = excerpt(`${step.name}: ${detail}`, MAX_DETAIL);
    return new ProbeFailure(name as FailureClass, named, attribution);
  }

  /** Nothing was made that is to be tidied up where a value that the step needs was never saved. */
  private async tidy(run: Run, step: JourneyStep): Promise<void> {
    const used = referencesTo(JSON.stringify([step.url, step.http, step.content ?? null]));
    if (this.context.signal.aborted || used.some((name) => !this.saved.has(name))) return;
    const leftMs = Math.floor(this.context.deadlineAt - performance.now());
    const timeoutMs = Math.min(step.timeoutMs, leftMs);
    if (timeoutMs <= 0) return;
    const seen = await this.ask(step, timeoutMs, true);
    this.note(run, step, seen, seen.failure, timeoutMs);
    if (seen.failure !== null) run.warn('step_failed', `${step.name}: ${seen.failure.detail}`);
  }

  /** Stalls of this process do not count against the budget. */
  private budgetLeftMs(): number {
    const now = performance.now();
    const usedMs = now - this.startedAt - stalledMs(this.startedAt, now);
    return Math.floor(this.check.journey.budgetMs - usedMs);
  }

  /** Never throws: a value that is missing is a failure like any other. */
  private async ask(step: JourneyStep, timeoutMs: number, isLast = false): Promise<Attempt> {
    const { beganAt: _ofAll, ...context } = this.context;
    const { timeoutMs: wholeMs, journey } = this.check;
    const keptMs = isLast ? 0 : wholeMs - journey.budgetMs;
    const its = { ...context, deadlineAt: context.deadlineAt - keptMs };
    let filled: Filled;
    try {
      filled = this.fill(step, timeoutMs);
    } catch (error) {
      return attempt({ ...this.check, timeoutMs }, its, () =>
        Promise.reject(toProbeFailure(error)),
      );
    }
    const seen = await attempt(filled.check, { ...its, secrets: filled.secrets }, async (run) => {
      run.sensitive.push(...this.sensitive);
      this.base = await request(run, filled.check, this.cookies);
      this.save(step, run, this.base);
    });
    const cookie = Object.values(step.save ?? {}).find(
      (value) => value.from === 'cookie' && this.cookies.valueOf(value.name, this.base) === null,
    );
    if (seen.failure !== null || cookie === undefined) return seen;
    const detail = `expected ${formatSaved(cookie)}, but there is no such cookie`;
    return {
      ...seen,
      outcome: 'down',
      failure: toFailure(new ProbeFailure('assertion_failed', detail)),
    };
  }

  private fill(step: JourneyStep, timeoutMs: number): Filled {
    const { saved, base } = this;
    return filledStep(step, this.check, timeoutMs, {
      saved,
      secrets: this.context.secrets ?? {},
      base,
    });
  }

  /** Before the answer is judged, so that a failure does not quote it. */
  private save(step: JourneyStep, run: Run, url: URL): void {
    const found = savedFrom(step, run, this.cookies, url);
    const cookies = this.cookies.secrets.splice(0);
    const texts = [...found.map(([, { text }]) => text), ...cookies].flatMap(spellingsOf);
    this.sensitive.push(...texts);
    run.sensitive.push(...texts);
    recordHeadersAgain(run);
    for (const [name, value] of found) this.saved.set(name, value);
  }

  private note(
    run: Run,
    { name, always }: JourneyStep,
    seen: Attempt | null,
    failure: Failure | null,
    timeoutMs: number,
  ): void {
    const phases = seen?.phases ?? { ...run.phases, ...NO_PHASES };
    if (always !== true) addPhases(run, phases);
    for (const { code, detail } of seen?.warnings ?? []) run.warn(code, `${name}: ${detail}`);
    const isOwn = failure !== null && !['target', 'resolver'].includes(failure.attribution);
    const outcome = failure === null ? 'up' : isOwn || always === true ? 'abstain' : 'down';
    this.steps.push({
      name,
      outcome,
      timeoutMs,
      phases,
      status: seen?.response?.status ?? null,
      failure,
    });
  }

  reported(whole: Attempt): Attempt {
    const failed = this.ofWhole?.failedAssertions ?? [];
    const { response = null, clues } = this.decisive ?? {};
    const failedAssertions = [...(response?.failedAssertions ?? []), ...failed];
    return redacted(
      {
        ...whole,
        response: response && {
          ...response,
          failedAssertions: failedAssertions.slice(0, MAX_REPORTED_ASSERTIONS),
        },
        ...(this.steps.length === 0 ? {} : { steps: this.steps }),
        ...(clues === undefined ? {} : { clues }),
      },
      this.sensitive,
    );
  }
}

const NO_PHASES = {
  resolveUs: null,
  connectUs: null,
  tlsUs: null,
  processingUs: null,
  transferUs: null,
  totalUs: 0,
};

function addPhases(run: Run, phases: Step['phases']): void {
  for (const name of ['resolveUs', 'connectUs', 'tlsUs', 'processingUs', 'transferUs'] as const) {
    const us = phases[name];
    if (us !== null) run.phases[name] = (run.phases[name] ?? 0) + us;
  }
}
