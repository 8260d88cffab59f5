/** What is usual for a monitor, and which checks stand out from it. */
import type { PastCheck, Phase } from '@trustmonitor/protocol';
import { medianOf } from '../baseline/estimate.ts';
import { PHASE_NAMES, SLOWER_BY_US, isPhaseSlower } from '../changes/changes.ts';

export type Check = Pick<
  PastCheck,
  'region' | 'result' | 'address' | 'latencyUs' | 'phases' | 'reason'
> & {
  readonly atMs: number;
  /** The other times are the longest that the target can have taken. Absent if they are the same. */
  readonly least?: Pick<PastCheck, 'latencyUs' | 'phases'>;
};

/** The usual is learnt from the longest times, and a check is judged by its least. */
export const atLeast = (check: Check): Check => ({ ...check, ...check.least });

/** Medians. */
export type Times = Readonly<Record<Phase | 'latencyUs', number>>;

export interface Usual {
  /** Each region is compared with itself, because distance makes them differ. */
  readonly regions: ReadonlyMap<string, Times>;
  /** The share of checks that are slower even in a usual hour, and of those that begin such a spell. */
  readonly slowShare: number;
  readonly spellShare: number;
  /** A stand-in includes the checks that it judges. It can show a slow spell, but never that a period was usual. */
  readonly isStandIn: boolean;
}

/** Fewer checks of a region, or in a spell, may be chance. */
export const MIN_CHECKS = 3;
/** A region needs so many checks to have a usual. */
export const USUAL_MIN_CHECKS = 3 * MIN_CHECKS;
const SLOWER_TIMES = 1.5;
/** A few usual hours cannot show that slow checks are rarer than this. */
const MIN_SHARE = 0.01;
/** How often a usual period may have a spell that is reported. */
const CHANCE = 0.01;

export const median = (values: readonly number[]): number =>
  values.length === 0 ? 0 : medianOf(values.toSorted((a, b) => a - b));

/** A time that was measured. Halfway between a fast check and a slow one lies a time that no check took. */
const lowerMedian = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[(values.length - 1) >> 1] ?? 0;

const hasPassed = ({ result }: Check): boolean => result === 'up' || result === 'slow';

export const isTimed = (check: Check): boolean => hasPassed(check) && check.latencyUs !== null;

export function measureTimes(checks: readonly Check[]): Times {
  const phases = PHASE_NAMES.map((phase) => [
    phase,
    lowerMedian(checks.map((one) => one.phases?.[phase] ?? 0)),
  ]);
  const latencyUs = lowerMedian(checks.map((one) => one.latencyUs ?? 0));
  return { ...(Object.fromEntries(phases) as Record<Phase, number>), latencyUs };
}

/** `checks` are oldest first. */
export function learnUsual(checks: readonly Check[]): Usual {
  const timed = checks.filter(isTimed);
  const regions = new Map(
    [...Map.groupBy(timed, ({ region }) => region)]
      .filter(([, own]) => own.length >= MIN_CHECKS)
      .map(([region, own]) => [region, measureTimes(own)]),
  );
  const spells = listSpells(timed, (one) => isSlowerThanUsual(one, { regions }));
  const share = (count: number): number => Math.max(MIN_SHARE, count / Math.max(1, timed.length));
  const [slowShare, spellShare] = [share(spells.flat().length), share(spells.length)];
  return { regions, slowShare, spellShare, isStandIn: false };
}

/**
 * For a period with too few checks before it. A lasting slowdown becomes the median of the `typical` checks, so the
 * `earliest` count instead if they were clearly faster. Both are oldest first.
 */
export function learnStandIn(typical: readonly Check[], earliest: readonly Check[]): Usual {
  const byRegion = Map.groupBy(earliest.filter(isTimed), ({ region }) => region);
  const first = new Set([...byRegion.values()].flatMap((own) => own.slice(0, USUAL_MIN_CHECKS)));
  const [overall, atFirst] = [
    learnUsual(typical),
    learnUsual(earliest.filter((one) => first.has(one))),
  ];
  const hasSlowed = [...atFirst.regions].some(([region, { latencyUs }]) =>
    isLatencySlower(latencyUs, overall.regions.get(region)?.latencyUs ?? 0),
  );
  const standIn = hasSlowed ? atFirst : overall;
  const regions = new Map(standIn.regions);
  for (const [region, own] of Map.groupBy(typical.filter(isTimed), (one) => one.region)) {
    const around = findAroundSpell(own, regions.get(region)?.latencyUs ?? 0);
    if (around.length >= MIN_AROUND_SPELL) regions.set(region, measureTimes(around));
  }
  return { ...standIn, regions, isStandIn: true };
}

/** So few checks show what is usual only if the rest are an order of magnitude slower. */
const [MIN_AROUND_SPELL, SPELL_TIMES] = [2, 10];

/** The far faster checks at both ends of a slow spell that fills most of a young monitor's life. */
function findAroundSpell(checks: readonly Check[], medianUs: number): Check[] {
  const isInSpell = ({ latencyUs }: Check): boolean =>
    medianUs < Math.max(leastSlowUs(latencyUs ?? 0), (latencyUs ?? 0) * SPELL_TIMES);
  const [first, last] = [checks.findIndex(isInSpell), checks.findLastIndex(isInSpell)];
  return checks.filter((_, i) => i < first || i > last);
}

/** No check that is faster counts as slower than usual. */
export const leastSlowUs = (usualUs: number): number => usualUs + SLOWER_BY_US;

export const isLatencySlower = (usualUs: number, us: number): boolean =>
  us >= Math.max(leastSlowUs(usualUs), usualUs * SLOWER_TIMES);

/** As a whole, or in one phase. */
export function isSlowerThanUsual(check: Check, { regions }: Pick<Usual, 'regions'>): boolean {
  const { latencyUs, phases } = check.least ?? check;
  const [usual, us] = [regions.get(check.region), latencyUs ?? 0];
  if (usual === undefined || !isTimed(check) || us < leastSlowUs(usual.latencyUs)) return false;
  return (
    isLatencySlower(usual.latencyUs, us) ||
    PHASE_NAMES.some((phase) => isPhaseSlower(usual[phase], phases?.[phase] ?? 0))
  );
}

/** Runs of consecutive slow checks. */
function listSpells(checks: readonly Check[], isSlow: (check: Check) => boolean): Check[][] {
  const spells: Check[][] = [[]];
  for (const check of checks) {
    if (isSlow(check)) spells.at(-1)?.push(check);
    else if (spells.at(-1)?.length !== 0) spells.push([]);
  }
  return spells.filter(({ length }) => length > 0);
}

/**
 * The slow checks that chance does not explain: all of them if they are many, and otherwise those of long spells, in
 * one region or in all. `timed` are oldest first, and so is the result.
 */
export function findStandingOut(timed: readonly Check[], usual: Usual): Check[] {
  const slow = new Set(timed.filter((one) => isSlowerThanUsual(one, usual)));
  const expected = timed.length * usual.slowShare;
  const least = Math.min(MIN_CHECKS, timed.length);
  if (slow.size >= least && slow.size > expected + 3 * Math.sqrt(expected)) return [...slow];
  const isLong = ({ length }: readonly Check[]): boolean =>
    length >= MIN_CHECKS && timed.length * usual.spellShare ** length < CHANCE;
  const inSpells = new Set(
    [timed, ...Map.groupBy(timed, ({ region }) => region).values()]
      .flatMap((some) => listSpells(some, (one) => slow.has(one)))
      .filter(isLong)
      .flat(),
  );
  return timed.filter((one) => inSpells.has(one));
}
