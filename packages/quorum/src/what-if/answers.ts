/**
 * Answers "what would this region have seen at that time?" from stored rounds.
 *
 * A check at nearly that time is the answer. Otherwise nobody looked, and the answer is that of the check before or
 * after: the better one, the worse one, or the nearer one. A target is taken not to change between two equal checks.
 */
import type { Member, Verdict } from '@trustmonitor/protocol';
import type { CountedVote } from '../types.ts';

export interface Answer {
  readonly vote: CountedVote;
  readonly tookMs: number;
}

/** One region's check in a stored round. */
export interface PastCheck extends Answer {
  readonly askedAt: number;
  /** The answer that it may have had instead, such as a success within a longer timeout. */
  readonly atBest?: Answer;
}

export interface PastRound {
  readonly openedAt: number;
  readonly closedAt: number;
  /** As it was decided then. */
  readonly verdict: Verdict;
  /** Sorted by region. */
  readonly members: readonly Member[];
  readonly checks: readonly PastCheck[];
}

/** How the time between two different checks is read. */
export type Reading = 'best' | 'worst' | 'nearest';

/** A replay's rounds drift from the stored ones by the time that commits and messages took. */
const SAME_MOMENT_MS = 250;

interface Sample extends Answer {
  readonly askedAt: number;
}

export class PastAnswers {
  readonly #reading: Reading;
  /** By region, oldest first. */
  readonly #samples = new Map<string, Sample[]>();

  constructor(rounds: readonly PastRound[], reading: Reading) {
    this.#reading = reading;
    const regions = new Set(rounds.flatMap(({ members }) => members.map(({ region }) => region)));
    for (const region of regions) this.#samples.set(region, listSamples(rounds, region, reading));
  }

  /** Undefined for a region of which nothing is known. */
  answer(region: string, at: number): Answer | undefined {
    const samples = this.#samples.get(region) ?? [];
    const next = countUntil(samples, ({ askedAt }) => askedAt > at);
    const [before, after] = [samples[next - 1], samples[next]];
    if (before === undefined || after === undefined) return before ?? after;
    const nearest = at - before.askedAt <= after.askedAt - at ? before : after;
    const worsening = rank(after) - rank(before);
    const isSeen = Math.abs(nearest.askedAt - at) <= SAME_MOMENT_MS;
    if (isSeen || worsening === 0 || this.#reading === 'nearest') return nearest;
    return worsening > 0 === (this.#reading === 'worst') ? after : before;
  }
}

/** The index of the first item that passes a test which all later items pass too. */
export function countUntil<T>(sorted: readonly T[], test: (item: T) => boolean): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (test(sorted[middle] as T)) high = middle;
    else low = middle + 1;
  }
  return low;
}

export const isPlainUp = (answer: Answer): boolean => rank(answer) === 0;

function rank({ vote: { vote, slow, partly } }: Answer): number {
  if (vote !== 'up') return vote === 'down' ? 4 : 3;
  return partly === true ? 2 : Number(slow);
}

function listSamples(rounds: readonly PastRound[], region: string, reading: Reading): Sample[] {
  const heard = rounds.filter((round) => findCheck(round, region) !== undefined);
  let next = 0;
  return rounds
    .flatMap((round): Sample | [] => {
      const own = findCheck(round, region);
      if (own !== undefined) {
        next += 1;
        return reading === 'best' ? { ...own, ...own.atBest } : own;
      }
      if (!round.members.some((member) => member.region === region)) return [];
      const primary = findPrimary(round);
      const guess =
        primary === undefined
          ? guessSilent(round, reading)
          : guessUnasked(primary, region, [heard[next - 1], heard[next]], reading);
      return guess === undefined ? [] : { ...guess, vote: { ...guess.vote, region } };
    })
    .toSorted((a, b) => a.askedAt - b.askedAt);
}

const findCheck = ({ checks }: PastRound, region: string): PastCheck | undefined =>
  checks.find(({ vote }) => vote.region === region);

/** The check that closed a healthy round, in which the other regions were not asked. */
export function findPrimary({ verdict, checks }: PastRound): PastCheck | undefined {
  const cast = checks.filter(({ vote }) => vote.vote !== 'abstain');
  return verdict === 'up' && cast.length === 1 ? cast[0] : undefined;
}

/**
 * The primary's success speaks for another region, unless that one fails without it in its own check before or after.
 * Its failure, which only a stricter limit can make of it, does so at worst, or if such a check fails too.
 */
function guessUnasked(
  primary: PastCheck,
  region: string,
  adjacent: readonly (PastRound | undefined)[],
  reading: Reading,
): Sample | undefined {
  const voteIn = (round: PastRound | undefined, one: string) =>
    round && findCheck(round, one)?.vote.vote;
  const failed = adjacent.filter((round) => voteIn(round, region) === 'down');
  if (!isPlainUp(primary)) return reading === 'worst' || failed.length > 0 ? primary : undefined;
  return failed.some((round) => voteIn(round, primary.vote.region) === 'up') ? undefined : primary;
}

/** A round closes `down` without waiting for the last regions, which may have failed too. Any other has waited in vain. */
function guessSilent(round: PastRound, reading: Reading): Sample {
  const { openedAt, closedAt, verdict, checks } = round;
  const failed = checks.find(({ vote }) => vote.vote === 'down');
  if (reading === 'worst' && verdict === 'down' && failed !== undefined) return failed;
  const askedAt = checks.at(-1)?.askedAt ?? openedAt;
  const vote = { agent: '', region: '', vote: 'abstain', slow: false } as const;
  return { askedAt, tookMs: closedAt - askedAt, vote };
}
