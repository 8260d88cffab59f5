/** NKeys identify clients to the broker. */
import { createUser, fromPublic, fromSeed } from '@nats-io/nkeys';

/** A new NKey seed (`SU...`), which is a private key. */
export function createNkeySeed(): string {
  return new TextDecoder().decode(createUser().getSeed());
}

/** The public NKey (`U...`) of a seed. */
export function publicNkey(seed: string): string {
  return fromSeed(new TextEncoder().encode(seed)).getPublicKey();
}

/** An Ed25519 signature, as proof of possession of the seed. */
export function signWithNkey(seed: string, data: Uint8Array): Uint8Array {
  return fromSeed(new TextEncoder().encode(seed)).sign(data);
}

/** False for a wrong signature, or if `nkey` is not a user's public NKey. */
export function verifyWithNkey(nkey: string, data: Uint8Array, signature: Uint8Array): boolean {
  try {
    return nkey.startsWith('U') && fromPublic(nkey).verify(data, signature);
  } catch {
    return false;
  }
}
