/**
 * The slots of reusable tokens.
 *
 * An evidence file holds every version of the key ring, so scaling must not add
 * versions. Instead, a token's first agent brings a vote key for each slot, and one version enrols them all. Agents derive
 * these keys from a seed in the token, which they never send and the server does not keep.
 *
 *     free -- an agent joins --> held -- silent for FREE_AFTER_SECONDS --> free
 *
 * The holder is the agent whose broker key is stored under the slot's name. It loses a free slot only if another takes it.
 */
import type { TrustedKeyRing } from '@trustmonitor/evidence';
import { TrustMonitorError, parseSlotName } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { deleteDrain } from '../drains/drains-table.ts';
import { deleteTrust } from '../trust/trust-table.ts';
import { selectFreeSlot } from './join-tokens-table.ts';

/** Longer than agents take to return after a restart of the broker or a bad link. */
const FREE_AFTER_SECONDS = 60;

/** Their names. Empty before the token's first use, and after its revocation. */
export const listSlots = (ring: TrustedKeyRing, tokenId: string): string[] =>
  ring.voters().flatMap(({ agent }) => (parseSlotName(agent)?.tokenId === tokenId ? agent : []));

/** Returns a slot that has nothing left of its last agent. Throws `conflict` if all are held. */
export async function clearSlot(
  tx: Queryable,
  slots: readonly string[],
  nkey: string,
): Promise<string> {
  const agent = await selectFreeSlot(tx, slots, nkey, FREE_AFTER_SECONDS);
  if (agent === null) {
    throw new TrustMonitorError('conflict', `the join token is at its limit of ${slots.length}`, {
      hint: `An agent counts for ${FREE_AFTER_SECONDS} seconds after it has stopped. For more agents, create a token with a higher --limit.`,
    });
  }
  await deleteDrain(tx, 'agent', agent);
  await deleteTrust(tx, agent);
  return agent;
}

/** Throws `input.invalid` if the key ring cannot take that many more agents in the region. */
export function requireRoom(ring: TrustedKeyRing, region: string, limit: number): void {
  const most = ring.document.delegation?.maxAgentsPerRegion ?? 0;
  const left = most - ring.voters().filter((voter) => voter.region === region).length;
  if (limit <= left) return;
  throw new TrustMonitorError(
    'input.invalid',
    `the limit is ${limit}, but ${region} has room for ${left} more of its ${most} agents`,
    {
      where: '/limit',
      hint: 'Choose a lower limit, or revoke a token that "trustmonitor agents tokens" lists.',
    },
  );
}

/** Throws `conflict` for an ephemeral agent, which would take another slot if it were revoked alone. */
export function requirePermanent(agent: string): void {
  const slot = parseSlotName(agent);
  if (slot === null) return;
  throw new TrustMonitorError(
    'conflict',
    `${agent} is ephemeral, and could join again with its token`,
    {
      hint: `Stop it, and it is forgotten. To lock it out, run "trustmonitor agents tokens delete ${slot.tokenId}", which revokes all agents of that token.`,
    },
  );
}
