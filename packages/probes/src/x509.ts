/** The parts of certificates (RFC 5280) that revocation needs. Readers throw on malformed input. */
import { type KeyObject, verify } from 'node:crypto';
import { contentOf, type Der, itemsOf, oidOf, readDer, TAG } from '@trustmonitor/evidence/der';

/** A certificate that verified, and its issuer, both in DER. */
export interface Issued {
  readonly sha256: string;
  readonly subject: string;
  readonly certificate: Buffer;
  readonly issuer: Buffer;
  /** The kind of its key, if browsers cannot use that. */
  readonly unsupportedKey?: string | undefined;
}

/** What the issuer says of a certificate. */
export type Status = { readonly revokedAtMs: number } | 'good' | 'unknown';

/** By the encoded object identifier: RSA PKCS #1 v1.5, ECDSA, and Ed25519, which names no digest. */
const DIGESTS: ReadonlyMap<string, string | null> = new Map([
  ['2a864886f70d010105', 'sha1'],
  ['2a864886f70d01010b', 'sha256'],
  ['2a864886f70d01010c', 'sha384'],
  ['2a864886f70d01010d', 'sha512'],
  ['2a8648ce3d040302', 'sha256'],
  ['2a8648ce3d040303', 'sha384'],
  ['2a8648ce3d040304', 'sha512'],
  ['2b6570', null],
]);

const CRL_DISTRIBUTION_POINTS = '551d1f';
const URI = 0x86;

export function readCertificate(der: Buffer) {
  const fields = itemsOf(itemsOf(readDer(der))[0]);
  const [serial, , issuer, , , key] = fields[0]?.tag === TAG.context0 ? fields.slice(1) : fields;
  const extensions = fields.find(({ tag }) => tag === TAG.context3);
  return {
    serial: Buffer.from(contentOf(serial, TAG.integer)),
    issuerName: Buffer.from(issuer?.whole ?? []),
    publicKey: contentOf(itemsOf(key)[1], TAG.bits).subarray(1),
    extensions: extensions === undefined ? [] : itemsOf(readDer(extensions.content)),
  };
}

/** The first plain HTTP address of the certificate's revocation list; null if it names none. */
export function findCrlUrl(der: Buffer): URL | null {
  const extension = readCertificate(der)
    .extensions.map((one) => itemsOf(one))
    .find(([id]) => oidOf(id) === CRL_DISTRIBUTION_POINTS);
  if (extension === undefined) return null;
  const named = (items: Der[]): Der[] =>
    items.filter(({ tag }) => tag === TAG.context0).flatMap((one) => itemsOf(one, TAG.context0));
  const url = itemsOf(readDer(contentOf(extension.at(-1), TAG.octets)))
    .flatMap((point) => named(named(itemsOf(point))))
    .filter(({ tag }) => tag === URI)
    .map(({ content }) => Buffer.from(content).toString('latin1'))
    .find((text) => /^http:\/\//i.test(text) && URL.canParse(text));
  return url === undefined ? null : new URL(url);
}

/** Whether `key` signed a structure of content, algorithm and signature. Hashes off the event loop. */
export function isSignedBy([content, algorithm, bits]: Der[], key: KeyObject): Promise<boolean> {
  const digest = DIGESTS.get(oidOf(itemsOf(algorithm)[0]));
  const signature = contentOf(bits, TAG.bits).subarray(1);
  return new Promise((resolve) => {
    if (digest === undefined || content === undefined) resolve(false);
    else
      verify(digest, content.whole, key, signature, (error, is) => resolve(error === null && is));
  });
}
