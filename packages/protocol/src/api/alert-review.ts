/** Who was paged in a period, and by what. */
import Type, { type Static } from 'typebox';
import { Count, Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { AlertResource } from './alerts.ts';

const FIGURES = {
  pages: Type.With(Count, { description: 'Each is one waking of one person.' }),
  atNight: Type.With(Count, { description: 'Pages from 22:00 to 07:00, in that person’s time.' }),
  unanswered: Type.With(Count, {
    description: 'Pages whose alerts ended without an acknowledgement after the page.',
  }),
  falseAlarms: Type.Optional(
    Type.With(Count, { description: 'Pages whose outages are all marked as false alarms.' }),
  ),
  answerMs: Nullable(
    Type.With(Count, { description: 'The median time from a first page to its acknowledgement.' }),
  ),
};

/** A monitor, an SLO, a source or the monitoring itself; or a person or a shared channel. */
export const ReviewRow = Strict({
  id: Type.String({ description: 'The `subject` or `recipient` that lists its alerts.' }),
  kind: Type.Enum(['monitor', 'slo', 'source', 'monitoring', 'person', 'channel', 'others']),
  name: Type.String(),
  monitor: Nullable(Slug),
  isDeleted: Type.Boolean(),
  timezone: Nullable(Type.String({ description: 'The zone of a recipient’s night.' })),
  ...FIGURES,
  incidents: Type.With(Count, {
    description:
      'Those confirmed in the period; for a recipient, those that paged them. A false alarm is none.',
  }),
  downMs: Type.With(Count, {
    description: 'As in the monitor’s uptime; for a recipient, the length of their incidents.',
  }),
});
export type ReviewRow = Static<typeof ReviewRow>;

export const AlertReview = Strict({
  from: Timestamp,
  to: Timestamp,
  by: Type.Enum(['monitor', 'person']),
  ...FIGURES,
  atNightBy: Type.Array(Strict({ id: Type.String(), name: Type.String(), pages: Count }), {
    description: 'The three recipients with the most pages at night.',
  }),
  grid: Type.Array(Type.Array(Count), {
    description: 'Pages by weekday from Monday, and then by hour, in each person’s time.',
  }),
  isCut: Type.Boolean({ description: 'The period began before what is kept, so `from` is later.' }),
  notes: Type.Array(Type.String(), { description: 'What a reader must know beside the figures.' }),
  data: Type.Array(ReviewRow, { description: 'The most pages first.' }),
});
export type AlertReview = Static<typeof AlertReview>;

export const ReviewFigure = Type.Enum([
  'pages',
  'atNight',
  'unanswered',
  'falseAlarms',
  'answerMs',
  'incidents',
  'downMs',
]);
export type ReviewFigure = Static<typeof ReviewFigure>;

/** An alert behind a figure of the review. */
export const ReviewedAlert = Strict({
  id: Uuid7,
  record: AlertResource.properties.record,
  title: Type.String(),
  since: Timestamp,
  resolvedAt: Nullable(Timestamp),
  outageMs: Type.Optional(Count),
  markedAs: AlertResource.properties.markedAs,
  pages: Type.Array(
    Strict({
      at: Timestamp,
      to: Type.String(),
      isAtNight: Type.Boolean(),
      answerMs: Nullable(Count),
    }),
    { description: 'Those that the figure counts, oldest first.' },
  ),
});
export type ReviewedAlert = Static<typeof ReviewedAlert>;
