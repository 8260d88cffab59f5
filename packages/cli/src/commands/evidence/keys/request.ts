/** A request for the root's signature: the next key ring, with the earlier ones to compare it with. */
import {
  canonicalBytes,
  encodeBase64,
  rootFileOf,
  signKeyRing,
  shrinkRings,
  readFirstRing,
  type Signer,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import {
  Envelope,
  PAYLOAD_TYPES,
  Strict,
  TrustMonitorError,
  parserOf,
  SignedRing,
  type KeyRing,
} from '@trustmonitor/protocol';
import Type from 'typebox';
import { trustedRing } from '@trustmonitor/auditor/log/trust';
import { writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import { ringOf } from '@trustmonitor/supervisor/stack/key-ring-file';
import type { Chain } from './chain.ts';

const REQUEST_TYPE = 'https://trustmonitor.dev/keyring-request/v1';

const parser = parserOf(
  Strict({
    _type: Type.Literal(REQUEST_TYPE),
    keyrings: Type.Array(SignedRing, { minItems: 1 }),
    /** Signed by a new root key, if there is one. */
    next: Strict({
      ...Envelope.properties,
      signatures: Type.Array(Envelope.properties.signatures.items),
    }),
  }),
  'keyring.invalid',
);

export async function writeRequest(
  file: string,
  chain: Chain,
  ring: KeyRing,
  [newRoot, ...others]: readonly Signer[],
): Promise<void> {
  const payload = encodeBase64(canonicalBytes(ring));
  const next =
    newRoot === undefined
      ? { payload, payloadType: PAYLOAD_TYPES.keyring, signatures: [] }
      : signKeyRing(ring, [newRoot, ...others]);
  const keyrings = shrinkRings(chain.ring.signedVersions);
  const request = { _type: REQUEST_TYPE, keyrings, next };
  await writeAtomically(file, `${JSON.stringify(request, null, 2)}\n`, 0o644);
}

export const isRequest = (text: string): boolean => text.includes(JSON.stringify(REQUEST_TYPE));

/** The signer must then be a root of `before`, which ties the chain to its key. Throws `keyring.invalid`. */
export function openRequest(
  text: string,
  file: string,
): { before: TrustedKeyRing; next: Envelope } {
  const { keyrings, next } = parser.parseJson(text, file);
  const before = trustedRing(keyrings, rootFileOf(readFirstRing(keyrings)));
  if (ringOf(next, file).prev === before.digest) return { before, next };
  throw new TrustMonitorError(
    'keyring.invalid',
    `the key rings in ${file} do not follow each other`,
    {
      where: file,
      hint: 'make a new request on the server',
    },
  );
}
