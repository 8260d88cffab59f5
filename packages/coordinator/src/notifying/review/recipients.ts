/** Whom each channel reaches, and in which time zone their night is. Deleted channels and removed people stay known. */
import { hasOnlyChats, readInbox, type Inbox } from '@trustmonitor/alerting';
import { CHANNEL_KINDS, type Channel, type ReviewRow } from '@trustmonitor/protocol';
import { selectSealedChannels } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { Reach } from '../../platform/teams/index.ts';
import { SELF_CHECK_CHANNEL } from '../../recipients/channels/outbox-table.ts';
import { isPersonalId, type Person } from '../../recipients/on-call/people.ts';
import type { StoredRotation } from '../../recipients/on-call/rotations-table.ts';
import { membersOf } from '../../recipients/on-call/schedule.ts';
import { isColleague } from '../../recipients/on-call/unreached.ts';
import { readFacts, readKnown, readRoutingConfig } from '../routing/config.ts';
import { selectRemovedPeople, selectWrittenChannels } from './review-table.ts';

/** What a row of the review is about. */
export type Party = Pick<ReviewRow, 'id' | 'kind' | 'name' | 'monitor' | 'isDeleted' | 'timezone'>;

export interface Recipient {
  /** By today's settings. Null if it is not paged. */
  readonly inbox: Inbox | null;
  readonly timezone: string;
  /** As the reader may see it. */
  readonly shown: Party;
}

export interface Recipients {
  readonly countsChats: boolean;
  /** The channels that today's settings do not page. */
  readonly unpaged: readonly string[];
  /** Undefined for a channel of which nothing is known any more. */
  readonly find: (channel: string) => Recipient | undefined;
}

const OTHERS: Party = {
  id: 'others',
  kind: 'others',
  name: 'Outside your teams',
  monitor: null,
  isDeleted: false,
  timezone: null,
};

/** `usualZone` is for those who have no time zone anywhere. */
export async function loadRecipients(
  db: Queryable,
  { reach, nowMs, usualZone }: { reach: Reach; nowMs: number; usualZone: string },
): Promise<Recipients> {
  const stored = await selectSealedChannels(db);
  const { people, rotations, limited } = await readKnown(db, stored);
  const countsChats = hasOnlyChats(await readRoutingConfig(db, nowMs));
  const present = [...stored, ...limited].map(({ definition }) => definition);
  const written = (await selectWrittenChannels(db)).filter(({ type }) =>
    CHANNEL_KINDS.some((kind) => kind.type === type),
  );
  const shared = new Map([...written, ...present].map((one) => [one.id, one]));

  const known = new Map<string, Recipient | undefined>();
  const unpaged = [SELF_CHECK_CHANNEL];
  for (const [id, channel] of shared) {
    const inbox = readInbox(id, {
      ...readFacts(channel),
      ...(channel.only && { only: channel.only }),
    });
    const { timezone = usualZone } = channel;
    const isDeleted = !present.includes(channel);
    const shown = { id: `channel:${id}`, kind: 'channel', name: id, monitor: null } as const;
    const isPaged = inbox !== null && (inbox.kind !== 'chat' || countsChats);
    if (!isPaged) unpaged.push(id);
    known.set(id, {
      inbox: isPaged ? inbox : null,
      timezone,
      shown: reach.hasChannel(id) ? { ...shown, isDeleted, timezone } : OTHERS,
    });
  }

  const removed = await selectRemovedPeople(db);
  const findPersonal = (channel: string): Recipient | undefined => {
    const person = people.find((one) => isPersonalId(channel, one)) ?? null;
    const { id, name } = person ?? removed.find((one) => isPersonalId(channel, one)) ?? {};
    if (id === undefined || name === undefined) return undefined;
    const timezone = (person && findZone(person, people, rotations)) ?? usualZone;
    const shown = { id: `person:${id}`, kind: 'person', name, monitor: null, timezone } as const;
    return {
      inbox: { channel, kind: 'phone', person: id },
      timezone,
      shown: isColleague(reach, person) ? { ...shown, isDeleted: person === null } : OTHERS,
    };
  };
  const find = (channel: string): Recipient | undefined => {
    if (!known.has(channel)) known.set(channel, findPersonal(channel));
    return known.get(channel);
  };
  return { countsChats, unpaged, find };
}

/** That of a channel of their own, or else of their rotation, or else of the shared channel that sends their messages. */
function findZone(
  person: Person,
  people: readonly Person[],
  rotations: readonly StoredRotation[],
): string | undefined {
  const own = person.rows.map(({ definition }) => readOwnZone(definition));
  const ofRotations = rotations
    .filter((one) => membersOf(one, people).includes(person))
    .map(({ definition }) => definition.timezone);
  const lent = person.channels.map(({ stored }) => stored?.definition.timezone);
  return [...own, ...ofRotations, ...lent].find((zone) => zone !== undefined);
}

const readOwnZone = (definition: Person['rows'][number]['definition']): Channel['timezone'] =>
  definition.by === 'channel' ? definition.channel.timezone : undefined;
