/** A monitor's single checks, and what a period of them shows. */
import Type, { type Static } from 'typebox';
import { Phases } from '../messages/result.ts';
import { Count, Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { LatencySummary, QuorumHistory } from './history.ts';
import { QUALIFIERS } from './qualifiers.ts';

const Phase = Type.Enum(['resolveUs', 'connectUs', 'tlsUs', 'processingUs', 'transferUs']);
export type Phase = Static<typeof Phase>;

/** What one region saw in one round. */
export const PastCheck = Strict({
  round: Uuid7,
  at: Timestamp,
  region: Slug,
  agent: Slug,
  result: Type.Enum(['up', 'slow', 'failed', 'unknown'], {
    description: '`slow`: above `degradedAfter`, or slower than is usual for its region.',
  }),
  status: Nullable(Type.Integer()),
  address: Nullable(Type.String()),
  /** The longest that the target can have taken. Null if no probe ran. */
  latencyUs: Nullable(Count),
  phases: Nullable(Phases),
  /** Why it failed or has no result. */
  reason: Nullable(Type.String()),
  /** The start of a failed check's body, with `captureBody: excerpt`. */
  bodyExcerpt: Type.Optional(Type.String()),
});
export type PastCheck = Static<typeof PastCheck>;

export const PastCheckFilter = Type.Array(Type.Enum(['failed', 'slow']), {
  maxItems: 2,
  description: 'Only checks with one of these results.',
});

/** How a period differs from the monitor's usual. */
export const PeriodExplanation = Strict({
  standsOut: Type.Boolean(),
  headline: Type.String({ examples: ['6 times slower than usual in all regions.'] }),
  detail: Type.String(),
  /** What the sentence blames for slowness. Empty lists: nothing in particular. */
  phases: Type.Array(Phase),
  regions: Type.Array(Slug),
  addresses: Type.Array(Type.String()),
  /** The first and the last check that stand out. */
  firstAt: Nullable(Timestamp),
  lastAt: Nullable(Timestamp),
});
export type PeriodExplanation = Static<typeof PeriodExplanation>;

export const PeriodEvent = Strict({
  kind: Type.Enum(['deployment', 'maintenance', 'edit']),
  at: Timestamp,
  /** The end of maintenance. */
  until: Nullable(Timestamp),
  summary: Type.String({ examples: ['Deployed v2.14'] }),
});
export type PeriodEvent = Static<typeof PeriodEvent>;

const { timeMs, measuredMs, excludedMs, uptime } = QuorumHistory.properties;
const Availability = Strict({ timeMs, measuredMs, excludedMs, uptime, ...QUALIFIERS });
const Means = Type.Record(Type.String(), Count, { description: 'Mean times in µs, by name.' });

const PeriodBucket = Strict({
  at: Timestamp,
  availability: Availability,
  timeouts: Count,
  meanUs: Nullable(Count),
  /** Without the time that may be the agents' own delay. */
  leastMeanUs: Nullable(Count),
  regions: Means,
  phases: Means,
  addresses: Means,
});
export type PeriodBucket = Static<typeof PeriodBucket>;

export const MonitorPeriod = Strict({
  monitor: Slug,
  /** The part of the requested period that is past, and in which the monitor existed. */
  from: Timestamp,
  to: Timestamp,
  /** Older checks are only in the rollups, which have no phases or addresses. */
  checksKeptFrom: Timestamp,
  /** Says what the figures rest on, unless that is every single check. */
  basis: Nullable(Type.String()),
  availability: Availability,
  latency: Nullable(LatencySummary),
  /** The answers of which much time may be the agent's own. */
  busyChecks: Count,
  regions: Type.Array(
    Strict({
      region: Slug,
      uptime,
      downMs: Count,
      ...QUALIFIERS,
      latency: Nullable(LatencySummary),
      timeouts: Count,
    }),
  ),
  explanation: PeriodExplanation,
  /** Oldest first. */
  events: Type.Array(PeriodEvent),
  stepMs: Count,
  /** Aligned to the step. */
  buckets: Type.Array(PeriodBucket),
});
export type MonitorPeriod = Static<typeof MonitorPeriod>;
