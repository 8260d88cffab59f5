/**
 * The monitor fails for some of its users, and has no incident. The engine says for whom (`packages/quorum/src/regions.ts`).
 *
 *     none    -- `partial` is confirmed, as status pages then show --> warning
 *     none    -- a region is turned away since its first check ------> warning, with the way to leave it out
 *     warning -- more regions fail ----------------------------------> warning, notified again
 *     any     -- two voting groups have failed for a minute ---------> a regional outage, until its end
 *     any     -- its regions recover, or are no longer observed -----> none
 *
 * While requests fail and pass by turns, a region is named only once it has failed too often for chance.
 * A second opinion that blames the own link raises it too.
 */
import { isCheckedByRegions, isStrictAbout, warningLimitMs } from '@trustmonitor/protocol';
import {
  confirmedStateOf,
  failsByTurns,
  isRegionalOutage,
  isVetoed,
  listAffected,
  listRegionsIn,
  listUnobserved,
} from '@trustmonitor/quorum';
import { describeUnobserved } from '../../../messages/regions.ts';
import { warningKind, type SeenRound, type WarningDetails } from '../kind.ts';
import { beginnings, judgeLasting, type Suspects } from '../lasting.ts';
import { describeOwnLink, describePartial, describeRefusal } from './region-words.ts';
import { readSigns } from '../../../messages/signs.ts';

/** A fault of the own link is not published, so a short one needs no message. */
const OWN_LINK_MS = 180_000;
/** If every second request fails, so many in a row do once in 256. A long interval does not wait for them. */
const BEYOND_CHANCE = { votes: 8, withinMs: 300_000 };

export const REGION = warningKind<Suspects>({
  name: 'region',
  canPage: true,
  takesLateVotes: true,
  stored: beginnings,
  // Turning the warning off does not turn the page off.
  limitMs: (monitor) =>
    warningLimitMs(monitor, 'region') ??
    (isCheckedByRegions(monitor) && isStrictAbout(monitor, 'regionalOutage') ? Infinity : null),
  judge: (seen, memory) => {
    const { state, round, open, monitor, limitMs } = seen;
    if (
      isVetoed(round) &&
      state.incident === null &&
      round.verdict !== 'up' &&
      round.verdict !== 'degraded'
    ) {
      const opensAfterMs = monitor.warnings?.region === undefined ? OWN_LINK_MS : limitMs;
      return judgeLasting(seen, memory, [describeOwnLink(seen)], { opensAfterMs });
    }
    const shown = look(seen);
    if (shown === undefined) return { memory };
    const [problem] = shown;
    if (problem === undefined && seen.isAhead && open.some(({ stage = 0 }) => stage > 0)) {
      // The engine has yet to see this failure, and a steady round may ask only a region that is well.
      const awaited = judgeLasting(seen, memory, [], { endsAfterRounds: 1 }).memory;
      if (awaited !== undefined) return { memory: awaited };
    }
    if (problem === undefined || (limitMs === Infinity && !problem.isRegionalOutage)) {
      return { problems: [], resolution: open.length === 0 ? undefined : findResolution(seen) };
    }
    const isDue = limitMs === 0 || problem.isRegionalOutage === true || open.length > 0;
    return isDue ? { problems: shown } : judgeLasting(seen, memory, shown, { opensAfterRounds: 1 });
  },
});

/** Undefined if the round tells nothing new. */
function look(seen: SeenRound): WarningDetails[] | undefined {
  const { state, round, open } = seen;
  // An incident says more, but does not show that the region has recovered.
  if (state.incident !== null) return open.length === 0 ? [] : undefined;
  if (round.verdict === 'unknown' || round.verdict === 'down') return undefined;
  if (confirmedStateOf(state) === 'partial') return lookAtPartial(seen);
  if (state.streak !== null) return undefined;
  if (state.regional === undefined) return [];
  if (listRegionsIn(state, 'down').length > 0) return undefined;
  const refused = listRegionsIn(state, 'refused').filter((region) =>
    round.members.some((member) => member.region === region),
  );
  // A failure resolves before the refusal warns again.
  if (refused.length === 0 || open.some(({ stage = 0 }) => stage > 0)) return [];
  return [describeRefusal(seen, refused)];
}

function lookAtPartial(seen: SeenRound): WarningDetails[] | undefined {
  const { monitor, state, round, open } = seen;
  if (round.verdict !== 'partial') return undefined;
  const { stage: before = 0, isRegionalOutage: wasOutage = false } = open[0] ?? {};
  const isOutage =
    wasOutage || (isRegionalOutage(state) && isStrictAbout(monitor, 'regionalOutage'));
  const affected = listAffected(state);
  const problem = describePartial(seen, affected, isOutage);
  if (problem === undefined) return undefined;
  if (!isOutage && open.length === 0 && mayBeChance(seen, affected)) return undefined;
  if (!isOutage) return [{ ...problem, stage: Math.max(before, 1 + affected.length) }];
  const stage = Math.max(wasOutage ? before : 1, affected.length);
  const failures = (seen.failures ?? seen.results).filter(({ region }) =>
    affected.includes(region),
  );
  const starts = (state.regional?.regions ?? [])
    .filter(({ region }) => affected.includes(region))
    .flatMap(({ failing }) => failing?.since ?? []);
  const failedAtMs = Math.min(round.openedAt, ...starts);
  const signs = readSigns(monitor.check, failures, affected);
  // A store that keeps passed checks knows the last one better.
  const onset = { signs, failedAtMs, passedAtMs: failedAtMs - monitor.intervalMs };
  return [{ ...problem, stage, isRegionalOutage: true, onset }];
}

/** Whether other failures have passed lately, and those of the regions may be more of the same. */
function mayBeChance({ state, round, monitor }: SeenRound, affected: readonly string[]): boolean {
  if (!failsByTurns(state)) return false;
  const runs = (state.regional?.regions ?? [])
    .filter(({ region }) => affected.includes(region))
    .flatMap(({ failing }) => failing ?? []);
  const nextAtMs = round.closedAt + monitor.intervalMs;
  return (
    runs.length > 0 &&
    runs.every(
      ({ votes, since }) =>
        votes < BEYOND_CHANCE.votes && nextAtMs - since < BEYOND_CHANCE.withinMs,
    )
  );
}

function findResolution({ state, open, limitMs }: SeenRound): string | undefined {
  const stage = open[0]?.stage ?? 0;
  if (limitMs === Infinity && !open[0]?.isRegionalOutage)
    return 'this kind of warning was turned off';
  const unobserved = listUnobserved(state);
  return stage === 0 || unobserved.length === 0 ? undefined : describeUnobserved(unobserved);
}
