/** Rotations, who is on call, and a person's own channels. */
import Type, { type Static } from 'typebox';
import { ChannelInput } from '../channel-definitions/channel.ts';
import { Nullable, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { writtenText } from '../parsing/text.ts';
import { PersonEmail } from './users.ts';
import { DurationInput } from '../parsing/bad-field.ts';
import { Hours } from '../resources/hours.ts';

const DAY_AND_TIME = '^2\\d{3}-\\d{2}-\\d{2}T(?:[01]\\d|2[0-3]):[0-5]\\d';

const OverrideTime = (example: string) =>
  Type.String({
    pattern: `${DAY_AND_TIME}(?:(?::[0-5]\\d(?:\\.\\d{3})?)?(?:Z|[+-]\\d{2}:\\d{2}))?$`,
    patternErrorMessage: `must be a day and a time, such as ${example}`,
    description: 'In the time zone of the rotation, unless it ends in Z or an offset.',
    examples: [example],
  });

export const OverrideInput = Strict({
  person: PersonEmail,
  from: OverrideTime('2027-03-01T09:00'),
  until: OverrideTime('2027-03-02T09:00'),
});
export type OverrideInput = Static<typeof OverrideInput>;

/** An override that is added outside the rotation's definition. */
export const OverrideRequest = Strict({
  ...OverrideInput.properties,
  backup: Type.Optional(
    Type.With(PersonEmail, {
      description: 'Who is next meanwhile. Default: the next one who is not replaced, if any.',
    }),
  ),
});
export type OverrideRequest = Static<typeof OverrideRequest>;

export const MAX_FILED_OVERRIDES = 100;

export const Rotation = Strict({
  id: Slug,
  name: Type.Optional(writtenText(Type.String({ minLength: 1, maxLength: 100 }))),
  timezone: Type.String({ minLength: 1, maxLength: 64, examples: ['Europe/Berlin'] }),
  people: Type.Optional(
    Type.Array(PersonEmail, {
      minItems: 1,
      maxItems: 50,
      description: 'In the order of their turns.',
    }),
  ),
  start: Type.Optional(
    Type.String({
      pattern: `${DAY_AND_TIME}$`,
      patternErrorMessage: 'must be a day and a local time, such as 2027-01-04T09:00',
      description: 'When the first person begins. Later handovers keep this local time.',
      examples: ['2027-01-04T09:00'],
    }),
  ),
  every: Type.Optional(DurationInput),
  ical: Type.Optional(
    Type.String({
      maxLength: 2_048,
      pattern: '^(?:https?|webcal)://\\S+$',
      patternErrorMessage:
        'must be the address of a calendar, such as https://example.com/rota.ics',
      description: 'A calendar that says who is on call, instead of `people` and `start`.',
      examples: ['https://calendar.example/rota.ics'],
    }),
  ),
  hours: Hours('When somebody is on call in it, in its time zone. Default: always.'),
  overrides: Type.Optional(Type.Array(OverrideInput, { maxItems: MAX_FILED_OVERRIDES })),
  fallback: Type.Optional(
    Type.Array(Slug, {
      minItems: 1,
      maxItems: 32,
      description: 'The channels to notify while nobody is on call. Default: those of the team.',
    }),
  ),
});
export type Rotation = Static<typeof Rotation>;

const owner = Nullable(Type.String({ description: 'The owner that applied it as code.' }));

export const ListedRotation = Strict({ ...Rotation.properties, owner });

export const RotationConversion = Strict({
  /** With turns instead of its calendar, ready for PUT. */
  rotation: Nullable(Rotation),
  /** Until then, both put the same people on call. */
  comparedUntil: Nullable(Timestamp),
  owner,
  problem: Nullable(Type.String({ description: 'Why it cannot be converted.' })),
});
export type RotationConversion = Static<typeof RotationConversion>;

const OnCallPerson = Strict({
  name: Type.String(),
  email: Nullable(Type.String()),
  problem: Nullable(Type.String({ description: 'Why they cannot be notified.' })),
});

export const ShiftResource = Strict({
  from: Timestamp,
  until: Timestamp,
  people: Type.Array(OnCallPerson, { description: 'Empty for uncovered time, and for off hours.' }),
  override: Type.Boolean(),
  offHours: Type.Optional(Type.Boolean({ description: 'Outside the `hours` of the rotation.' })),
});
export type ShiftResource = Static<typeof ShiftResource>;

export const OverrideResource = Strict({
  id: Uuid7,
  person: Type.String({ examples: ['ada@example.com'] }),
  from: Timestamp,
  until: Timestamp,
  backup: Type.Optional(Type.String({ description: 'Who is next meanwhile, if it names one.' })),
});
export type OverrideResource = Static<typeof OverrideResource>;

export const OnCallResource = Strict({
  id: Slug,
  name: Type.String(),
  timezone: Type.String(),
  now: ShiftResource,
  next: Nullable(ShiftResource),
  shifts: Type.Array(ShiftResource, { description: 'From now on, for five weeks.' }),
  overrides: Type.Array(OverrideResource, { description: 'Those made outside its definition.' }),
  routed: Type.Boolean({ description: 'Whether a routing rule names it.' }),
  warning: Nullable(
    Type.String({ description: 'Uncovered time within a day, or a failing calendar.' }),
  ),
  /** Present if it follows one. */
  calendar: Type.Optional(
    Strict({
      skipped: Type.Array(Type.String(), { description: 'The events that cannot be read.' }),
    }),
  ),
});
export type OnCallResource = Static<typeof OnCallResource>;

export const FiringAlert = Strict({
  kind: Type.Enum(['incident', 'warning'], {
    description: 'An outage that is not recorded yet counts as an incident.',
  }),
  id: Uuid7,
  monitor: Nullable(Type.String()),
  summary: Type.String(),
  since: Timestamp,
  acknowledgedBy: Nullable(Type.String()),
});
export type FiringAlert = Static<typeof FiringAlert>;

export const Escalated = Strict({
  to: Type.Array(Type.String(), { description: 'The people and channels of the step.' }),
});
export type Escalated = Static<typeof Escalated>;

export const MAX_PERSONAL_CHANNELS = 8;

export const PersonalChannelInput = Strict({
  by: Type.Enum(['mail', 'sms', 'call', 'channel'], {
    description: "`mail`, `sms` and `call` use the account of the team's email or Twilio channel.",
  }),
  to: Type.Optional(
    writtenText(
      Type.String({ maxLength: 254, description: 'An email address or a phone number.' }),
    ),
  ),
  channel: Type.Optional(ChannelInput),
  after: Type.Optional(DurationInput),
});
export type PersonalChannelInput = Static<typeof PersonalChannelInput>;

/** One that a monitors file gives to a person. */
export const FiledPersonalChannel = Strict({
  id: Slug,
  person: PersonEmail,
  ...PersonalChannelInput.properties,
});
export type FiledPersonalChannel = Static<typeof FiledPersonalChannel>;

export const ListedPersonalChannel = Strict({ ...FiledPersonalChannel.properties, owner });

export const PersonalOrderInput = Strict({
  channels: Type.Array(Strict({ id: Slug, after: DurationInput }), {
    maxItems: MAX_PERSONAL_CHANNELS,
  }),
});
export type PersonalOrderInput = Static<typeof PersonalOrderInput>;

export const OnCallPreferences = Strict({ notifyAtShiftStart: Type.Boolean() });

export const OwnOnCall = Strict({
  ...OnCallPreferences.properties,
  channels: Type.Array(
    Strict({
      id: Slug,
      label: Type.String({ examples: ['SMS to +4930123456'] }),
      afterMs: Type.Integer({ description: 'From the first notification, unless acknowledged.' }),
      default: Type.Boolean({ description: 'Mail to their address, until they add a channel.' }),
      problem: Nullable(Type.String()),
    }),
  ),
  pagedFor: Type.Optional(
    Type.Enum(['all', 'unrouted', 'routed', 'none'], {
      description: 'Which outages page them. `unrouted`: also those whose route names nobody.',
    }),
  ),
  ways: Type.Optional(
    Type.Array(Type.Enum(['mail', 'sms', 'call', 'channel']), {
      description: 'The values of `by` that this server can send.',
    }),
  ),
  chatUsers: Type.Optional(
    Type.Array(
      Strict({ id: Uuid7, service: Type.Enum(['slack', 'telegram']), name: Type.String() }),
      { description: 'Their buttons in a chat answer in the name of this account.' },
    ),
  ),
  calendarUrl: Type.String({ description: 'Their shifts as iCal. It needs no sign-in.' }),
});
export type OwnOnCall = Static<typeof OwnOnCall>;
