/** The names of a written monitor: the second names of its fields, and its own name and id. */
import { TrustMonitorError, isTrustMonitorError } from '../errors.ts';
import { serviceTypeOf } from '../check-definitions/check.ts';
import { maskAddress } from '../check-definitions/refused-address.ts';
import { publicAddress } from '../check-definitions/services/address.ts';
import { FIELD_ROWS } from './fields-and-defaults.ts';
import type { MonitorInput } from './monitor-input.ts';
import { slugOf } from '../values/slug.ts';
import { cleanText } from '../parsing/text.ts';
import type { Fields } from '../check-definitions/written-fields.ts';
import { badField, missing } from '../parsing/bad-field.ts';

const SECOND_NAMES = FIELD_ROWS.flatMap(([first, { secondName: second }]) =>
  second === undefined ? [] : [{ first, second }],
);

const secondNamesIn = (input: Fields) =>
  SECOND_NAMES.filter(({ second }) => input[second] !== undefined);

/** Renames `endpoint` to `url`, and so on. Throws if a field is written under both names. */
export function withFirstNames<T extends Fields>(input: T): T {
  return secondNamesIn(input).reduce((renamed, { first, second }) => {
    const { [second]: value, ...rest } = renamed;
    if (input[first] === undefined) return { ...rest, [first]: value } as T;
    throw badField(`/${second}`, `is another name for \`${first}\`: write only one of them`);
  }, input);
}

/** Runs `read` on the input with first names. Its errors point to the names that were written. */
export function readByFirstNames<T extends Fields, R>(input: T, read: (input: T) => R): R {
  const renamed = withFirstNames(input);
  try {
    return read(renamed);
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    const used = secondNamesIn(input).find(({ first }) => error.where === `/${first}`);
    if (used === undefined) throw error;
    const rename = (text: string) => text.replace(`/${used.first}`, `/${used.second}`);
    const parts = error.parts.map((part) =>
      part.kind === 'pointer' ? { ...part, text: rename(part.text) } : part,
    );
    throw new TrustMonitorError(error.code, parts, {
      where: `/${used.second}`,
      fields: error.fields.map((field) => ({ ...field, pointer: rename(field.pointer) })),
      cause: error,
    });
  }
}

/** The written name, or else the address: `api.example/health`, `tcp://db.example:5432`. */
export function monitorNameOf(input: MonitorInput): string {
  if (input.name !== undefined) return input.name;
  const name = cleanText(addressOf(withFirstNames(input)).slice(0, 200));
  if (name === '') throw missing('/name', 'is required, unless there is a `url` or a `host`');
  return name;
}

export const monitorIdOf = (input: MonitorInput): string =>
  input.id ?? slugOf(monitorNameOf(input));

/** Leaves out credentials and the query, which may hold secrets. */
function addressOf({ type, url, host, port }: MonitorInput): string {
  if (url !== undefined && serviceTypeOf(url) !== undefined) return publicAddress(url);
  if (url !== undefined) {
    const name = url.replace(/^(?:\w+:\/\/)?(?:[^/?#]*@)?|\/?(?:[?#].*)?$/gs, '');
    // Other text is refused later, by a message that may name the monitor.
    return /^\w+:\/\//.test(url) ? name : maskAddress(name);
  }
  if (host === undefined) return '';
  return `${type === undefined ? '' : `${type}://`}${host}${port === undefined ? '' : `:${port}`}`;
}
