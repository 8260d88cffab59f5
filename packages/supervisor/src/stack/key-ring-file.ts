/** Reads and writes the key ring file of a data folder. */
import {
  decodeUtf8,
  payloadOf,
  readFirstRing,
  readNewestRing,
  shrinkRings,
} from '@trustmonitor/evidence';
import {
  KeyRing,
  parserOf,
  PAYLOAD_TYPES,
  TrustMonitorError,
  SignedRing,
  type Envelope,
} from '@trustmonitor/protocol';
import { readIfExists, writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';

const envelopeParser = parserOf(SignedRing, 'keyring.invalid');
const ringParser = parserOf(KeyRing, 'keyring.invalid');

/** Decodes a version without verifying it. */
export function ringOf(envelope: Envelope, file: string): KeyRing {
  return ringParser.parseJson(decodeUtf8(payloadOf(envelope, PAYLOAD_TYPES.keyring)), file);
}

/** The first or the newest version, unverified; null without a file. Throws `keyring.invalid`. */
export async function peekRing(
  paths: StackPaths,
  which: 'first' | 'newest',
): Promise<KeyRing | null> {
  const rings = await readEnvelopes(paths);
  try {
    return rings.length === 0 ? null : (which === 'first' ? readFirstRing : readNewestRing)(rings);
  } catch (cause) {
    throw damaged(paths.keyringFile, cause);
  }
}

/** All versions, oldest first; empty without a file. Throws `keyring.invalid`. */
export async function readEnvelopes({ keyringFile }: StackPaths): Promise<SignedRing[]> {
  const text = await readIfExists(keyringFile);
  if (text === null) return [];
  try {
    const envelopes: unknown = JSON.parse(text);
    if (Array.isArray(envelopes)) return envelopes.map((one) => envelopeParser.parse(one));
  } catch (cause) {
    throw damaged(keyringFile, cause);
  }
  throw damaged(keyringFile);
}

export function writeEnvelopes(
  { keyringFile }: StackPaths,
  rings: readonly SignedRing[],
): Promise<void> {
  return writeAtomically(keyringFile, `${JSON.stringify(shrinkRings(rings))}\n`, 0o644);
}

function damaged(file: string, cause?: unknown): TrustMonitorError {
  return new TrustMonitorError('keyring.invalid', `${file} does not hold a key ring`, {
    where: file,
    hint: 'restore it from a backup: evidence signed so far refers to its versions',
    cause,
  });
}
