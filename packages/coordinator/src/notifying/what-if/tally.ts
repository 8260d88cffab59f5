/** Adds up what an edit does to the pages of some cases. Pure. */
import { HOUR_MS } from '@trustmonitor/protocol';
import type { Case } from './cases.ts';
import { judgeCase, listWakings, measureDelayMs, MEMORY_MS } from './compare.ts';
import type { Outcome, Pages, Run } from './compare.ts';

export interface Tally {
  readonly before: number;
  readonly least: number;
  readonly most: number;
  readonly delaysMs: readonly number[];
  readonly outcomes: readonly Outcome[];
  /** The cases that count, and those that give no figure. */
  readonly counted: number;
  readonly unreproduced: readonly Case[];
}

/** Cases that are counted together, and all that are routed with them. */
export interface Part {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly own: readonly Case[];
  readonly around: readonly Case[];
}

/** A part is long enough that the hours before it, which are routed again, add little. */
const PART_MS = 8 * HOUR_MS;

/** Newest first. `cases` are oldest first. */
export function* listParts(cases: readonly Case[], fromMs: number, nowMs: number): Generator<Part> {
  const left = cases.filter((one) => one.fromMs >= fromMs);
  for (let last = left.at(-1); last !== undefined; last = left.at(-1)) {
    const sinceMs = last.fromMs - PART_MS;
    const own = left.splice(left.findIndex((one) => one.fromMs >= sinceMs));
    const firstMs = own[0]?.fromMs ?? sinceMs;
    // A page may wait for its group after its alert has ended.
    const endMs = own.reduce((latest, { untilMs }) => Math.max(latest, untilMs), 0) + HOUR_MS;
    const untilMs = Math.min(endMs, nowMs);
    const around = cases.filter(
      (one) => one.untilMs >= firstMs - MEMORY_MS && one.fromMs <= untilMs,
    );
    yield { fromMs: firstMs, untilMs, own, around };
  }
}

interface Counting {
  readonly isEdited: (one: Case) => boolean;
  /** Whether the present settings give the pages that were really sent. */
  readonly isReproduced: (one: Case) => boolean;
  readonly nowMs: number;
}

/** Another monitor's case counts only if the edit changes its pages, as when a dependency no longer holds it. */
export function tallyPart(
  { own, around }: Part,
  pages: Pages,
  { isEdited, isReproduced, nowMs }: Counting,
): Tally {
  const isAffected = (one: Case): boolean =>
    isEdited(one) ||
    pages.after.some(
      (run) => listWakings(run, one).length !== listWakings(pages.before, one).length,
    );
  const affected = around.filter(isAffected);
  const trusted = affected.filter((one) => !one.isUnknown && isReproduced(one));
  const counted = trusted.filter((one) => own.includes(one));
  const cases = new Map(
    trusted.flatMap((one) => [...one.real, ...one.best, ...one.worst].map((alert) => [alert, one])),
  );
  // A page about cases of two parts is counted with the first that it names.
  const count = ({ wakings }: Run): number =>
    wakings.filter(({ alerts }) =>
      counted.includes(alerts.flatMap((one) => cases.get(one) ?? [])[0] as Case),
    ).length;
  const counts = pages.after.map(count);
  // An unedited monitor loses a page only by how its alert fell among others, so it may page the next time.
  const judge = (one: Case): Outcome[] =>
    judgeCase(one, around, pages, nowMs).map((found) =>
      found.outcome === 'spared' && !isEdited(one) ? { ...found, outcome: 'uncertain' } : found,
    );
  return {
    before: count(pages.before),
    least: Math.min(...counts),
    most: Math.max(...counts),
    delaysMs: counted.flatMap((one) => measureDelayMs(one, pages) ?? []),
    outcomes: counted.flatMap(judge),
    counted: counted.length,
    unreproduced: affected.filter((one) => own.includes(one) && !counted.includes(one)),
  };
}

export function addTallies(all: readonly Tally[]): Tally {
  const sum = (read: (one: Tally) => number): number =>
    all.reduce((total, one) => total + read(one), 0);
  return {
    before: sum(({ before }) => before),
    least: sum(({ least }) => least),
    most: sum(({ most }) => most),
    delaysMs: all.flatMap(({ delaysMs }) => delaysMs),
    outcomes: all.flatMap(({ outcomes }) => outcomes).toSorted((a, b) => a.fromMs - b.fromMs),
    counted: sum(({ counted }) => counted),
    unreproduced: all.flatMap(({ unreproduced }) => unreproduced),
  };
}
