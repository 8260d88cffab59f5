/** A closed round as it is stored, in a row, in the journal or in a block. */
import type { Member, Result, Uuid7, Verdict, Vote } from '@trustmonitor/protocol';

export interface StoredVote {
  readonly region: string;
  readonly agent: string;
  readonly vote: Vote;
  readonly slow: boolean;
}

export interface StoredRound {
  readonly id: Uuid7;
  readonly monitor: string;
  readonly revision: number;
  readonly openedAtMs: number;
  readonly closedAtMs: number;
  readonly verdict: Verdict;
  readonly required: number;
  readonly members: readonly Member[];
  readonly votes: readonly StoredVote[];
}

export interface UnpackedResult {
  readonly round: Uuid7;
  /** The signed canonical text. */
  readonly leaf: string;
  /** Digest of the batch payload, in hex, and the result's place in the batch. */
  readonly batch: string;
  readonly index: number;
  readonly counted: boolean;
  readonly receivedAtMs: number;
}

export interface WholeRound {
  readonly round: StoredRound;
  readonly results: readonly UnpackedResult[];
}

/** What was reported in a round, without the batches that prove it. */
export interface ReportedRound {
  readonly round: StoredRound;
  readonly results: readonly Pick<UnpackedResult, 'leaf' | 'counted'>[];
}

/** One result for each round, agent and attempt, in that order: the counted one, or else the first. */
export function chooseResults(all: readonly UnpackedResult[]): readonly UnpackedResult[] {
  if (all.length < 2) return all;
  const chosen = new Map<string, UnpackedResult>();
  for (const one of all) {
    const { agent, attempt } = JSON.parse(one.leaf) as Result;
    const key = `${one.round} ${agent} ${String(attempt).padStart(2, '0')}`;
    const first = chosen.get(key);
    if (first === undefined || (one.counted && !first.counted)) chosen.set(key, one);
  }
  return [...chosen].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, one]) => one);
}
