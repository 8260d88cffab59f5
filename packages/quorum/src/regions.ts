/**
 * Follows a monitor's state in each region (`region-state.ts`), from its first failure until all is well again.
 *
 * A round closes as soon as its verdict is certain. The votes of far regions may come later: they change no verdict
 * and are in no record, but they count here.
 *
 * Regions of two voting groups that each fail every check for a minute are a regional outage. One group alone never is,
 * because the fault may be its own.
 */
import type { Uuid7 } from '@trustmonitor/protocol';
import { confirmedStateOf } from './confirmed-state.ts';
import { change, emit, type Draft } from './draft.ts';
import { showsOutside } from './lan.ts';
import { isRefusal, noteReached } from './refusals.ts';
import { hear, isResting, isUnsettled, miss, newRegion, withoutStreak } from './region-state.ts';
import type {
  AwaitedRound,
  ClosedRound,
  CountedVote,
  MonitorState,
  OpenRound,
  Regional,
  RegionState,
  Sight,
} from './types.ts';

const REGIONAL_OUTAGE_AFTER_MS = 60_000;
const OUTAGE_GROUPS = 2;
/** Beside one dead group, two chance failures a minute apart must not page. At 1 %, four in a row are one in 10^8. */
const OUTAGE_VOTES = 4;
const LOOK_MS = REGIONAL_OUTAGE_AFTER_MS / (OUTAGE_VOTES - 1);
/** Enough for checks that each run into a long timeout. */
const MOST_LOOKS = 15;
/** A region whose vote is missing is asked again this soon, for as long as one look takes. */
const ASK_AGAIN_MS = 5_000;

const NOTHING: Regional = { regions: [], awaited: [], isOutage: false };

/** Call before the round is applied. Only the members of `open` count, and no borrowed places. */
export function followRegions(draft: Draft, open: OpenRound, closed: ClosedRound): void {
  if (draft.state.config.followsRegions !== true) return;
  noteReached(draft, open);
  const { state } = draft;
  const { members, votes, unasked } = open;
  const isNeeded = state.incident !== null || votes.some(isFailure);
  if (state.regional === undefined && (!isNeeded || members.length < 2)) return;
  const { regions: before, awaited } = state.regional ?? NOTHING;
  const isQuiet = before.every(isResting);
  const hasVoted = ({ region }: RegionState) => votes.some((vote) => vote.region === region);
  if (isQuiet && !isNeeded && !before.some(hasVoted)) return;

  const isNewFailure = isQuiet && closed.countsAs === undefined && votes.some(isFailure);
  const joining = members.filter(({ region }) => before.every((one) => one.region !== region));
  const all = [
    ...(isNewFailure ? before.map(asPast) : before),
    ...joining.map((one) => newRegion(one, closed)),
  ];
  const regions = all.map((known) => {
    const member = members.find(({ region }) => region === known.region);
    const sight = readSight(
      state,
      votes.find(({ region }) => region === known.region),
    );
    return sight === null || member === undefined
      ? miss(known, closed, member === undefined || unasked.includes(known.region))
      : hear({ ...known, group: member.group }, sight, closed, state);
  });
  update(draft, regions, listAwaited(state, awaited, open));
}

/** Does nothing unless the round is closed and still awaits the region, so a vote counts once. */
export function countLateVote(draft: Draft, id: Uuid7, vote: CountedVote): void {
  const { state } = draft;
  const { regions, awaited } = state.regional ?? NOTHING;
  const round = awaited.find((one) => one.id === id && one.regions.includes(vote.region));
  const sight = readSight(state, vote);
  if (round === undefined || sight === null || !isAwaited(state, round)) return;
  noteReached(draft, { members: [], votes: [vote] });
  update(
    draft,
    regions.map((one) => (one.region === vote.region ? hear(one, sight, round, state) : one)),
    awaited.map((one) => (one.closedAt <= round.closedAt ? without(one, [vote]) : one)),
  );
  askToConfirm(draft);
  askAtOutage(draft);
}

/** Call after the round is applied. */
export function settleRegions(draft: Draft): void {
  const { regional, streak } = draft.state;
  if (regional === undefined || regional.regions.every(isResting)) return;
  askToConfirm(draft);
  askAtOutage(draft);
  if (streak !== null || confirmedStateOf(draft.state) !== 'up') return;
  if (regional.regions.some(isUnsettled)) return;
  const regions = regional.regions.filter(isResting);
  change(draft, { regional: regions.length === 0 ? undefined : { ...NOTHING, regions } });
}

/** Witnesses have seen a worldwide outage end, so the verdict stands for those that have fallen silent. */
export function releaseSilent(draft: Draft, round: ClosedRound): void {
  const { regions, awaited } = draft.state.regional ?? NOTHING;
  const isSilent = ({ state, sawEnd, isPast }: RegionState): boolean =>
    (state === 'down' && !sawEnd) || (state === 'unobserved' && !isPast);
  if (!regions.some(isSilent) || !regions.some(({ sawEnd }) => sawEnd)) return;
  update(
    draft,
    regions.map((one) => (isSilent(one) ? newRegion(one, round) : one)),
    awaited,
  );
}

/** After an edit, confirmed states stay, as an open incident does. */
export function reviseRegions({ regional }: MonitorState): Regional | undefined {
  return regional && { ...NOTHING, regions: regional.regions.map(withoutStreak) };
}

const isFailure = ({ vote, partly }: CountedVote): boolean => vote === 'down' || partly === true;

const asPast = (one: RegionState): RegionState =>
  one.state === 'unobserved' ? { ...one, isPast: true } : one;

function readSight(state: MonitorState, cast: CountedVote | undefined): Sight | null {
  if (cast === undefined || cast.vote === 'abstain' || showsOutside(state.lan, cast)) return null;
  return isRefusal(state, cast) ? 'refused' : cast.vote;
}

/** A vote makes its region's votes in earlier rounds obsolete. */
function listAwaited(
  state: MonitorState,
  earlier: readonly AwaitedRound[],
  { id, openedAt, asked, votes }: OpenRound,
): AwaitedRound[] {
  return [...earlier, { id, openedAt, closedAt: state.clock, regions: asked }]
    .map((round) => without(round, votes))
    .filter((round) => round.regions.length > 0 && isAwaited(state, round));
}

const isAwaited = ({ clock, config }: MonitorState, { closedAt }: AwaitedRound): boolean =>
  clock <= closedAt + config.jobMs + config.settleMs;

const without = (round: AwaitedRound, votes: readonly CountedVote[]): AwaitedRound => ({
  ...round,
  regions: round.regions.filter((region) => votes.every((vote) => vote.region !== region)),
});

function update(
  draft: Draft,
  regions: readonly RegionState[],
  awaited: readonly AwaitedRound[],
): void {
  const before = draft.state.regional ?? NOTHING;
  const isOutage = countGroups(regions.filter(hasLasted)) >= OUTAGE_GROUPS;
  change(draft, { regional: { regions, awaited, isOutage } });
  const changes = regions
    .filter(({ state }, i) => state !== (before.regions[i]?.state ?? null))
    .map(({ region, state, round }) => ({ region, state, round }));
  if (changes.length === 0 && isOutage === before.isOutage) return;
  emit(draft, { type: 'regions.changed', changes, at: draft.state.clock });
}

const hasLasted = ({ state, heardAt, failing }: RegionState): boolean =>
  state === 'down' &&
  failing !== undefined &&
  failing.votes >= OUTAGE_VOTES &&
  heardAt - failing.since >= REGIONAL_OUTAGE_AFTER_MS;

const countGroups = (regions: readonly RegionState[]): number =>
  new Set(regions.map(({ group }) => group)).size;

/** The rounds that confirmed `partial` may have come too early for a region, or lost its vote. It must not wait for the interval. */
function askToConfirm(draft: Draft): void {
  const { regional = NOTHING, wantsRoundAt, round, clock, config } = draft.state;
  if (round !== null || confirmedStateOf(draft.state) !== 'partial') return;
  const awaited = regional.awaited.at(-1)?.regions ?? [];
  const times = regional.regions.flatMap(({ region, state, streak, missed, heardAt }) => {
    const isFailing = streak?.towards === 'down';
    if (isFailing && missed === 0)
      return Math.max(clock, streak.firstAt + config.policy.confirmAfterMs);
    const isMissing = (isFailing || state === null) && awaited.includes(region);
    return isMissing && clock < heardAt + LOOK_MS ? clock + ASK_AGAIN_MS : [];
  });
  const at = Math.min(...times);
  if (at < (wantsRoundAt ?? Infinity)) change(draft, { wantsRoundAt: at });
}

/** Asks for rounds during the minute, and at its end, so that a long interval does not delay the page. */
function askAtOutage(draft: Draft): void {
  const { regional = NOTHING, wantsRoundAt, round, clock } = draft.state;
  if (round !== null || regional.isOutage || confirmedStateOf(draft.state) !== 'partial') return;
  const failingBy = (at: number) =>
    regional.regions.filter(({ failing }) => failing !== undefined && failing.since <= at);
  const starts = regional.regions
    .flatMap(({ failing }) => failing?.since ?? [])
    .filter((at) => countGroups(failingBy(at)) >= OUTAGE_GROUPS);
  if (starts.length === 0) return;
  const since = Math.min(...starts);
  const look = Math.floor((clock - since) / LOOK_MS) + 1;
  const at = since + look * LOOK_MS;
  if (look <= MOST_LOOKS && at < (wantsRoundAt ?? Infinity)) change(draft, { wantsRoundAt: at });
}
