/**
 * A service is signed as a built-in plugin, with its settings as arguments: `tls.client.key` of `redis` is
 * `redis-tls-client-key`. An argument is one short line, so control characters are escaped, and a long text continues in `NAME_2`.
 */
import { badField } from '../../parsing/bad-field.ts';
import { isObject, pickBy } from '../../values/objects.ts';
import type { IpFamily, SecretRef, TlsSettings } from '../common.ts';
import { MAX_ARGUMENTS, type PluginCheck } from '../plugin.ts';
import { isSame, type Fields } from '../written-fields.ts';
import { decodeAssertions, encodeAssertions, type DecodedCommon } from './assertions.ts';
import type { LayoutRow } from './spelling.ts';
import { builtInPlugin, type ServiceType } from './types.ts';

/** The other fields are the type's own, such as `query`. */
export interface ServiceSettings extends Fields {
  /** Without its login. */
  readonly url: string;
  readonly username?: string;
  readonly password?: SecretRef;
  readonly tls?: Partial<TlsSettings>;
  readonly ipFamily?: IpFamily;
}

export interface ServiceCheck extends DecodedCommon {
  type: ServiceType;
  service: ServiceSettings;
  /** What 0.7.0 runs instead; absent if that release takes `service`. */
  fallback?: ServiceSettings;
}

type Arguments = PluginCheck['plugin']['arguments'];
type Entry = readonly [name: string, value: string | SecretRef];

const PIECE_CHARS = 4_000;
const PIECE = new RegExp(`.{1,${PIECE_CHARS}}`, 'gsu');
const SWITCH = /-(?:tls-verify|tls-legacyRenegotiation|tls-plainHello|retained)$/;
/** Marks what 0.7.0 would refuse. That release skips names with an underscore, so it can still read the check. */
const LATER = 'later_';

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

/** Throws `input.invalid` for settings that need too many arguments. */
export function encodeService({
  type,
  service,
  fallback = service,
  ...common
}: ServiceCheck): PluginCheck {
  const later = pickBy(service, (value, name) => !isSame(value, fallback[name]));
  const entries = [...flatten(type, fallback), ...flatten(LATER + type, later)];
  if (entries.length > MAX_ARGUMENTS) {
    throw badField(`/${type}`, 'is too long: leave out the certificates that it does not need');
  }
  const plugin = { name: builtInPlugin(type), arguments: Object.fromEntries(entries) };
  return { type: 'plugin', ...encodeAssertions(common), plugin };
}

function readText(given: Arguments, name: string): string {
  const pieces = Array.from({ length: MAX_ARGUMENTS }, (_, i) =>
    i === 0 ? given[name] : given[`${name}_${i + 1}`],
  );
  return unescape(pieces.filter((piece) => typeof piece === 'string').join(''));
}

function fromArguments(given: Arguments): ServiceSettings {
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
  // A made-up definition may have no address.
  return { ...fields, url: typeof fields['url'] === 'string' ? fields['url'] : '' };
}

export function decodeService(type: ServiceType, { plugin, ...common }: PluginCheck): ServiceCheck {
  const earlier = pickBy(plugin.arguments, (_value, name) => !name.startsWith(LATER));
  const hasLater = Object.keys(earlier).length < Object.keys(plugin.arguments).length;
  return {
    ...decodeAssertions(common),
    type,
    service: fromArguments(plugin.arguments),
    ...(hasLater && { fallback: fromArguments(earlier) }),
  };
}

/** The input's pointer for each prefix of a pointer into the definition. */
export function locateArguments(type: ServiceType): Record<string, string> {
  const [argument, later] = [`/plugin/arguments/${type}`, `/plugin/arguments/${LATER}${type}`];
  return {
    [`${argument}-url`]: '/url',
    [`${later}-url`]: '/url',
    [`${later}-`]: `/${type}/`,
    [`${argument}-ipFamily`]: '/ipFamily',
    [`${argument}-tls-client-`]: `/${type}/tls/client/`,
    [`${argument}-tls-`]: `/${type}/tls/`,
    [`${argument}-`]: `/${type}/`,
  };
}

export const SERVICE_LAYOUTS: readonly LayoutRow[] = [
  {
    of: 'type: redis, …',
    field: 'plugin.arguments',
    holds: `Each setting under its path, such as \`redis-tls-verify\`. Backslashes and control characters are escaped as in JSON. After ${PIECE_CHARS} characters, a text continues in \`NAME_2\`.`,
  },
  {
    of: 'type: redis, …',
    field: `plugin.arguments.${LATER}…`,
    holds:
      'A setting that release 0.7.0 would refuse. It replaces the argument without this prefix.',
  },
];
