/** What a team tells its customers: incidents declared by hand, and updates of any incident. */
import Type, { type Static } from 'typebox';
import { Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { writtenText } from '../parsing/text.ts';
import { Instant } from '../values/time-schemas.ts';

export const UpdatePhase = Type.Enum(
  ['investigating', 'identified', 'monitoring', 'resolved', 'postmortem'],
  {
    description:
      '`resolved` ends a declared incident, and an earlier phase reopens it. A measured incident ' +
      'ends only when its monitor recovers. `postmortem` changes nothing.',
  },
);
export type UpdatePhase = Static<typeof UpdatePhase>;

export const Impact = Type.Enum(['none', 'degraded', 'partial', 'down'], {
  description: 'The state that its components show while it is open. `none` is an announcement.',
});
export type Impact = Static<typeof Impact>;

const Title = writtenText(
  Type.String({ minLength: 1, maxLength: 150, examples: ['Refunds are late'] }),
);
const Text = writtenText(
  Type.String({
    minLength: 1,
    maxLength: 20_000,
    description: 'Markdown, without HTML or images.',
  }),
  'lines',
);

export const StatusUpdateInput = Strict({
  /** A measured or a declared incident. */
  incident: Uuid7,
  text: Text,
  phase: Type.Optional(UpdatePhase),
});
export type StatusUpdateInput = Static<typeof StatusUpdateInput>;

export const StatusUpdateCorrection = Strict({
  text: Type.Optional(Text),
  phase: Type.Optional(UpdatePhase),
  redact: Type.Optional(
    Type.Boolean({
      description: 'Erase the earlier wordings. The update is still marked as edited.',
    }),
  ),
});
export type StatusUpdateCorrection = Static<typeof StatusUpdateCorrection>;

/** A correction, with what it replaced. */
const Edit = Strict({
  at: Timestamp,
  by: Type.String(),
  /** Null if it was redacted. */
  before: Nullable(Type.String()),
});

export const StatusUpdate = Strict({
  id: Uuid7,
  incident: Uuid7,
  at: Timestamp,
  /** Status pages never show it. */
  by: Type.String(),
  phase: Nullable(UpdatePhase),
  text: Type.String(),
  /** Oldest first. */
  edits: Type.Array(Edit),
});
export type StatusUpdate = Static<typeof StatusUpdate>;

const DeclaredFields = Strict({
  title: Type.Optional(Title),
  impact: Type.Optional(Impact),
  components: Type.Optional(
    Type.Array(writtenText(Type.String({ minLength: 1, maxLength: 200 })), {
      maxItems: 200,
      description: 'Components of the page, by id or name. Without any it concerns the whole page.',
    }),
  ),
  incidents: Type.Optional(
    Type.Array(Uuid7, {
      maxItems: 200,
      description:
        'Measured incidents. They become one group, which the page and its subscribers get as this incident.',
    }),
  ),
});
export const DeclaredIncidentChanges = Strict({
  ...DeclaredFields.properties,
  redact: Type.Optional(
    Type.Boolean({ description: 'Erase the earlier titles. The title is still marked as edited.' }),
  ),
});
export type DeclaredIncidentChanges = Static<typeof DeclaredIncidentChanges>;

/** By default the impact is `degraded`, and the phase `investigating`. */
export const DeclaredIncidentInput = Strict({
  page: Slug,
  ...DeclaredFields.properties,
  title: Title,
  /** The first update. */
  text: Type.Optional(Text),
  phase: Type.Optional(UpdatePhase),
  openedAt: Type.Optional(Instant('When it began, within the last 89 days; now by default.')),
  resolvedAt: Type.Optional(
    Instant('When it ended. It is then resolved, and subscribers are not notified.'),
  ),
});
export type DeclaredIncidentInput = Static<typeof DeclaredIncidentInput>;

/** Neither measured nor signed: it never counts towards uptime, SLOs or reports. */
export const DeclaredIncident = Strict({
  id: Uuid7,
  page: Slug,
  title: Type.String(),
  /** Corrections of the title, oldest first. */
  edits: Type.Array(Edit),
  impact: Impact,
  components: Type.Array(Slug),
  incidents: Type.Array(Uuid7),
  state: Type.Enum(['open', 'resolved']),
  /** Null for an announcement without a phase. */
  phase: Nullable(UpdatePhase),
  openedAt: Timestamp,
  resolvedAt: Nullable(Timestamp),
  /** Where visitors read it. */
  url: Type.String(),
  /** Oldest first. */
  updates: Type.Array(StatusUpdate),
});
export type DeclaredIncident = Static<typeof DeclaredIncident>;

export const PostmortemDraft = Strict({ text: Type.String({ description: 'Markdown.' }) });

export const StatusUpdateList = Strict({ updates: Type.Array(StatusUpdate) });

export const StatusUpdatePreviewInput = Strict({ text: Text });

export const StatusUpdatePreview = Strict({
  html: Type.String({ description: 'As status pages show it.' }),
});

const Reached = Type.Boolean({ description: 'Whether it would get an update on `incident`.' });

/** An ongoing incident or announcement, as a status page shows it. */
export const OngoingIncident = Strict({
  page: Slug,
  id: Uuid7,
  declared: Type.Boolean({ description: 'False for a measured incident.' }),
  title: Type.String({ description: 'In the language of the page.' }),
  impact: Impact,
  /** Null for an announcement. */
  phase: Nullable(UpdatePhase),
  openedAt: Timestamp,
  /** As the page shows it: for a measured incident, the start of its outage. */
  beganAt: Type.Optional(Timestamp),
  pageTitle: Type.Optional(Type.String()),
  draft: Type.Optional(Type.Boolean({ description: 'Its page is not published yet.' })),
  outages: Type.Optional(Type.Integer({ description: 'How many measured outages it stands for.' })),
  updates: Type.Optional(Type.Integer({ description: 'How many status updates it has.' })),
  client: Type.Optional(Type.With(Slug, { description: 'The client of its page.' })),
  reached: Type.Optional(Reached),
});
export type OngoingIncident = Static<typeof OngoingIncident>;

/** A client with an outage in an incident group. */
export const AffectedClient = Strict({
  id: Slug,
  name: Type.String(),
  incident: Type.With(Uuid7, { description: 'Post an update on this one to reach the client.' }),
  updates: Type.Integer({ description: 'How many status updates it has got.' }),
  reached: Reached,
});
export type AffectedClient = Static<typeof AffectedClient>;
