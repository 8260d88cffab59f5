/** A commit stores no events for the votes of steady rounds. They are made from the journal when somebody listens. */
import {
  formatTimestamp,
  shownLatencyUsOf,
  type LiveEvent,
  type Result,
  type Uuid7,
} from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { StoredEvents } from '../../platform/store/events.ts';
import { readJournalRows, type WholeRound } from '../../platform/store/rounds/index.ts';

export type EventRow = Omit<StoredEvents, 'journalRows'>;

/** All votes of 6,000 monitors that are checked every 30 s. They arrive on a beat of five seconds. */
const SAMPLE = { perSecond: 200, burst: 2_000 };

/** How many more of the journal's votes a stream may be sent. */
export class VoteSample {
  #left = SAMPLE.burst;
  #atMs = performance.now();

  get isSpent(): boolean {
    const nowMs = performance.now();
    this.#left = Math.min(
      SAMPLE.burst,
      this.#left + ((nowMs - this.#atMs) * SAMPLE.perSecond) / 1_000,
    );
    this.#atMs = nowMs;
    return this.#left <= 0;
  }

  spend(votes: number): void {
    this.#left -= votes;
  }
}

/** The journal keeps a round for over an hour, which is longer than events are kept. */
export async function withJournalledVotes(
  db: Queryable,
  rows: readonly StoredEvents[],
  sample?: VoteSample,
): Promise<EventRow[]> {
  const ids = sample?.isSpent === true ? [] : rows.flatMap(({ journalRows }) => journalRows);
  const votes = new Map<Uuid7, LiveEvent[]>();
  for await (const { id, rounds } of readJournalRows(db, ids)) {
    const own = rounds.flatMap(listVotes);
    votes.set(id, own);
    sample?.spend(own.length);
    if (sample?.isSpent === true) break;
  }
  return rows.map(({ seq, journalRows, events }) => ({
    seq,
    events: [...journalRows.flatMap((id) => votes.get(id) ?? []), ...events],
  }));
}

/** The votes of a steady round arrived in the turn that closed it. */
function listVotes({ round: { id, monitor, closedAtMs }, results }: WholeRound): LiveEvent[] {
  const at = formatTimestamp(closedAtMs);
  return results.map(({ leaf }) => {
    const result = JSON.parse(leaf) as Result;
    const { region, agent, outcome: vote } = result;
    const latencyUs = shownLatencyUsOf(result);
    return { type: 'vote.cast', at, monitor, round: id, region, agent, vote, latencyUs };
  });
}
