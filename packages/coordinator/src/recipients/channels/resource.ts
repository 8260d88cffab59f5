/** Channels in a monitors file. */
import { withOwner, assignOutlet } from '../../platform/clients/index.ts';
import {
  CHANNEL_KIND,
  ROUTING_KIND,
  TrustMonitorError,
  secretFieldsOf,
  type ChannelInput,
} from '@trustmonitor/protocol';
import type { Resource, Run } from '../../platform/resources/index.ts';
import { listSome } from '../../platform/runtime/text.ts';
import { lockById } from '../../platform/store/advisory-locks.ts';
import {
  selectChannelsById,
  selectChannelsOwned,
  selectLimitedChannels,
  updateChannelOwners,
  type OwnedChannel,
} from '../../platform/store/channels.ts';
import { listUsers } from './recipient-users.ts';
import { isSensitive, removeChannel, sealChannel, viewOf, writeChannel } from './channels.ts';

/** A caller who may only plan sends nothing, and a refusal would tell it whether it has guessed a hidden value. */
const isUnbound = ({ isAdmin, may }: Run): boolean => isAdmin || !may(CHANNEL_KIND.scopes.write);

/** A client's channel is limited, by default to all of that client's monitors. */
export const limitToClient = (input: ChannelInput): ChannelInput =>
  typeof input.client === 'string' ? { only: {}, ...input } : input;

export const CHANNELS: Resource<ChannelInput, ChannelInput, OwnedChannel> = {
  kind: CHANNEL_KIND,
  prepare: limitToClient,
  idOf: ({ id }) => id,
  assign: (tx, item, run) =>
    item.only === undefined
      ? Promise.resolve({ item: withOwner(item, null) })
      : assignOutlet(tx, item, { key: `channel/${item.id}`, selectors: [item.only] }, run),

  select: selectChannelsById,
  selectOwned: selectChannelsOwned,

  validate: ({ item, stored }, run) => void sealChannel(item, stored, run.box, isUnbound(run)),
  async requireUnused(db, { pruned }, settles) {
    for (const channel of pruned) {
      const users = await listUsers(db, channel);
      const left = users.filter(({ kind, id }) => !settles(kind, id)).map(({ id }) => id);
      if (left.length === 0) continue;
      const message = `${channel} cannot be pruned: ${listSome(left)} would lose notifications`;
      throw new TrustMonitorError('channel.busy', message, {
        hint: 'Remove the channel there first, or keep it in the file.',
      });
    }
  },
  async requireUnnamed(db, items, settles) {
    for (const { id } of items.filter(({ only }) => only !== undefined)) {
      const users = await listUsers(db, id);
      // These only send their own mail through it.
      const left = users.filter(
        (one) => !['status_page', 'sla'].includes(one.kind) && !settles(one.kind, one.id),
      );
      if (left.length === 0) continue;
      const names = left.map((one) => (one.kind === ROUTING_KIND.name ? 'the routing' : one.id));
      const message = `${id} cannot be limited while it is named by ${listSome(names)}`;
      throw new TrustMonitorError('channel.busy', message, {
        hint: 'Remove it there first. A limited channel gets the outages of its monitors without being named.',
      });
    }
  },

  references: {
    noun: 'limited channel',
    verb: 'gets',
    selectAll: async (db) =>
      (await selectLimitedChannels(db)).map(({ definition }) => ({ definition, claim: null })),
    claim: () => Promise.resolve({ teams: [] }),
  },
  before: viewOf,
  after: ({ item, stored }, run) => viewOf(sealChannel(item, stored, run.box, isUnbound(run))),
  guesses: (input) =>
    Object.entries(input)
      .filter(([field, value]) =>
        secretFieldsOf(input.type).includes(field)
          ? [value].flat().some((one) => typeof one === 'string')
          : isSensitive(input.type, field, value),
      )
      .map(([field]) => field),

  async lock(tx, { ids, pruned }) {
    for (const id of [...ids, ...pruned].toSorted()) await lockById(tx, 'channel', id);
  },
  async write(tx, changed, { box }, { actor }) {
    for (const { item, stored } of changed) await writeChannel(tx, item, stored, box, actor);
  },
  async remove(tx, pruned, _run, { actor }) {
    for (const stored of pruned) await removeChannel(tx, stored, actor);
  },
  updateOwners: updateChannelOwners,
};
