/** Every key that has ever been allowed to vote. */
import { encodeHex, listMembers, type TrustedKeyRing } from '@trustmonitor/evidence';
import { isEphemeral, isFunction, type RingKey, type UptimeRevision } from '@trustmonitor/protocol';

export interface Voter extends RingKey {
  readonly agent: string;
  readonly region: string;
  readonly isVouched: boolean;
  /** A function has none, and a machine that is scaled in may take its last batches along. */
  readonly hasChain: boolean;
  /** Whether its batches can hold votes on the audited monitor. */
  readonly isConcerned: boolean;
}

/** By public key, in hex. The newest entry of each counts. */
export function listVoters(
  ring: TrustedKeyRing,
  revisions: readonly UptimeRevision[],
): Map<string, Voter> {
  const { versions } = ring;
  const rules = [...new Map(revisions.map((rule) => [rule.regions.join(), rule])).values()];
  const members = versions.flatMap((one) => rules.flatMap((rule) => listMembers(rule, one)));
  const regions = new Set(members.map(({ region }) => region));
  const voters = new Map<string, Voter>();
  for (const key of versions.flatMap((one) => one.keysOf('agent-vote'))) {
    const { agent, region } = key;
    if (agent === null || region === null) continue;
    voters.set(encodeHex(Buffer.from(key.x, 'base64url')), {
      ...key,
      agent,
      region,
      isVouched: ring.vouchesFor(key.kid),
      hasChain: !isFunction(key) && !isEphemeral(key),
      isConcerned: regions.has(region) || isFunction(key),
    });
  }
  return voters;
}
