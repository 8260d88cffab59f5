/** The key ring's entry for the witness that stands in when one of two agents is gone. */
import type { RingKey } from './keyring.ts';

/**
 * The key is in the ring so that no verifier grades it as an outside witness. Its revocation at a size that no log
 * reaches keeps every release from treating it as an agent, while its cosignatures count.
 */
export const TIEBREAKER = {
  role: 'agent-witness',
  agent: 'root-tiebreaker',
  revokedAtLogSize: Number.MAX_SAFE_INTEGER,
} as const;

export const isTiebreaker = (key: Pick<RingKey, 'agent' | 'revokedAtLogSize'>): boolean =>
  key.agent === TIEBREAKER.agent && key.revokedAtLogSize === TIEBREAKER.revokedAtLogSize;
