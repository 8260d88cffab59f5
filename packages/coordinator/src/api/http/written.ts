/**
 * Lets clients write back what they read. A GET returns a resource both complete and as `spec`, its
 * input form, which PUT takes and PATCH changes. PUT also accepts the whole response, and uses
 * whichever form was changed.
 */
import { TrustMonitorError, parserOf } from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import { isDeepStrictEqual } from 'node:util';
import type { Static, TObject, TProperties } from 'typebox';
import { invalidInput } from '../../platform/runtime/input-errors.ts';

type Fields = Readonly<Record<string, unknown>>;
type Request = Pick<FastifyRequest, 'body' | 'params'>;

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** The `preValidation` of a PUT whose GET returns the resource only as `spec`. */
export function acceptSpec(request: Request, _reply: unknown, done: () => void): void {
  const { body } = request;
  if (isFields(body) && isFields(body['spec'])) request.body = body['spec'];
  done();
}

/** The `preValidation` of a PUT whose GET returns the input form beside fields that cannot be written. */
export function dropReadOnly(shown: TProperties, input: TProperties) {
  const isReadOnly = (name: string) => Object.hasOwn(shown, name) && !Object.hasOwn(input, name);
  return (request: Request, _reply: unknown, done: () => void): void => {
    const { body } = request;
    if (isFields(body))
      request.body = Object.fromEntries(Object.entries(body).filter(([name]) => !isReadOnly(name)));
    done();
  };
}

/**
 * The `preValidation` of a PUT: converts the body to the input form. `complete` is the form that a
 * GET returns, without the read-only fields. Throws `input.invalid`.
 */
export function acceptEitherForm<P extends TProperties>(
  complete: TObject<P>,
  written: (complete: Static<TObject<P>>) => object,
  load: (id: string) => Promise<Static<TObject<P>> | null | undefined>,
) {
  const parser = parserOf(complete);
  const inputOf = async (body: Fields, spec: Fields, id: string): Promise<object> => {
    const topLevel = Object.entries(body).filter(([name]) =>
      Object.hasOwn(complete.properties, name),
    );
    if (topLevel.length === 0) return spec;
    const shown = parser.parse(Object.fromEntries(topLevel));
    const before = await load(id);
    if (!before || isDeepStrictEqual(shown, before)) return spec;
    const converted = written(shown);
    if (isDeepStrictEqual(converted, spec) || isDeepStrictEqual(written(before), spec))
      return converted;
    throw changedTwice(shown as Fields, before as Fields);
  };
  return async (request: Request): Promise<void> => {
    const { body, params } = request;
    // The route's schema validates it next.
    if (!isFields(body) || !isFields(body['spec'])) return;
    request.body = await inputOf(body, body['spec'], (params as { id: string }).id);
  };
}

function changedTwice(shown: Fields, before: Fields): TrustMonitorError {
  const errors = Object.keys({ ...shown, ...before })
    .filter((name) => !isDeepStrictEqual(shown[name], before[name]))
    .map((name) => ({ pointer: `/${name}`, detail: 'was changed, and so was spec' }));
  return new TrustMonitorError(
    'input.invalid',
    `${errors[0]?.pointer ?? '/spec'} conflicts with /spec`,
    {
      fields: errors,
      where: errors[0]?.pointer,
      hint: 'Change only `spec`, or send only its content.',
    },
  );
}

/** JSON Merge Patch (RFC 7396): null removes a field, objects are merged, all else is replaced. */
export function merged(target: unknown, patch: unknown): unknown {
  if (!isFields(patch)) return patch;
  const before = isFields(target) ? target : {};
  const kept = Object.entries(before).filter(([name]) => !(name in patch));
  const given = Object.entries(patch).filter(([, value]) => value !== null);
  const changed = given.map(([name, value]) => [name, merged(before[name], value)]);
  return Object.fromEntries([...kept, ...changed]);
}

/** Accepts any object: the patched result is validated instead. */
export function anyPatch(body: unknown): { value: unknown } | { error: Error } {
  return isFields(body)
    ? { value: body }
    : { error: invalidInput('/', 'the body must be an object') };
}
