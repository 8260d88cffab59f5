/** The witness policy that follows from the agents of a ring. */
import { witnessName, type KeyRing } from '@trustmonitor/protocol';
import { keyIdOf, publicKeyOf } from '../ed25519/public-key.ts';
import { parsePolicy, type PolicyWitness } from '../log/policy.ts';
import { noteKeyOf, type NoteKey } from '../log/vkey.ts';
import { majorityPolicy, type StatedPolicy } from '../log/witness-policy.ts';

/** A majority of the agents' unrevoked witness keys, in ring order, must cosign the log. */
export function agentPolicyOf(
  { network, keys }: Pick<KeyRing, 'network' | 'keys'>,
  logKey: NoteKey,
  others: readonly PolicyWitness[] = [],
): StatedPolicy {
  const witnesses = keys.flatMap((entry) => {
    const { role, agent, revokedAtLogSize } = entry;
    if (role !== 'agent-witness' || agent === null || revokedAtLogSize !== null) return [];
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
