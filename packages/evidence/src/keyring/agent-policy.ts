/** The witness policy that follows from the agents of a ring. */
import { witnessName, type KeyRing, type RingKey } from '@trustmonitor/protocol';
import { keyIdOf, publicKeyOf } from '../ed25519/public-key.ts';
import { parsePolicy, type PolicyWitness } from '../log/policy.ts';
import { noteKeyOf, type NoteKey } from '../log/vkey.ts';
import { majorityPolicy, type StatedPolicy } from '../log/witness-policy.ts';

export const listAgentWitnesses = ({ keys }: Pick<KeyRing, 'keys'>): RingKey[] =>
  keys.filter(
    ({ role, revokedAtLogSize }) => role === 'agent-witness' && revokedAtLogSize === null,
  );

/** A majority of the agents' unrevoked witness keys, in ring order, must cosign the log. The tiebreaker joins two. */
export function agentPolicyOf(
  { network, keys }: Pick<KeyRing, 'network' | 'keys'>,
  logKey: NoteKey,
  others: readonly PolicyWitness[] = [],
  tiebreaker?: RingKey,
): StatedPolicy {
  const entries = listAgentWitnesses({ keys });
  if (entries.length === 2 && tiebreaker !== undefined) entries.push(tiebreaker);
  const witnesses = entries.flatMap((entry) => {
    const { agent } = entry;
    if (agent === null) return [];
    const key = noteKeyOf(witnessName(network, agent), 'cosignature', publicKeyOf(entry));
    return [{ name: agent, key }];
  });
  return majorityPolicy(logKey, witnesses, others);
}

/** The policy's external witnesses. */
export function otherWitnessesOf({
  policy,
  keys,
}: Pick<KeyRing, 'policy' | 'keys'>): PolicyWitness[] {
  if (policy.witness === null) return [];
  const own = new Set(keys.map(({ kid }) => kid));
  return parsePolicy(policy.witness).witnesses.filter(
    ({ key }) => !own.has(keyIdOf(key.publicKey)),
  );
}

/** Whether `majorityPolicy` generated the policy; false for a custom one. */
export function isMajorityPolicy(ring: Pick<KeyRing, 'policy' | 'keys'>): boolean {
  if (ring.policy.witness === null) return false;
  const { logs, witnesses } = parsePolicy(ring.policy.witness);
  const [log] = logs;
  const others = otherWitnessesOf(ring);
  const names = new Set(others.map(({ name }) => name));
  const agents = witnesses.filter(({ name }) => !names.has(name));
  if (log === undefined) return false;
  const { witness, f } = majorityPolicy(log, agents, others);
  return witness === ring.policy.witness && f === ring.policy.f;
}
