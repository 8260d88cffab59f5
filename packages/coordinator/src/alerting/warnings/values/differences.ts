/** Quotes the places in which texts differ, and says what the quotes leave out. */

const MAX_SHOWN_CHARS = 120;
/** Of unchanged words, on each side of a difference. */
const CONTEXT_WORDS = 3;
/** So many equal words in a row end a difference. */
const ANCHOR_WORDS = 2 * CONTEXT_WORDS;
/** An agent ends a text that it has cut with this, after 2,000 characters or more. */
const CUT = { mark: '...', leastChars: 1_900 };

type Words = readonly string[];

const isLong = (text: string): boolean => Array.from(text).length > MAX_SHOWN_CHARS;

export function quote(text: string): string {
  if (text === '') return 'nothing';
  const start = Array.from(text).slice(0, MAX_SHOWN_CHARS - 1);
  return `"${isLong(text) ? `${start.join('')}…` : text}"`;
}

export interface Comparison {
  /** For each place, a quote of each text. */
  readonly places: readonly (readonly string[])[];
  readonly remarks: readonly string[];
}

/** The texts are known to differ, but perhaps only in a part that was not kept. An empty one is not there. */
export function compareTexts(texts: readonly string[], maxPlaces: number): Comparison {
  if (texts.includes('') || !texts.some(isLong)) return { places: [texts.map(quote)], remarks: [] };
  const cut = texts.filter((one) => one.length >= CUT.leastChars && one.endsWith(CUT.mark));
  const keptChars = Math.min(...cut.map(({ length }) => length - CUT.mark.length));
  // Minified JSON has no spaces, and a long run without either is taken in pieces.
  const lists = texts.map((one) => one.slice(0, keptChars).match(/[^ ,]{1,24}[ ,]*|[ ,]+/gu) ?? []);
  const found = listPlaces(lists, maxPlaces + 2).filter(
    // An earlier difference in length shifts where the texts were cut.
    (place, i) => i === 0 || cut.length === 0 || !place.isAtEnd,
  );
  if (found.length + cut.length === 0) return { places: [texts.map(quote)], remarks: [] };
  const shown = found.slice(0, maxPlaces);
  const hasMore = found.length > maxPlaces || shown.some(({ parts }) => parts.some(isLong));
  const first = `the first ${(Math.round(keptChars / 100) * 100).toLocaleString('en')} characters`;
  const ofCut =
    found.length === 0 ? `the difference is after ${first}` : `only ${first} are compared`;
  return {
    places: shown.map(({ parts }) => parts.map(quote)),
    remarks: [...(hasMore ? ['more differs'] : []), ...(cut.length > 0 ? [ofCut] : [])],
  };
}

function listPlaces(lists: readonly Words[], limit: number) {
  const places: { parts: string[]; isAtEnd: boolean }[] = [];
  let starts = lists.map(() => 0);
  while (places.length < limit) {
    const same = countShared(lists.map((words, i) => words.slice(starts[i])));
    const from = starts.map((start) => start + same);
    const rests = lists.map((words, i) => words.slice(from[i]));
    if (rests.every(({ length }) => length === 0)) break;
    const anchors = findAnchors(rests);
    const sharedEnd = countShared(rests.map((words) => words.toReversed()));
    const lengths = anchors ?? rests.map(({ length }) => length - sharedEnd);
    const until = from.map((start, i) => start + (lengths[i] ?? 0));
    const parts = lists.map((words, i) => excerpt(words, from[i] ?? 0, until[i] ?? 0));
    places.push({ parts, isAtEnd: anchors === null });
    starts = until;
  }
  return places;
}

function countShared(lists: readonly Words[]): number {
  const [first = []] = lists;
  const at = first.findIndex((word, i) => lists.some((other) => other[i] !== word));
  return at === -1 ? first.length : at;
}

/** Where the lists agree again, after skipping the fewest words. Null if they never do. */
function findAnchors(lists: readonly Words[]): number[] | null {
  const indexes = lists.map((words) => {
    const index = new Map<string, number>();
    for (let at = words.length - ANCHOR_WORDS; at >= 0; at -= 1)
      index.set(words.slice(at, at + ANCHOR_WORDS).join(''), at);
    return index;
  });
  const sum = (skips: readonly number[]): number => skips.reduce((all, one) => all + one, 0);
  let best: number[] | null = null;
  for (const run of indexes[0]?.keys() ?? []) {
    const skips = indexes.map((index) => index.get(run) ?? Infinity);
    if (sum(skips) > 0 && sum(skips) < sum(best ?? [Infinity])) best = skips;
  }
  return best;
}

function excerpt(words: Words, from: number, until: number): string {
  const [start, end] = [Math.max(0, from - CONTEXT_WORDS), until + CONTEXT_WORDS];
  const part = words.slice(start, end).join('').trim();
  return `${start > 0 ? '…' : ''}${part}${end < words.length ? '…' : ''}`;
}
