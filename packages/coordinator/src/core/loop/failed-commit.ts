/**
 * Runs a turn, and deals with a commit that fails for another reason than an unavailable database.
 *
 *     a newer key ring was stored ---------> the turn runs again, and verifies against it
 *     several inputs -- one at a time -----> committed, or split further
 *     one batch      -- monitor by monitor -> stored, and its results vote
 *                    -- still rejected ----> stored, and its results do not vote
 *     one monitor -------------------------> its round is abandoned: see `refusals.ts`
 *
 * So a bad input cannot block the others.
 */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import { RingSuperseded, type KeyRingSnapshot } from '../keys/keyrings.ts';
import type { BatchPart } from '../votes/count-votes.ts';
import { verifyBatch, type VerifiedBatch } from '../votes/verify-batch.ts';
import type { Refusals } from './refusals.ts';
import { decideAndAct, runTurn, type Turn, type TurnDeps } from './turn.ts';

export interface FailedCommitDeps extends TurnDeps {
  readonly refusals: Refusals;
  readonly reloadKeys: () => Promise<KeyRingSnapshot>;
}

export async function runTurnSafely(turn: Turn, deps: FailedCommitDeps): Promise<void> {
  const { received, due, unsigned = [], overdue = [], upcoming = [] } = turn;
  if ([received, due, unsigned, overdue, upcoming].every(({ length }) => length === 0)) return;
  try {
    await runWholeOrSplit(turn, deps);
  } catch (error) {
    if (!(error instanceof RingSuperseded)) throw error;
    await runTurnSafely({ ...turn, keys: await deps.reloadKeys() }, deps);
  }
}

async function runWholeOrSplit(turn: Turn, deps: FailedCommitDeps): Promise<void> {
  try {
    await runTurn(turn, deps);
  } catch (error) {
    if (!mayBeBadInput(error)) throw error;
    // Upcoming monitors are still on the timer, and get their own turns.
    if ((turn.upcoming?.length ?? 0) > 0) await runTurnSafely({ ...turn, upcoming: [] }, deps);
    else if (turn.received.length + turn.due.length > 1) await runOneByOne(turn, error, deps);
    else await setAside(turn, error, deps);
  }
}

/** The writer waits for the database until the loop stops, so `postgres.unavailable` ends the turn. */
const mayBeBadInput = (error: unknown): boolean =>
  !(error instanceof RingSuperseded || isTrustMonitorError(error, 'postgres.unavailable'));

async function runOneByOne(turn: Turn, error: unknown, deps: FailedCommitDeps): Promise<void> {
  deps.log.warn({ err: error }, 'a turn is written in parts');
  for (const batch of turn.received) {
    await runTurnSafely({ ...turn, received: [batch], due: [] }, deps);
  }
  for (const id of turn.due) await runTurnSafely({ ...turn, received: [], due: [id] }, deps);
}

/** For a turn with a single input. */
async function setAside(turn: Turn, error: unknown, deps: FailedCommitDeps): Promise<void> {
  deps.stats.setAside += turn.due.length;
  for (const id of turn.due) deps.refusals.abandonRound(id, error);
  for (const received of turn.received) {
    const batch = verifyBatch(received, turn.keys.ring);
    // A rejected batch writes nothing, so the fault is not in the data.
    if (!batch.accepted) throw error;
    deps.log.error({ err: error, agent: received.agent }, 'a batch is stored in parts');
    await storeByMonitor(turn, batch, deps);
  }
}

/** Evidence is rejected only if the database accepts it neither with its votes nor without them. */
async function storeByMonitor(
  turn: Turn,
  batch: VerifiedBatch,
  deps: FailedCommitDeps,
): Promise<void> {
  let isStored = true;
  for (const monitor of new Set(batch.opened.leaves.map(({ result }) => result.monitor))) {
    const store = (mayCount: boolean) => storePart(turn, batch, { monitor, mayCount }, deps);
    isStored = ((await store(true)) || (await store(false))) && isStored;
  }
  if (deps.ownership.owns(batch)) deps.receipts.answerParts(batch.opened, isStored);
}

async function storePart(
  turn: Turn,
  batch: VerifiedBatch,
  part: BatchPart & { readonly monitor: string },
  deps: FailedCommitDeps,
): Promise<boolean> {
  try {
    await decideAndAct({ ...turn, part }, [batch], deps);
    return true;
  } catch (error) {
    if (!mayBeBadInput(error)) throw error;
    deps.stats.setAside += 1;
    deps.log.error({ err: error, ...part }, 'cannot store these results');
    if (part.mayCount) deps.refusals.noteVote(part.monitor, batch.opened.batch.agent, error);
    return false;
  }
}
