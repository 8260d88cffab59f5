/**
 * Parses a plan sent as NDJSON: first the plan without its monitors, then one monitor per line.
 * Parsing many megabytes of JSON at once would delay this process's rounds.
 */
import {
  RESOURCE_KINDS,
  TOO_DEEP,
  isTooDeep,
  isTrustMonitorError,
  limitFieldErrors,
  TrustMonitorError,
  PlanInput,
} from '@trustmonitor/protocol';
import type { FastifyRequest, FastifySchemaCompiler } from 'fastify';
import type { TSchema } from 'typebox';
import type { IncomingMessage } from 'node:http';
import { limitExceeded, type ApiLimits, type LimitName } from '../../http/rate-and-size-limits.ts';
import type { Router } from '../../http/context.ts';
import { validatorOf } from '../../http/validate.ts';
import { partsOf } from '../../../platform/runtime/parts.ts';
import { mapInSlices } from '../../../platform/runtime/yield.ts';

const VALIDATED_AT_ONCE = 25;

export function readPlans(app: Router, limits: ApiLimits): void {
  app.addContentTypeParser(
    'application/x-ndjson',
    (_request: FastifyRequest, payload: IncomingMessage) => planOf(payload, limits),
  );
}

async function planOf(payload: AsyncIterable<Buffer>, limits: ApiLimits): Promise<unknown> {
  let plan: object | null = null;
  const monitors: unknown[] = [];
  for await (const { text, number } of linesOf(payload, limits)) {
    const value = parsed(text, number);
    if (plan === null) plan = value;
    else monitors.push(value);
    requireCount('monitors', monitors.length, limits);
  }
  return { ...plan, monitors };
}

async function* linesOf(payload: AsyncIterable<Buffer>, limits: ApiLimits) {
  const decoder = new TextDecoder();
  let [bytes, number, rest] = [0, 0, ''];
  for await (const chunk of payload) {
    bytes += chunk.length;
    if (bytes > limits['apply-bytes'])
      throw limitExceeded('apply-bytes', limits, 'input.too_large');
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    for (const text of lines) {
      number += 1;
      if (text.trim() !== '') yield { text, number };
    }
  }
  if (rest.trim() !== '') yield { text: rest, number: number + 1 };
}

function parsed(text: string, number: number): object {
  try {
    // `__proto__` would become a prototype, as in any other body (secure-json-parse).
    const value: unknown = JSON.parse(text, (key, member: unknown) => {
      if (key === '__proto__') throw new SyntaxError('has a key __proto__');
      return member;
    });
    if (isTooDeep(value)) throw new RangeError(TOO_DEEP);
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value;
  } catch (cause) {
    throw new TrustMonitorError('input.malformed', `line ${number} is not JSON: ${String(cause)}`, {
      cause,
    });
  }
  throw new TrustMonitorError('input.malformed', `line ${number} is not a JSON object`);
}

/** Route options that validate a plan's monitors in slices. Fastify would validate the whole body in one step. */
export function validateInSlices() {
  const validate = validatorOf(PlanInput, 'body');
  const validated = new WeakSet<object>();
  const validatorCompiler: FastifySchemaCompiler<TSchema> = ({ schema, httpPart }) => {
    const whole = validatorOf(schema, httpPart);
    return (value: object) => (validated.has(value) ? { value } : whole(value));
  };
  const preValidation = async (request: { body: unknown }): Promise<void> => {
    const { monitors } = (request.body ?? {}) as { monitors?: unknown };
    if (!Array.isArray(monitors) || monitors.length <= VALIDATED_AT_ONCE) return;
    const rest = validate({ ...(request.body as object), monitors: [] });
    const parts = await mapInSlices(partsOf(monitors, VALIDATED_AT_ONCE), (some) =>
      validate({ monitors: some }),
    );
    requireValid([rest.error, ...parts.map(({ error }) => error)]);
    const body = {
      ...(rest.value as PlanInput),
      monitors: parts.flatMap(({ value }) => (value as PlanInput).monitors),
    };
    validated.add(body);
    request.body = body;
  };
  return { preValidation, validatorCompiler };
}

/** `errors` are that of the plan without its monitors, then that of each slice, whose positions begin at 0. */
function requireValid(errors: readonly (Error | undefined)[]): void {
  const fields = errors.flatMap((error, i) => {
    if (error === undefined) return [];
    if (!isTrustMonitorError(error, 'input.invalid')) throw error;
    const place = (position: string) => String(Number(position) + (i - 1) * VALIDATED_AT_ONCE);
    return error.fields.map((field) => ({
      ...field,
      pointer: field.pointer.replace(/(?<=^\/monitors\/)\d+/, place),
    }));
  });
  if (errors.every((error) => error === undefined)) return;
  const { pointer = '', detail = 'does not fit the schema' } = fields[0] ?? {};
  const where = pointer || '/';
  const message = `body is not valid: ${where} ${detail}`;
  throw new TrustMonitorError('input.invalid', message, {
    where,
    fields: limitFieldErrors(fields),
  });
}

/** The limit of a list is named after it: `apply-status-pages`. */
function requireCount(list: string, count: number, limits: ApiLimits): void {
  const limit = `apply-${list.replace(/[A-Z]/g, '-$&').toLowerCase()}` as LimitName;
  if (count > limits[limit]) throw limitExceeded(limit, limits, 'input.too_large', `/${list}`);
}

/** Throws `input.too_large` and names the limit. */
export function requireWithin(plan: Partial<PlanInput>, limits: ApiLimits): void {
  for (const { planKey } of RESOURCE_KINDS) {
    const section = plan[planKey];
    if (Array.isArray(section)) requireCount(planKey, section.length, limits);
  }
}
