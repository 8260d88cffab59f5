/** Reads an OCSP answer (RFC 6960) that a server stapled to its handshake. */
import { hash, X509Certificate } from 'node:crypto';
import {
  contentOf,
  type Der,
  itemsOf,
  oidOf,
  readDer,
  TAG,
  timeMsOf,
} from '@trustmonitor/evidence/der';
import { isSignedBy, type Issued, readCertificate, type Status } from '../x509.ts';

const GOOD = 0x80;
const REVOKED = 0xa1;
const OCSP_SIGNING = '1.3.6.1.5.5.7.3.9';
const MAX_RESPONDERS = 4;
const ID_DIGESTS: ReadonlyMap<string, string> = new Map([
  ['2b0e03021a', 'sha1'],
  ['608648016503040201', 'sha256'],
]);

/** `unknown` unless the issuer or its responder signed the answer for this certificate. */
export async function readStaple(staple: Buffer, issued: Issued, nowMs: number): Promise<Status> {
  const [, bytes] = itemsOf(readDer(staple));
  const [, basic] = itemsOf(readDer(contentOf(bytes, TAG.context0)));
  const signed = itemsOf(readDer(contentOf(basic, TAG.octets)));
  const keys = signersOf(signed[3], new X509Certificate(issued.issuer));
  const verified = await Promise.all(keys.map(({ publicKey }) => isSignedBy(signed, publicKey)));
  if (!verified.includes(true)) return 'unknown';

  const answers = itemsOf(itemsOf(signed[0]).find(({ tag }) => tag === TAG.sequence));
  const [, status, , next] =
    answers.map((one) => itemsOf(one)).find(([id]) => identifies(id, issued)) ?? [];
  if (status?.tag === REVOKED) return { revokedAtMs: timeMsOf(itemsOf(status, REVOKED)[0]) };
  // A server can go on stapling an answer from before the revocation.
  const isCurrent = next?.tag === TAG.context0 && timeMsOf(readDer(next.content)) > nowMs;
  return status?.tag === GOOD && isCurrent ? 'good' : 'unknown';
}

/** The issuer, and the enclosed certificates to which it delegated (section 4.2.2.2). */
function signersOf(enclosed: Der | undefined, issuer: X509Certificate): X509Certificate[] {
  const responders = (enclosed === undefined ? [] : itemsOf(readDer(enclosed.content)))
    .slice(0, MAX_RESPONDERS)
    .map(({ whole }) => new X509Certificate(whole))
    .filter((one) => {
      // Despite its types, Node gives undefined without the extension.
      const usages = one.keyUsage as string[] | undefined;
      return usages?.includes(OCSP_SIGNING) === true && one.verify(issuer.publicKey);
    });
  return [issuer, ...responders];
}

function identifies(id: Der | undefined, { certificate, issuer }: Issued): boolean {
  const [algorithm, , keyHash, serial] = itemsOf(id);
  const digest = ID_DIGESTS.get(oidOf(itemsOf(algorithm)[0]));
  return (
    digest !== undefined &&
    readCertificate(certificate).serial.equals(contentOf(serial, TAG.integer)) &&
    hash(digest, readCertificate(issuer).publicKey, 'buffer').equals(contentOf(keyHash, TAG.octets))
  );
}
