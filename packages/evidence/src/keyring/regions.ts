/** The root's changes to a region. Each returns the ring to sign, without a new version or new times. */
import { PRIVATE_OPERATOR, isMarkedPrivate, type KeyRing } from '@trustmonitor/protocol';
import { vouchedRing } from './amend.ts';
import { policyAfter } from './delegation.ts';
import type { TrustedKeyRing } from './ring.ts';

/**
 * The agents of a private region are no witnesses. Their witness keys are dropped and not revoked, because the
 * version that drops them may need their cosignatures. Throws `keyring.invalid` if no witness would be left.
 */
export function withPrivacy(previous: TrustedKeyRing, region: string, isPrivate: boolean): KeyRing {
  const before = previous.document;
  const operator = isPrivate ? PRIVATE_OPERATOR : findOperator(previous, region);
  const mark = <T extends { readonly region: string | null }>(one: T): T =>
    one.region === region ? { ...one, operator } : one;
  const dropped = previous
    .trustedKeysOf('agent-witness')
    .filter((key) => isPrivate && key.region === region);
  const keys = before.keys.filter((key) => !dropped.includes(key)).map(mark);
  const { delegation } = before;
  const ring = {
    ...before,
    keys,
    policy: policyAfter(before, keys),
    ...(delegation && { delegation: { ...delegation, regions: delegation.regions.map(mark) } }),
  };
  return previous.isWitnessed ? vouchedRing(ring, { before }) : ring;
}

/** Who ran the region before it was private. */
function findOperator(newest: TrustedKeyRing, region: string): string | null {
  for (const { document } of newest.versions.toReversed()) {
    const { delegation, keys } = document;
    const place = [...(delegation?.regions ?? []), ...keys].find((one) => one.region === region);
    if (place === undefined || !isMarkedPrivate(place)) return place?.operator ?? null;
  }
  return null;
}

/** The agents are no witnesses any more. Their witness keys are dropped, as in `withPrivacy`. */
export function withoutWitnesses(previous: TrustedKeyRing, agents: readonly string[]): KeyRing {
  const before = previous.document;
  const dropped = previous
    .trustedKeysOf('agent-witness')
    .filter(({ agent }) => agents.includes(agent ?? ''));
  const keys = before.keys.filter((key) => !dropped.includes(key));
  const ring = { ...before, keys, policy: policyAfter(before, keys) };
  return previous.isWitnessed ? vouchedRing(ring, { before }) : ring;
}

/** No more agents can join these regions. */
export function withoutJoining({ document: ring }: TrustedKeyRing, ...closed: string[]): KeyRing {
  const { delegation } = ring;
  if (delegation === undefined) return ring;
  const regions = delegation.regions.filter(({ region }) => !closed.includes(region));
  return { ...ring, delegation: { ...delegation, regions } };
}
