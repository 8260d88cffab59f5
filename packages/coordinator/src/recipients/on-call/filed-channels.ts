/** Personal channels in a monitors file. Those that people add themselves are not listed, and never pruned. */
import {
  MAX_PERSONAL_CHANNELS,
  PERSONAL_CHANNEL_KIND,
  formatDuration,
  type FieldError,
  type FiledPersonalChannel,
  type OwnerName,
} from '@trustmonitor/protocol';
import {
  auditedFields,
  ownerAfter,
  type Resource,
  type View,
} from '../../platform/resources/index.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { found, invalidInput } from '../../platform/runtime/input-errors.ts';
import { lock } from '../../platform/store/advisory-locks.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import {
  deleteFiledChannel,
  insertPersonalChannel,
  selectPeople,
  updateFiledOwners,
  type PersonalRow,
} from './people-table.ts';
import { newPersonalId, readPersonalChannel, type Described } from './personal-input.ts';
import { noAccount } from './rotations.ts';
import { changeDestination, retireDestination } from '../channels/destination.ts';
import { findPersonalChannel } from './people.ts';
import { showAddresses } from '../channels/address-secrets.ts';
import { unsealChannel } from '../channels/channels.ts';

type Shown = View<FiledPersonalChannel>;

export interface Filed extends Shown {
  readonly owner: OwnerName | null;
  readonly row: PersonalRow;
}

function viewOf(
  id: string,
  person: string,
  { afterMs, definition, sealedSecrets }: Described,
): Shown {
  const after = afterMs === 0 ? {} : { after: formatDuration(afterMs) };
  const shown = definition.by === 'channel' && { channel: showAddresses(definition.channel) };
  return {
    definition: { id, person: person.toLowerCase(), ...definition, ...shown, ...after },
    hidden: definition.by === 'channel' ? { channel: [definition.channel, sealedSecrets] } : {},
  };
}

/** By id. */
export async function selectFiled(db: Queryable): Promise<Filed[]> {
  const all = (await selectPeople(db)).flatMap(({ email, rows }) =>
    rows.flatMap((row) =>
      row.filed === null
        ? []
        : { ...viewOf(row.filed.id, email ?? '', row), owner: row.filed.owner, row },
    ),
  );
  return all.toSorted((a, b) => (a.definition.id < b.definition.id ? -1 : 1));
}

function audit(
  tx: Queryable,
  actor: Actor,
  subject: string,
  before: Shown | null,
  after: Shown | null,
) {
  const digestOf = (view: Shown | null) =>
    view && digestOfState([view.definition, view.hidden ?? {}]);
  return insertAudit(tx, {
    actor,
    action: `personal_channel.${after === null ? 'deleted' : 'written'}`,
    subject,
    detail: auditedFields(PERSONAL_CHANNEL_KIND, before, after),
    before: digestOf(before),
    after: digestOf(after),
  });
}

async function dropFiled(tx: Queryable, stored: Filed, actor: Actor): Promise<void> {
  const before = await findPersonalChannel(tx, stored.row.id);
  if (before) await retireDestination(tx, before.stored);
  await deleteFiledChannel(tx, stored.definition.id);
  await audit(tx, actor, stored.definition.id, stored, null);
}

export const PERSONAL_CHANNELS: Resource<FiledPersonalChannel, FiledPersonalChannel, Filed> = {
  kind: PERSONAL_CHANNEL_KIND,
  prepare: (input) => ({ ...input, person: input.person.toLowerCase() }),
  idOf: ({ id }) => id,

  select: async (db, ids) =>
    new Map(
      (await selectFiled(db))
        .filter(({ definition }) => ids.includes(definition.id))
        .map((one) => [one.definition.id, one]),
    ),
  selectOwned: async (db, owner, beside) =>
    (await selectFiled(db))
      .filter((one) => one.owner === owner && !beside.includes(one.definition.id))
      .map(({ definition }) => definition.id),

  validate: ({ item, stored }, { box, channels }) =>
    void readPersonalChannel(item, stored?.row ?? null, box, channels),
  async validateAll(db, { items }) {
    const known = new Set((await selectPeople(db)).map(({ email }) => email));
    return items.flatMap(({ person }, i): FieldError[] => {
      const pointer = `/${i}/person`;
      if (!known.has(person)) return [{ pointer, detail: noAccount(person) }];
      const earlier = items.slice(0, i).filter((one) => one.person === person).length;
      const detail = `${person} has more than ${MAX_PERSONAL_CHANNELS} channels`;
      return earlier === MAX_PERSONAL_CHANNELS ? [{ pointer, detail }] : [];
    });
  },
  async validateAlone(db, { item: { id, person }, stored }) {
    const known = (await selectPeople(db)).find(({ email }) => email === person);
    if (known === undefined) throw invalidInput('/person', noAccount(person));
    if (stored?.definition.person === person || known.rows.length < MAX_PERSONAL_CHANNELS) return;
    const message = `${person} has ${MAX_PERSONAL_CHANNELS} channels already`;
    throw invalidInput('/person', message, `Delete one before you add ${id}.`);
  },

  before: ({ definition, hidden = {} }) => ({ definition, hidden }),
  after: ({ item, stored }, { box, channels }) =>
    viewOf(item.id, item.person, readPersonalChannel(item, stored?.row ?? null, box, channels)),
  guesses: ({ channel }) => (channel === undefined ? [] : ['channel']),

  locksRecipients: true,
  lock: (tx) => lock(tx, 'telling'),
  async write(tx, changed, run, { actor }) {
    const people = await selectPeople(tx);
    for (const { item, stored } of changed) {
      const person = found(
        people.find(({ email }) => email === item.person),
        `person ${item.person}`,
      );
      const row = readPersonalChannel(item, stored?.row ?? null, run.box, run.channels);
      // Links in earlier messages act as the channel's owner, so a new owner gets a new id.
      const id =
        stored?.definition.person === item.person ? stored.row.id : newPersonalId(person, item);
      const filed = {
        id: item.id,
        owner: ownerAfter(run, PERSONAL_CHANNEL_KIND, stored?.owner ?? null),
      };
      const before = stored && (await findPersonalChannel(tx, stored.row.id));
      await deleteFiledChannel(tx, item.id);
      await insertPersonalChannel(tx, person.id, { id, ...row, filed });
      const after = before && (await findPersonalChannel(tx, stored.row.id));
      if (after)
        await changeDestination(tx, before.stored, after.stored, (one) =>
          unsealChannel(one, run.box),
        );
      else if (before) await retireDestination(tx, before.stored);
      await audit(tx, actor, item.id, stored, viewOf(item.id, item.person, row));
    }
  },
  async remove(tx, pruned, _run, { actor }) {
    for (const stored of pruned) await dropFiled(tx, stored, actor);
  },
  updateOwners: updateFiledOwners,
};
