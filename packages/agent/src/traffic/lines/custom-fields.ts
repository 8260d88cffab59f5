/** The fields that a detected line has after the standard ones, and which of them is its latency. */
import type { FieldNames } from './request.ts';
import { durationOf } from './time.ts';

const NAMED_LATENCY = ['rt', 'request_time', 'duration'];
/** `12ms` is Traefik's. Two decimals are `$gzip_ratio`, and ten digits are `$msec`. */
const LATENCY = /^(?:\d+(?:\.\d+)?ms|\d{1,9}\.(?:\d|\d{3,}))$/;
const RATIO = /^"?\d+\.\d\d"?$/;
const WHOLE = /^\d+$/;
/** A client's header can look like a latency, but not in the lines of all other clients. */
const LINES_TO_TRUST_QUOTED = 20;
const MAX_FIELDS = 32;

export const isQuoted = (word: string | undefined): boolean => word?.startsWith('"') === true;

export const unquoted = (word: string): string =>
  isQuoted(word) && word.endsWith('"') ? word.slice(1, -1) : word;

/** The value of `name=value`. A quoted word has no name, because a client may have written it. */
export function named(words: readonly string[], name: string): string | null {
  const word = words.find((one) => one.startsWith(name) && one[name.length] === '=');
  return word === undefined ? null : unquoted(word.slice(name.length + 1));
}

/**
 * Takes a field that is named as a latency. Sources without a format also rely on fields that only look like
 * one: of those it takes the largest, since no time of an upstream exceeds that of its request.
 */
export class LatencyFinder {
  readonly #name: FieldNames['duration'];
  readonly #unit: FieldNames['unit'];
  /** By the place among the quoted fields: the lines with a latency there, or -Infinity once one had none. */
  readonly #quoted: number[] = [];
  /** Places of the fields that were taken by their look. */
  readonly #taken = new Set<number>();
  /** Places of those that were left out, although they had a decimal. */
  readonly #doubted = new Set<number>();

  constructor({ duration, unit }: FieldNames) {
    this.#name = duration;
    this.#unit = unit;
  }

  /** Microseconds. */
  find(words: readonly string[]): number | null {
    const given = this.#name === undefined ? null : named(words, this.#name);
    if (given !== null) return durationOf(given, this.#unit ?? 's');
    for (const name of NAMED_LATENCY) {
      const value = named(words, name);
      if (value !== null) return this.#durationOf(value);
    }
    const places = this.#placesIn(words.slice(0, MAX_FIELDS));
    const valueAt = (place: number): string => unquoted(words[place] ?? '');
    const last = places.at(-1);
    if (last === undefined) return null;
    // Whole numbers can also be sizes, so only the last counts.
    const taken = WHOLE.test(valueAt(last))
      ? [last]
      : places.filter((place) => !WHOLE.test(valueAt(place)));
    for (const place of taken) this.#taken.add(place);
    return Math.max(...taken.map((place) => this.#durationOf(valueAt(place)) ?? 0));
  }

  /** What was guessed so far. */
  notes(): string[] {
    const remedy = 'give the entry its `format` to read it exactly';
    if (this.#taken.size > 0) {
      const which = this.#taken.size === 1 ? '' : 'the largest of ';
      return [
        `the latency is taken from ${which}${placeWords(this.#taken)}, by its look: ${remedy}`,
      ];
    }
    if (this.#doubted.size === 0) return [];
    return [
      `no latency is taken from ${placeWords(this.#doubted)}, which may hold $gzip_ratio or a client's header: ${remedy}`,
    ];
  }

  #placesIn(words: readonly string[]): number[] {
    const bare: number[] = [];
    const quoted: number[] = [];
    let nth = 0;
    for (const [place, word] of words.entries()) {
      const value = unquoted(word);
      const isLatency = LATENCY.test(value) || (this.#unit !== undefined && WHOLE.test(value));
      if (!isLatency && RATIO.test(word)) this.#doubted.add(place);
      if (isQuoted(word)) {
        const lines = isLatency ? (this.#quoted[nth] ?? 0) + 1 : -Infinity;
        this.#quoted[nth++] = lines;
        if (lines >= LINES_TO_TRUST_QUOTED) quoted.push(place);
        if (isLatency && lines < 0) this.#doubted.add(place);
      } else if (isLatency) {
        bare.push(place);
      }
    }
    return bare.length > 0 ? bare : quoted;
  }

  #durationOf(value: string): number | null {
    return durationOf(value, value.includes('.') ? 's' : (this.#unit ?? 's'));
  }
}

function placeWords(places: ReadonlySet<number>): string {
  const numbers = [...places].toSorted((a, b) => a - b).map((place) => place + 1);
  return `${numbers.length === 1 ? 'field' : 'fields'} ${numbers.join(' and ')} after the standard ones`;
}
