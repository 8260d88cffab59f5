/** The reasons to refuse an agent's request to join. */
import { verifyWithNkey } from '@trustmonitor/bus';
import { decodeBase64, joinMessage, openJoin, type TrustedKeyRing } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  PUSH,
  TIEBREAKER,
  TrustMonitorError,
  isEphemeral,
  nameSlot,
  type JoinRequest,
  type JoinStatement,
  type RootKey,
} from '@trustmonitor/protocol';
import { notFound } from '../../platform/runtime/input-errors.ts';
import type { JoinGrant, StoredJoinToken } from './join-tokens-table.ts';
import { listSlots } from './slots.ts';
import { hasSeed, joinTokenHash } from './token.ts';

const ONCE =
  'Create a new one with "trustmonitor agents add --region REGION"; it is valid for an hour.';
const REUSABLE = 'Create a new one with "trustmonitor agents add --region REGION --reusable".';

export const refused = (why: string, hint = ONCE): TrustMonitorError =>
  new TrustMonitorError('join.refused', why, { hint });

export function openRequest({ token, envelope, nkeySignature }: JoinRequest): JoinStatement {
  const statement = openJoin(envelope, nodeVerifier);
  if (!verifyWithNkey(statement.nkey, joinMessage(envelope), decodeBase64(nkeySignature))) {
    throw new TrustMonitorError('signature.invalid', 'the signature by the NKey does not verify');
  }
  if (statement.token !== joinTokenHash(token)) {
    throw refused('the request was signed for another join token');
  }
  if (hasSeed(token)) {
    throw refused(
      'this agent is too old for a reusable token',
      'Upgrade it to the release of the server.',
    );
  }
  return statement;
}

/** These names have a special meaning in the key ring, in the witness policy, or at the broker. */
const RESERVED_NAMES: readonly string[] = [
  PUSH.agent,
  TIEBREAKER.agent,
  'agents',
  'none',
  'coordinator',
];

export function requireName(agent: string, grant: JoinGrant, ring: TrustedKeyRing): void {
  if (grant.agent !== null && grant.agent !== agent) {
    throw refused(`the join token is for the agent ${grant.agent}, not for ${agent}`);
  }
  const elsewhere = ring.document.keys.some(
    (key) => key.agent === agent && key.region !== grant.region,
  );
  const isTaken = ring.hasAgent(agent) && grant.agent === null;
  if (!isTaken && !elsewhere && !RESERVED_NAMES.includes(agent) && !isEphemeral({ agent })) return;
  throw new TrustMonitorError('agent.exists', `the name ${agent} is taken`, {
    hint:
      'Choose another name: add --name NAME to "trustmonitor agent join", or set TM_AGENT=NAME. To replace a machine ' +
      `in the same region, get its token with "trustmonitor agents add --region ${grant.region} --agent ${agent}".`,
  });
}

export function requireUsable(
  token: StoredJoinToken | null,
  slotKeys: readonly RootKey[],
): StoredJoinToken {
  if (token === null) throw refused('the join token is unknown or was revoked', REUSABLE);
  if (token.isExpired)
    throw refused(`the join token expired at ${token.expiresAt.toISOString()}`, REUSABLE);
  if (slotKeys.length === token.limit) return token;
  throw refused(`the request has ${slotKeys.length} keys for a limit of ${token.limit}`, REUSABLE);
}

/** `signer` has signed the request, which proves that the agent has the token's seed. */
export function requireSlotKeys(
  ring: TrustedKeyRing,
  tokenId: string,
  signer: RootKey,
  slotKeys: readonly RootKey[],
): void {
  if (listSlots(ring, tokenId).length === 0)
    throw refused('the keys of the join token were revoked', REUSABLE);
  // `find` also refuses a key that is no point of the curve.
  const areEnrolled = slotKeys.every(
    ({ kid }, at) => ring.find(kid)?.agent === nameSlot(tokenId, at + 1),
  );
  if (areEnrolled && signer.kid === slotKeys[0]?.kid) return;
  throw refused('the join token was first used with other keys', REUSABLE);
}

/** Revoking a used token would seem to lock its agent out, and would not. */
export function refuseRevocation(id: string, token: StoredJoinToken | null): TrustMonitorError {
  if (!token?.usedBy) return notFound(`join token ${id}`);
  return new TrustMonitorError(
    'conflict',
    `${token.usedBy} has already joined with the token ${id}`,
    {
      hint: `The token works no more. To lock that agent out, run "trustmonitor agents delete ${token.usedBy}".`,
    },
  );
}
