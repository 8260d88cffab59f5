/** Ranks the palette's entries for what was typed. */

export interface Searchable {
  readonly words: string;
  /** Secondary text: a shortcut or a group. */
  readonly aside?: string;
  /** Other words that find it. */
  readonly also?: string;
  /** For an action on one monitor. It is found only by its verb, so that a name alone changes nothing. */
  readonly verbs?: readonly string[];
  /** The name of that monitor. */
  readonly subject?: string;
  /** It belongs to the open page, and is listed first while nothing is typed. */
  readonly isHere?: boolean;
}

const MAX_SHOWN = 40;

/** Places come before actions, except for an action on the open page whose verb is typed in full. Equals keep their order. */
export function search<T extends Searchable>(entries: readonly T[], text: string): T[] {
  const terms = text.toLowerCase().split(/\s+/).filter(Boolean);
  const rankOf = (entry: T): number | null => {
    const { words, aside = '', also = '', verbs, subject = '', isHere = false } = entry;
    if (terms.length === 0) return verbs === undefined ? 1 : isHere ? 0 : null;
    const has = (where: string): boolean => terms.every((one) => where.toLowerCase().includes(one));
    if (!has(`${words} ${aside} ${also} ${verbs?.join(' ') ?? ''}`)) return null;
    if (verbs === undefined) return has(words) ? 1 : 2;
    if (!verbs.some((verb) => terms.some((term) => verb.startsWith(term)))) return null;
    // Enter acts at once, so the monitor that was named comes before those that only resemble it.
    const name = subject.toLowerCase().split(/\s+/);
    if (!isHere)
      return name.every((word) => terms.includes(word))
        ? 4
        : has(`${words} ${verbs.join(' ')}`)
          ? 5
          : 6;
    return verbs.some((verb) => terms.includes(verb)) ? 0 : 3;
  };
  const ranked = entries.flatMap((entry) => {
    const rank = rankOf(entry);
    return rank === null ? [] : [{ entry, rank }];
  });
  return ranked
    .toSorted((a, b) => a.rank - b.rank)
    .slice(0, MAX_SHOWN)
    .map(({ entry }) => entry);
}

/** The words of `text` that can name a monitor: "pau shop" leaves "shop". */
export const withoutVerbs = (text: string, verbs: readonly string[]): string =>
  text
    .split(/\s+/)
    .filter((term) => !verbs.some((verb) => verb.startsWith(term.toLowerCase())))
    .join(' ');
