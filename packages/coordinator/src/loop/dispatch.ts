/** What the engine asks for -> one job per region on the bus. */
import { sendJob, sendShortJobs, type Bus } from '@trustmonitor/bus';
import {
  RESULT_FORMAT,
  formatTimestamp,
  traceIdOf,
  type Job,
  type ShortJob,
} from '@trustmonitor/protocol';
import type { MonitorState } from '@trustmonitor/quorum';
import type { Logger } from 'pino';
import type { AgentRoster } from '../fleet/agents.ts';
import type { ResultRow } from '../store/results.ts';
import type { About, Ask } from './decide.ts';
import type { Watched } from './watch-list.ts';

const LONGEST_HOLD_MS = 5_000;
/** Monitors with a shorter interval are meant to be fresh, and wait a tenth of it. */
const LONG_INTERVAL_MS = 30_000;

/** On whose behalf jobs are sent. */
export interface Sender {
  readonly network: string;
  /** The coordinator's id: by its clock jobs expire. */
  readonly coordinator: string;
}

export interface DispatchContext extends Sender {
  readonly bus: Bus;
  readonly roster: Pick<AgentRoster, 'recipientOf'>;
  readonly log: Logger;
  /** Whether agents are to ask their canaries again before they report a failure. */
  readonly recheckCanaries?: boolean;
  /** Shards whose results reach the sender. */
  readonly held?: readonly number[];
  /** Whether the region's agents should have the definition; absent where jobs cannot be asked for again. */
  readonly knowsCheck?: (region: string, watched: Watched) => boolean;
  /** Results of this turn; absent for jobs whose failures are not looked into. */
  readonly results?: readonly Pick<ResultRow, 'result'>[];
}

/**
 * Where what a job saw is to be sent. An agent makes one batch for each shard, and each batch is signed, logged
 * and kept. What nobody waits for comes together, in the lowest shard that is held: the one that is handed
 * over last. If it is, the round asks again. So do first rounds, of which an import makes thousands at once,
 * and those after an undecided one, of which an overload does.
 */
export function answerShard(
  { phase }: Pick<Ask, 'phase'>,
  {
    shard,
    state,
  }: { readonly shard: number; readonly state: Pick<MonitorState, 'pastRounds' | 'unknown'> },
  held: readonly number[] = [],
): number {
  const isShared = phase === 'primary' || state.pastRounds.length === 0 || state.unknown !== null;
  return isShared ? Math.min(shard, ...held) : shard;
}

/**
 * How long a steady result may wait in its agent. A batch takes some 500 bytes of disk however few results
 * it has, so fuller ones halve what a round costs. The round still closes long before its deadline and the next tick.
 */
export function holdMs(intervalMs: number, expiresInMs: number): number {
  const longestMs = intervalMs < LONG_INTERVAL_MS ? intervalMs / 10 : LONGEST_HOLD_MS;
  return Math.floor(Math.min(longestMs, expiresInMs / 2));
}

export function jobsOf(
  { watched, effect }: About<Ask>,
  context: Omit<DispatchContext, 'bus' | 'log' | 'roster'>,
): Job[] {
  const { network, coordinator, recheckCanaries = false, held, results } = context;
  const isFirst = results !== undefined && isWell(watched.state);
  const tracePath =
    isFirst && watched.state.round !== null && results.some((row) => isUnreached(row, effect));
  const issuedAt = formatTimestamp(effect.at);
  return effect.regions.map((region) => ({
    v: 1,
    network,
    round: effect.round,
    monitor: watched.definition.id,
    region,
    shard: answerShard(effect, watched, held),
    phase: effect.phase,
    issuedAt,
    coordinator,
    expiresInMs: effect.expiresInMs,
    ...(effect.phase === 'primary'
      ? { holdMs: holdMs(watched.definition.intervalMs, effect.expiresInMs) }
      : {}),
    check: { digest: watched.checkDigest, definition: watched.definition.check },
    secrets: watched.secrets,
    resultFormat: RESULT_FORMAT,
    ...(isFirst ? { investigate: true } : {}),
    ...(tracePath ? { tracePath } : {}),
    ...(recheckCanaries ? { recheckCanaries } : {}),
  }));
}

/** No round has failed yet: the first that does is looked into, and no other. */
function isWell({ standing, streak, incident }: About<Ask>['watched']['state']): boolean {
  return incident === null && streak === null && (standing ?? 'up') === 'up';
}

/** A region that got no connection in this round. */
function isUnreached({ result }: Pick<ResultRow, 'result'>, { round }: Ask): boolean {
  const failure = result.failure?.class;
  return (
    result.round === round && (failure === 'connect_timeout' || failure === 'connect_unreachable')
  );
}

/** Sends the jobs, at most once. One that is lost is an abstention: the engine asks again. */
export function dispatch(asks: readonly About<Ask>[], context: DispatchContext): void {
  const { bus, roster, log, knowsCheck } = context;
  const short = new Map<string, ShortJob[]>();
  for (const ask of asks) {
    for (const job of jobsOf(ask, context)) {
      const { region } = job;
      if (isRoutine(ask) && knowsCheck?.(region, ask.watched) === true) {
        const jobs = short.get(region) ?? [];
        jobs.push({ ...job, check: job.check.digest });
        short.set(region, jobs);
      } else sendWhole(job, roster.recipientOf(job), context);
    }
  }
  for (const [region, jobs] of short) {
    try {
      sendShortJobs(bus, region, jobs);
    } catch (error) {
      log.error({ err: error, region }, 'jobs cannot be sent');
    }
  }
}

/** The opening of a round of a monitor that is up. What confirms a failure never waits for a definition. */
function isRoutine({ watched: { state } }: About<Ask>): boolean {
  return state.round === null && state.verdict === 'up' && isWell(state);
}

/** Sends the whole job to an agent that got a short one, if the open round waits for its region. */
export function dispatchAgain(
  watched: Watched,
  { agent, region }: { readonly agent: string; readonly region: string },
  context: DispatchContext,
): void {
  const { round, config } = watched.state;
  if (round === null || !round.asked.includes(region)) return;
  if (round.votes.some((vote) => vote.region === region)) return;
  const effect: Ask = {
    type: 'ask',
    round: round.id,
    phase: round.phase,
    regions: [region],
    at: Math.max(round.openedAt, round.deadlineAt - config.settleMs - config.jobMs),
    expiresInMs: config.jobMs,
  };
  for (const job of jobsOf({ watched, effect }, context)) sendWhole(job, agent, context);
}

function sendWhole(job: Job, agent: string | null, { bus, log }: DispatchContext): void {
  try {
    sendJob(bus, job, agent);
  } catch (error) {
    // Larger than the broker's limit, for one: the monitor turns unknown, and no other does.
    const { monitor, region, round } = job;
    const names = { monitor, region, round, traceId: traceIdOf(round) };
    log.error({ err: error, ...names }, 'a job cannot be sent');
  }
}
