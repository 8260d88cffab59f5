/** A witness's key file: Ed25519 or ML-DSA-44, as PKCS#8. */
import { createPrivateKey, generateKeyPairSync, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Cosigner } from '../log/cosignature.ts';
import { mlDsaSignerOf } from '../log/ml-dsa.ts';
import { ensureKeyFile, loadSigner } from './key-file.ts';

export const WITNESS_ALGORITHMS = ['ed25519', 'ml-dsa-44'] as const;
export type WitnessAlgorithm = (typeof WITNESS_ALGORITHMS)[number];

const RANDOM_BYTES = 32;

/** A new key is Ed25519 by default. Throws `config.invalid` for an existing key of another algorithm. */
export function loadOrCreateCosigner(file: string, algorithm?: WitnessAlgorithm): Cosigner {
  ensureKeyFile(file, algorithm === 'ml-dsa-44' ? newMlDsaPem : undefined);
  const key = createPrivateKey(readFileSync(file));
  const isMlDsa = key.asymmetricKeyType === 'ml-dsa-44';
  if (algorithm !== undefined && isMlDsa !== (algorithm === 'ml-dsa-44')) {
    throw new TrustMonitorError(
      'config.invalid',
      `${file} is not an ${algorithm} key made by this command`,
      {
        where: '--algorithm',
        hint: 'Omit --algorithm to keep this key, or start a new witness with another --data folder.',
      },
    );
  }
  if (!isMlDsa) return loadSigner(file);
  const { priv } = key.export({ format: 'jwk' }) as { priv: string };
  const seed = Buffer.from(priv, 'base64url');
  return mlDsaSignerOf(seed, () => randomBytes(RANDOM_BYTES));
}

const newMlDsaPem = (): string =>
  generateKeyPairSync('ml-dsa-44').privateKey.export({ type: 'pkcs8', format: 'pem' });
