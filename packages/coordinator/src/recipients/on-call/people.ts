/** People, with the channels that reach them now. */
import { covers, slugOf, type Channel } from '@trustmonitor/protocol';
import {
  selectChannelNames,
  selectSealedChannels,
  type StoredChannel,
} from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { reachOf } from '../../platform/teams/index.ts';
import { selectPeople, type PersonRow, type PersonalRow } from './people-table.ts';

const PREFIX = 'person-';
/** The end of the id of the mail that reaches a person who has added no channel. */
const DEFAULT = 'default-mail';

export const ONLY_FAILING = 'has only failing channels';

export interface PersonalChannel extends Pick<PersonalRow, 'id' | 'afterMs'> {
  readonly label: string;
  /** `mail`, `ntfy`, …: the label without the address. */
  readonly way: string;
  readonly isDefault: boolean;
  /** Null if the team has no channel to send it through. */
  readonly stored: StoredChannel | null;
}

export interface Person extends PersonRow {
  readonly channels: readonly PersonalChannel[];
}

/** `known`: the shared channels, if the caller has read them. */
export async function loadPeople(
  db: Queryable,
  known?: readonly StoredChannel[],
): Promise<Person[]> {
  const shared = known ?? (await selectSealedChannels(db));
  return (await selectPeople(db)).map((person) => withChannels(person, shared));
}

export function withChannels(person: PersonRow, shared: readonly StoredChannel[]): Person {
  return { ...person, channels: rowsOf(person).map((row) => toChannel(row, person, shared)) };
}

export const toChannel = (
  row: PersonalRow,
  person: PersonRow,
  shared: readonly StoredChannel[],
): PersonalChannel => ({
  id: row.id,
  afterMs: row.afterMs,
  label: labelOf(row.definition),
  way: wayOf(row.definition),
  isDefault: person.rows.length === 0,
  stored: resolve(row, person, shared),
});

export const wayOf = (definition: PersonalRow['definition']): string =>
  definition.by === 'channel' ? definition.channel.type : definition.by;

/** Readable in an incident's timeline, and unique by `suffix` and the end of the account's id. */
export function personalId({ id, email, name }: PersonRow, suffix: string): string {
  const who = slugOf(email?.split('@')[0] ?? name).slice(0, 16);
  return `${PREFIX}${who}-${id.slice(-8)}-${suffix}`;
}

/** Whether `personalId` gave the channel's id for this account, also under an earlier name. */
export const isPersonalId = (channel: string, { id }: Pick<PersonRow, 'id'>): boolean =>
  channel.startsWith(PREFIX) && channel.includes(`-${id.slice(-8)}-`);

const rowsOf = (person: PersonRow): readonly PersonalRow[] =>
  person.rows.length > 0 ? person.rows : defaultRows(person);

export function defaultRows(person: PersonRow): PersonalRow[] {
  if (person.email === null) return [];
  const definition = { by: 'mail', to: person.email } as const;
  return [
    { id: personalId(person, DEFAULT), afterMs: 0, definition, sealedSecrets: {}, filed: null },
  ];
}

function labelOf(definition: PersonalRow['definition']): string {
  if (definition.by !== 'channel') {
    return `${{ mail: 'Mail', sms: 'SMS', call: 'Call' }[definition.by]} to ${definition.to}`;
  }
  const { channel } = definition;
  if (channel.type === 'webpush') return `Push to ${channel.device ?? 'a browser'}`;
  return channel.id === channel.type ? channel.type : `${channel.id} (${channel.type})`;
}

function resolve(
  { id: alias, definition, sealedSecrets, filed }: PersonalRow,
  { token, id: owner }: PersonRow,
  shared: readonly StoredChannel[],
): StoredChannel | null {
  if (definition.by === 'channel') {
    // Only those who may edit channels may make the server call into its own network.
    const isPublicOnly = filed === null && !covers(token.scopes, 'channels:write');
    return { definition: definition.channel, sealedSecrets, alias, account: owner, isPublicOnly };
  }
  const { by, to } = definition;
  const sender = shared.find((one) => one.definition.type === (by === 'mail' ? 'email' : 'twilio'));
  if (sender === undefined) return null;
  const { cc: _cc, bcc: _bcc, ...account } = sender.definition as Channel & Record<'cc' | 'bcc', 0>;
  const addressed = { ...account, to: [to], ...(by !== 'mail' && { by }) } as Channel;
  return { definition: addressed, sealedSecrets: sender.sealedSecrets, alias, account: owner };
}

/** By email address or, for calendars, by a name or else the part before the @ that only one person has. */
export function findPerson(people: readonly Person[], who: string): Person | null {
  if (who.includes('@')) return people.find(({ email }) => email === who.toLowerCase()) ?? null;
  const plain = (name: string): string =>
    name
      .normalize()
      .toLowerCase()
      .replace(/[\s._]+/g, ' ');
  const wanted = plain(who);
  const named = people.filter(({ name }) => plain(name) === wanted);
  const found =
    named.length > 0
      ? named
      : people.filter(({ email }) => plain(email ?? '').startsWith(`${wanted}@`));
  return found.length === 1 ? (found[0] ?? null) : null;
}

/**
 * Completes a sentence that begins with their name; null if they can be notified. `failing`: the ids of
 * the personal channels whose messages do not arrive.
 */
export function whyUnreachable(
  person: Person | null,
  failing: readonly string[] = [],
): string | null {
  if (person === null) return 'has no account';
  if (person.isRefused === true) return 'is refused by the identity provider';
  if (reachOf(person.token, 'incidents:read') === null) return 'may not see incidents';
  const usable = person.channels.filter(({ stored }) => stored !== null);
  if (usable.length === 0) return 'has no personal channel';
  return usable.every(({ id }) => failing.includes(id)) ? ONLY_FAILING : null;
}

export const isPersonalChannel = (id: string): boolean => id.startsWith(PREFIX);

/** A channel in a sentence, after `withChannelNames`: `Ada (call)`, or `the channel Ops`. */
export const describeChannel = ({ channel, channelName }: NamedChannel): string =>
  channelName !== undefined && isPersonalChannel(channel)
    ? channelName
    : `the channel ${channelName ?? channel}`;

export interface NamedChannel {
  readonly channel: string;
  readonly channelName?: string;
}

/** The personal channel with this id, and whose it is. */
export async function findPersonalChannel(db: Queryable, id: string) {
  if (!isPersonalChannel(id)) return null;
  for (const person of await loadPeople(db)) {
    const stored = person.channels.find((one) => one.id === id)?.stored ?? null;
    if (stored !== null) return { person, stored };
  }
  return null;
}

/**
 * Adds each channel's name: for a personal one, whose it is, without its address. Call it after
 * redaction: what a reader may not see has no id left to be named by.
 */
export async function withChannelNames<Entry extends object>(
  db: Queryable,
  entries: readonly Entry[],
): Promise<Entry[]> {
  const idOf = (entry: Entry): string => ('channel' in entry ? String(entry.channel) : '');
  const ids = entries.map(idOf).filter(Boolean);
  if (ids.length === 0) return [...entries];
  const names = await selectChannelNames(db);
  for (const person of ids.some(isPersonalChannel) ? await selectPeople(db) : []) {
    for (const { id, definition } of rowsOf(person))
      names.set(id, `${person.name} (${wayOf(definition)})`);
  }
  return entries.map((entry) => {
    const channelName = names.get(idOf(entry));
    return channelName === undefined ? entry : { ...entry, channelName };
  });
}

export const storedChannelsOf = (people: readonly Person[]): StoredChannel[] =>
  people.flatMap(({ channels }) => channels.flatMap(({ stored }) => stored ?? []));
