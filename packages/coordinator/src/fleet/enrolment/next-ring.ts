/**
 * Verifies, stores and logs the next key ring version in one transaction. The log's lock serialises
 * concurrent versions.
 */
import { verifyNextKeyRing, type TrustedKeyRing } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { Envelope } from '@trustmonitor/protocol';
import { rowOf, type KeyRings } from '../keyrings.ts';
import { appendToLog } from '../../evidence/log/append.ts';
import { loggableRing } from '../../evidence/log/transparency.ts';
import type { Queryable } from '../../store/database.ts';
import { insertKeyRings } from '../../store/keyrings.ts';
import { lockLogTree } from '../../store/log.ts';

/** The newest version and the size of the log, neither of which can change until the end of `tx`. */
export async function lockKeyRings(
  tx: Queryable,
  keyRings: KeyRings,
): Promise<{ ring: TrustedKeyRing; logSize: number }> {
  const { size } = await lockLogTree(tx);
  await keyRings.refresh(tx);
  return { ring: keyRings.ring, logSize: size };
}

/**
 * Stores and logs the successor of `previous`. Call after `lockKeyRings` in the same transaction.
 * Throws verification errors such as `keyring.invalid`.
 */
export async function storeNextRing(
  tx: Queryable,
  envelope: Envelope,
  previous: TrustedKeyRing,
  { root }: Pick<KeyRings, 'root'>,
): Promise<TrustedKeyRing> {
  const next = verifyNextKeyRing(envelope, root, previous, nodeVerifier);
  await insertKeyRings(tx, [rowOf(envelope, next.version - 1)]);
  if (next.ring.policy.witness !== null) await appendToLog(tx, [loggableRing(envelope, next)]);
  return next;
}
