import { logOrigin } from '@trustmonitor/protocol';
import type { TrustedKeyRing } from '../keyring/ring.ts';

/**
 * Whether the network logs rules and markers. Auditors of the first release cannot read them, so a log that it
 * began, whose origin has no id, gets them only once the root vouches.
 */
export function logsRules({ policy, network, isWitnessed }: TrustedKeyRing): boolean {
  return (
    isWitnessed ||
    (policy?.logs ?? []).some(({ name }) => name.startsWith(`${logOrigin(network)}/`))
  );
}
