/** A closed round as it is stored, in a row or in a block. */
import type { Member, Uuid7, Verdict, Vote } from '@trustmonitor/protocol';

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
