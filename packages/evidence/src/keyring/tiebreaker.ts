/**
 * The third witness of a network that has two. A majority of two is both, so the loss of either would block the log,
 * and "one of two" would let the coordinator show each another history. The tiebreaker's key is derived from the
 * root key, so only the root's holder can take a lost witness's place.
 */
import { PUSH, TIEBREAKER, isTiebreaker, witnessName, type KeyRing } from '@trustmonitor/protocol';
import { sha256 } from '../digest.ts';
import { signerFromSeed } from '../ed25519/noble.ts';
import { jwkOf } from '../ed25519/public-key.ts';
import type { Signer } from '../ed25519/types.ts';
import { encodeUtf8 } from '../encoding/text.ts';
import { cosign } from '../log/cosignature.ts';
import { isMajorityPolicy, listAgentWitnesses } from './agent-policy.ts';
import { vouchedRing } from './amend.ts';

/** Ed25519 is deterministic (RFC 8032), and the root signs this text for no other purpose. */
const deriveTiebreaker = (root: Signer, network: string): Signer =>
  signerFromSeed(sha256(root.sign(encodeUtf8(`trustmonitor tiebreaker v1 ${network}`))));

/** The tiebreaker's signature line for a checkpoint. */
export const breakTie = (note: string, root: Signer, network: string, nowMs: number): string =>
  cosign(
    note,
    witnessName(network, TIEBREAKER.agent),
    deriveTiebreaker(root, network),
    Math.floor(nowMs / 1_000),
  );

/** With several root keys, one holder would get a power that the network gives to none alone. */
export function lacksTiebreaker(ring: KeyRing): boolean {
  return (
    ring.succession === 'witnessed' &&
    ring.root.keys.length === 1 &&
    listAgentWitnesses(ring).length === 2 &&
    !ring.keys.some(({ agent }) => agent === TIEBREAKER.agent) &&
    isMajorityPolicy(ring)
  );
}

/** `next` with the tiebreaker of its root, if it needs one and `signers` have that key. One of a replaced root is dropped. */
export function withTiebreaker(
  next: KeyRing,
  before: KeyRing,
  signers: readonly Signer[],
): KeyRing {
  if (next.succession !== 'witnessed' || !isMajorityPolicy(next)) return next;
  const [rootKey, ...otherRoots] = next.root.keys;
  const root = signers.find(({ kid }) => kid === rootKey?.kid);
  const jwk = root && jwkOf(deriveTiebreaker(root, next.network).publicKey);
  const isCurrent = (kid: string): boolean =>
    otherRoots.length === 0 &&
    (jwk === undefined ? before.root.keys[0]?.kid === rootKey?.kid : jwk.kid === kid);
  const kept = next.keys.filter((key) => !isTiebreaker(key) || isCurrent(key.kid));
  const ring = vouchedRing({ ...next, keys: kept }, { before: next });
  if (jwk === undefined || !lacksTiebreaker(ring)) return ring;
  const validFor = { start: next.issuedAt, end: null };
  const entry = { ...jwk, ...PUSH, ...TIEBREAKER, operator: null, validFor };
  return vouchedRing({ ...ring, keys: [...ring.keys, entry] }, { before: ring });
}
