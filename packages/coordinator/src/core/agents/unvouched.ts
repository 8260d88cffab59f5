/** Voters for which the root has not vouched. Verifiers refuse a verdict if more than half of its groups are theirs. */
import type { TrustedKeyRing } from '@trustmonitor/evidence';

export interface Unvouched {
  readonly agents: ReadonlySet<string>;
  /** The regions that have one. */
  readonly regions: ReadonlySet<string>;
}

const known = new WeakMap<TrustedKeyRing, Unvouched>();

/** None where verifiers make no such difference. */
export function findUnvouched(ring: TrustedKeyRing): Unvouched {
  const cached = known.get(ring);
  if (cached !== undefined) return cached;
  const matters = ring.isWitnessed && ring.document.delegation?.voters !== 'any';
  const keys = ring
    .trustedKeysOf('agent-vote')
    .filter(({ kid }) => matters && !ring.vouchesFor(kid));
  const found = {
    agents: new Set(keys.flatMap(({ agent }) => agent ?? [])),
    regions: new Set(keys.flatMap(({ region }) => region ?? [])),
  };
  known.set(ring, found);
  return found;
}
