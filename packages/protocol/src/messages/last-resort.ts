/** The last-resort alert: what chosen agents need to notify a channel when the server is lost. */
import Type, { type Static } from 'typebox';
import { parserOf } from '../parsing/parse.ts';
import { Slug, Strict } from '../schema.ts';

const LastResortOrder = Strict({
  /** The channel with its secrets. Open, because the coordinator may be newer than the agent. */
  channel: Type.Object({ id: Slug, type: Type.String() }, { additionalProperties: true }),
  /** Agents cannot talk to each other without the server, so their turns are fixed in advance. */
  role: Type.Enum(['sender', 'standby', 'reserve']),
  /** The coordinators' public URL. */
  apiUrl: Type.String(),
  /** For a team's channel: the only monitors that the alert may name. */
  monitors: Type.Optional(Type.Array(Slug)),
  vapid: Type.Optional(Strict({ publicKey: Type.String(), privateKey: Type.String() })),
});
export type LastResortOrder = Static<typeof LastResortOrder>;

/** In the answer to a keepalive that names another digest. It replaces all earlier orders. */
export const LastResortOrders = Strict({
  /** Empty without orders. */
  digest: Type.String({ maxLength: 64 }),
  orders: Type.Array(LastResortOrder),
});
export type LastResortOrders = Static<typeof LastResortOrders>;

/** In the keepalives of agents that can take orders. */
export const LastResortReport = Strict({
  digest: Type.String({ maxLength: 64 }),
  /** Equal for processes on one machine. */
  machine: Type.String({ maxLength: 64 }),
  /** The channels whose receivers the agent cannot reach. */
  unreachable: Type.Array(Strict({ channel: Slug, reason: Type.String({ maxLength: 400 }) })),
});
export type LastResortReport = Static<typeof LastResortReport>;

/** An agent's file: its orders, and the alerts that it has sent and not resolved yet. */
const LastResortFile = Strict({
  ...LastResortOrders.properties,
  open: Type.Array(Strict({ order: LastResortOrder, since: Type.String() })),
});
export type LastResortFile = Static<typeof LastResortFile>;
export const lastResortFileParser = parserOf(LastResortFile);

/** Who is notified if the whole server dies. */
export const LastResortStatus = Strict({
  hasDeadManSwitch: Type.Boolean(),
  /** Each agent that a channel names or gets by default, in the order in which they would send. */
  agents: Type.Array(
    Strict({
      channel: Slug,
      agent: Slug,
      /** Why it would not send; absent if it is ready. */
      problem: Type.Optional(Type.String()),
      isOnServer: Type.Boolean(),
    }),
  ),
});
export type LastResortStatus = Static<typeof LastResortStatus>;
