import Type, { type Static } from 'typebox';
import { MaintenanceEffect } from '../resources/maintenance.ts';
import { Count, Millis, Nullable, Sha256Hex, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { Since5 } from '../evidence-formats.ts';
import { RulePredicate } from './rule.ts';
import { StatementOf, KeyRingRef, TargetName } from './statement.ts';

export const UPTIME_PREDICATE_TYPE = 'https://trustmonitor.dev/predicates/uptime/v1';

/** Parts per million in a whole. */
export const PPM = 1_000_000;

/** Parts per million as per cent, exactly: `99.9950 %`. */
export function formatPercent(ppm: number | null): string {
  if (ppm === null) return 'no figure (nothing counts)';
  const perCent = PPM / 100;
  const fraction = String(ppm % perCent).padStart(4, '0');
  return `${Math.floor(ppm / perCent)}.${fraction} %`;
}

/**
 * Milliseconds per category, adding up to the period. A round's verdict applies for at most `policy.holdIntervals`
 * intervals, and never after a pause. With `incident-down`, incidents take precedence.
 */
export const UptimeTime = Strict({
  upMs: Millis,
  degradedMs: Millis,
  /** Some regions saw a failure, and no quorum did: with or without an incident. */
  partialMs: Millis,
  /** In incidents only. */
  downMs: Millis,
  /** Down rounds outside any incident. */
  unconfirmedDownMs: Millis,
  /** Rounds could not decide. */
  unknownMs: Millis,
  /** Not covered by any round. */
  unmeasuredMs: Millis,
  /** Excluded maintenance, regardless of verdict. Absent from older reports. */
  maintenanceMs: Type.Optional(Millis),
});
export type UptimeTime = Static<typeof UptimeTime>;

/** An incident of the period, by the records that it had when the report was signed. */
export const UptimeIncident = Strict({
  incident: Uuid7,
  openedAt: Timestamp,
  /** Null while it was open. */
  resolvedAt: Nullable(Timestamp),
  /** Measured by rounds (by records with `incident-down`), within the period and outside excluded maintenance. */
  downMs: Millis,
  partialMs: Millis,
  /** SHA-256 of the payload of each record, oldest first. */
  records: Type.Array(Sha256Hex, { minItems: 1, maxItems: 257 }),
});
export type UptimeIncident = Static<typeof UptimeIncident>;

/** One occurrence of a maintenance window. No time is excluded before its start or its announcement. */
export const UptimeMaintenance = Strict({
  window: Slug,
  occurrence: Uuid7,
  startsAt: Timestamp,
  endsAt: Timestamp,
  uptime: MaintenanceEffect,
  /** Null where its time counts, or nothing is left of it. */
  excludedFrom: Nullable(Timestamp),
  /** SHA-256 of the payload of its plan and, where it was ended early, of its end. */
  statements: Type.Array(Sha256Hex, { minItems: 1, maxItems: 2 }),
});
export type UptimeMaintenance = Static<typeof UptimeMaintenance>;

/** The limit on occurrences per report: one every hour for six weeks. */
export const MAX_MAINTENANCE = 1_024;

/** The rules behind the figure. A changed rule always gets a new value. */
export const UptimePolicy = Strict({
  /**
   * `proven-down` (format 5): time covered by down rounds, and all that the incidents' records prove, except `unobserved`.
   * `measured-down`: the rounds alone. `incident-down`: time in down incidents, even if unmeasured.
   */
  downtime: Type.Enum(['proven-down', 'measured-down', 'incident-down']),
  /** The time that does not count. Older reports do not exclude maintenance. */
  excluded: Type.Enum(['maintenance-unknown-and-unmeasured', 'unknown-and-unmeasured']),
  /** How many intervals a verdict lasts when no round follows. */
  holdIntervals: Type.Integer({ minimum: 1, maximum: 10 }),
  /** To whole parts per million. */
  rounding: Type.Literal('down'),
});
export type UptimePolicy = Static<typeof UptimePolicy>;

export const UptimeFigure = Strict({
  /** The period without `maintenanceMs`, `unknownMs` and `unmeasuredMs`. */
  countedMs: Millis,
  /** Includes `unconfirmedDownMs`, except with `incident-down`. */
  downMs: Millis,
  /** floor((countedMs - downMs) * 1,000,000 / countedMs); null when nothing counts. */
  availabilityPpm: Nullable(Type.Integer({ minimum: 0, maximum: PPM })),
});
export type UptimeFigure = Static<typeof UptimeFigure>;

const Ppm = Type.Integer({ minimum: 0, maximum: PPM });

/** The limit on incidents, on revisions and on drains per report. */
export const MAX_REPORTED = 2_048;

const { revision, enabled, intervalMs, regions, policy } = RulePredicate.properties;

/** The limit on unobserved spans per report. */
export const MAX_UNOBSERVED = 4_096;

/** How one revision of a monitor checks. `check` is the digest of its check definition. */
export const UptimeRule = Strict({ revision, check: Sha256Hex, intervalMs, regions, policy });
export type UptimeRule = Static<typeof UptimeRule>;

export const UptimeRevision = Strict({
  ...UptimeRule.properties,
  /** False for a pause. */
  enabled,
  since: Timestamp,
  /** When the monitor was deleted under this revision, if it was. */
  deletedAt: Nullable(Timestamp),
  /** How its check differs from that of the revision before, in the coordinator's words. */
  changes: Type.Array(Type.String({ minLength: 1, maxLength: 500 }), { maxItems: 16 }),
  /** SHA-256 of the payload of its logged rule; null if none was logged in time. */
  rule: Nullable(Sha256Hex),
});
export type UptimeRevision = Static<typeof UptimeRevision>;

export const UptimeDrain = Strict({
  kind: Type.Enum(['region', 'agent']),
  name: Slug,
  from: Timestamp,
  /** Null if it outlasted the period. */
  to: Nullable(Timestamp),
});
export type UptimeDrain = Static<typeof UptimeDrain>;

export const UptimeHistory = Strict({
  /** From the one in force at the start of the period to the one in force at its end. */
  revisions: Type.Array(UptimeRevision, { minItems: 1, maxItems: MAX_REPORTED }),
  /** Of the monitor's regions and their agents, in order of time. */
  drains: Type.Array(UptimeDrain, { maxItems: MAX_REPORTED }),
});
export type UptimeHistory = Static<typeof UptimeHistory>;

/** The operator's table of service credits, and the credit due. */
export const UptimeSla = Strict({
  credits: Type.Array(Strict({ belowPpm: Ppm, creditPpm: Ppm }), { minItems: 1, maxItems: 16 }),
  /** The share of the period that must be covered. What is missing counts as down. */
  minCoveragePpm: Since5(Ppm),
  /** Time under another rule is not covered. */
  agreed: Since5(Type.Array(UptimeRule, { minItems: 1, maxItems: 16 })),
  /** The largest credit whose `belowPpm` is above the uptime, else 0; null without a figure. */
  creditPpm: Nullable(Ppm),
});
export type UptimeSla = Static<typeof UptimeSla>;

/** Uptime of one monitor from `from` up to, not including, `to`. */
export const UptimePredicate = Strict({
  network: Slug,
  monitor: Slug,
  from: Timestamp,
  to: Timestamp,
  recordedAt: Timestamp,
  keyring: KeyRingRef,
  policy: UptimePolicy,
  /** Rounds that the time outside of incidents comes from. */
  rounds: Count,
  time: UptimeTime,
  figure: UptimeFigure,
  /** In order of time. */
  incidents: Type.Array(UptimeIncident, { maxItems: MAX_REPORTED }),
  /** In order of time. */
  maintenance: Type.Array(UptimeMaintenance, { maxItems: MAX_MAINTENANCE }),
  /** Format 4: in monthly reports of a monitor with a table of credits. */
  sla: Type.Optional(UptimeSla),
  /** Exactly with `proven-down`. */
  history: Since5(UptimeHistory),
  /** Format 7: the times within its incidents that no check saw, in order. They are not measured. */
  unobserved: Type.Optional(
    Type.Array(Strict({ from: Timestamp, to: Timestamp }), {
      minItems: 1,
      maxItems: MAX_UNOBSERVED,
    }),
  ),
});
export type UptimePredicate = Static<typeof UptimePredicate>;

/** in-toto Statement v1 about uptime. The subjects are the checks that were run in the period. */
export const UptimeStatement = StatementOf(UPTIME_PREDICATE_TYPE, UptimePredicate, TargetName, 256);
export type UptimeStatement = Static<typeof UptimeStatement>;
