/** Reads a monitor's late rounds together with the live ones around them. */
import { deriveRoundId, isSameTick } from '@trustmonitor/evidence';
import { MINUTE_MS, uuid7Time, type EnrolledRegion, type Uuid7 } from '@trustmonitor/protocol';
import { listMembers } from '../../core/rounds/scheduler.ts';
import { partsOf } from '../../platform/runtime/parts.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectMonitor } from '../../platform/store/monitors.ts';
import {
  selectRoundPage,
  selectRounds,
  type StoredRound,
} from '../../platform/store/rounds/index.ts';
import { selectMarkedSpans, selectOpenSpans } from '../../platform/store/timeline.ts';
import { selectKnownIncidents, selectRules } from './gap-table.ts';
import type { Gap, GapRound, Rule } from './gap.ts';
import type { LateVotes } from './late-votes.ts';

const ROUNDS_AT_ONCE = 200;
/** By then the live rounds have confirmed or ended an outage of the gap. */
const AFTERMATH = { ms: 20 * MINUTE_MS, intervals: 20 };

export interface GapSources {
  readonly database: Queryable;
  readonly enrolled: readonly EnrolledRegion[];
  readonly votes: LateVotes;
  readonly nowMs: number;
}

/** Null if none of the rounds stands for a missed check. `queued` is in order. */
export async function readGap(
  monitor: string,
  queued: readonly Uuid7[],
  sources: GapSources,
): Promise<Gap | null> {
  const { database, enrolled, votes, nowMs } = sources;
  const [first, last] = [queued[0], queued.at(-1)];
  if (first === undefined || last === undefined) return null;
  // First, so that every round before it is among those that are read.
  const frontierMs = await readFrontierMs(database, monitor, nowMs);
  const [before] = await selectRoundPage(
    database,
    monitor,
    { from: null, to: null, before: first },
    1,
  );
  const rules = await selectRules(database, monitor, uuid7Time(before?.id ?? first));
  const intervalMs = Math.max(0, ...rules.map(({ definition }) => definition.intervalMs));
  const fromMs = Math.min(uuid7Time(before?.id ?? first), uuid7Time(first) - intervalMs);
  const incidents = await selectKnownIncidents(database, monitor, fromMs);
  // Its end may move, and the rounds after that may show another outage.
  const mayMove = incidents.some(
    (one) =>
      one.resolvedAtMs === null ||
      (one.openedAtMs <= uuid7Time(last) && uuid7Time(first) < one.resolvedAtMs),
  );
  const toMs =
    1 +
    Math.min(
      nowMs,
      mayMove ? nowMs : uuid7Time(last) + AFTERMATH.ms + AFTERMATH.intervals * intervalMs,
    );
  const stored = await selectRounds(database, monitor, { fromMs, beforeMs: toMs });
  const timeline = await selectMarkedSpans(database, monitor, { fromMs, toMs });
  const pauses = timeline.filter(({ state }) => state === 'paused');
  const missed = (await listMissed(queued, stored, rules, enrolled)).filter(
    ({ openedAtMs: atMs }) => pauses.every((pause) => atMs < pause.fromMs || atMs >= pause.toMs),
  );
  const lastMs = missed.at(-1)?.openedAtMs;
  if (lastMs === undefined) return null;
  const rounds = stored.flatMap((round): GapRound[] => {
    const rule = rules.find(({ revision }) => revision === round.revision);
    return rule === undefined ? [] : [{ ...round, rule, stored: round }];
  });
  for (const some of partsOf(missed, ROUNDS_AT_ONCE)) rounds.push(...(await votes.addTo(some)));
  const { lan, reached } = (await selectMonitor(database, monitor))?.state ?? {};
  rounds.sort((a, b) => a.openedAtMs - b.openedAtMs);
  return {
    fromMs,
    rounds,
    lastMs,
    incidents,
    timeline,
    pauses,
    reach: { lan, reached },
    frontierMs,
  };
}

/** The time up to which the monitor's timeline is written. Infinity while it is paused or deleted. */
export async function readFrontierMs(
  db: Queryable,
  monitor: string,
  nowMs: number,
): Promise<number> {
  const [open] = await selectOpenSpans(db, [monitor], nowMs);
  return open?.state === 'paused' ? Infinity : Math.max(open?.atMs ?? 0, open?.lastRoundAtMs ?? 0);
}

/** The late rounds that are of the check of their time, and have no decided round beside them. They have no votes yet. */
async function listMissed(
  queued: readonly Uuid7[],
  stored: readonly StoredRound[],
  rules: readonly Rule[],
  enrolled: readonly EnrolledRegion[],
): Promise<GapRound[]> {
  const findNeighbours = walk(stored);
  const findDecided = walk(stored.filter(({ verdict }) => verdict !== 'unknown'));
  const found = await mapInSlices(queued, (id): GapRound[] => {
    const atMs = uuid7Time(id);
    const rule = rules.findLast(({ sinceMs }) => sinceMs <= atMs);
    const [nearest] = findNeighbours(atMs);
    if (rule === undefined || nearest === undefined) return [];
    const { definition, checkDigest } = rule;
    const standsForIt = ({ openedAtMs, closedAtMs }: StoredRound): boolean =>
      isSameTick(openedAtMs, atMs, definition.intervalMs) ||
      (openedAtMs <= atMs && atMs < closedAtMs);
    if (!definition.enabled || findDecided(atMs).some(standsForIt)) return [];
    if (id !== deriveRoundId(definition.id, checkDigest, atMs)) return [];
    // A live round of that time shows which regions could run the check, and reach its target.
    const members = listMembers(definition, enrolled).filter(
      ({ region }) =>
        nearest.revision !== rule.revision || nearest.members.some((one) => one.region === region),
    );
    return [{ id, rule, members, openedAtMs: atMs, closedAtMs: atMs, votes: [] }];
  });
  return found.flat();
}

/** Returns a function that finds the rounds just before and after a time. Call it in order of time. */
function walk(rounds: readonly StoredRound[]): (atMs: number) => StoredRound[] {
  let next = 0;
  return (atMs) => {
    while ((rounds[next]?.openedAtMs ?? Infinity) <= atMs) next += 1;
    return rounds.slice(Math.max(0, next - 1), next + 1);
  };
}
