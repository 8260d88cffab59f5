/** Reads the key ring file of a data folder. */
import { decodeUtf8, payloadOf } from '@trustmonitor/evidence';
import {
  Envelope,
  KeyRing,
  parserOf,
  PAYLOAD_TYPES,
  TrustMonitorError,
} from '@trustmonitor/protocol';
import { readIfExists } from '../../platform/data-folder/files.ts';
import type { StackPaths } from '../../platform/data-folder/paths.ts';

const envelopeParser = parserOf(Envelope, 'keyring.invalid');
const ringParser = parserOf(KeyRing, 'keyring.invalid');

/** Decodes a version without verifying it. */
export function ringOf(envelope: Envelope, file: string): KeyRing {
  return ringParser.parseJson(decodeUtf8(payloadOf(envelope, PAYLOAD_TYPES.keyring)), file);
}

/** All versions, oldest first; empty without a file. Throws `keyring.invalid`. */
export async function readEnvelopes({ keyringFile }: StackPaths): Promise<Envelope[]> {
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

function damaged(file: string, cause?: unknown): TrustMonitorError {
  return new TrustMonitorError('keyring.invalid', `${file} does not hold a key ring`, {
    where: file,
    hint: 'restore it from a backup: evidence signed so far refers to its versions',
    cause,
  });
}
