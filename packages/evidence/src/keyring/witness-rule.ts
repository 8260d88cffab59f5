/** Which agents witness the log. Each raises the majority that all evidence waits for, so it must be meant to stay. */
import { isEphemeral, type KeyRing, type RingKey } from '@trustmonitor/protocol';
import { isMajorityPolicy, listAgentWitnesses } from './agent-policy.ts';
import { vouchedRing } from './amend.ts';
import type { TrustedKeyRing, Voter } from './ring.ts';

/** A checkpoint holds 64 signatures, and may need a majority of both the old and the new witnesses. */
const MAX_WITNESSES = 32;

export function mayWitness(ring: TrustedKeyRing, voter: Pick<Voter, 'agent' | 'region'>): boolean {
  if (isEphemeral(voter) || ring.isPrivate(voter.region)) return false;
  const witnesses = ring.trustedKeysOf('agent-witness');
  return witnesses.length < MAX_WITNESSES || witnesses.some(({ agent }) => agent === voter.agent);
}

/**
 * Like `vouchedRing`, but makes no new witness of an agent that is offline, unless there would be none. A coordinator
 * adds its witness key again when it is back.
 */
export function vouchWithoutOffline(
  next: KeyRing,
  previous: TrustedKeyRing,
  isOffline: (agent: string) => boolean,
): KeyRing {
  const ring = vouchedRing(next);
  const isNewAndOffline = ({ agent, kid }: RingKey): boolean =>
    previous.key(kid) !== undefined && !previous.vouchesFor(kid) && isOffline(agent ?? '');
  const witnesses = listAgentWitnesses(ring);
  const absent = new Set(witnesses.filter(isNewAndOffline));
  if (absent.size === witnesses.length || !isMajorityPolicy(ring)) return ring;
  return vouchedRing(
    { ...ring, keys: ring.keys.filter((key) => !absent.has(key)) },
    { before: ring },
  );
}
