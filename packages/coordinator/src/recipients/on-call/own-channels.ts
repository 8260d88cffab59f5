/** What people change for themselves: their channels, the order of those, and their calendar's address. */
import {
  MAX_PERSONAL_CHANNELS,
  TrustMonitorError,
  type PersonalChannelInput,
  type PersonalOrderInput,
  type Uuid7,
} from '@trustmonitor/protocol';
import { lockAccount } from '../../platform/accounts/accounts-table.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { found, invalidInput } from '../../platform/runtime/input-errors.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { StoredDelivery } from '../channels/deliveries-table.ts';
import { sendTest } from '../channels/test-channel.ts';
import { selectSealedChannels } from '../../platform/store/channels.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import {
  deletePersonalChannel,
  insertPersonalChannel,
  raiseCalendarVersion,
  swapAnnounced,
  updatePagedFor,
  updatePersonalDelay,
} from './people-table.ts';
import {
  defaultRows,
  loadPeople,
  toChannel,
  wayOf,
  type Person,
  type PersonalChannel,
} from './people.ts';
import { newPersonalId, readDelay, readPersonalChannel } from './personal-input.ts';
import { retireDestination } from '../channels/destination.ts';

export const NO_SENDER = 'There is no shared channel to send this through.';
const PUBLIC_ONLY =
  'With your role, a personal channel reaches only public addresses. Use one, or ask an admin for the role editor.';

export interface Self {
  readonly clock: Clock;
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
export function changeOwn(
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

/** Sends a test. Its error also says when the person's role is the reason. */
export async function testOwnChannel(
  self: Self,
  { stored, label }: PersonalChannel,
): Promise<StoredDelivery> {
  if (stored === null) throw new TrustMonitorError('not_found', NO_SENDER);
  const sent = await sendTest(self, stored, self.actor, `“${label}”`);
  const isByRole =
    stored.isPublicOnly === true && sent.lastError?.includes('has no public address');
  return isByRole === true ? { ...sent, lastError: `${sent.lastError}. ${PUBLIC_ONLY}` } : sent;
}

interface Adding {
  readonly test?: boolean;
  readonly keepMail?: boolean;
}

export async function addOwnChannel(
  self: Self,
  input: PersonalChannelInput,
  { test = false, keepMail = false }: Adding,
): Promise<Person> {
  const owner = requireRoom(await requirePerson(self.database, self.account));
  const shared = await selectSealedChannels(self.database);
  const described = readPersonalChannel(
    input,
    null,
    self.secretBox,
    shared.map((one) => one.definition),
  );
  const row = { id: newPersonalId(owner, input), ...described, filed: null };
  const failure = test
    ? (await testOwnChannel(self, toChannel(row, owner, shared))).lastError
    : null;
  if (failure !== null) {
    throw new TrustMonitorError(
      'input.invalid',
      `the test did not arrive, so the channel was not added: ${failure}`,
    );
  }
  return changeOwn(self, 'own_channel.added', async (tx, person) => {
    const hasMail = requireRoom(person).channels.some(
      (one) => one.isDefault && one.stored !== null,
    );
    const kept =
      keepMail && hasMail && input.to?.toLowerCase() !== person.email ? defaultRows(person) : [];
    for (const one of [...kept, row]) await insertPersonalChannel(tx, person.id, one);
    return { id: row.id, afterMs: row.afterMs, channel: wayOf(row.definition) };
  });
}

function requireRoom(person: Person): Person {
  if (person.rows.length < MAX_PERSONAL_CHANNELS) return person;
  throw invalidInput('/by', `you have ${MAX_PERSONAL_CHANNELS} channels`, 'Remove one first.');
}

const requireOwn = ({ rows }: Person, id: string) =>
  found(
    rows.find((one) => one.id === id),
    `channel ${id} of yours`,
  );

export function orderOwnChannels(self: Self, { channels }: PersonalOrderInput): Promise<Person> {
  return changeOwn(self, 'own_channel.ordered', async (tx, person) => {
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
  return changeOwn(self, 'own_channel.removed', async (tx, person) => {
    const { stored, way } = person.channels.find((one) => one.id === id) ?? {};
    if (stored) await retireDestination(tx, stored);
    await deletePersonalChannel(tx, requireOwn(person, id).id);
    return { id, channel: way };
  });
}

export function renewOwnCalendar(self: Self): Promise<Person> {
  return changeOwn(self, 'calendar.renewed', async (tx, { id }) => {
    await raiseCalendarVersion(tx, id);
    return {};
  });
}

export function setShiftNotice(self: Self, notifyAtShiftStart: boolean): Promise<Person> {
  return changeOwn(self, 'shift_notice.set', async (tx, { id, announced }) => {
    await swapAnnounced(tx, id, announced, notifyAtShiftStart ? (announced ?? []) : null);
    return { notifyAtShiftStart };
  });
}

export function setOwnPaging(self: Self, pagedFor: 'all' | 'routed'): Promise<Person> {
  return changeOwn(self, 'own_paging.set', async (tx, { id }) => {
    await updatePagedFor(tx, id, pagedFor);
    return { pagedFor };
  });
}
