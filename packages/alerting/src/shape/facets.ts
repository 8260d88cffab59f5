/**
 * The baseline of one facet of a monitor's responses: its few usual values, and how rarely they
 * change.
 *
 *     learning -- twenty answers, and nothing new for long enough --> steady
 *     learning -- a new value --------------------------------------> learning   (from the beginning)
 *     steady   -- a new value --------------------------------------> steady     (it is odd, and not
 *                                                                     learnt: `shape.ts` says when)
 *     steady   -- a new value is learnt ----------------------------> learning
 *
 * Long enough is an hour, or a day for the hash of the content, which changes with every edit of a
 * page. It is eight times as long for each change that is remembered; a change weighs half as much
 * after 14 days. So what changes at every request, or every hour, is never judged; what changes with
 * a release every few days is reported once or twice, and then no more.
 */
import { HOUR_MS } from '@trustmonitor/protocol';
import { FACETS, type Facet, type FacetValue, type Form } from './form.ts';

export interface KnownFacet {
  /** The newest last. */
  readonly values: readonly FacetValue[];
  /** Odd values that recur or persist, and may become usual. */
  readonly strange: readonly StrangeValue[];
  /** When a value was last learnt. */
  readonly sinceMs: number;
  /** Answers since then, counted up to twenty. */
  readonly answers: number;
  /** The decaying count of changes, as of `sinceMs`. */
  readonly changes: number;
}

interface StrangeValue {
  readonly value: FacetValue;
  /** How often it appeared. */
  readonly times: number;
  /** When it last appeared. Earlier releases did not store it. */
  readonly sinceMs?: number;
  /** When it was last seen. */
  readonly lastMs: number;
}

export type Facets = Readonly<Partial<Record<Facet, KnownFacet>>>;

const STEADY_MS = 1 * HOUR_MS;
const STEADY_BODY_MS = 24 * HOUR_MS;
const MIN_ANSWERS = 20;
const PATIENCE = 8;
const HALF_LIFE_MS = 14 * 24 * HOUR_MS;
const MAX_VALUES = 6;
const MAX_STRANGE = 3;
/** A value that recurs this often, with long enough gaps, becomes a usual one. */
const USUAL_AFTER = 3;
const APART_MS = 10 * 60_000;
/** A value that lasts this long becomes a usual one. */
export const ACCEPTED_AFTER_MS = 1 * HOUR_MS;

export interface ReadForm {
  readonly facets: Facets;
  /** Values that no steady facet knows. */
  readonly odd: Form;
  /** Whether any facet is steady enough to judge. */
  readonly isJudged: boolean;
}

/** Learns the values of unsteady facets, and finds odd values of steady ones. */
export function readForm(before: Facets, form: Form, atMs: number): ReadForm {
  let changed: Partial<Record<Facet, KnownFacet>> | undefined;
  const odd: { [facet in Facet]?: FacetValue } = {};
  let isJudged = false;
  for (const facet of FACETS) {
    const value = form[facet];
    if (value === undefined) continue;
    const known = before[facet];
    const isJudge = known !== undefined && isSteady(facet, known, atMs);
    if (isJudge) isJudged = true;
    if (isJudge && !knows(facet, known, value)) {
      odd[facet] = value;
      continue;
    }
    const now = observed(facet, known, value, atMs);
    if (now !== known) (changed ??= { ...before })[facet] = now;
  }
  return { facets: changed ?? before, odd, isJudged };
}

/** Adds these values to the baseline. */
export function learnForm(before: Facets, form: Form, atMs: number): Facets {
  let facets = before;
  for (const facet of FACETS) {
    const value = form[facet];
    if (value === undefined) continue;
    facets = { ...facets, [facet]: learnt(facet, facets[facet], value, atMs) };
  }
  return facets;
}

/** Tracks odd values that too few regions see, and learns those that recur or persist. */
export function noteStrange(before: Facets, form: Form, atMs: number): Facets {
  let facets = before;
  for (const facet of FACETS) {
    const value = form[facet];
    const known = facets[facet];
    if (value === undefined || known === undefined) continue;
    const last = known.strange.find((one) => one.value === value);
    const now = seenAgain(last ?? { value, times: 0, lastMs: -Infinity }, atMs);
    const others = known.strange.filter((one) => one.value !== value).slice(1 - MAX_STRANGE);
    facets = {
      ...facets,
      [facet]: isAsUsual(now, atMs)
        ? learnt(facet, known, value, atMs)
        : { ...known, strange: [...others, now] },
    };
  }
  return facets;
}

/** A value counts as recurring only after a gap. */
function seenAgain({ value, times, sinceMs, lastMs }: StrangeValue, atMs: number): StrangeValue {
  return atMs - lastMs < APART_MS
    ? { value, times, sinceMs: sinceMs ?? lastMs, lastMs: atMs }
    : { value, times: times + 1, sinceMs: atMs, lastMs: atMs };
}

function isAsUsual({ times, sinceMs = Infinity }: StrangeValue, atMs: number): boolean {
  return times >= USUAL_AFTER || atMs - sinceMs >= ACCEPTED_AFTER_MS;
}

/** Whether it has been stable long enough that another value is anomalous. */
export function isSteady(facet: Facet, known: KnownFacet, atMs: number): boolean {
  if (known.answers < MIN_ANSWERS) return false;
  const patience = known.changes === 0 ? 1 : PATIENCE ** changesAt(known, atMs);
  return atMs - known.sinceMs >= leastMs(facet) * patience;
}

const leastMs = (facet: Facet): number => (facet === 'body' ? STEADY_BODY_MS : STEADY_MS);

function changesAt({ changes, sinceMs }: KnownFacet, atMs: number): number {
  return changes * 2 ** (-Math.max(0, atMs - sinceMs) / HALF_LIFE_MS);
}

/** A size next to a known one is known: it may be up to three times as large. */
function knows(facet: Facet, { values }: KnownFacet, value: FacetValue): boolean {
  if (values.includes(value)) return true;
  return facet === 'size' && values.some((known) => Math.abs(Number(known) - Number(value)) <= 1);
}

function observed(
  facet: Facet,
  known: KnownFacet | undefined,
  value: FacetValue,
  atMs: number,
): KnownFacet {
  if (known === undefined || !knows(facet, known, value)) return learnt(facet, known, value, atMs);
  const answers = Math.min(MIN_ANSWERS, known.answers + 1);
  // Slowly growing sizes are tracked, and do not count as a change.
  const isNeighbour = !known.values.includes(value);
  if (answers === known.answers && !isNeighbour) return known;
  const values = isNeighbour ? withValue(known, value) : known.values;
  return {
    values,
    strange: known.strange,
    sinceMs: known.sinceMs,
    answers,
    changes: known.changes,
  };
}

function learnt(
  facet: Facet,
  known: KnownFacet | undefined,
  value: FacetValue,
  atMs: number,
): KnownFacet {
  if (known === undefined) {
    return { values: [value], strange: [], sinceMs: atMs, answers: 1, changes: 0 };
  }
  // Values from several regions, or from the first hour, count as one change.
  const isChange = atMs - known.sinceMs >= leastMs(facet);
  return {
    values: withValue(known, value),
    strange: known.strange.filter((one) => one.value !== value),
    sinceMs: atMs,
    answers: 1,
    changes: changesAt(known, atMs) + Number(isChange),
  };
}

function withValue({ values }: KnownFacet, value: FacetValue): FacetValue[] {
  return [...values.filter((one) => one !== value), value].slice(-MAX_VALUES);
}
