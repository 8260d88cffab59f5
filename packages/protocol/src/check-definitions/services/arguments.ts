/**
 * A service's block as the arguments of a plugin, and back. `tls.client.key` of `redis` is `redis-tls-client-key`.
 * An argument is one short line, so control characters are escaped, and a long text continues in `NAME_2`.
 */
import { badField } from '../../parsing/bad-field.ts';
import { isObject } from '../../values/objects.ts';
import type { SecretRef } from '../common.ts';
import { MAX_ARGUMENTS, type PluginCheck } from '../plugin.ts';
import type { Fields } from '../written-fields.ts';

type Arguments = PluginCheck['plugin']['arguments'];
type Entry = readonly [name: string, value: string | SecretRef];

const PIECE = /.{1,4000}/gsu;
const SWITCH = /-(?:tls-verify|tls-legacyRenegotiation|retained)$/;
/** Marks what 0.7.0 would refuse. That release skips names with an underscore, so it can still read the check. */
export const LATER = 'later_';

export const hasLaterArguments = (given: Arguments): boolean =>
  Object.keys(given).some((name) => name.startsWith(LATER));

const escape = (text: string): string =>
  // eslint-disable-next-line no-control-regex -- matches control characters on purpose
  text.replace(/[\\\u0000-\u001f\u007f]/g, (one) =>
    one === '\u007f' ? '\\u007f' : JSON.stringify(one).slice(1, -1),
  );

const unescape = (text: string): string =>
  text.replace(/\\(?:u[0-9a-f]{4}|[\\bfnrt])/g, (one) => JSON.parse(`"${one}"`) as string);

function flatten(name: string, value: unknown): Entry[] {
  if (typeof value === 'boolean') return [[name, String(value)]];
  if (typeof value === 'string') {
    const pieces = escape(value).match(PIECE) ?? [''];
    return pieces.map((piece, i) => [i === 0 ? name : `${name}_${i + 1}`, piece]);
  }
  if (!isObject(value)) return [];
  if ('secretRef' in value) return [[name, value as SecretRef]];
  return Object.entries(value).flatMap(([key, inner]) => flatten(`${name}-${key}`, inner));
}

/** `later` prevails over `fields` for the releases that read it. */
export function toArguments(type: string, fields: Fields, later: Fields): Arguments {
  const entries = [...flatten(type, fields), ...flatten(LATER + type, later)];
  if (entries.length > MAX_ARGUMENTS) {
    throw badField(`/${type}`, 'is too long: leave out the certificates that it does not need');
  }
  return Object.fromEntries(entries);
}

function readText(given: Arguments, name: string): string {
  const pieces = Array.from({ length: MAX_ARGUMENTS }, (_, i) =>
    i === 0 ? given[name] : given[`${name}_${i + 1}`],
  );
  return unescape(pieces.filter((piece) => typeof piece === 'string').join(''));
}

export function fromArguments(given: Arguments): Fields {
  const fields: Fields = {};
  for (const [name, value] of Object.entries(given)) {
    if (name.replace(LATER, '').includes('_') || LATER + name in given) continue;
    const path = name.split('-').slice(1);
    const last = path.pop() ?? '';
    const parent = path.reduce((outer, key) => {
      if (!Object.hasOwn(outer, key) || !isObject(outer[key])) outer[key] = {};
      return outer[key] as Fields;
    }, fields);
    if (SWITCH.test(name)) parent[last] = value === 'true';
    else parent[last] = typeof value === 'string' ? readText(given, name) : value;
  }
  return fields;
}
