/** The rules for steps that submit a form, or are repeated. */
import type { DecodedStep } from './codec/index.ts';
import { durationAt } from './input.ts';
import type { StepInput } from './journey-schema.ts';
import { badField, missing } from '../parsing/bad-field.ts';

/** The URL of a step that submits a form. No step can save a value under this name. */
export const FORM_ACTION = '${form.action}';

const MIN_REPEAT_MS = 100;

/** The other methods are idempotent (RFC 9110 section 9.2.2). */
export const isIdempotent = (method: string): boolean => method !== 'POST' && method !== 'PATCH';

export function stepUrl({ request }: StepInput, i: number): string {
  const at = `/steps/${i}/request`;
  if (request.submit === undefined) {
    if (request.url === undefined) throw missing(`${at}/url`, 'is required');
    return request.url;
  }
  if (i === 0) throw badField(`${at}/submit`, 'needs an earlier step that opens the page');
  const clash = (['url', 'method', 'json', 'body'] as const).find(
    (name) => request[name] !== undefined,
  );
  if (clash === undefined) return FORM_ACTION;
  throw badField(
    `${at}/${clash}`,
    'cannot be combined with submit: the page decides it, and `form` fills in its fields',
  );
}

export function withRepeat(step: DecodedStep, { repeatEvery }: StepInput, i: number): DecodedStep {
  if (repeatEvery === undefined) return step;
  const at = `/steps/${i}/repeatEvery`;
  const repeatEveryMs = durationAt(repeatEvery, 0, at);
  if (repeatEveryMs < MIN_REPEAT_MS) throw badField(at, `must be at least ${MIN_REPEAT_MS}ms`);
  if (repeatEveryMs >= step.timeoutMs) {
    throw badField(at, `must be shorter than the time of the step, ${step.timeoutMs}ms`);
  }
  const mayAct = step.submit !== undefined || !isIdempotent(step.http.method);
  if (mayAct && step.http.idempotent !== true) {
    throw badField(at, 'would send this request twice: add `idempotent: true` if that is harmless');
  }
  return { ...step, repeatEveryMs };
}
