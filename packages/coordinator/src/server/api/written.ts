/**
 * Lets clients write back what they read. A GET returns a resource both complete and as `spec`, its
 * input form, which PUT takes and PATCH changes. PUT also accepts the whole response, and uses
 * whichever form was changed.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { invalidInput } from '../errors.ts';

export interface Forms<Spec extends object, Complete extends object> {
  /** The complete form as a GET returns it, without the read-only fields. */
  readonly complete: { parse(value: unknown): Complete };
  readonly fields: readonly string[];
  readonly written: (complete: Complete) => Spec;
}

type Fields = Readonly<Record<string, unknown>>;

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Converts a request body to the input form. Throws `input.invalid`. */
export async function writtenBody<Spec extends object, Complete extends object>(
  body: unknown,
  { complete, fields, written }: Forms<Spec, Complete>,
  stored: () => Promise<Complete | null>,
): Promise<Spec> {
  // The route's schema validates it next.
  if (!isFields(body) || !isFields(body['spec'])) return body as Spec;
  const spec = body['spec'] as Spec;
  const topLevel = Object.fromEntries(
    Object.entries(body).filter(([name]) => fields.includes(name)),
  );
  if (Object.keys(topLevel).length === 0) return spec;
  const shown = complete.parse(topLevel);
  const before = await stored();
  if (before === null || isDeepStrictEqual(shown, before)) return spec;
  const converted = written(shown);
  if (isDeepStrictEqual(converted, spec) || isDeepStrictEqual(written(before), spec))
    return converted;
  throw changedTwice(shown as Fields, before as Fields);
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
