/**
 * Follows one value through the readings of the regions. Pure.
 *
 *     unknown -- a majority is steady on a text --> agreed   silently
 *     agreed  -- a majority is steady on another -> agreed   a change
 *
 * A value that changes too often in a row is flapping, and so is one on which a majority keeps moving for `limitMs`. That is
 * notified once. Flapping ends when a majority has kept one text for half an hour, which is a change if it is another text.
 *
 * A region moves when it reads another text than before. It is steady once it has read one text for the monitor's
 * confirming rounds, and needs more of them after it has gone back and forth, as during a rolling deployment.
 * A region that reads something else than the agreed text is apart. A round without a reading changes nothing.
 * That the value is not there is a reading too, but it counts only once a region has had it as often in a row as a change needs.
 */
import {
  detectFlapping,
  settleFlapping,
  type FlapRule,
  type FlapState,
} from '@trustmonitor/alerting';
import { HOUR_MS, type Member, type Monitor, type Uuid7 } from '@trustmonitor/protocol';
import { isMajority } from '@trustmonitor/quorum';

/** The most further readings that moving costs. After as many, a region's moves are forgotten. */
const CALM_READINGS = 6;
const FLAPPING_MOVES = 4;
/** A region that has missed this many of its turns no longer counts. */
const MISSED_TURNS = 3;

export interface Text {
  readonly digest: string;
  readonly text: string;
}

/** The reading of a response that lacks the value. No text is empty. */
export const NOTHING: Text = { digest: 'nothing', text: '' };

interface Streak extends Text {
  readonly formerDigest?: string | undefined;
  readonly readings: number;
  readonly sinceMs: number;
  readonly moves: number;
  readonly movingSinceMs: number;
  /** Of the latest reading, and how many rounds have had the value since. */
  readonly round: Uuid7;
  readonly atMs: number;
  readonly missedRounds: number;
}

export interface RegionView {
  readonly region: string;
  readonly apartSinceMs?: number | undefined;
  /** Not stored, so absent after a restart. */
  readonly streak?: Streak | undefined;
  /** Its latest readings, while they are all `NOTHING` and too few to count. Not stored either. */
  readonly absences?: readonly Reading[] | undefined;
}

interface Agreed extends Text {
  readonly formerDigest?: string | undefined;
  readonly atMs: number;
  readonly quickChanges: number;
}

export interface Tracked {
  readonly agreed?: Agreed | undefined;
  /** The value is flapping. The name is stored. */
  readonly isVolatile?: true | undefined;
  readonly views: readonly RegionView[];
}

export interface Reading extends Text {
  readonly region: string;
  readonly round: Uuid7;
}

export interface Rules {
  readonly nowMs: number;
  readonly limitMs: number;
  readonly policy: Pick<Monitor['policy'], 'confirmRounds' | 'confirmAfterMs'>;
  /** The regions whose agents read values. */
  readonly members: readonly Member[];
}

export type Finding =
  | { readonly is: 'changed'; readonly from: Text; readonly to: Text; readonly regions: string[] }
  | { readonly is: 'flapping'; readonly latest: Text; readonly regions: string[] };

type Seeing = RegionView & { readonly streak: Streak };

export function trackValue(
  before: Tracked,
  readings: readonly Reading[],
  rules: Rules,
): { tracked: Tracked; finding?: Finding } {
  if (readings.length === 0) return { tracked: before };
  const views = rules.members.map(({ region }): RegionView => {
    const view = before.views.find((one) => one.region === region) ?? { region };
    const missed = view.streak && { ...view.streak, missedRounds: view.streak.missedRounds + 1 };
    const own = readings.filter((one) => one.region === region);
    return own.reduce<RegionView>((so, one) => takeReading(so, one, rules), {
      ...view,
      streak: missed,
    });
  });
  const { tracked, ...found } = settle({ ...before, views }, rules);
  const marked = views.map((view) => ({ ...view, apartSinceMs: apartSince(view, tracked, rules) }));
  return { tracked: { ...tracked, views: marked }, ...found };
}

/** An element that is missing in every second response is neither a change nor a move. */
function takeReading(view: RegionView, reading: Reading, rules: Rules): RegionView {
  const { streak, absences = [] } = view;
  if (reading.round <= (absences.at(-1)?.round ?? '')) return view;
  const isNewlyAbsent = reading.digest === NOTHING.digest && streak?.digest !== NOTHING.digest;
  const counted = isNewlyAbsent ? [...absences, reading] : [reading];
  if (isNewlyAbsent && counted.length < leastReadings(rules)) return { ...view, absences: counted };
  const extended = counted.reduce<Streak | undefined>((so, one) => extend(so, one, rules), streak);
  return { ...view, streak: extended, absences: undefined };
}

/** One reading says nothing about whether the next is the same. */
const leastReadings = ({ policy }: Rules): number => Math.max(2, policy.confirmRounds);

const hasEnoughReadings = ({ readings, moves }: Streak, rules: Rules): boolean =>
  readings >= leastReadings(rules) + Math.min(CALM_READINGS, 2 * Math.max(0, moves - 1));

const isSteady = (streak: Streak, rules: Rules): boolean =>
  hasEnoughReadings(streak, rules) && rules.nowMs - streak.sinceMs >= rules.policy.confirmAfterMs;

function extend(before: Streak | undefined, reading: Reading, rules: Rules): Streak {
  const { digest, text, round } = reading;
  const { nowMs } = rules;
  const begun = { digest, text, round, atMs: nowMs, missedRounds: 0, readings: 1, sinceMs: nowMs };
  if (before === undefined) return { ...begun, moves: 0, movingSinceMs: nowMs };
  // Agents resend results.
  if (round <= before.round) return before;
  if (digest === before.digest) {
    const readings = before.readings + 1;
    const moves = readings >= leastReadings(rules) + CALM_READINGS ? 0 : before.moves;
    return { ...before, round, atMs: nowMs, missedRounds: 0, readings, moves };
  }
  const isOnward = hasEnoughReadings(before, rules) && digest !== before.formerDigest;
  const moves = isOnward ? 1 : before.moves + 1;
  const movingSinceMs = moves === 1 ? nowMs : before.movingSinceMs;
  return { ...begun, formerDigest: before.digest, moves, movingSinceMs };
}

/** Those that have read the value lately. */
function listSeeing({ views }: Tracked, { members }: Rules): Seeing[] {
  return views.filter(
    (view): view is Seeing =>
      view.streak !== undefined && view.streak.missedRounds <= MISSED_TURNS * members.length,
  );
}

const nameRegions = (views: readonly RegionView[]): string[] => views.map(({ region }) => region);

const areMajority = (views: readonly RegionView[], { members }: Rules): boolean =>
  isMajority(members, nameRegions(views));

const toFlapRule = ({ limitMs }: Rules): FlapRule => ({
  threshold: 5,
  windowMs: limitMs,
  stableForMs: HOUR_MS / 2,
});

/** Each change renews those before it, so changes count while each is within the window of the last: a clock that shows minutes. */
function toFlapState({ agreed, isVolatile }: Tracked): FlapState {
  const { quickChanges = 0, atMs = 0 } = agreed ?? {};
  const changes = Array.from({ length: quickChanges }, () => ({ atMs }));
  return { changes, isFlapping: isVolatile === true };
}

function settle(tracked: Tracked, rules: Rules): { tracked: Tracked; finding?: Finding } {
  const { nowMs, limitMs } = rules;
  const { agreed, isVolatile } = tracked;
  const seeing = listSeeing(tracked, rules);
  const moving = seeing.filter(
    ({ streak }) =>
      streak.moves >= FLAPPING_MOVES && streak.sinceMs - streak.movingSinceMs >= limitMs,
  );
  if (!isVolatile && moving[0] !== undefined && areMajority(moving, rules))
    return startFlapping(tracked, moving[0].streak, moving);
  const agreeing = findAgreeing(seeing, tracked, rules);
  if (agreeing[0] === undefined) return { tracked };
  const { digest, text } = agreeing[0].streak;
  const stable = { ...tracked, isVolatile: undefined };
  if (agreed === undefined)
    return { tracked: { ...stable, agreed: { digest, text, atMs: nowMs, quickChanges: 0 } } };
  // Agents of 0.10.0 keep less of a long text.
  const kept = text.length > agreed.text.length ? { ...agreed, text } : agreed;
  if (digest === agreed.digest) return { tracked: { ...stable, agreed: kept } };
  const isQuick = !isVolatile && nowMs - agreed.atMs < limitMs;
  // The last old servers of a rolling deployment look like a rollback.
  if (isQuick && digest === agreed.formerDigest) return { tracked };
  const { changes } = settleOn(agreeing[0].streak, tracked, rules);
  const counted = { changes: [...changes, { atMs: nowMs }], isFlapping: false };
  const after = detectFlapping(toFlapRule(rules), counted, nowMs);
  if (after.isFlapping) return startFlapping(tracked, { digest, text }, agreeing);
  const quickChanges = after.changes.length;
  const now = { digest, text, formerDigest: agreed.digest, atMs: nowMs, quickChanges };
  return {
    tracked: { ...stable, agreed: now },
    finding: { is: 'changed', from: agreed, to: now, regions: nameRegions(agreeing) },
  };
}

function startFlapping(tracked: Tracked, latest: Text, views: readonly RegionView[]) {
  const finding: Finding = { is: 'flapping', latest, regions: nameRegions(views) };
  return { tracked: { ...tracked, isVolatile: true as const }, finding };
}

/** The value's flap state, as one region's streak shows it. */
const settleOn = ({ sinceMs }: Streak, tracked: Tracked, rules: Rules): FlapState =>
  settleFlapping(toFlapRule(rules), toFlapState(tracked), {
    stableSinceMs: sinceMs,
    atMs: rules.nowMs,
  });

/** The majority that is steady on one text; empty if there is none. */
function findAgreeing(seeing: readonly Seeing[], tracked: Tracked, rules: Rules): Seeing[] {
  const steady = seeing.filter(
    ({ streak }) => isSteady(streak, rules) && !settleOn(streak, tracked, rules).isFlapping,
  );
  const camps = steady.map(({ streak: { digest } }) =>
    steady.filter(({ streak }) => streak.digest === digest),
  );
  return camps.find((camp) => areMajority(camp, rules)) ?? [];
}

function apartSince(view: RegionView, { agreed, isVolatile }: Tracked, rules: Rules) {
  const { streak, apartSinceMs } = view;
  if (isVolatile) return undefined;
  if (streak === undefined) return apartSinceMs;
  if (streak.digest !== agreed?.digest) return apartSinceMs ?? rules.nowMs;
  return streak.readings >= leastReadings(rules) ? undefined : apartSinceMs;
}

/** What each region sees, while they lastingly differ. Null if they do not, and undefined if that cannot be told yet. */
export function findDisagreement(
  tracked: Tracked,
  rules: Rules,
  isOpen: boolean,
): (Text & { readonly region: string })[] | null | undefined {
  if (tracked.isVolatile) return null;
  const seeing = listSeeing(tracked, rules);
  const steady = seeing.filter(({ streak }) => isSteady(streak, rules));
  const apart = tracked.views.filter(({ apartSinceMs }) => apartSinceMs !== undefined);
  if (!areMajority(steady, rules)) return undefined;
  if (apart.length === 0) return null;
  const seen = seeing.map(({ region, streak: { digest, text } }) => ({ region, digest, text }));
  // A region that is apart may be away, or have read the agreed text only once.
  if (new Set(seen.map(({ digest }) => digest)).size === 1) return undefined;
  // Both sides must have read it since: regions take turns, so one may only have seen a change first.
  const hasLasted = seeing.some(({ apartSinceMs = Infinity, streak }) => {
    const isLater = ({ atMs }: Streak): boolean => atMs - apartSinceMs >= rules.limitMs;
    const others = seeing.filter((other) => other.streak.digest !== streak.digest);
    const isApart = streak.digest !== tracked.agreed?.digest;
    return isApart && isLater(streak) && others.some((other) => isLater(other.streak));
  });
  return isOpen || hasLasted ? seen : null;
}

/** What outlives a restart. It does not change with every round. */
export function keepOfValue({ agreed, isVolatile, views }: Tracked): Tracked {
  return {
    agreed,
    isVolatile,
    views: views.flatMap(({ region, apartSinceMs }) =>
      apartSinceMs === undefined ? [] : { region, apartSinceMs },
    ),
  };
}
