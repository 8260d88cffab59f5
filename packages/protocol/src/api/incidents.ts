import Type, { type Static } from 'typebox';
import { Envelope } from '../evidence-schemas/envelope.ts';
import { AmendmentReason } from '../evidence-schemas/incident-record.ts';
import { Finding, Warning } from '../messages/result.ts';
import { DurationInput } from '../parsing/bad-field.ts';
import { HOLD_KINDS, reminderAt } from '../resources/routing.ts';
import { Nullable, Sha256Hex, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { Verdict } from '../votes/verdict.ts';
import { DeliveryState } from './channels.ts';
import { InMaintenanceResource } from './maintenance.ts';
import { SecondOpinionResource } from './second-opinion.ts';
import { writtenText } from '../parsing/text.ts';

/** When an acknowledgement expires. */
const until = Type.Optional(Timestamp);

/** Why an incident is in its group. `cause`: other members depend on its monitor. `merged`: a person put it there. */
export const GroupReason = Type.Enum([
  'cause',
  'dependency',
  'address',
  'certificate',
  'zone',
  'regions',
  'merged',
  'composite',
  'member',
]);
export type GroupReason = Static<typeof GroupReason>;

/** Its incident group, as far as the caller may see it. Absent if it is alone. */
const InGroup = Strict({
  id: Uuid7,
  size: Type.Integer({ minimum: 2 }),
  open: Type.Integer({ minimum: 0 }),
  /** The cause, or else the first member. */
  lead: Strict({ id: Uuid7, monitorName: Type.String() }),
  reason: GroupReason,
  /** The address, fingerprint, zone or regions, or the id of the monitor that it depends on. */
  place: Nullable(Type.String()),
});

const Mark = Nullable(
  Type.Enum(['false_alarm', 'planned_work'], {
    description: 'Null undoes the correction before it.',
  }),
);

export const CorrectionInput = Strict({
  kind: Mark,
  reason: writtenText(
    Type.String({ minLength: 1, maxLength: 500, description: 'Public and permanent.' }),
  ),
});
export type CorrectionInput = Static<typeof CorrectionInput>;

const CorrectionResource = Strict({
  at: Timestamp,
  kind: Mark,
  reason: Type.String(),
  signed: Type.Boolean({
    description: 'Whether it is part of the evidence, which needs a signed recovery.',
  }),
});
export type CorrectionResource = Static<typeof CorrectionResource>;

export const CorrectionList = Strict({ corrections: Type.Array(CorrectionResource) });

const UnsignedPart = Type.Enum(['start', 'end', 'ends', 'all'], {
  description:
    'The part of the outage that results from a gap show, and that no signed record proves.',
});
export type UnsignedPart = Static<typeof UnsignedPart>;

const UNSIGNED_PARTS: Readonly<Record<UnsignedPart, string>> = {
  start: 'Its start was found after a monitoring gap, and has no signed proof.',
  end: 'Its end was found after a monitoring gap, and has no signed proof.',
  ends: 'Its start and end were found after a monitoring gap, and have no signed proof.',
  all: 'It was found after a monitoring gap, and has no signed record.',
};

export const describeUnsigned = (part: UnsignedPart): string => UNSIGNED_PARTS[part];

export const IncidentResource = Strict({
  id: Uuid7,
  monitor: Slug,
  monitorName: Type.String(),
  target: Type.String(),
  state: Type.Enum(['open', 'resolved']),
  verdict: Verdict,
  /** Its most severe verdict. */
  kind: Type.Enum(['down', 'partial']),
  /** When checks confirmed the failure, and the recovery. */
  openedAt: Timestamp,
  resolvedAt: Nullable(Timestamp),
  /** Its first failed check, or the end of the maintenance that it outlasts. */
  beganAt: Timestamp,
  /** The first check of its recovery; null while it is open. */
  endedAt: Nullable(Timestamp),
  planned: Type.Optional(
    Type.Boolean({
      description: 'It began in maintenance and has not outlasted it, so it is not an outage.',
    }),
  ),
  /** Oldest first; the last one applies. */
  corrections: Type.Optional(Type.Array(CorrectionResource)),
  /** The maintenance in which its checks began to fail. */
  maintenance: Type.Optional(InMaintenanceResource),
  /** Once it is resolved: its down and partial time, from its first failed check to the first of its recovery. */
  outageMs: Type.Optional(Type.Integer({ minimum: 0 })),
  unobservedMs: Type.Optional(
    Type.Integer({
      minimum: 0,
      description:
        'The time between its start and its end in which no check saw the target. It is not measured, and no part of its length.',
    }),
  ),
  unsigned: Type.Optional(UnsignedPart),
  /** The regions that it has affected, late votes included, and all members. */
  regionsDown: Type.Array(Slug),
  regions: Type.Array(Slug),
  /** It ended without a recovery, because these regions, which saw it, stopped voting. */
  unobservedFrom: Type.Optional(Type.Array(Slug)),
  /** A description of the failure in the opening round. */
  reason: Type.String(),
  /** The likely cause in one sentence; null if no finding suggests one. */
  cause: Type.Optional(Nullable(Type.String())),
  /** What borrowed places said when it opened; absent if none was asked. */
  secondOpinion: Type.Optional(SecondOpinionResource),
  group: Type.Optional(InGroup),
  /** Null again once it has expired or was taken back, or the alert has become worse. */
  acknowledged: Nullable(
    Strict({ by: Type.String(), at: Timestamp, note: Nullable(Type.String()), until }),
  ),
});
export type IncidentResource = Static<typeof IncidentResource>;

/** A diagnostic that may explain an incident. It never affects the verdict. */
export const IncidentFinding = Strict({
  /** Null for the coordinator's findings: deployments, maintenance, other incidents. */
  region: Nullable(Slug),
  ...Finding.properties,
});
export type IncidentFinding = Static<typeof IncidentFinding>;

/** Only for a channel that still exists. */
const ChannelName = Type.Optional(
  Type.String({
    description: 'The channel’s name, or whose personal channel it is.',
    examples: ['Ada Lovelace (mail)'],
  }),
);

export const TimelineEntry = Type.Union([
  Strict({
    at: Timestamp,
    type: Type.Literal('recorded'),
    step: Type.Enum(['open', 'update', 'resolve', 'amend']),
    digest: Sha256Hex,
  }),
  Strict({
    at: Timestamp,
    type: Type.Enum(['acknowledged', 'unacknowledged', 'noted']),
    until,
    actor: Type.String(),
    note: Nullable(Type.String()),
    /** Whether public status pages show it. */
    public: Type.Boolean(),
  }),
  Strict({
    at: Timestamp,
    type: Type.Literal('notified'),
    channel: Slug,
    channelName: ChannelName,
    message: Type.String(),
    state: DeliveryState,
    attempts: Type.Integer({ minimum: 0 }),
    lastError: Nullable(Type.String()),
  }),
]);
export type TimelineEntry = Static<typeof TimelineEntry>;

const Hold = Strict({
  kind: Type.Enum([...HOLD_KINDS]),
  why: Type.String(),
  /** A silence, a maintenance window, a monitor, regions. */
  by: Nullable(Type.String()),
  /** The person who silenced or acknowledged. */
  who: Type.Optional(Type.String()),
  /** Null if only an event ends the hold. */
  until: Nullable(Timestamp),
  /** That event, after "until". */
  ends: Type.Optional(Type.String()),
});

/** A channel that an incident is routed to: when it was notified, or what holds that back. */
export const IncidentAlert = Strict({
  channel: Slug,
  channelName: ChannelName,
  /** When the first and last notification were queued. */
  firstToldAt: Nullable(Timestamp),
  lastToldAt: Nullable(Timestamp),
  /** The first notification that fails, or else the first. Absent if none is queued or retained. */
  delivery: Type.Optional(
    Strict({
      state: DeliveryState,
      attempts: Type.Integer({ minimum: 0 }),
      lastError: Nullable(Type.String()),
      /** When any notification of this alert first arrived. */
      firstDeliveredAt: Nullable(Timestamp),
    }),
  ),
  /** Why the notification is held, or was never sent. */
  held: Nullable(Hold),
  /** What delayed the first notification. */
  heldBefore: Type.Optional(Hold),
});
export type IncidentAlert = Static<typeof IncidentAlert>;

/** A record's position in the log, with the first cosigned head that covers it. */
const RecordLog = Strict({
  index: Type.Integer({ minimum: 0 }),
  /** Leaves under that head. */
  size: Type.Integer({ minimum: 1 }),
  /** When the witness quorum was reached. */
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
  /** Its monitor's label. */
  service: Type.Optional(Type.String()),
  /** To the operator's dashboard, logs and trace, where their addresses are set. */
  links: Type.Optional(Type.Array(Strict({ label: Type.String(), url: Type.String() }))),
  alerts: Type.Array(IncidentAlert),
  /** Present if its escalation has a step left, to which it can be escalated. */
  hasNextStep: Type.Optional(Type.Boolean()),
  /** The impact on user traffic so far; null with too few requests. */
  users: Type.Optional(Nullable(Type.String())),
  findings: Type.Optional(Type.Array(IncidentFinding)),
  /** Warnings from the recorded checks, deduplicated per region. */
  warnings: Type.Optional(Type.Array(Strict({ region: Slug, ...Warning.properties }))),
  /** For a composite: the outages of its members during this one. Their evidence has the agents' signatures. */
  memberIncidents: Type.Optional(
    Type.Array(Strict({ id: Uuid7, monitor: Slug, monitorName: Type.String() })),
  ),
  /** Null where its proof is not shared. */
  proofLink: Type.Optional(Nullable(ProofLinkResource)),
});
export type IncidentDetail = Static<typeof IncidentDetail>;

const Note = writtenText(Type.String({ minLength: 1, maxLength: 4_000 }), 'lines');

export const IncidentAckInput = Strict({
  note: Type.Optional(Note),
  for: Type.Optional(DurationInput),
  group: Type.Optional(
    Type.Boolean({
      description:
        'Also the other open incidents of its group, and those that join it later. A warning has no group.',
    }),
  ),
});

/** Throws `input.invalid`. */
export function readAckInput({ note, for: length }: Static<typeof IncidentAckInput>) {
  return {
    note: note ?? null,
    forMs: length === undefined ? undefined : reminderAt(length, '/for'),
  };
}

export const IncidentNoteInput = Strict({
  note: Note,
  public: Type.Optional(
    Type.Boolean({
      description:
        'Whether it is public: the public status pages that show the monitor then show the note, ' +
        'without its author. It is then a status update, and `/v1/status-updates` corrects it.',
      default: false,
    }),
  ),
});

/** The reason for resolving manually. It becomes part of the public, signed record. */
export const IncidentResolveInput = Strict({ reason: writtenText(AmendmentReason) });

export const IncidentNoteResource = Strict({
  id: Uuid7,
  until,
  kind: Type.Enum(['ack', 'note']),
  actor: Type.String(),
  at: Timestamp,
  note: Nullable(Type.String()),
  /** Whether public status pages show it. */
  public: Type.Boolean(),
});
export type IncidentNoteResource = Static<typeof IncidentNoteResource>;
