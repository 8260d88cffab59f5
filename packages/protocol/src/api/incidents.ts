import Type, { type Static } from 'typebox';
import { Envelope } from '../evidence/envelope.ts';
import { AmendmentReason } from '../evidence/record.ts';
import { Finding, Warning } from '../messages/result.ts';
import { HOLD_KINDS } from '../routing.ts';
import { Nullable, Sha256Hex, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { Verdict } from '../verdict.ts';
import { DeliveryState } from './channels.ts';
import { writtenText } from '../text.ts';

export const IncidentResource = Strict({
  id: Uuid7,
  monitor: Slug,
  monitorName: Type.String(),
  target: Type.String(),
  state: Type.Enum(['open', 'resolved']),
  verdict: Verdict,
  /** Most severe verdict of its life. */
  kind: Type.Enum(['down', 'partial']),
  openedAt: Timestamp,
  resolvedAt: Nullable(Timestamp),
  /** Regions that saw it down, and all members, in the round that opened it. */
  regionsDown: Type.Array(Slug),
  regions: Type.Array(Slug),
  /** Failure class in the words of a person, from the opening round. */
  reason: Type.String(),
  /** Why it is likely down, in one sentence with its reasons; null where nothing that was found says so. */
  cause: Type.Optional(Nullable(Type.String())),
  /** The acknowledgement, if any. */
  acknowledged: Nullable(
    Strict({ by: Type.String(), at: Timestamp, note: Nullable(Type.String()) }),
  ),
});
export type IncidentResource = Static<typeof IncidentResource>;

/** What may explain an incident. It was found beside the votes and decided nothing. */
export const IncidentFinding = Strict({
  /** Null for what the coordinator knows: deployments, maintenance, other incidents. */
  region: Nullable(Slug),
  ...Finding.properties,
});
export type IncidentFinding = Static<typeof IncidentFinding>;

/** One thing that happened to an incident; unions of `type`, in order of time. */
export const TimelineEntry = Type.Union([
  Strict({
    at: Timestamp,
    type: Type.Literal('recorded'),
    step: Type.Enum(['open', 'update', 'resolve', 'amend']),
    digest: Sha256Hex,
  }),
  Strict({
    at: Timestamp,
    type: Type.Enum(['acknowledged', 'noted']),
    actor: Type.String(),
    note: Nullable(Type.String()),
    /** Whether public status pages show it. */
    public: Type.Boolean(),
  }),
  Strict({
    at: Timestamp,
    type: Type.Literal('notified'),
    channel: Slug,
    message: Type.String(),
    state: DeliveryState,
    attempts: Type.Integer({ minimum: 0 }),
    lastError: Nullable(Type.String()),
  }),
]);
export type TimelineEntry = Static<typeof TimelineEntry>;

/** A channel that an incident is routed to: when it was notified, or what holds that back. */
export const IncidentAlert = Strict({
  channel: Slug,
  /** First and last time that a message was written for it; the timeline says how it arrived. */
  firstToldAt: Nullable(Timestamp),
  lastToldAt: Nullable(Timestamp),
  /** Why the notification is held, or was never sent. */
  held: Nullable(
    Strict({
      kind: Type.Enum([...HOLD_KINDS]),
      why: Type.String(),
      /** A silence, a monitor, regions. */
      by: Nullable(Type.String()),
      /** Null: until something happens. */
      until: Nullable(Timestamp),
    }),
  ),
});
export type IncidentAlert = Static<typeof IncidentAlert>;

/** A record's position in the log, with the first cosigned head that covers it. */
const RecordLog = Strict({
  index: Type.Integer({ minimum: 0 }),
  /** Leaves under that head. */
  size: Type.Integer({ minimum: 1 }),
  /** When as many witnesses as the policy asks for had cosigned it. */
  cosignedAt: Timestamp,
  witnesses: Type.Array(Type.String({ examples: ['example/eu-west-1'] })),
});
export type RecordLog = Static<typeof RecordLog>;

/** The public link to an incident's proof, and who shared it. */
export const ProofLinkResource = Strict({
  url: Type.String(),
  by: Type.String(),
  at: Timestamp,
});
export type ProofLinkResource = Static<typeof ProofLinkResource>;

export const IncidentDetail = Strict({
  ...IncidentResource.properties,
  records: Type.Array(
    Strict({
      digest: Sha256Hex,
      step: Type.Enum(['open', 'update', 'resolve', 'amend']),
      recordedAt: Timestamp,
      envelope: Envelope,
      /** Null before witnesses have cosigned it, and where no log is kept. */
      log: Nullable(RecordLog),
    }),
  ),
  timeline: Type.Array(TimelineEntry),
  alerts: Type.Array(IncidentAlert),
  /** What users' own requests say of it by now; null where too few are read. */
  users: Type.Optional(Nullable(Type.String())),
  findings: Type.Optional(Type.Array(IncidentFinding)),
  /** What was odd in the checks that its records rest on, each once a region. */
  warnings: Type.Optional(Type.Array(Strict({ region: Slug, ...Warning.properties }))),
  /** Null where its proof is not shared. */
  proofLink: Type.Optional(Nullable(ProofLinkResource)),
});
export type IncidentDetail = Static<typeof IncidentDetail>;

const Note = writtenText(Type.String({ minLength: 1, maxLength: 4_000 }), 'lines');

export const IncidentAckInput = Strict({ note: Type.Optional(Note) });

export const IncidentNoteInput = Strict({
  note: Note,
  public: Type.Optional(
    Type.Boolean({
      description:
        'Whether it is public: the public status pages that show the monitor then show the note, ' +
        'without its author. A note cannot be edited or deleted.',
      default: false,
    }),
  ),
});

/** The reason for resolving manually. It becomes part of the public, signed record. */
export const IncidentResolveInput = Strict({ reason: writtenText(AmendmentReason) });

export const IncidentNoteResource = Strict({
  id: Uuid7,
  kind: Type.Enum(['ack', 'note']),
  actor: Type.String(),
  at: Timestamp,
  note: Nullable(Type.String()),
  /** Whether public status pages show it. */
  public: Type.Boolean(),
});
export type IncidentNoteResource = Static<typeof IncidentNoteResource>;
