/** Turns the engine's requests into one job per region on the bus. */
import { offerJob, sendJob, sendShortJobs, type Bus } from '@trustmonitor/bus';
import {
  formatTimestamp,
  HOLD_STEP_MS,
  LONGEST_LEAD_MS,
  pickForAgents,
  RESULT_FORMAT,
  traceIdOf,
  writeJobValues,
  type Job,
  type ShortJob,
} from '@trustmonitor/protocol';
import {
  confirmedStateOf,
  describeCrowding,
  LONGEST_HOLD_MS,
  type MonitorState,
} from '@trustmonitor/quorum';
import type { Logger } from 'pino';
import type { AgentRoster } from '../agents/roster.ts';
import type { ResultRow } from '../../platform/store/rounds/index.ts';
import type { MonitorEffect, Ask, HoldEnded } from '../rounds/effects.ts';
import type { ScheduledMonitor } from '../rounds/scheduler.ts';

/** On whose behalf jobs are sent. */
export interface Sender {
  readonly network: string;
  /** Id of the coordinator whose clock determines job expiry. */
  readonly coordinator: string;
}

export interface DispatchContext extends Sender {
  readonly bus: Bus;
  readonly roster: Pick<AgentRoster, 'chooseAgent'>;
  readonly log: Logger;
  /** Whether agents must test their own connection (their canaries) again before reporting a failure. */
  readonly recheckCanaries?: boolean;
  /** The same for one monitor. The fleet brake counts failures, and pacing delays those of a server's other monitors. */
  readonly mayFailWidely?: (monitor: string) => boolean;
  /** Whether agents are to vote in a keepalive, and keep nothing. */
  readonly isUnrecorded?: boolean;
  /** Absent if no round opens before its time. */
  readonly nowMs?: number;
  /** Shards whose results reach the sender. */
  readonly owned?: readonly number[];
  /** Whether the region's agents should have the definition. Absent if jobs cannot be resent. */
  readonly knowsCheck?: (region: string, scheduled: ScheduledMonitor) => boolean;
  /** The region's agent for this turn's jobs whose results may wait (`preferred-agent.ts`). */
  readonly preferAgent?: (job: Pick<Job, 'region' | 'leadMs'>) => string | null;
  /** The monitors' states after this turn. Absent for jobs that never become evidence. */
  readonly states?: ReadonlyMap<string, { readonly state: MonitorState }>;
  /** This turn's results. Absent for jobs whose failures are not investigated. */
  readonly results?: readonly Pick<ResultRow, 'result'>[];
}

/**
 * The shard that a job's result is sent to. An agent builds one batch per shard, and each batch is
 * signed, logged and stored, so non-urgent results share the lowest owned shard. That shard is
 * handed over last. If it does move, the result is lost and the round asks again. First rounds and rounds after
 * an undecided one also share it, because imports and overloads produce thousands of them at once.
 */
export function chooseResultShard(
  { phase, hold }: Pick<Ask, 'phase' | 'hold'>,
  {
    shard,
    state,
  }: { readonly shard: number; readonly state: Pick<MonitorState, 'pastRounds' | 'unknown'> },
  owned: readonly number[] = [],
): number {
  const isShared =
    phase === 'primary' ||
    hold !== undefined ||
    state.pastRounds.length === 0 ||
    state.unknown !== null;
  return isShared ? Math.min(shard, ...owned) : shard;
}

/**
 * How long a steady result may wait in an agent that does not say when a probe is overdue, or at a short interval. The
 * round still closes before it looks late. The longest waits end on half seconds, so that regions can share a commit.
 */
export function holdMs(intervalMs: number, expiresInMs: number, atMs = 0): number {
  const longestMs = LONGEST_HOLD_MS - (atMs % HOLD_STEP_MS);
  return Math.floor(Math.min(longestMs, intervalMs / 10, expiresInMs / 2));
}

export function buildJobs(
  { scheduled, effect }: MonitorEffect<Ask>,
  context: Omit<DispatchContext, 'bus' | 'log' | 'roster'>,
): Job[] {
  const { network, coordinator, owned, results } = context;
  const recheckCanaries =
    context.recheckCanaries === true || context.mayFailWidely?.(scheduled.definition.id) === true;
  const isInvestigated = results !== undefined && context.isUnrecorded !== true;
  const isFirst = isInvestigated && isHealthy(scheduled.state) && effect.early !== 'ahead';
  // A late primary may be unable to connect, and says so only after the others have answered.
  const tracePath =
    isFirst &&
    scheduled.state.round !== null &&
    (effect.early === 'hedge' || results.some((row) => isUnreached(row, effect)));
  const issuedAt = formatTimestamp(effect.at);
  const leadMs = Math.floor(effect.at - (context.nowMs ?? Infinity));
  const { warn } = scheduled.definition;
  return effect.regions.map((region) => ({
    v: 1,
    network,
    round: effect.round,
    monitor: scheduled.definition.id,
    region,
    shard: chooseResultShard(effect, scheduled, owned),
    phase: effect.phase,
    issuedAt,
    // A longer lead comes from a clock that was set back.
    ...(leadMs > 0 && leadMs <= LONGEST_LEAD_MS && { leadMs }),
    coordinator,
    expiresInMs: effect.expiresInMs,
    ...(confirmsNothing(scheduled.state) && { routine: true }),
    ...describeHold(effect, scheduled.definition.intervalMs),
    check: { digest: scheduled.checkDigest, definition: scheduled.definition.check },
    secrets: scheduled.secrets,
    ...(warn !== undefined ? { warn } : {}),
    ...(context.isUnrecorded !== true && writeJobValues(scheduled.definition)),
    ...pickForAgents(scheduled.definition),
    resultFormat: RESULT_FORMAT,
    ...(isFirst ? { investigate: true } : {}),
    ...(context.isUnrecorded === true ? { unrecorded: true } : {}),
    ...(effect.isCrowded === true ? { crowded: true } : {}),
    ...(tracePath ? { tracePath } : {}),
    ...(recheckCanaries ? { recheckCanaries } : {}),
  }));
}

/** Which result may wait in the agent, and for how long. */
function describeHold(
  { phase, hold, expiresInMs, at }: Ask,
  intervalMs: number,
): Pick<Job, 'holdMs' | 'holdUnchanged' | 'overdueAfterMs'> {
  if (hold === undefined)
    return phase === 'primary' ? { holdMs: holdMs(intervalMs, expiresInMs, at) } : {};
  const { failure, forMs, ...report } = hold;
  return {
    ...report,
    ...(failure === undefined ? { holdMs: forMs } : { holdUnchanged: { failure, forMs } }),
  };
}

/** One for each region. They have expired, so that no agent probes for them. */
export function buildHoldEnds(
  { scheduled, effect }: MonitorEffect<HoldEnded>,
  sender: Sender,
): Job[] {
  const ask: Ask = { ...effect, type: 'ask', phase: 'verify', expiresInMs: 0 };
  const jobs = buildJobs({ scheduled, effect: ask }, sender);
  return jobs.map((job) => ({ ...job, secrets: {}, endsHold: true }));
}

/** Whether jobs open a round that neither confirms a change nor repeats an undecided one. */
const confirmsNothing = ({ round, streak, unknown }: MonitorState): boolean =>
  (round ?? streak ?? unknown) === null;

/** True until a round fails. Only the first failing round is investigated. */
function isHealthy(state: MonitorState): boolean {
  return state.incident === null && state.streak === null && confirmedStateOf(state) === 'up';
}

/** Whether the result is a failure to connect in this round. */
function isUnreached({ result }: Pick<ResultRow, 'result'>, { round }: Ask): boolean {
  const failure = result.failure?.class;
  return (
    result.round === round && (failure === 'connect_timeout' || failure === 'connect_unreachable')
  );
}

/** Sends jobs at most once. A lost job is an abstention, and the engine asks again. */
export function dispatch(asks: readonly MonitorEffect<Ask>[], context: DispatchContext): void {
  const { bus, roster, log, knowsCheck, preferAgent } = context;
  /** By region, and then by preferred agent. */
  const short = new Map<string, Map<string | null, ShortJob[]>>();
  for (const ask of asks) {
    for (const job of buildJobs(ask, context)) {
      const { region } = job;
      const agent = roster.chooseAgent(job, context.states?.get(job.monitor)?.state);
      if (agent === null && mayBeShort(ask) && knowsCheck?.(region, ask.scheduled) === true) {
        short
          .getOrInsertComputed(region, () => new Map())
          .getOrInsertComputed(preferAgent?.(job) ?? null, () => [])
          .push({ ...job, check: job.check.digest });
      } else {
        const mayWait = agent === null && (ask.effect.hold !== undefined || mayBeShort(ask));
        sendFull(job, agent, context, mayWait ? preferAgent?.(job) : null);
      }
    }
  }
  for (const [region, byAgent] of short) {
    try {
      for (const [agent, jobs] of byAgent) sendShortJobs(bus, region, jobs, agent);
    } catch (error) {
      log.error({ err: error, region }, 'cannot send jobs');
    }
  }
}

/** The first job of a healthy monitor's round. Confirmation never waits for a definition. */
function mayBeShort({ scheduled: { state } }: MonitorEffect<Ask>): boolean {
  return state.round === null && state.verdict === 'up' && isHealthy(state);
}

/** Sends the full job to an agent that got a short one, if the round still awaits its region. */
export function dispatchAgain(
  scheduled: ScheduledMonitor,
  { agent, region }: { readonly agent: string; readonly region: string },
  context: DispatchContext,
): void {
  const { round, config } = scheduled.state;
  if (round === null || !round.asked.includes(region)) return;
  if (round.votes.some((vote) => vote.region === region)) return;
  const effect: Ask = {
    type: 'ask',
    round: round.id,
    phase: round.phase,
    regions: [region],
    at: round.askedAt,
    expiresInMs: config.jobMs,
    ...describeCrowding(round),
  };
  for (const job of buildJobs({ scheduled, effect }, context))
    sendFull({ ...job, routine: true }, agent, context);
}

export function sendFull(
  job: Job,
  agent: string | null,
  { bus, log }: DispatchContext,
  preferred: string | null = null,
): void {
  try {
    if (preferred === null) sendJob(bus, job, agent);
    else offerJob(bus, job, preferred);
  } catch (error) {
    // For example, over the broker's size limit. Only this monitor becomes unknown.
    const { monitor, region, round } = job;
    const names = { monitor, region, round, traceId: traceIdOf(round) };
    log.error({ err: error, ...names }, 'cannot send a job');
  }
}
