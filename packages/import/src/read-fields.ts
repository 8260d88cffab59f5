/**
 * Importers read their source through `readFields`, which reports every field that they did not ask
 * for. Spreading an item asks for all of its fields: combine items with `layered` instead.
 */
import type { AddNote } from './notes.ts';
import { at, isFalse, isTrue, numberOf, textOf, type Fields } from './values.ts';

/**
 * What is known about one kind of item's fields. Names are dotted paths without list indexes,
 * separated by spaces. A name covers everything below it, and `*` stands for any part of one key.
 */
export interface Guide {
  /** The tool's own defaults; a list if its releases differ. Empty values need no entry. */
  readonly defaults?: Fields;
  /** Fields whose default is false or 0. */
  readonly off?: string;
  /** Fields that must be numbers. */
  readonly numbers?: string;
  /** Fields that must be true or false, which a variable is not. */
  readonly switches?: string;
  /** Names by the reason why nothing is lost without them. */
  readonly harmless?: Readonly<Record<string, string>>;
  /** Names by what to do instead. */
  readonly instead?: Readonly<Record<string, string>>;
}

/**
 * Runs `read`, then notes the fields that it left unread. An item that `read` leaves out, by
 * returning an empty list, has its note already. Values are never shown: they may be secrets.
 */
export function readFields<T>(
  fields: Fields,
  guide: Guide,
  note: AddNote,
  read: (fields: Fields) => T,
): T {
  const usage: Usage = new Map();
  const result = read(watched(fields, usage) as Fields);
  // This asks for every field, so an enclosing `readFields` does not report them again.
  const unread = unreadIn(fields, usage, [], null).filter((leaf) => matters(leaf, guide));
  if (Array.isArray(result) && result.length === 0) return result;
  for (const name of namesIn(guide.numbers)) {
    const value = at(fields, name.split('.')) ?? '';
    if (value === '' || numberOf(value) !== null) continue;
    note(`${name} ${JSON.stringify(value)} was left out: write a number, such as 60`);
  }
  for (const name of namesIn(guide.switches)) {
    const value = valuesAt(fields, name.split('.')).find((one) => !isTrue(one) && !isFalse(one));
    if (value !== undefined)
      note(`${name} ${JSON.stringify(value)} was left out: write true or false`);
  }
  for (const what of new Set(unread.map((leaf) => noteOn(leaf, guide)))) note(what);
  return result;
}

/** Those that are set, in every entry of the lists on the way. */
function valuesAt(value: unknown, [key, ...rest]: readonly string[]): unknown[] {
  if (key === undefined) return (value ?? '') === '' ? [] : [value];
  return [value].flat().flatMap((one) => valuesAt(at(one, [key]), rest));
}

/** Takes each field from the first layer that has it, and asks all of them. */
export const layered = (...layers: readonly Fields[]): Fields =>
  new Proxy<Fields>(
    {},
    {
      get: (_, key) =>
        typeof key === 'string'
          ? layers.map((layer) => layer[key]).find((value) => value !== undefined)
          : undefined,
    },
  );

/** Why `name` can be ignored; undefined if it cannot. */
export const harmlessBecause = (name: string, { harmless = {} }: Guide): string | undefined =>
  Object.entries(harmless).find(([, names]) => patternOf(names).test(name))?.[0];

/** The members of one object that were asked for. */
type Usage = Map<string, { readonly below: Usage; readonly value: unknown }>;

function watched(value: unknown, usage: Usage): unknown {
  if (typeof value !== 'object' || value === null) return value;
  return new Proxy(value, {
    get(target, key) {
      const member: unknown = Reflect.get(target, key);
      if (typeof key !== 'string' || !Object.hasOwn(target, key)) return member;
      const known = usage.get(key);
      if (known !== undefined) return known.value;
      const below: Usage = new Map();
      const used = { below, value: watched(member, below) };
      usage.set(key, used);
      return used.value;
    },
  });
}

interface Leaf {
  readonly path: readonly (string | number)[];
  /** The length of the outermost path that was not asked for. */
  readonly depth: number;
  readonly value: unknown;
}

/** No tool's settings go deeper, and the limit bounds the recursion. */
const MAX_DEPTH = 32;

function unreadIn(
  value: unknown,
  usage: Usage | undefined,
  path: Leaf['path'],
  depth: number | null,
): Leaf[] {
  if (typeof value !== 'object' || value === null || path.length >= MAX_DEPTH) {
    return depth === null ? [] : [{ path, depth, value }];
  }
  return Object.entries(value).flatMap(([key, member]) => {
    const below = usage?.get(key)?.below;
    const own = [...path, Array.isArray(value) ? Number(key) : key];
    return unreadIn(member, below, own, depth ?? (below === undefined ? own.length : null));
  });
}

const nameOf = (path: Leaf['path']): string =>
  path.filter((key) => typeof key === 'string').join('.');

function matters({ path, value }: Leaf, guide: Guide): boolean {
  if (value === null || value === undefined || /^(?:|\[\]|\{\})$/.test(textOf(value) ?? '')) {
    return typeof value === 'object' && value !== null;
  }
  const name = nameOf(path);
  if (isFalse(value) && patternOf(guide.off ?? '').test(name)) return false;
  const isDefault = [guide.defaults?.[name]].flat().some((usual) => {
    if (typeof usual === 'boolean') return usual ? isTrue(value) : isFalse(value);
    return textOf(usual) === textOf(value);
  });
  return !isDefault && harmlessBecause(name, guide) === undefined;
}

function noteOn({ path, depth }: Leaf, { instead = {} }: Guide): string {
  const name = nameOf(path);
  for (const [advice, names] of Object.entries(instead)) {
    const [covered] = patternOf(names).exec(name) ?? [];
    if (covered === undefined) continue;
    const unread = nameOf(path.slice(0, depth));
    return `${unread.length > covered.length ? unread : covered} was left out: ${advice}`;
  }
  const shown = path
    .slice(0, depth)
    .map((key, i) => (typeof key === 'number' ? `[${key}]` : `${i === 0 ? '' : '.'}${key}`));
  return `${shown.join('')} was left out: there is no such setting here`;
}

const namesIn = (names = ''): string[] => names.split(/\s+/).filter(Boolean);

const patterns = new Map<string, RegExp>();

function patternOf(names: string): RegExp {
  const known = patterns.get(names);
  if (known !== undefined) return known;
  const each = namesIn(names).map((name) =>
    name
      .split('*')
      .map((part) => RegExp.escape(part))
      .join('[^.]*'),
  );
  const pattern = new RegExp(`^(?:${each.join('|') || '(?!)'})(?=\\.|$)`);
  patterns.set(names, pattern);
  return pattern;
}
