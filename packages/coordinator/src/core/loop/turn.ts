/**
 * One turn of the decision loop. Start reading here.
 *
 * A round takes at least two turns. In the first, its monitor is due or about to be, and its jobs are sent. Agents probe, sign what
 * they saw, and send it in batches. In a later turn, their votes close the round. If that confirms an outage or a
 * recovery, the same commit stores the incident, signs its record, logs it and queues its alert: see
 * `commit.ts`, and from there `signing/record-incident.ts`.
 *
 * Only jobs leave the process before the commit: their deadlines are running, and a needless one costs just a probe.
 * A turn that only opens rounds writes nothing, so a crash loses no more than open rounds.
 */
import { isProbed, type OverdueProbe } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { JobSender } from '../jobs/job-sender.ts';
import type { KeyRingSnapshot } from '../keys/keyrings.ts';
import { Decisions, type RecoveryHolds } from '../rounds/decisions.ts';
import type { MonitorEffect, Ask } from '../rounds/effects.ts';
import { advanceMonitor, noteOverdue, openUpcoming } from '../rounds/advance-monitor.ts';
import { newRoundId } from '../rounds/round-id.ts';
import type { Exclusions, SecondOpinionSource } from '../rounds/round-members.ts';
import type { Scheduler } from '../rounds/scheduler.ts';
import type { UndecidedThrottle } from '../rounds/undecided-throttle.ts';
import { countUnsigned, countVotes, type BatchPart } from '../votes/count-votes.ts';
import type { UnsignedResult } from '../votes/unsigned.ts';
import type { ReceiptSender } from '../votes/receipt-sender.ts';
import {
  verifyBatch,
  type CheckedBatch,
  type ReceivedBatch,
  type VerifiedBatch,
} from '../votes/verify-batch.ts';
import { countTurn, type LoopStats } from './loop-stats.ts';
import type { Brake, HeartbeatVoter } from './plug-ins.ts';
import type { Refusals } from './refusals.ts';
import type { ShardOwnership } from './shard-ownership.ts';
import type { TurnWriter } from './turn-writer.ts';

export interface Turn {
  /** Which keys may vote. A newer key ring applies from the next turn. */
  readonly keys: KeyRingSnapshot;
  readonly received: readonly ReceivedBatch[];
  /** What agents send instead of batches while the store is memory: see `memory-loop.ts`. */
  readonly unsigned?: readonly UnsignedResult[];
  /** Probes that their agents have reported as overdue. */
  readonly overdue?: readonly OverdueProbe[];
  /** Monitors whose next round or deadline has come. */
  readonly due: readonly string[];
  /** Monitors that will be due within a second. */
  readonly upcoming?: readonly string[];
  readonly atMs: number;
  /** Set where a batch could not be stored whole: see `failed-commit.ts`. */
  readonly part?: BatchPart;
}

export interface TurnDeps {
  readonly scheduler: Scheduler;
  readonly throttle: UndecidedThrottle;
  readonly ownership: Pick<ShardOwnership, 'owns'>;
  readonly writer: Pick<TurnWriter, 'decideAndCommit' | 'isUnavailable' | 'stop'>;
  readonly jobs: Pick<JobSender, 'send'>;
  readonly receipts: Pick<ReceiptSender, 'answer' | 'answerParts'>;
  /** Null if the network has no key for heartbeats. */
  readonly heartbeats: HeartbeatVoter | null;
  readonly exclusions: Exclusions;
  /** The regions whose agents say when a probe is overdue. Without it, no `up` waits for more than a second. */
  readonly listReporting?: () => readonly string[];
  readonly brake: Brake;
  readonly recoveries?: RecoveryHolds;
  readonly secondOpinions: SecondOpinionSource;
  /** Shows a turn's decisions to the features that follow them, once they are in force. */
  readonly onDecided: (decisions: Decisions) => void;
  readonly refusals?: Pick<Refusals, 'noteAsked'>;
  readonly stats: LoopStats;
  readonly clock: Clock;
  readonly log: Logger;
}

export async function runTurn(turn: Turn, deps: TurnDeps): Promise<void> {
  const batches = turn.received.map((batch) => verifyBatch(batch, turn.keys.ring));
  await decideAndAct(turn, batches, deps);
  deps.receipts.answer(batches.filter((batch) => deps.ownership.owns(batch)));
}

export async function decideAndAct(
  turn: Turn,
  batches: readonly CheckedBatch[],
  deps: TurnDeps,
): Promise<void> {
  const decisions = await deps.writer.decideAndCommit(() => {
    const decided = decide(turn, batches, deps);
    deps.jobs.send(decided.asks.filter(isForAgents), decided);
    deps.refusals?.noteAsked(decided.asks);
    return decided;
  }, turn.keys.ring);
  adoptStates(decisions, turn, deps);
  deps.heartbeats?.ask(decisions.asks.filter((ask) => !isForAgents(ask)));
  countTurn(deps.stats, decisions, deps.clock());
  deps.onDecided(decisions);
}

/** Votes go first: one that arrived before its deadline counts even if the turn runs later. */
function decide(turn: Turn, batches: readonly CheckedBatch[], deps: TurnDeps): Decisions {
  const { scheduler, ownership, brake, exclusions, secondOpinions } = deps;
  const [enrolled, reporting] = [turn.keys.members, deps.listReporting?.()];
  const rules = { scheduler, exclusions, secondOpinions, enrolled, reporting, newRoundId };
  const isOurs = (batch: CheckedBatch): batch is VerifiedBatch =>
    batch.accepted && ownership.owns(batch);

  const decisions = new Decisions(brake.sinceMs, deps.recoveries);
  for (const batch of batches.filter(isOurs)) countVotes(decisions, batch, rules, turn.part);
  for (const result of turn.unsigned ?? []) countUnsigned(decisions, result, rules);
  for (const probe of turn.overdue ?? []) noteOverdue(decisions, probe, turn.atMs, rules);
  for (const monitor of turn.due) advanceMonitor(decisions, monitor, turn.atMs, rules);
  for (const monitor of turn.upcoming ?? []) openUpcoming(decisions, monitor, turn.atMs, rules);
  return decisions;
}

function adoptStates(decisions: Decisions, { due, atMs }: Turn, deps: TurnDeps): void {
  for (const [id, progress] of decisions.states) deps.scheduler.adopt(id, progress);
  deps.scheduler.reschedule(due.filter((id) => !decisions.states.has(id)));
  deps.scheduler.pacer.observe(decisions, atMs);
  deps.throttle.note(decisions);
}

/** A heartbeat cannot be probed, so the coordinator votes on it. */
const isForAgents = ({ scheduled }: MonitorEffect<Ask>): boolean =>
  isProbed(scheduled.definition.check);
