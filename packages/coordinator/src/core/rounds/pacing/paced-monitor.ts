/** What the pacer knows of one monitor, and the place of its round in a queue. */
import { decodeType, MINUTE_MS, type Member, type Monitor } from '@trustmonitor/protocol';
import { confirmsChange, type MonitorState } from '@trustmonitor/quorum';
import { isTick, nextTick } from '../schedule.ts';
import { nameEndpoint, type Endpoint } from './endpoint.ts';
import type { Capacity } from './capacity.ts';
import type { Demand, Gate } from './gate.ts';
import type { Server } from './server.ts';

/** A round that opens later has had to wait. A tick that is older was missed, as during a restart. */
export const ON_TIME_MS = 1_000;
/** A place in a queue is a rank and then a time, which is less than this. */
const RANK_SPAN = 1e13;
export const RANKS = { paging: 0, urgent: 1, scheduled: 2, extra: 3 } as const;

export interface DueRound {
  readonly definition: Monitor;
  readonly state: MonitorState;
  readonly nextTickAt: number;
  readonly members: readonly Member[];
  /** How many of them it asks first. */
  readonly countAsked: (restraint: Restraint) => number;
}

/** Why a round should ask few regions: see the engine's `round.due`. */
export interface Restraint {
  readonly isSparing: boolean;
  readonly isAlone: boolean;
}

export interface Admission extends Restraint {
  readonly waitedMs: number;
  /** Its agents are overloaded, so that wait has made it late. */
  readonly isLate?: boolean;
  /** A refusal of the round may be our own doing. */
  readonly isCrowded: boolean;
  /** Its votes should not wait in their agents. */
  readonly isAwaited: boolean;
  /** Between its regions, if their server has a limit. */
  readonly apartMs?: number | undefined;
}

export const UNPACED: Admission = {
  waitedMs: 0,
  isSparing: false,
  isAlone: false,
  isCrowded: false,
  isAwaited: false,
};

export interface Wait {
  readonly sinceMs: number;
  /** The monitor's first tick after `sinceMs`. */
  readonly tickAt: number;
  /** See `Demand`. */
  dueAtMs: number;
  hasPassedAgents: boolean;
  /** Null from when it is called until it is admitted or queued again. */
  gate: Gate | null;
}

export interface PacedMonitor {
  readonly id: string;
  readonly endpoint: Endpoint;
  readonly name: string;
  /** Only HTTP has answers that may be refusals. */
  readonly isHttp: boolean;
  /** Null until its name is resolved. */
  server: Server | null;
  /** Of its latest round's regions. */
  capacity: Capacity | null;
  /** Checks a second while it is up, and the requests that its server's need has for them. */
  checksPerSecond: number;
  need: number;
  regions: number;
  /** Of the last check that passed. */
  requests: number | null;
  /** Checks that were counted when its round was admitted. */
  admitted: number;
  admittedAtMs: number;
  /** Of its latest round. */
  round: 'crowded' | 'alone' | 'plain';
  /** Its latest round had the server to itself, so no limit explains its first failure. */
  followedSilence: boolean;
  /** Such a 503, until that region passes or an incident opens. */
  blip: { readonly region: string; readonly atMs: number } | null;
  hasIncident: boolean;
  /** Since when each of its votes has been `down`, so that a refusal is no news. */
  failingSinceMs: number | null;
  /** It has failed alone without an incident, and the engine has not yet forgotten that. */
  failsAlone: boolean;
  /** Its last refusal in a crowded round, until a vote settles it. */
  refusal: {
    readonly openedAtMs: number;
    readonly wasAtRate: boolean;
    readonly address?: string | null | undefined;
  } | null;
  isRequested: boolean;
  wait: Wait | null;
}

export function createPaced(
  { id, check, intervalMs }: Monitor,
  state: MonitorState,
  { endpoint, requests, regions }: Pick<PacedMonitor, 'endpoint' | 'requests' | 'regions'>,
): PacedMonitor {
  return {
    id,
    endpoint,
    name: nameEndpoint(endpoint),
    isHttp: ['http', 'journey'].includes(decodeType(check)),
    server: null,
    capacity: null,
    checksPerSecond: 1_000 / intervalMs,
    need: 0,
    regions,
    requests,
    admitted: 0,
    admittedAtMs: 0,
    round: 'plain',
    followedSilence: false,
    blip: null,
    hasIncident: state.incident !== null,
    failingSinceMs: state.streak === null ? (state.incident?.openedAt ?? null) : null,
    failsAlone: false,
    refusal: null,
    isRequested: false,
    wait: null,
  };
}

export const estimateRequests = ({ requests, server }: PacedMonitor): number =>
  requests ?? server?.mostRequests ?? 1;

export const hasOpenRefusal = ({ refusal, server }: PacedMonitor): boolean =>
  refusal !== null && server !== null && refusal.openedAtMs >= server.explainedAtMs;

/** Whether a refusal counts as it comes. A site that fails now and then would otherwise pass for a limit. */
export function isBelievedToFail(monitor: PacedMonitor, nowMs: number): boolean {
  const { id, server, hasIncident, failingSinceMs, failsAlone } = monitor;
  if (server?.failures.hasJustErred(nowMs) === true) return true;
  if (hasIncident && server?.isInDoubt(nowMs) === true) return false;
  return failingSinceMs !== null || (failsAlone && server?.hasRefusedOther(id) === false);
}

export function noteState(
  monitor: PacedMonitor,
  { intervalMs, mode }: Monitor,
  { verdict, incident, streak, unknown, intermittent, grey }: MonitorState,
  regions: number,
): void {
  const asked = mode === 'all' || verdict === 'degraded' ? regions : 1;
  monitor.checksPerSecond = (asked * 1_000) / intervalMs;
  monitor.regions = regions;
  monitor.hasIncident = incident !== null;
  const isCalm = grey.score === 0 && (streak ?? unknown ?? intermittent) === undefined;
  if (isCalm || incident !== null) monitor.failsAlone = false;
  if (incident !== null) monitor.blip = null;
}

export function beginWait({ id, intervalMs }: Monitor, nowMs: number): Wait {
  const tickAt = nextTick(id, intervalMs, nowMs);
  return { sinceMs: nowMs, tickAt, dueAtMs: Infinity, hasPassedAgents: false, gate: null };
}

export function rankRound(
  { definition, state, nextTickAt }: DueRound,
  { isRequested, failingSinceMs, refusal }: PacedMonitor,
  { tickAt, dueAtMs }: Wait,
  nowMs: number,
): number {
  const mayPage = failingSinceMs !== null && state.incident === null;
  if (confirmsChange(state)) return mayPage ? RANKS.paging : RANKS.urgent;
  if (isRequested) return RANKS.urgent;
  const isOnTime = nextTickAt <= nowMs && nowMs - nextTickAt < ON_TIME_MS;
  const isScheduled = tickAt <= nowMs || (isOnTime && isTick(definition, nextTickAt));
  return isScheduled || dueAtMs < Infinity || refusal !== null ? RANKS.scheduled : RANKS.extra;
}

/**
 * Of the extra rounds, those of open incidents go first, and then those whose ticks are furthest away. That also mixes the
 * names of an import, which often lists one server after another.
 */
export function placeOf(
  rank: number,
  { sinceMs, tickAt }: Wait,
  { incident }: MonitorState,
): number {
  if (rank !== RANKS.extra) return rank * RANK_SPAN + sinceMs;
  return rank * RANK_SPAN + (incident === null ? RANK_SPAN - tickAt : 0);
}

/** While agents are overloaded, rounds take turns. A shorter interval goes first, but cannot keep a long one waiting. */
export const queueInOverload = (
  { sinceMs }: Wait,
  { intervalMs }: Monitor,
): Pick<Demand, 'place' | 'dueAtMs'> => ({
  place: sinceMs + Math.min(intervalMs, MINUTE_MS),
  dueAtMs: sinceMs,
});

/** Whether neither the monitor nor its server would make a scheduled round wait at that time. */
export function isBookable(monitor: PacedMonitor, atMs: number): boolean {
  const { server, wait, refusal, isRequested } = monitor;
  if (server === null || wait !== null || refusal !== null || isRequested) return false;
  return server.mayBook(estimateRequests(monitor), atMs);
}

/** Whether the round at this place of a queue confirms a change, or was asked for. */
export const isUrgentPlace = (place: number): boolean => place < RANKS.scheduled * RANK_SPAN;
