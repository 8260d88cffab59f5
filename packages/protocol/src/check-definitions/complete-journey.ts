/** Completes a journey's input steps into its definition, and extracts its secrets. */
import { parseAssertion } from './assertion-text.ts';
import type { Assertion } from '../assertions/assertion.ts';
import { isTrustMonitorError } from '../errors.ts';
import { slugOf } from '../values/slug.ts';
import { BUILT_IN_VALUES, completeGenerator } from './generated-values.ts';
import { completeHttp, HTTP } from './http.ts';
import { durationAt, type TargetInput } from './input.ts';
import type { JourneyCheck, StepInput } from './journey-schema.ts';
import { contentOf } from './step-content.ts';
import { stepUrl, withRepeat } from './step-flow.ts';
import { newBuiltIns, requireSaved } from './step-references.ts';
import { putAside } from './step-secrets.ts';
import { parseSaved, type SavedValue } from './saved-values.ts';
import { mapValues } from '../values/objects.ts';
import type { Completion } from './kind.ts';
import { encodeCheck, type DecodedStep } from './codec/index.ts';
import { badField, missing, refuseFields } from '../parsing/bad-field.ts';

export interface JourneyInput extends TargetInput {
  readonly steps?: readonly StepInput[] | undefined;
}

export function completeJourney(input: JourneyInput, shared: Completion): JourneyCheck {
  refuseFields(
    input,
    ['url', 'host', 'port'],
    'is not used by journey: write `url` in the request of each step',
  );
  const { steps } = input;
  if (steps === undefined) throw missing('/steps', 'is required by journey');
  requireOwnNames(steps);
  requireSaved(steps);
  const { timeouts, budgetMs } = timesOf(steps, shared.common.timeoutMs);
  return encodeCheck({
    type: 'journey',
    ...shared.common,
    journey: {
      budgetMs,
      steps: steps.map((step, i) => {
        const made = completeStep(step, i, timeouts[i] ?? budgetMs, shared);
        return withRepeat(withBuiltIns(made, newBuiltIns(steps, i)), step, i);
      }),
    },
  });
}

function withBuiltIns(step: DecodedStep, names: readonly string[]): DecodedStep {
  if (names.length === 0) return step;
  const builtIns = [...BUILT_IN_VALUES].filter(([name]) => names.includes(name));
  return { ...step, generate: { ...step.generate, ...Object.fromEntries(builtIns) } };
}

/** Compares slugs, because secrets are stored under them. */
function requireOwnNames(steps: readonly StepInput[]): void {
  const seen = new Map<string, number>();
  for (const [i, { name }] of steps.entries()) {
    const id = slugOf(name);
    const other = seen.get(id);
    if (other !== undefined) {
      throw badField(`/steps/${i}/name`, `is also the name of step ${other + 1}: use unique names`);
    }
    seen.set(id, i);
  }
}

const ALWAYS_MS = 2_000;

/** `always` steps share a quarter of the timeout, with at most two seconds each. */
export function defaultAlwaysMs(wholeMs: number, steps: number): number {
  return Math.max(50, Math.min(ALWAYS_MS, Math.floor(wholeMs / 4 / Math.max(1, steps))));
}

/** Reserves time for `always` steps, which a hanging step would otherwise use up. */
function timesOf(
  steps: readonly StepInput[],
  wholeMs: number,
): { timeouts: number[]; budgetMs: number } {
  const always = steps.filter((step) => step.always === true);
  if (always.length === steps.length) {
    throw badField('/steps', 'all have `always`, and so decide nothing: leave it out of one');
  }
  const defaultMs = defaultAlwaysMs(wholeMs, always.length);
  const written = steps.map(({ timeout, always: isLast }, i) => {
    const at = `/steps/${i}/timeout`;
    const ms = timeout === undefined && isLast !== true ? null : durationAt(timeout, defaultMs, at);
    if (ms !== null && ms < 50) throw badField(at, 'must be at least 50ms');
    if (ms !== null && ms > wholeMs) {
      throw badField(
        at,
        'must not be longer than the `timeout` of the monitor, which is for all steps',
      );
    }
    return ms;
  });
  const keptMs = written.reduce<number>(
    (sum, ms, i) => sum + (steps[i]?.always === true ? (ms ?? 0) : 0),
    0,
  );
  const budgetMs = wholeMs - keptMs;
  if (budgetMs < 50) {
    throw badField(
      '/timeout',
      `leaves no time to the other steps: those with \`always\` have ${keptMs}ms`,
    );
  }
  return { timeouts: written.map((ms) => ms ?? budgetMs), budgetMs };
}

function completeStep(
  step: StepInput,
  i: number,
  timeoutMs: number,
  { secrets, evidence, ipFamily }: Completion,
): DecodedStep {
  const own = secrets.within(`steps.${slugOf(step.name)}.`);
  const at = `/steps/${i}`;
  const { json, form, submit, ...written } = step.request;
  const request = { ipFamily, ...written, url: stepUrl(step, i) };
  const { url, http, restore } = putAside(request, `${at}/request`);
  const content = contentOf({ json, form, body: request.body }, own, `${at}/request`);
  const made = placed(`${at}/request`, () =>
    completeHttp({ url }, http, { secrets: own, evidence }),
  );
  const complete = restore(made);
  const method = request.method ?? (content === undefined ? 'GET' : 'POST');
  const save = savedBy(step, at);
  const generate = mapValues(step.generate ?? {}, (how, name) =>
    completeGenerator(how, name, own, `${at}/generate/${name}`),
  );
  return {
    name: step.name,
    ...(step.always === true ? { always: true } : {}),
    timeoutMs,
    url: complete.url,
    http: { ...complete.http, method },
    ...(content === undefined ? {} : { content }),
    assertions: assertionsOf(step, at),
    ...(Object.keys(save).length === 0 ? {} : { save }),
    ...(Object.keys(generate).length === 0 ? {} : { generate }),
    ...(submit === undefined ? {} : { submit }),
  };
}

/** Rewrites the error pointers of an HTTP check to point into a step's request. */
function placed<T>(at: string, complete: () => T): T {
  try {
    return complete();
  } catch (error) {
    const [field] = isTrustMonitorError(error) ? error.fields : [];
    if (field === undefined) throw error;
    throw badField(`${at}${field.pointer.replace(/^\/http(?=\/)/, '')}`, field.detail, field.kind);
  }
}

function assertionsOf({ assertions = [] }: StepInput, at: string): Assertion[] {
  const complete = assertions.map((text, i) => {
    const pointer = `${at}/assertions/${i}`;
    const assertion = typeof text === 'string' ? parseAssertion(text, pointer) : text;
    if (HTTP.subjects.includes(assertion.subject)) return assertion;
    throw badField(pointer, 'does not apply to an HTTP response');
  });
  const asksForStatus = complete.some(({ subject }) => subject === 'status');
  // The same default as for an HTTP monitor.
  return asksForStatus ? complete : [{ subject: 'status', op: '<', value: 400 }, ...complete];
}

function savedBy({ save = {} }: StepInput, at: string): Record<string, SavedValue> {
  return mapValues(save, (value, name) =>
    typeof value === 'string' ? parseSaved(value, `${at}/save/${name}`) : value,
  );
}

/** Maps a `pointer` within a step's definition to its position in the input. */
export function stepWrittenAt(pointer: string, step: StepInput | undefined): string {
  const [, index, rest = ''] = /^\/assertions\/(\d+)(.*)$/.exec(pointer) ?? [];
  if (index !== undefined) {
    const asksForStatus = step?.assertions?.some((one) =>
      typeof one === 'string' ? /^\s*status\b/.test(one) : one.subject === 'status',
    );
    const before = asksForStatus === true ? 0 : 1;
    return Number(index) < before ? '/assertions' : `/assertions/${Number(index) - before}${rest}`;
  }
  return pointer
    .replace(/^\/timeoutMs/, '/timeout')
    .replace(/^\/(?=url|submit)/, '/request/')
    .replace(/^\/http(?=\/|$)/, '/request')
    .replace(/^\/content\/fields/, '/request/form')
    .replace(/^\/content.*/, '/request/json');
}
