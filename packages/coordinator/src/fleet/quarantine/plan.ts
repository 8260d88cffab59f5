/**
 * Decides which regions are quarantined because their votes are unreliable. Pure.
 *
 *     voting      -- unreliable, and the rest have a majority -------> quarantined
 *     voting      -- unreliable, and the rest have none -------------> voting, with a notice
 *     quarantined -- AGREEING votes in a row over its probation -----> voting
 *     quarantined -- was only lost, and is back ---------------------> voting
 *
 * A quarantined region stays a member of every round and abstains, so k is unchanged. It gets only
 * probation jobs (see `probation.ts`). The probation period doubles each time it
 * returns within a day.
 *
 * A drained region (see `drains/`) is not evaluated, and cannot enter quarantine.
 *
 * If too many regions are unreliable at once, the fault is in the network or the coordinator, and
 * none is quarantined.
 */
import type { Member, QuarantineReason } from '@trustmonitor/protocol';
import { countGroups } from '../drains/rule.ts';

/** Consecutive probation jobs that must pass, and the minimum period. */
export const AGREEING = 5;
const PROBATION_MS = 60_000;
const LONGEST_PROBATION_MS = 3_600_000;
const OFFENCES_FORGOTTEN_MS = 86_400_000;

export interface RegionRecord {
  readonly region: string;
  readonly reason: QuarantineReason;
  /** Null while it votes. */
  readonly sinceMs: number | null;
  readonly agreeing: number;
  readonly agreeingSinceMs: number | null;
  readonly offence: number;
  readonly releasedAtMs: number | null;
  readonly withheldAtMs: number | null;
}

export const quarantinedIn = (records: ReadonlyMap<string, RegionRecord>): RegionRecord[] =>
  [...records.values()].filter(({ sinceMs }) => sinceMs !== null);

export interface Candidate {
  readonly region: string;
  readonly reason: QuarantineReason;
}

export interface EntryPlan {
  readonly enter: readonly RegionRecord[];
  readonly withheld: readonly RegionRecord[];
}

/** Drained regions have no vote, and are not evaluated. */
export type Drained = Pick<ReadonlySet<string>, 'has'>;

const NONE_DRAINED: Drained = new Set();

/** `members`: all regions that are enrolled, with their groups. */
export function planEntries(
  candidates: readonly Candidate[],
  records: ReadonlyMap<string, RegionRecord>,
  members: readonly Member[],
  nowMs: number,
  drained = NONE_DRAINED,
): EntryPlan {
  const isOut = (region: string): boolean =>
    drained.has(region) || (records.get(region)?.sinceMs ?? null) !== null;
  const news = candidates.filter(({ region }) => !isOut(region));
  const out = new Set(news.map(({ region }) => region));
  const rest = members.filter(({ region }) => !isOut(region) && !out.has(region));
  const canDecide = countGroups(rest) * 2 > countGroups(members);
  if (canDecide) return { enter: news.map((one) => entered(one, records, nowMs)), withheld: [] };
  const withheld = news.map((one) => ({
    ...(records.get(one.region) ?? NEVER),
    ...one,
    withheldAtMs: nowMs,
  }));
  return { enter: [], withheld };
}

const NEVER = {
  sinceMs: null,
  agreeing: 0,
  agreeingSinceMs: null,
  offence: 1,
  releasedAtMs: null,
  withheldAtMs: null,
} as const;

function entered(
  candidate: Candidate,
  records: ReadonlyMap<string, RegionRecord>,
  nowMs: number,
): RegionRecord {
  const before = records.get(candidate.region);
  const releasedAtMs = before?.releasedAtMs ?? null;
  const isAgain = releasedAtMs !== null && nowMs - releasedAtMs < OFFENCES_FORGOTTEN_MS;
  const offence = isAgain ? (before?.offence ?? 0) + 1 : 1;
  return { ...NEVER, ...candidate, sinceMs: nowMs, offence, releasedAtMs };
}

/** How often a withheld quarantine is refreshed. */
const NOTE_AGAIN_MS = 10_000;

/** A result of probation, or the return of a region that was lost. */
export interface Answer {
  readonly region: string;
  readonly passes: boolean;
  readonly isReturn?: true;
}

/** Silence casts no doubt on a region's votes, so one that is back without a symptom needs no probation. */
export function findReturns(
  records: ReadonlyMap<string, RegionRecord>,
  alive: readonly { readonly region: string }[],
  candidates: readonly Candidate[],
): Answer[] {
  return quarantinedIn(records)
    .filter(({ region, reason }) => reason === 'lost' && alive.some((one) => one.region === region))
    .filter(({ region }) => candidates.every((one) => one.region !== region))
    .map(({ region }) => ({ region, passes: true, isReturn: true }));
}

/** The records that one evaluation changes, by region. */
export function changedRecords(
  candidates: readonly Candidate[],
  answers: readonly Answer[],
  records: ReadonlyMap<string, RegionRecord>,
  members: readonly Member[],
  nowMs: number,
  drained = NONE_DRAINED,
): Map<string, RegionRecord> {
  const { enter, withheld } = planEntries(candidates, records, members, nowMs, drained);
  const changed = new Map(enter.map((record) => [record.region, record]));
  for (const record of withheld) {
    const notedAtMs = records.get(record.region)?.withheldAtMs ?? -Infinity;
    if (nowMs - notedAtMs >= NOTE_AGAIN_MS) changed.set(record.region, record);
  }
  for (const { region, passes, isReturn } of answers) {
    const before = changed.get(region) ?? records.get(region);
    if (before === undefined) continue;
    const isBack = isReturn === true && before.reason === 'lost';
    changed.set(region, isBack ? release(before, nowMs) : afterAnswer(before, passes, nowMs));
  }
  return changed;
}

/**
 * Returns no candidates while new ones keep appearing: regions that fail together are detected one
 * by one, but must be evaluated together. `out`: quarantined regions; `suspected`: the previous
 * call's result.
 */
export function settled(
  candidates: readonly Candidate[],
  out: ReadonlySet<string>,
  suspected: ReadonlySet<string>,
): { readonly candidates: readonly Candidate[]; readonly suspected: ReadonlySet<string> } {
  const now = candidates.map(({ region }) => region).filter((region) => !out.has(region));
  const isSettled = now.every((region) => suspected.has(region));
  return { candidates: isSettled ? candidates : [], suspected: new Set(now) };
}

/** The length of the probation period. */
export function probationMs({ offence }: Pick<RegionRecord, 'offence'>): number {
  return Math.min(LONGEST_PROBATION_MS, PROBATION_MS * 2 ** Math.min(offence - 1, 10));
}

/** Applies one probation result. */
export function afterAnswer(before: RegionRecord, passes: boolean, nowMs: number): RegionRecord {
  if (before.sinceMs === null) return before;
  if (!passes) return { ...before, agreeing: 0, agreeingSinceMs: null };
  const agreeingSinceMs = before.agreeingSinceMs ?? nowMs;
  const agreeing = before.agreeing + 1;
  const isOver = agreeing >= AGREEING && nowMs - agreeingSinceMs >= probationMs(before);
  return isOver ? release(before, nowMs) : { ...before, agreeing, agreeingSinceMs };
}

function release(before: RegionRecord, nowMs: number): RegionRecord {
  return { ...before, ...NEVER, offence: before.offence, releasedAtMs: nowMs };
}
