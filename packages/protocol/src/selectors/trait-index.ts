/**
 * Finds which monitors a selector may match, and the reverse, without comparing every pair. A trait is an id, a name,
 * a group or the value of a label. A selector that has only patterns wants the trait that all monitors have.
 */
import type { Selectable } from './selection.ts';
import type { Selector } from './selector.ts';

const ANY = '*';

export function listTraits({ id, name, group, labels }: Selectable): string[] {
  return [ANY, id, name ?? id, group ?? id, ...Object.values(labels)];
}

/** A monitor that has one of these ids, or that one of these selectors matches, has one of the returned traits. */
export const listWantedTraits = (wanted: readonly (string | Selector)[]): string[] =>
  wanted.flatMap((one) => (typeof one === 'string' ? one : narrow(one)));

/** Returns a quick test that passes at least the monitors that one of these selectors matches. */
export function mayBeSelected(selectors: readonly Selector[]): (monitor: Selectable) => boolean {
  const wanted = new Set(listWantedTraits(selectors));
  return (monitor) => wanted.size > 0 && listTraits(monitor).some((trait) => wanted.has(trait));
}

const isExact = (pattern: string): boolean => !pattern.includes('*');

function narrow({ monitors, groups, labels = {} }: Selector): string[] {
  if (monitors?.every(isExact)) return monitors;
  if (groups?.every(isExact)) return groups;
  return [Object.values(labels).find(isExact) ?? ANY];
}

/** Returns a function that lists the items with any of the given traits, in their order. Its first call builds the index. */
export function indexByTraits<Item>(
  items: readonly Item[],
  describe: (item: Item) => readonly string[],
): (traits: readonly string[]) => Item[] {
  let index: TraitIndex<Item> | undefined;
  return (traits) => {
    if (traits.length === 0) return [];
    index ??= TraitIndex.of(
      items.map((item) => [item, item] as const),
      describe,
    );
    return index.find(traits);
  };
}

/** What it finds are only candidates, which `isSelected` or `isMemberOf` must confirm. */
export class TraitIndex<Item> {
  readonly #byTrait = new Map<string, Set<Item>>();
  readonly #places = new Map<Item, number>();
  #added = 0;

  /** Indexes the keys of a map by the traits of their values. */
  static of<Item, Value>(
    entries: Iterable<readonly [Item, Value]>,
    describe: (value: Value) => readonly string[],
  ): TraitIndex<Item> {
    const index = new TraitIndex<Item>();
    for (const [item, value] of entries) index.add(item, describe(value));
    return index;
  }

  /** An item that is added again keeps its place and its former traits. */
  add(item: Item, traits: readonly string[]): void {
    if (!this.#places.has(item)) this.#places.set(item, this.#added++);
    for (const trait of traits)
      this.#byTrait.set(trait, (this.#byTrait.get(trait) ?? new Set<Item>()).add(item));
  }

  delete(item: Item): void {
    this.#places.delete(item);
  }

  /** Those with any of the traits, in the order in which they were added. */
  find(traits: readonly string[]): Item[] {
    const found = new Set(traits.flatMap((trait) => [...(this.#byTrait.get(trait) ?? [])]));
    const placeOf = (item: Item): number => this.#places.get(item) ?? -1;
    return [...found].filter((one) => placeOf(one) >= 0).sort((a, b) => placeOf(a) - placeOf(b));
  }
}
