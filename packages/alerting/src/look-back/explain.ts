/** Says how a period's checks differ from the usual. It states what was measured, and guesses at nothing. */
import {
  MINUTE_MS,
  formatSpan,
  formatTimestamp,
  plural,
  type PeriodExplanation,
  type Phase,
} from '@trustmonitor/protocol';
import { describeRegions, listed } from '../cause/agreement.ts';
import { PHASE_NAMES, PHASE_WORDS } from '../changes/changes.ts';
import {
  MIN_CHECKS,
  atLeast,
  findStandingOut,
  isSlowerThanUsual,
  isTimed,
  measureTimes,
  median,
  type Check,
  type Times,
  type Usual,
} from './usual.ts';
import {
  countChecks,
  describeFactor,
  describeNoUsual,
  formatLatency,
  toSentence,
} from './words.ts';

/** An earlier event is not mentioned. */
export const JUST_BEFORE_MS = 30 * MINUTE_MS;
const MAX_ADDRESSES = 3;

export interface Happening {
  readonly atMs: number;
  /** Follows "after": `v2.14 was deployed`. */
  readonly clause: string;
}

export interface PeriodScene {
  /** Oldest first. */
  readonly checks: readonly Check[];
  readonly usual: Usual;
  /** Oldest first. */
  readonly events: readonly Happening[];
  /** That of an incident in the period. */
  readonly cause: string | null;
}

interface Finding extends Partial<Pick<PeriodExplanation, 'phases' | 'regions' | 'addresses'>> {
  readonly checks: readonly Check[];
  readonly headline: string;
  readonly details: readonly string[];
}

export const NOTHING_BLAMED = {
  phases: [],
  regions: [],
  addresses: [],
  firstAt: null,
  lastAt: null,
} satisfies Partial<PeriodExplanation>;

export function explainPeriod(scene: PeriodScene): PeriodExplanation {
  const [failures, slowness] = [findFailures(scene), findSlowness(scene)];
  // The one that affects more checks comes first.
  const [main, other] = [failures, slowness]
    .filter((one) => one !== null)
    .toSorted((a, b) => b.checks.length - a.checks.length);
  if (main === undefined) return { ...NOTHING_BLAMED, standsOut: false, ...describeQuiet(scene) };
  const timesMs = [main, other].flatMap((one) => one?.checks.map(({ atMs }) => atMs) ?? []);
  const others = other === undefined ? [] : [`also, ${other.headline}`, ...other.details];
  return {
    standsOut: true,
    headline: toSentence(main.headline),
    detail: [...main.details, ...describeBefore(main, scene), ...others].map(toSentence).join(' '),
    phases: slowness?.phases ?? [],
    regions: slowness?.regions ?? [],
    addresses: slowness?.addresses ?? [],
    firstAt: formatTimestamp(timesMs.reduce((a, b) => Math.min(a, b))),
    lastAt: formatTimestamp(timesMs.reduce((a, b) => Math.max(a, b))),
  };
}

function findFailures({ checks, cause }: PeriodScene): Finding | null {
  const voted = checks.filter(({ result }) => result !== 'unknown');
  const failed = voted.filter(({ result }) => result === 'failed');
  const [commonest] = [...Map.groupBy(failed, ({ reason }) => reason ?? 'unknown')].toSorted(
    ([, a], [, b]) => b.length - a.length,
  );
  if (commonest === undefined) return null;
  const [reason, same] = commonest;
  const share = same.length === failed.length ? '' : `, in ${same.length} of them`;
  // A cause usually quotes the reason.
  const isSaid = share === '' && cause?.includes(reason) === true;
  return {
    checks: failed,
    headline: `${countChecks(failed.length, voted.length)} failed${locate(failed, voted).words}`,
    details: [
      ...(isSaid ? [] : [`the reason${share}: ${reason}`]),
      ...(cause === null ? [] : [cause]),
    ],
  };
}

function findSlowness({ checks, usual }: PeriodScene): Finding | null {
  const judged = checks.filter((one) => isTimed(one) && usual.regions.has(one.region));
  const slow = findStandingOut(judged, usual);
  if (slow.length === 0) return null;
  const [now, before] = [measureTimes(slow.map(atLeast)), weighUsual(slow, usual)];
  const { words, ...place } = locate(slow, judged);
  const phases = blamePhases(slow, now, before);
  const compare = (name: keyof Times): string =>
    `${formatLatency(now[name])} instead of ${formatLatency(before[name])}`;
  const what = phases.map((phase) => `${PHASE_WORDS[phase]} took ${compare(phase)}`);
  const took = what.join(', and ') || `a check took ${compare('latencyUs')}`;
  return {
    ...place,
    checks: slow,
    phases,
    headline: describeFactor(now.latencyUs, before.latencyUs) + words,
    details: [`${took}, in ${countChecks(slow.length, judged.length)}`],
  };
}

/** The usual times of these checks' regions. */
function weighUsual(checks: readonly Check[], { regions }: Usual): Times {
  const names = [...PHASE_NAMES, 'latencyUs'] as const;
  const times = checks.flatMap(({ region }) => regions.get(region) ?? []);
  return Object.fromEntries(
    names.map((name) => [name, median(times.map((one) => one[name]))]),
  ) as Times;
}

/** Those with a quarter of the added time or more. A check with one phase, such as a ping, has none to tell apart. */
function blamePhases(slow: readonly Check[], now: Times, before: Times): Phase[] {
  const known = PHASE_NAMES.filter((name) =>
    slow.some(({ phases }) => (phases?.[name] ?? null) !== null),
  );
  const added = (name: keyof Times): number => now[name] - before[name];
  return known
    .filter((name) => known.length > 1 && added(name) >= added('latencyUs') / 4)
    .toSorted((a, b) => added(b) - added(a));
}

/** The names under which checks were affected at least half as often as under the worst. */
function findAffected(
  all: readonly Check[],
  affected: ReadonlySet<Check>,
  nameOf: (check: Check) => string,
): string[] {
  const shares = [...Map.groupBy(all, nameOf)].map(
    ([name, own]) => [name, own.filter((one) => affected.has(one)).length / own.length] as const,
  );
  const worst = shares.reduce((most, [, share]) => Math.max(most, share), 0);
  return shares.flatMap(([name, share]) => (share >= worst / 2 ? name : [])).toSorted();
}

/** Where checks were affected, judged by the others of the same time. */
function locate(some: readonly Check[], all: readonly Check[]) {
  const [firstMs = 0, lastMs = 0] = [some[0]?.atMs, some.at(-1)?.atMs];
  const during = all.filter(({ atMs }) => atMs >= firstMs && atMs <= lastMs);
  const affected = new Set(some);
  // An address is blamed only if the same regions fared better at another: each region may have its own.
  const hit = new Set(some.map(({ region }) => region));
  const comparable = during.filter(({ region, address }) => address !== null && hit.has(region));
  const worst = findAffected(comparable, affected, ({ address }) => address ?? '');
  const isAtWorst = ({ address }: Check): boolean => worst.includes(address ?? '');
  const reachWorst = new Set(comparable.filter(isAtWorst).map(({ region }) => region));
  const spared = comparable.filter(
    (one) => !isAtWorst(one) && !affected.has(one) && reachWorst.has(one.region),
  );
  if (spared.length >= MIN_CHECKS && some.length >= MIN_CHECKS && worst.length <= MAX_ADDRESSES)
    return { words: ` at ${listed(worst)}`, regions: [], addresses: worst };
  const known = new Set(all.map(({ region }) => region));
  const regions = findAffected(during, affected, ({ region }) => region);
  return {
    words: known.size === 1 ? '' : ` ${describeRegions(known.size, regions)}`,
    regions: regions.length === known.size ? [] : regions,
    addresses: [],
  };
}

function describeBefore({ checks: [first] }: Finding, { checks, events }: PeriodScene): string[] {
  if (first === undefined) return [];
  const last = events.findLast(
    ({ atMs }) => atMs <= first.atMs && atMs >= first.atMs - JUST_BEFORE_MS,
  );
  if (last === undefined) return [];
  // It may have begun before the period did.
  const subject = first === checks[0] ? 'the first check of the period was' : 'this began';
  return [`${subject} ${formatSpan(first.atMs - last.atMs)} after ${last.clause}`];
}

function describeQuiet({ checks, usual }: PeriodScene): { headline: string; detail: string } {
  const unknown = checks.filter(({ result }) => result === 'unknown');
  const passed = checks.length - unknown.length;
  const lost = unknown.length === 0 ? [] : [`${plural(unknown.length, 'check')} had no result`];
  const say = (headline: string, ...details: string[]) => ({
    headline,
    detail: [...details, ...lost].map(toSentence).join(' '),
  });
  if (passed === 0) return say('Nothing was measured in this period.');
  const timed = checks.filter(isTimed);
  if (timed.length === 0) return say('No check failed.', `${plural(passed, 'check')} passed`);
  const took = `${plural(timed.length, 'check')} passed in a median of ${formatLatency(measureTimes(timed).latencyUs)}`;
  const slow = timed.filter((one) => one.result === 'slow' || isSlowerThanUsual(one, usual));
  const slowestUs = slow.reduce((most, { latencyUs }) => Math.max(most, latencyUs ?? 0), 0);
  const strays =
    slow.length === 0
      ? []
      : [
          `${slow.length} of them ${slow.length === 1 ? 'was' : 'were'} slow, with up to ${formatLatency(slowestUs)}`,
        ];
  const regions = [...new Set(timed.map(({ region }) => region))].toSorted();
  const unjudged = regions.filter((region) => usual.isStandIn || !usual.regions.has(region));
  if (unjudged.length > 0)
    return say('No check failed.', took, ...strays, describeNoUsual(unjudged, regions.length));
  const usualUs = weighUsual(timed, usual).latencyUs;
  return say('Nothing stands out.', `${took}, and ${formatLatency(usualUs)} is usual`, ...strays);
}
