/** What became of each monitor in an action on many. */
import type { BulkResult, RestoreResult } from '@trustmonitor/protocol';
import { plural } from './words.ts';

export interface Outcome {
  readonly name: string;
  /** `Paused`, or why it was not. */
  readonly words: string;
  /** It differs from what was asked for, so the toast waits to be read. */
  readonly needsReading?: boolean;
}

/** The target of an action, and its label. */
export interface Monitors {
  readonly monitors: readonly string[];
  /** By id. */
  readonly names?: ReadonlyMap<string, string>;
  /** `Shop front`, `3 monitors`. */
  readonly words: string;
}

export interface Report {
  readonly words: string;
  readonly outcomes: readonly Outcome[];
}

export const nameSome = (names: readonly string[]): string =>
  names.length === 1 ? (names[0] ?? '') : plural(names.length, 'monitor');

/** Monitors with the same outcome share a line. Those that need reading come first. */
export const groupOutcomes = (outcomes: readonly Outcome[]) =>
  Map.groupBy(
    outcomes.toSorted((a, b) => Number(b.needsReading ?? 0) - Number(a.needsReading ?? 0)),
    ({ words }) => words,
  );

export interface Wording {
  /** The headline, for `3 monitors`. */
  readonly done: (words: string) => string;
  readonly changed: string;
  readonly unchanged: string;
}

export const EDIT: Wording = {
  done: (words) => `Changed ${words}.`,
  changed: 'Changed',
  unchanged: 'Already had this setting',
};

/** The headline counts only the monitors that changed. */
export function reportChange(
  { names, words }: Monitors,
  monitors: BulkResult['monitors'],
  { done, changed, unchanged }: Wording,
  leftOut: readonly Outcome[] = [],
): Report {
  const outcomes = monitors.map(({ id, change }) => ({
    name: names?.get(id) ?? id,
    words: change === 'unchanged' ? unchanged : changed,
  }));
  const made = outcomes.flatMap((one) => (one.words === changed ? one.name : []));
  const isAll = made.length === outcomes.length;
  return {
    words: made.length === 0 ? 'Nothing was changed.' : done(isAll ? words : nameSome(made)),
    outcomes: isAll && made.length === 1 && leftOut.length === 0 ? [] : [...outcomes, ...leftOut],
  };
}

const RESTORED = { restore: 'Restored', unchanged: 'Already restored', refused: 'Not restored' };

export function reportRestore({ monitors }: RestoreResult): Report {
  const made = monitors.flatMap(({ name, change }) => (change === 'restore' ? name : []));
  const outcomes = monitors.map(({ name, change, notes }) => ({
    name,
    words: notes.length === 0 ? RESTORED[change] : `${RESTORED[change]}. ${notes.join(' ')}`,
    needsReading: notes.length > 0,
  }));
  const isPlain = monitors.length === 1 && outcomes[0]?.words === RESTORED.restore;
  return {
    words: made.length === 0 ? 'Nothing was restored.' : `Restored ${nameSome(made)}.`,
    outcomes: isPlain ? [] : outcomes,
  };
}
