/**
 * `journey`: a sequence of HTTP requests, reported as one attempt.
 *
 *     steps    run in order until one fails. `always` steps run regardless if the values they use
 *              were saved, and their failures are only warnings
 *     time     a step gets its timeout or the remaining budget, whichever is less. Time for
 *              `always` steps is reserved, and does not count as latency
 *     secrets  secrets, saved values and cookies are redacted from the attempt
 */
import type {
  Bounds,
  Failure,
  FailureClass,
  HttpCheck,
  JourneyCheck,
  JourneyStep,
  Observation,
  ProbedValue,
  Step,
} from '@trustmonitor/protocol';
import { checkKindOf, FORM_ACTION, formatSaved, referencesTo } from '@trustmonitor/protocol';
import { attempt } from '../attempt.ts';
import { excerpt, MAX_DETAIL, ProbeFailure, toFailure, toProbeFailure } from '../failure.ts';
import type { Page } from '../html/page.ts';
import { Cookies } from '../http/cookies.ts';
import { type Filled, filledStep } from '../http/filled-step.ts';
import { generate } from '../http/generated-values.ts';
import { recordHeadersAgain } from '../http/record.ts';
import { repeatUntilUp } from '../http/repeat.ts';
import { type Html, readsHtml, type Saved, savedFrom } from '../http/saved-values.ts';
import { emptyPhases } from '../observation.ts';
import { joinExpiring } from '../net/validity.ts';
import type { Attempt, Probe, ProbeContext } from '../probe.ts';
import { outcomeOf, type Run, TIMEOUTS } from '../run.ts';
import { redacted, spellingsOf } from '../secrets.ts';
import { stalledMs } from '../stalls.ts';
import { boundsOf } from '../timing.ts';
import { hasSource } from '../values/read-values.ts';
import { request } from './http.ts';

const MAX_REPORTED_ASSERTIONS = 16;

export const probeJourney: Probe<JourneyCheck> = async (check, context) => {
  const html = check.journey.steps.some(readsHtml) ? await import('../html/page.ts') : null;
  const journey = new Journey(check, context, html);
  const whole = await attempt(check, journey.ofWhole(), (run) => journey.runSteps(run));
  return journey.reported(whole);
};

class Journey {
  private readonly check: JourneyCheck;
  private readonly context: ProbeContext;
  private readonly html: Html | null;
  private readonly startedAt: number;
  private readonly cookies = new Cookies();
  private readonly saved = new Map<string, Saved>();
  /** Shared with the overall run. */
  private sensitive: string[] = [];
  private readonly steps: Step[] = [];
  /** Of each of `steps`. */
  private readonly stepBounds: Bounds[] = [];
  /** URL of the latest response. */
  private base: URL | null = null;
  private page: Page | null = null;
  /** The attempt of the latest step that affects the verdict. */
  private decisive: Attempt | null = null;
  private overall: Observation | null = null;

  constructor(check: JourneyCheck, context: ProbeContext, html: Html | null) {
    this.check = check;
    this.html = html;
    this.context = context;
    this.startedAt = context.beganAt ?? performance.now();
  }

  /** The journey itself has only a latency and warnings. Other values are read from its last step that decides. */
  private listValues(isOfWhole: boolean): ProbedValue[] | undefined {
    const { subjects } = checkKindOf(this.check);
    return this.context.values?.filter(
      (value) => hasSource(value, ({ subject }) => subjects.includes(subject)) === isOfWhole,
    );
  }

  ofWhole(): ProbeContext {
    const { values, listsFields } = this.context;
    if (values === undefined && listsFields !== true) return this.context;
    return { ...this.context, values: this.listValues(true), listsFields: false };
  }

  /** Throws the first step failure, after the `always` steps have run. */
  async runSteps(run: Run): Promise<void> {
    this.overall = run.seen;
    this.sensitive = run.sensitive;
    let failed: ProbeFailure | null = null;
    for (const step of this.check.journey.steps) {
      // A skipped step makes nothing that would need cleaning up.
      if (step.always === true || failed === null) this.generate(step);
      if (step.always === true) await this.cleanUp(run, step);
      else if (failed === null) {
        failed = await this.decide(run, step);
        // Cleanup steps do not count towards the latency.
        run.endAt(performance.now());
      }
    }
    if (failed !== null) throw failed;
  }

  private generate(step: JourneyStep): void {
    const { secrets = {}, drawn } = this.context;
    for (const [name, how] of Object.entries(step.generate ?? {})) {
      const place = `${step.name}/${name}`;
      const value = drawn?.get(place) ?? generate(how, secrets, Date.now());
      if (how.type === 'totp') this.sensitive.push(String(value));
      else if (how.type !== 'time') drawn?.set(place, value);
      this.saved.set(name, { text: String(value), value });
    }
  }

  private async decide(run: Run, step: JourneyStep): Promise<ProbeFailure | null> {
    // If the job's deadline leaves a step less than this, it abstains like any late attempt.
    const leftMs = this.budgetLeftMs();
    const timeoutMs = Math.min(step.timeoutMs, leftMs);
    const isShort = timeoutMs < step.timeoutMs;
    const seen = timeoutMs <= 0 ? null : await this.runStep(step, timeoutMs);
    const { budgetMs } = this.check.journey;
    const used = `the steps before it used ${budgetMs - Math.max(0, leftMs)} of ${budgetMs} ms`;
    let failure: Failure | null =
      seen === null ? toFailure(new ProbeFailure('read_timeout', used)) : seen.failure;
    if (seen !== null && failure !== null && TIMEOUTS.has(failure.class) && isShort) {
      failure = { ...failure, detail: `${failure.detail}; ${used}` };
    }
    this.recordStep(run, step, seen, failure, seen?.timeoutMs ?? 0);
    this.decisive = seen;
    run.answer.expiring = joinExpiring(run.answer.expiring, seen?.findings ?? []);
    if (failure === null) return null;
    const { class: name, attribution, detail } = failure;
    const named = excerpt(`${step.name}: ${detail}`, MAX_DETAIL);
    return new ProbeFailure(name as FailureClass, named, attribution);
  }

  /** Skipped if a value that the step needs was never saved: there is nothing to clean up. */
  private async cleanUp(run: Run, step: JourneyStep): Promise<void> {
    const url = step.url.replace(FORM_ACTION, '');
    const used = referencesTo(JSON.stringify([url, step.http, step.content ?? null]));
    if (this.context.signal.aborted || used.some((name) => !this.saved.has(name))) return;
    const leftMs = Math.floor(this.context.deadlineAt - performance.now());
    const timeoutMs = Math.min(step.timeoutMs, leftMs);
    if (timeoutMs <= 0) return;
    const seen = await this.runStep(step, timeoutMs, true);
    this.recordStep(run, step, seen, seen.failure, timeoutMs);
    if (seen.failure !== null) run.warn('step_failed', `${step.name}: ${seen.failure.detail}`);
  }

  /** Stalls of this process do not count against the budget. */
  private budgetLeftMs(): number {
    const now = performance.now();
    const usedMs = now - this.startedAt - stalledMs(this.startedAt, now);
    return Math.floor(this.check.journey.budgetMs - usedMs);
  }

  /** Never throws: a missing value is an ordinary failure. */
  private async runStep(step: JourneyStep, timeoutMs: number, isCleanup = false): Promise<Attempt> {
    const { beganAt: _beganAt, warn: _warn, ...context } = this.context;
    const { timeoutMs: wholeMs, journey } = this.check;
    const reservedMs = isCleanup ? 0 : wholeMs - journey.budgetMs;
    const isRead = step === journey.steps.findLast(({ always }) => always !== true);
    const stepContext = {
      ...context,
      values: isRead ? this.listValues(false) : undefined,
      listsFields: isRead && context.listsFields,
      deadlineAt: context.deadlineAt - reservedMs,
      isStep: true as const,
    };
    const { saved, base, page } = this;
    let filled: Filled;
    try {
      const known = { saved, secrets: context.secrets ?? {}, base, page };
      filled = filledStep(step, this.check, timeoutMs, known);
    } catch (error) {
      return attempt({ ...this.check, timeoutMs }, stepContext, () =>
        Promise.reject(toProbeFailure(error)),
      );
    }
    const tryOnce = (withinMs: number): Promise<Attempt> =>
      this.send(
        step,
        { ...filled.check, timeoutMs: withinMs },
        { ...stepContext, secrets: filled.secrets },
      );
    const { repeatEveryMs: everyMs } = step;
    return everyMs === undefined
      ? tryOnce(timeoutMs)
      : repeatUntilUp({ everyMs, timeoutMs }, stepContext, tryOnce);
  }

  private async send(step: JourneyStep, check: HttpCheck, context: ProbeContext): Promise<Attempt> {
    let found: readonly string[] = [];
    const seen = await attempt(check, context, async (run) => {
      run.sensitive.push(...this.sensitive);
      this.base = await request(run, check, this.cookies);
      run.endAt(performance.now());
      found = this.save(step, run, this.base);
    });
    const [, lacking] =
      Object.entries(step.save ?? {}).find(([name]) => !found.includes(name)) ?? [];
    if (seen.failure !== null || lacking === undefined) return seen;
    const what = lacking.from === 'cookie' ? 'cookie' : 'value';
    const detail = `expected ${formatSaved(lacking)}, but there is no such ${what}`;
    return {
      ...seen,
      outcome: 'down',
      failure: toFailure(new ProbeFailure('assertion_failed', detail)),
    };
  }

  /** Runs before the assertions, so that a failure cannot quote a saved value. Returns the names. */
  private save(step: JourneyStep, run: Run, url: URL): string[] {
    const { html, cookies } = this;
    this.page = html && new html.Page(run.document.text, url);
    const found = savedFrom(step, { run, cookies, url, html, page: this.page });
    const values = found.flatMap(([, { text, original = text }]) => [text, original]);
    const texts = [...new Set([...values, ...cookies.secrets.splice(0)].flatMap(spellingsOf))];
    this.sensitive.push(...texts.filter((text) => !this.sensitive.includes(text)));
    run.sensitive.push(...texts);
    recordHeadersAgain(run);
    for (const [name, value] of found) this.saved.set(name, value);
    return found.map(([name]) => name);
  }

  private recordStep(
    run: Run,
    { name, always }: JourneyStep,
    seen: Attempt | null,
    failure: Failure | null,
    timeoutMs: number,
  ): void {
    const phases = seen?.phases ?? emptyPhases();
    if (always !== true && seen !== null) run.addStep(boundsOf(seen));
    this.stepBounds.push(boundsOf(seen ?? { phases }));
    for (const { code, detail } of seen?.warnings ?? []) run.warn(code, `${name}: ${detail}`);
    const outcome = failure !== null && always === true ? 'abstain' : outcomeOf(failure);
    const status = seen?.response?.status ?? null;
    this.steps.push({ name, outcome, timeoutMs, phases, status, failure });
  }

  reported(whole: Attempt): Attempt {
    const failed = this.overall?.failedAssertions ?? [];
    const { response = null, clues, keyExchange } = this.decisive ?? {};
    const read = [whole.values ?? [], this.decisive?.values ?? []].flat();
    const values = {
      measurements: read.flatMap(({ measurements }) => measurements),
      findings: whole.outcome === 'up' ? read.flatMap(({ findings }) => findings) : [],
    };
    const failedAssertions = [...(response?.failedAssertions ?? []), ...failed];
    return redacted(
      {
        ...whole,
        response: response && {
          ...response,
          failedAssertions: failedAssertions.slice(0, MAX_REPORTED_ASSERTIONS),
        },
        ...(this.steps.length === 0 ? {} : { steps: this.steps }),
        keyExchange,
        stepBounds: this.stepBounds,
        ...(clues === undefined ? {} : { clues }),
        ...(read.length > 0 && { values }),
      },
      this.sensitive,
    );
  }
}
