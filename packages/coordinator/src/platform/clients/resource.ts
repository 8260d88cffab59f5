/** Clients, through the API or in a monitors file. */
import {
  findClientGroup,
  CLIENT_KIND,
  TrustMonitorError,
  isEverything,
  newIdOf,
  type Client,
  type ClientInput,
  type FieldError,
} from '@trustmonitor/protocol';
import { auditedFields, type Resource } from '../resources/index.ts';
import { invalidInput } from '../runtime/input-errors.ts';
import { digestOfState } from '../runtime/state-digest.ts';
import { listSome } from '../runtime/text.ts';
import { lock } from '../store/advisory-locks.ts';
import { insertAudit } from '../store/audit.ts';
import {
  markClientRemoved,
  selectBelongings,
  selectClients,
  updateClientOwners,
  type StoredClient,
} from '../store/clients-table.ts';
import { endGroup } from '../store/tenures/index.ts';
import { hasRule, nameKey } from './rules.ts';
import { writeClient } from './store.ts';

/** Labels can divide a group between clients. */
const listWholeGroups = (selector: Client['selector']): readonly string[] =>
  selector?.labels === undefined ? (selector?.groups ?? []) : [];

/** No monitor could be added to a group that two clients select. */
function describeSharedGroup(selector: Client['selector'], others: readonly Client[]) {
  const own = listWholeGroups(selector);
  for (const other of others) {
    const group = listWholeGroups(other.selector).find((one) => own.includes(one));
    if (group !== undefined)
      return `the group ${group} belongs to the client ${other.id}. Take it out of that client's selector first.`;
  }
  return undefined;
}

export const CLIENTS: Resource<ClientInput, Client, StoredClient> = {
  kind: CLIENT_KIND,
  prepare({ id, ...client }) {
    if (client.selector === undefined || !isEverything(client.selector))
      return { id: id ?? newIdOf(client.name), ...client };
    const hint = 'Name a group or a label, such as {groups: [Bakery]}, or leave the selector out.';
    throw invalidInput('/selector', 'the client would get every monitor', hint);
  },
  idOf: ({ id }) => id,

  select: async (db) => new Map((await selectClients(db)).map((one) => [one.definition.id, one])),
  selectOwned: async (db, owner, beside) =>
    (await selectClients(db))
      .filter((one) => one.owner === owner && !beside.includes(one.definition.id))
      .map(({ definition }) => definition.id),

  async validateAll(db, { items, ids }) {
    const stored = (await selectClients(db)).map(({ definition }) => definition);
    const others = stored.filter(({ id }) => !ids.includes(id));
    return items.flatMap(({ selector }, i): FieldError[] => {
      const earlier = [...others, ...items.slice(0, i)];
      const twin = earlier.find((one) => hasRule(one, selector));
      const detail = twin
        ? `the client ${twin.id} has this selector already. If it is the same client, write id: ${twin.id}.`
        : describeSharedGroup(selector, earlier);
      return detail === undefined ? [] : [{ pointer: `/${i}/selector`, detail }];
    });
  },
  async requireUnused(db, { pruned }, settles) {
    for (const client of pruned) {
      const { monitors, statusPages, slas, channels } = await selectBelongings(db, client);
      const left = Object.entries({
        status_page: statusPages,
        sla: slas,
        channel: channels,
        monitor: monitors,
      }).flatMap(([kind, ids]) =>
        ids.flatMap((id) => (settles(kind, id) ? [] : `the ${nameKey(`${kind}/${id}`)}`)),
      );
      if (left.length === 0) continue;
      throw new TrustMonitorError('client.in_use', `${client} still has ${listSome(left)}`, {
        hint: `To remove the client with all that it has, run \`trustmonitor clients remove ${client}\`.`,
      });
    }
  },

  before: ({ definition }) => ({ definition }),
  after: ({ item }) => ({ definition: item }),

  locksRecipients: true,
  lock: (tx) => lock(tx, 'telling'),
  async write(tx, changed, _run, { actor }) {
    for (const { item: after, stored } of changed)
      await writeClient(
        tx,
        { before: stored?.definition ?? null, after },
        { actor, isDeclared: true },
      );
  },
  async remove(tx, pruned, _run, { actor }) {
    for (const { definition } of pruned) {
      await markClientRemoved(tx, definition.id);
      const group = findClientGroup(definition);
      if (group !== undefined) await endGroup(tx, group);
      const detail = auditedFields(CLIENT_KIND, { definition }, null);
      const entry = { actor, action: 'client.deleted', subject: definition.id };
      await insertAudit(tx, { ...entry, detail, before: digestOfState(definition) });
    }
  },
  updateOwners: updateClientOwners,
};
