import Type, { type Static } from 'typebox';
import { Count, Millis, Nullable, Slug, Strict, Timestamp } from '../schema.ts';
import { Timezone } from '../values/time-schemas.ts';

/** The most monitors of a group that one document or link covers. */
export const MAX_GROUP_REPORTS = 200;

const Ppm = Type.Integer({ minimum: 0, maximum: 1_000_000 });

const Facts = Type.Array(Strict({ name: Type.String(), text: Type.String() }));

/** How a report is shown. Neither field is signed. */
export const ReportPresentation = Strict({
  timezone: Type.Optional(
    Type.With(Timezone, {
      description: 'The IANA time zone of the month, its days and its times. UTC by default.',
    }),
  ),
  statusPage: Type.Optional(
    Type.With(Slug, {
      description:
        'The status page whose title says whom the report is for, and whose colour it has. It must show one of the monitors. ' +
        'By default, a public and listed one that does.',
    }),
  ),
});
export type ReportPresentation = Static<typeof ReportPresentation>;

/** A status page that can say whom a report is for. */
export const ReportSender = Strict({
  statusPage: Slug,
  title: Type.String(),
  isDefault: Type.Boolean(),
});
export type ReportSender = Static<typeof ReportSender>;

/** One monitor's report, signed or as it would be signed now. */
export const ReportSummary = Strict({
  monitor: Slug,
  name: Type.String(),
  /** In a group's report, the time that the monitor was in the group. */
  from: Type.Optional(Timestamp),
  to: Type.Optional(Timestamp),
  /** Null for a preview. A signed report never changes. */
  signedAt: Nullable(Timestamp),
  /** Null where nothing was measured. */
  availabilityPpm: Nullable(Ppm),
  /** The share of the period that counts. */
  coveragePpm: Ppm,
  /** The same as a length of time. */
  measuredMs: Millis,
  downMs: Millis,
  incidents: Count,
  /** The signed file holds the evidence of each. */
  incidentIds: Type.Array(Type.String()),
  /** Of all revisions in the period. */
  targets: Type.Array(Type.String()),
  /** Null without an SLA's credits, or without a figure. */
  creditPpm: Nullable(Ppm),
  /** The SLA, how often it was checked, and what changed, in words. */
  facts: Facts,
  /** Outside a group, for a monitor with a `vendor`: what that admitted, and how late. */
  vendor: Type.Optional(Facts),
  /** Revisions, pauses, drains and maintenance, oldest first. */
  history: Type.Array(Strict({ at: Timestamp, text: Type.String() })),
});
export type ReportSummary = Static<typeof ReportSummary>;

export const ReportList = Strict({
  from: Timestamp,
  to: Timestamp,
  data: Type.Array(ReportSummary),
  senders: Type.Array(ReportSender),
});
export type ReportList = Static<typeof ReportList>;

/** Open to anyone who has its `url`. */
export const ReportLinkResource = Strict({
  id: Type.String(),
  url: Type.String(),
  /** Null for the report of one monitor. */
  group: Nullable(Type.String()),
  /** Of a group, those that it had in the period. Otherwise the monitor, then its vendor. */
  monitors: Type.Array(Slug),
  from: Timestamp,
  to: Timestamp,
  ...ReportPresentation.properties,
  by: Type.String(),
  at: Timestamp,
});
export type ReportLinkResource = Static<typeof ReportLinkResource>;
