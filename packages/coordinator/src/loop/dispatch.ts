/** What the engine asks for -> one job per region on the bus. */
import { sendJob, type Bus } from '@trustmonitor/bus';
import { RESULT_FORMAT, formatTimestamp, traceIdOf, type Job } from '@trustmonitor/protocol';
import type { MonitorState } from '@trustmonitor/quorum';
import type { Logger } from 'pino';
import type { AgentRoster } from '../fleet/agents.ts';
import type { ResultRow } from '../store/results.ts';
import type { About, Ask } from './decide.ts';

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
  /** Results of this turn; absent for jobs whose failures are not looked into. */
  readonly results?: readonly Pick<ResultRow, 'result'>[];
}

/**
 * Where what a job saw is to be sent. An agent makes one batch for each shard, and each batch is signed, logged
 * and kept. What nobody waits for comes together, in the lowest shard that is held: the one that is handed
 * over last. If it is, the round asks again. So do first rounds, of which an import makes thousands at once.
 */
export function answerShard(
  { phase }: Pick<Ask, 'phase'>,
  { shard, state }: { readonly shard: number; readonly state: Pick<MonitorState, 'pastRounds'> },
  held: readonly number[] = [],
): number {
  const isShared = phase === 'primary' || state.pastRounds.length === 0;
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
  const tracePath = isFirst && results.some((row) => isUnreached(row, effect));
  return effect.regions.map((region) => ({
    v: 1,
    network,
    round: effect.round,
    monitor: watched.definition.id,
    region,
    shard: answerShard(effect, watched, held),
    phase: effect.phase,
    issuedAt: formatTimestamp(effect.at),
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
  const { bus, roster, log } = context;
  for (const job of asks.flatMap((ask) => jobsOf(ask, context))) {
    try {
      sendJob(bus, job, roster.recipientOf(job));
    } catch (error) {
      // Larger than the broker's limit, for one: the monitor turns unknown, and no other does.
      const { monitor, region, round } = job;
      const names = { monitor, region, round, traceId: traceIdOf(round) };
      log.error({ err: error, ...names }, 'a job cannot be sent');
    }
  }
}
