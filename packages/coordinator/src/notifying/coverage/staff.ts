/** The names, calendars and personal channels that lead nowhere, whether or not an alert goes their way today. */
import { channelsOf, parseRecipient } from '@trustmonitor/protocol';
import { listSome } from '../../platform/runtime/text.ts';
import { findPerson } from '../../recipients/on-call/people.ts';
import { nameOf } from '../../recipients/on-call/schedule.ts';
import { routedPersonNotice, type Problem } from './problems.ts';
import { describeCalendarError } from './rotation-warning.ts';
import type { Settings } from './settings.ts';

export const findStaffProblems = (settings: Settings): Problem[] => [
  ...findUncarried(settings),
  ...findInRotations(settings),
  ...findUnreadCalendars(settings),
  ...findInRouting(settings),
  ...findInPages(settings),
];

const CARRIERS = [
  { type: 'twilio', ways: ['sms', 'call'], what: 'SMS or calls' },
  { type: 'email', ways: ['mail'], what: 'mail' },
];

/** SMS, calls and mail go through the account of a shared channel, which no route has to name. */
function findUncarried({ known }: Settings): Problem[] {
  return CARRIERS.flatMap(({ type, ways, what }): Problem[] => {
    const names = known.people
      .filter(({ channels }) =>
        channels.some(({ way, stored, isDefault }) => ways.includes(way) && !stored && !isDefault),
      )
      .map(({ name }) => name);
    if (names.length === 0) return [];
    return [
      {
        id: `no_carrier/${type}`,
        kind: 'no_carrier',
        detail: `${listSome(names)} ${names.length === 1 ? 'gets' : 'get'} no ${what}, because there is no ${type} channel`,
        remedy: `Add a channel of the type ${type}, or replace these personal channels.`,
      },
    ];
  });
}

/** For when no outage pages anybody. With a rotation, that is a gap of the monitors. */
export function findSilentPhones({ known: { people, rotations } }: Settings): Problem[] {
  const names = people
    .filter(({ pagedFor }) => pagedFor !== 'routed')
    .filter(({ channels }) =>
      channels.some(({ stored, isDefault, way }) => stored && !isDefault && way !== 'mail'),
    )
    .map(({ name }) => name);
  if (names.length === 0 || rotations.length > 0) return [];
  return [
    {
      id: 'no_carrier/route',
      kind: 'no_carrier',
      detail: `No outage reaches the personal channels of ${listSome(names)}`,
      remedy: 'Choose "Page me for outages" under Your channels, or name a person in the routing.',
      notice: null,
    },
  ];
}

function findInRotations({ known: { rotations, people, channels } }: Settings): Problem[] {
  return rotations.flatMap((rotation) => {
    const { id, people: members = [], fallback = [] } = rotation.definition;
    const problem = (name: string, detail: string): Problem => ({
      id: `unknown_name/rotation:${id}/${name}`,
      kind: 'unknown_name',
      detail: `The rotation ${nameOf(rotation)} ${detail}`,
      remedy: `Remove ${name} from the rotation.`,
    });
    return [
      ...[...new Set(members)]
        .filter((email) => findPerson(people, email) === null)
        .map((email) => problem(email, `names ${email}, who has no account`)),
      ...fallback
        .filter((channel) => channels.every((one) => one.id !== channel))
        .map((channel) => problem(channel, `falls back on ${channel}, which does not exist`)),
    ];
  });
}

function findUnreadCalendars({ known }: Settings): Problem[] {
  return known.rotations.flatMap((rotation): Problem[] => {
    const [{ id }, detail] = [rotation.definition, describeCalendarError(rotation)];
    if (detail === null) return [];
    return [
      {
        id: `unreachable/rotation:${id}/calendar`,
        kind: 'unreachable',
        detail,
        remedy: 'Check the address in `ical`. Until then, the shifts that were last read apply.',
        notice: { subject: id, detail },
      },
    ];
  });
}

function findInRouting({ routing, known }: Settings): Problem[] {
  return channelsOf(routing).flatMap(({ channel: name, pointer }): Problem[] => {
    const { kind, id } = parseRecipient(name);
    if (kind !== 'person' || findPerson(known.people, id) !== null) return [];
    return [
      {
        id: `unknown_name/routing/${id}`,
        kind: 'unknown_name',
        detail: `The routing names ${id}, who has no account`,
        remedy: `Remove ${name} from the routing, at ${pointer
          .slice(1)
          .replace(/\/\d+$/, '')
          .replaceAll(/\/(\d+)/g, '[$1]')
          .replaceAll('/', '.')}.`,
        notice: routedPersonNotice(id, 'has no account'),
      },
    ];
  });
}

function findInPages({ mailingPages, known }: Settings): Problem[] {
  return mailingPages
    .filter(({ channel }) => known.channels.every(({ id }) => id !== channel))
    .map(({ id, channel }) => ({
      id: `unknown_name/status_page:${id}/${channel}`,
      kind: 'unknown_name',
      detail: `The subscribers of the status page ${id} get no email, because there is no channel ${channel}`,
      remedy: `Add an email channel with the id ${channel}, or give the page another one.`,
    }));
}
