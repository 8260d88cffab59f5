/**
 * Lets clients write back what they read. A GET returns a resource both complete and as `spec`, its
 * input form, which PUT takes and PATCH changes. PUT also accepts the whole response, and uses
 * whichever form was changed.
 */
import { fieldAt, TrustMonitorError, parserOf, pickBy, type Parser } from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import { isDeepStrictEqual } from 'node:util';
import Type, { type TObject, type TSchema } from 'typebox';
import { validatorOf } from './validate.ts';

type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** The `preValidation` of a PUT whose GET returns the resource only as `spec`. */
export function acceptSpec(
  request: Pick<FastifyRequest, 'body'>,
  _reply: unknown,
  done: () => void,
): void {
  const { body } = request;
  if (isFields(body) && isFields(body['spec'])) request.body = body['spec'];
  done();
}

interface Forms {
  readonly input: TSchema;
  readonly shown: TSchema;
  /** What a response has beside `spec`, without the read-only fields. */
  readonly complete: TObject | undefined;
  written(definition: unknown): object;
  load(): Promise<unknown>;
}

/** Converts the body of a PUT, which the route's schema validates next. Throws `input.invalid`. */
export async function toInputForm(body: unknown, defaults: object, forms: Forms): Promise<unknown> {
  if (!isFields(body)) return body;
  if (!hasField(forms.shown, 'spec')) {
    const isWritable = (name: string) =>
      !hasField(forms.shown, name) || hasField(forms.input, name);
    return { ...defaults, ...pickBy(body, (_value, name) => isWritable(name)) };
  }
  const { spec } = body;
  return { ...defaults, ...(isFields(spec) ? await pickChanged(body, spec, forms) : body) };
}

const hasField = (schema: TSchema | undefined, name: string): boolean =>
  Type.IsObject(schema) && Object.hasOwn(schema.properties, name);

const parsers = new WeakMap<TObject, Parser<unknown>>();

async function pickChanged(body: Fields, spec: Fields, forms: Forms): Promise<object> {
  const { complete } = forms;
  const topLevel = pickBy(body, (_value, name) => hasField(complete, name));
  if (complete === undefined || Object.keys(topLevel).length === 0) return spec;
  const parser = parsers.getOrInsertComputed(complete, () => parserOf(complete));
  const [shown, before] = [parser.parse(topLevel), await forms.load()];
  if (before === undefined || isDeepStrictEqual(shown, before)) return spec;
  const converted = forms.written(shown);
  if (isDeepStrictEqual(converted, spec) || isDeepStrictEqual(forms.written(before), spec))
    return converted;
  throw changedTwice(shown as Fields, before as Fields);
}

function changedTwice(shown: Fields, before: Fields): TrustMonitorError {
  const errors = Object.keys({ ...shown, ...before })
    .filter((name) => !isDeepStrictEqual(shown[name], before[name]))
    .map((name) => ({ pointer: `/${name}`, detail: 'was changed, and so was spec' }));
  return new TrustMonitorError(
    'input.invalid',
    [fieldAt(errors[0]?.pointer ?? '/spec'), ' conflicts with ', fieldAt('/spec')],
    {
      fields: errors,
      where: errors[0]?.pointer,
      hint: 'Change only `spec`, or send only its content.',
    },
  );
}

/** JSON Merge Patch (RFC 7396): null removes a field, objects are merged, all else is replaced. */
function merged(target: unknown, patch: unknown): unknown {
  if (!isFields(patch)) return patch;
  const before = isFields(target) ? target : {};
  const kept = Object.entries(before).filter(([name]) => !(name in patch));
  const given = Object.entries(patch).filter(([, value]) => value !== null);
  const changed = given.map(([name, value]) => [name, merged(before[name], value)]);
  return Object.fromEntries([...kept, ...changed]);
}

/** An input without `client` keeps its client, so a null there stays. */
export function patchInput(input: object, patch: unknown): unknown {
  const result = merged(input, patch);
  return isFields(patch) && patch['client'] === null
    ? { ...(result as Fields), client: null }
    : result;
}

/** Accepts any object: the patched result is validated instead. */
export const anyPatch = validatorOf(Type.Object({}), 'body');
