/** A witness's key file: Ed25519, or an ML-DSA-44 seed as PKCS#8, which node:crypto reads only from Node 24 on. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Cosigner } from '../log/cosignature.ts';
import { mlDsaSignerOf } from '../log/ml-dsa.ts';
import { ensureKeyFile, loadSigner } from './key-file.ts';

export const WITNESS_ALGORITHMS = ['ed25519', 'ml-dsa-44'] as const;
export type WitnessAlgorithm = (typeof WITNESS_ALGORITHMS)[number];

/** RFC 9881 section 6: what precedes the seed. */
const SEED_HEAD = Buffer.from('3034020100300b060960864801650304031104228020', 'hex');
const SEED_BYTES = 32;

/** A new key is Ed25519 by default. Throws `config.invalid` for an existing key of another algorithm. */
export function loadOrCreateCosigner(file: string, algorithm?: WitnessAlgorithm): Cosigner {
  ensureKeyFile(file, algorithm === 'ml-dsa-44' ? newMlDsaPem : undefined);
  const der = Buffer.from(readFileSync(file, 'utf8').replaceAll(/-----.+-----/g, ''), 'base64');
  const isMlDsa = der.subarray(0, -SEED_BYTES).equals(SEED_HEAD);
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
  return isMlDsa
    ? mlDsaSignerOf(der.subarray(-SEED_BYTES), () => randomBytes(SEED_BYTES))
    : loadSigner(file);
}

function newMlDsaPem(): string {
  const text = Buffer.concat([SEED_HEAD, randomBytes(SEED_BYTES)]).toString('base64');
  return `-----BEGIN PRIVATE KEY-----\n${text.slice(0, 64)}\n${text.slice(64)}\n-----END PRIVATE KEY-----\n`;
}
