/** The engine's effects, as the loop hands them to the features that act on them. */
import type { Effect } from '@trustmonitor/quorum';
import type { ScheduledMonitor } from './scheduler.ts';

export type Ask = Extract<Effect, { type: 'ask' }>;
export type HoldEnded = Extract<Effect, { type: 'hold.ended' }>;
export type Borrow = Extract<Effect, { type: 'borrow' }>;
export type ClosedRoundEffect = Extract<Effect, { type: 'round.closed' }>;
export type VoteEffect = Extract<Effect, { type: 'vote.counted' }>;
export type VerdictEffect = Extract<Effect, { type: 'verdict.changed' }>;
export type IncidentEffect = Extract<Effect, { type: 'incident' }>;
export type RegionsEffect = Extract<Effect, { type: 'regions.changed' }>;
export type MonitoringEffect = Extract<
  Effect,
  { type: 'monitoring.unknown' } | { type: 'monitoring.restored' }
>;

/** An effect with a snapshot of its monitor at decision time. */
export interface MonitorEffect<E> {
  readonly scheduled: ScheduledMonitor;
  readonly effect: E;
}
