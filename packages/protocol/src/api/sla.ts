import Type, { type Static } from 'typebox';
import { Count, Nullable, Slug, Strict, Timestamp } from '../schema.ts';
import { writtenText } from '../parsing/text.ts';
import { OwningClient, OwningTeams, Selector } from '../selectors/selector.ts';
import { OwnerName } from './owner.ts';
import { ReportPresentation } from './report.ts';

const Percent = (description: string, example: number) =>
  Type.Number({ minimum: 0.0001, maximum: 100, description, examples: [example] });

const Recipient = Type.String({
  maxLength: 254,
  pattern: "^[A-Za-z0-9.!#$%&'*+/=?^_`{|}~-]+@[A-Za-z0-9.-]+$",
  patternErrorMessage: 'must be an email address, such as billing@example.com',
  examples: ['billing@example.com'],
});

export const ReportEmail = Strict({
  /** An email channel: its server and sender are used. */
  channel: Slug,
  to: Type.Array(Recipient, { minItems: 1, maxItems: 32, uniqueItems: true }),
});
export type ReportEmail = Static<typeof ReportEmail>;

export const ReportEmailOutcome = Strict({
  recipient: Type.String(),
  error: Nullable(Type.String({ description: 'Null if the mail server accepted the email.' })),
});
export type ReportEmailOutcome = Static<typeof ReportEmailOutcome>;

/** A month, the day before it, and two weeks in which to audit its report. */
export const SLA_RESULT_DAYS = 46;

/** A monitor with an SLA gets a signed report for each calendar month of its time zone. */
export const Sla = Strict({
  credits: Type.Array(
    Strict({
      below: Percent('Applies to an uptime below this percentage.', 99.9),
      credit: Percent('Percentage of the monthly fee. The largest that applies is due.', 10),
    }),
    { maxItems: 16 },
  ),
  minCoverage: Type.Optional(
    Percent('The share of the month that must be measured. What is missing counts as down.', 99),
  ),
  agreedRevisions: Type.Optional(
    Type.Array(Type.Integer({ minimum: 1, maximum: 2_147_483_647 }), {
      minItems: 1,
      maxItems: 16,
      uniqueItems: true,
      description:
        'The revisions of the monitor whose check, interval, regions and quorum were agreed. ' +
        'Time under another rule is not covered.',
      examples: [[1]],
    }),
  ),
  keepResults: Type.Optional(
    Type.Boolean({
      description: `Keeps the results of all monitors for at least ${SLA_RESULT_DAYS} days, so that a whole month can be audited.`,
    }),
  ),
  /** Absent: reports are signed and not sent. */
  email: Type.Optional(ReportEmail),
  ...ReportPresentation.properties,
});
export type Sla = Static<typeof Sla>;

export const SlaResource = Strict({
  spec: Sla,
  /** The period of the next report, and why it cannot be signed. */
  next: Strict({ from: Timestamp, to: Timestamp, error: Nullable(Type.String()) }),
  /** The newest first. */
  deliveries: Type.Array(
    Strict({
      from: Timestamp,
      to: Timestamp,
      recipient: Type.String(),
      sentAt: Nullable(Timestamp),
      error: Nullable(Type.String()),
    }),
  ),
});
export type SlaResource = Static<typeof SlaResource>;

/** An SLA of all monitors that a selector matches. They share one monthly report, which has its name. */
export const NamedSlaInput = Strict({
  id: Type.Optional(Slug),
  name: writtenText(Type.String({ minLength: 1, maxLength: 200 })),
  client: OwningClient,
  selector: Selector,
  credits: Type.Optional(Sla.properties.credits),
  ...Type.Omit(Sla, ['credits', 'agreedRevisions']).properties,
});
export type NamedSlaInput = Static<typeof NamedSlaInput>;
export type NamedSla = NamedSlaInput & { id: string };

export const NamedSlaResource = Strict({
  id: Slug,
  owner: Nullable(OwnerName),
  teams: OwningTeams,
  ...SlaResource.properties,
  spec: NamedSlaInput,
  monitors: Type.Array(Slug, { description: 'The monitors of its next report, as of now.' }),
});
export type NamedSlaResource = Static<typeof NamedSlaResource>;

/** How long results are kept without `keepResults` and with it, and an estimate of the disk space between the two. */
export const SlaRetention = Strict({ defaultDays: Count, keptDays: Count, extraBytes: Count });
export type SlaRetention = Static<typeof SlaRetention>;
