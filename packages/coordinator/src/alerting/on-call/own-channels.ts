/** What people change for themselves: their channels, the order of those, and their calendar's address. */
import {
  MAX_PERSONAL_CHANNELS,
  type PersonalChannelInput,
  type PersonalOrderInput,
  type Uuid7,
} from '@trustmonitor/protocol';
import { lockAccount } from '../../platform/accounts/accounts-table.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { found, invalidInput } from '../../platform/runtime/input-errors.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import { selectChannels } from '../../platform/store/channels.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import {
  deletePersonalChannel,
  insertPersonalChannel,
  raiseCalendarVersion,
  swapAnnounced,
  updatePersonalDelay,
} from './people-table.ts';
import { loadPeople, type Person } from './people.ts';
import { newPersonalId, readDelay, readPersonalChannel } from './personal-input.ts';

export interface Self {
  readonly database: Database;
  readonly secretBox: SecretBox;
  readonly account: Uuid7;
  readonly actor: Actor;
}

export async function requirePerson(db: Queryable, account: Uuid7): Promise<Person> {
  return found(
    (await loadPeople(db)).find(({ id }) => id === account),
    'such person',
  );
}

/** `work` returns the detail of the audit entry. */
function change(
  { database, account, actor }: Self,
  action: string,
  work: (tx: Queryable, person: Person) => Promise<Record<string, unknown>>,
): Promise<Person> {
  return database.transaction(async (tx) => {
    await lockAccount(tx, account);
    const detail = await work(tx, await requirePerson(tx, account));
    await insertAudit(tx, { actor, action, subject: account, detail });
    return requirePerson(tx, account);
  });
}

export function addOwnChannel(self: Self, input: PersonalChannelInput): Promise<Person> {
  return change(self, 'own_channel.added', async (tx, person) => {
    if (person.rows.length >= MAX_PERSONAL_CHANNELS) {
      throw invalidInput('/by', `you have ${MAX_PERSONAL_CHANNELS} channels`, 'Remove one first.');
    }
    const row = readPersonalChannel(input, null, self.secretBox, await selectChannels(tx));
    const id = newPersonalId(person, input);
    await insertPersonalChannel(tx, person.id, { id, ...row, filed: null });
    return { id, afterMs: row.afterMs };
  });
}

const requireOwn = ({ rows }: Person, id: string) =>
  found(
    rows.find((one) => one.id === id),
    `channel ${id} of yours`,
  );

export function orderOwnChannels(self: Self, { channels }: PersonalOrderInput): Promise<Person> {
  return change(self, 'own_channel.ordered', async (tx, person) => {
    for (const [i, { id, after }] of channels.entries()) {
      await updatePersonalDelay(
        tx,
        requireOwn(person, id).id,
        readDelay(after, `/channels/${i}/after`),
      );
    }
    return { channels };
  });
}

export function removeOwnChannel(self: Self, id: string): Promise<Person> {
  return change(self, 'own_channel.removed', async (tx, person) => {
    await deletePersonalChannel(tx, requireOwn(person, id).id);
    return { id };
  });
}

export function renewOwnCalendar(self: Self): Promise<Person> {
  return change(self, 'calendar.renewed', async (tx, { id }) => {
    await raiseCalendarVersion(tx, id);
    return {};
  });
}

export function setShiftNotice(self: Self, notifyAtShiftStart: boolean): Promise<Person> {
  return change(self, 'shift_notice.set', async (tx, { id, announced }) => {
    await swapAnnounced(tx, id, announced, notifyAtShiftStart ? (announced ?? []) : null);
    return { notifyAtShiftStart };
  });
}
