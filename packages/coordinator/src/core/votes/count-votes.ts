/** Keeps every result of a verified batch, and counts those that are votes in an open round. */
import { isCutShort, isCutShortInV1, isRepeated, type OpenedBatch } from '@trustmonitor/evidence';
import { isOneOff, type Result } from '@trustmonitor/protocol';
import { roundOf } from '@trustmonitor/quorum';
import type { Decisions } from '../rounds/decisions.ts';
import type { Exclusions } from '../rounds/round-members.ts';
import type { ScheduledMonitor, Scheduler } from '../rounds/scheduler.ts';
import { isTimely, readVote } from './read-vote.ts';
import type { UnsignedResult } from './unsigned.ts';
import type { VerifiedBatch } from './verify-batch.ts';

export interface VoteDeps {
  readonly scheduler: Pick<Scheduler, 'get'>;
  readonly exclusions: Pick<Exclusions, 'isProbation'>;
}

/** Selects all of a batch's results or one monitor's, and whether they may vote. */
export interface BatchPart {
  readonly monitor: string | null;
  readonly mayCount: boolean;
}

const WHOLE_BATCH: BatchPart = { monitor: null, mayCount: true };

type Batch = Pick<VerifiedBatch, 'opened' | 'shard' | 'arrivedAtMs'>;

export function countVotes(
  decisions: Decisions,
  batch: Batch,
  deps: VoteDeps,
  part = WHOLE_BATCH,
): void {
  keepBatch(decisions, batch.opened, batch.shard);
  const times = { sentAt: batch.opened.batch.sealedAt, arrivedAtMs: batch.arrivedAtMs };
  for (const { result, text, index } of batch.opened.leaves) {
    if (part.monitor !== null && result.monitor !== part.monitor) continue;
    const isLive = !isRepeated(result);
    const counted = isLive && countVote(decisions, result, times, deps, part.mayCount);
    const rows = isLive ? decisions.results : decisions.repeated;
    rows.push({ result, leaf: text, batch: batch.opened.digest, index, counted });
  }
}

/** Only for the store in memory: such a result has neither a leaf nor a batch. */
export function countUnsigned(
  decisions: Decisions,
  { result, arrivedAtMs }: UnsignedResult,
  deps: VoteDeps,
): void {
  const counted = countVote(
    decisions,
    result,
    { sentAt: result.startedAt, arrivedAtMs },
    deps,
    true,
  );
  decisions.results.push({ result, leaf: '', batch: '', index: 0, counted });
}

/** The agent's signature is what a record later rests on, so it is stored and logged as it came. */
function keepBatch(decisions: Decisions, opened: OpenedBatch, shard: number): void {
  const { digest, envelope, batch, leaves, key } = opened;
  decisions.shards.add(shard);
  decisions.batches.push({
    digest,
    agent: batch.agent,
    seq: batch.seq,
    envelope: JSON.stringify(envelope),
    leafHashes: leaves.map((leaf) => leaf.hash),
  });
  // A resent batch can appear twice in one turn, and the log rejects duplicate leaves.
  if (decisions.batchHeads.some((head) => head.digest === digest)) return;
  decisions.batchHeads.push({ kind: 'batch', digest, envelope, publicKeys: [key.publicKey] });
}

/** A vote is a job's last attempt, received once, of the current check, and in time. */
function countVote(
  decisions: Decisions,
  result: Result,
  { sentAt, arrivedAtMs }: { readonly sentAt: string; readonly arrivedAtMs: number },
  { scheduler, exclusions }: VoteDeps,
  mayCount: boolean,
): boolean {
  const refuse = (reason: 'duplicate' | 'foreign' | 'late' | 'skewed'): false => {
    decisions.counts[reason] += 1;
    const isRepeat = reason === 'duplicate' || reason === 'foreign';
    if (isRepeat) decisions.repeats.push({ agent: result.agent, atMs: arrivedAtMs });
    return false;
  };
  // One-off checks and probation rounds never affect a verdict.
  if (isOneOff(result) || exclusions.isProbation(result.round)) return false;
  const scheduled = scheduler.get(result.monitor);
  const isNew = scheduled === undefined || noteAttempt(decisions, scheduled, result);
  if (!mayCount || !result.final) return false;
  if (!isNew) return refuse('duplicate');
  if (scheduled === undefined || result.check !== scheduled.checkDigest) return refuse('foreign');

  const { check } = scheduled.definition;
  const { state } = decisions.read(scheduled);
  // The check did not get its whole timeout. Agents of this release abstain instead.
  if (isCutShort(result, check) || isCutShortInV1(result, check)) return refuse('late');
  if (!isTimely(result, sentAt, arrivedAtMs, state)) return refuse('skewed');

  const vote = readVote(result, check);
  const effects = decisions.apply(scheduled, {
    type: 'vote',
    at: arrivedAtMs,
    round: result.round,
    ...vote,
    ...(vote.vote === 'up' && { tookMs: result.durationMs }),
  });
  return effects.some((effect) => effect.type === 'vote.counted');
}

/**
 * Notes an attempt of the open round, whether it votes or not, and returns false for a duplicate. The store keeps
 * only the first, so a conflicting second one must not produce a verdict that no stored result supports.
 */
function noteAttempt(
  decisions: Decisions,
  scheduled: ScheduledMonitor,
  { round, agent, attempt }: Result,
): boolean {
  const { state, nextTickAt, attempts } = decisions.read(scheduled);
  if (roundOf(state, round) === undefined) return true;
  const name = `${round}/${agent}/${attempt}`;
  if (attempts.has(name)) return false;
  decisions.write(scheduled, { state, nextTickAt, attempts: new Set(attempts).add(name) });
  return true;
}
