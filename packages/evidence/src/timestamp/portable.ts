/** Time-stamps for browsers: X.509 certificates (RFC 5280) read without node:crypto. */
import { equalBytes } from '../encoding/bytes.ts';
import { decodeUtf8 } from '../encoding/text.ts';
import { timestampsWith } from './authorities.ts';
import type { Certificate, HashName } from '../x509/certificate.ts';
import { contentOf, itemsOf, oidOf, readDer, TAG, timeMsOf, type Der } from '../x509/der.ts';
import { OID } from '../x509/oids.ts';
import { verifySignature } from '../x509/signature.ts';

/** RSA (RFC 4055) and ECDSA (RFC 5758). */
const SIGNATURE_HASHES = new Map<string, HashName>([
  ['2a864886f70d01010b', 'sha256'],
  ['2a864886f70d01010c', 'sha384'],
  ['2a864886f70d01010d', 'sha512'],
  [OID.ecdsaWithSha256, 'sha256'],
  ['2a8648ce3d040303', 'sha384'],
  ['2a8648ce3d040304', 'sha512'],
]);
const KEY_CERT_SIGN = 0x04;

export const { openTimestamp, pinnedAuthorities, readCertificates } =
  timestampsWith(readCertificate);

function readCertificate(raw: Uint8Array): Certificate {
  const { signed, signature, algorithm, issuer, validity, subject, key, extensions } =
    fieldsOf(raw);
  const [from, to] = itemsOf(validity);
  const listed = (oid: string): Der[] => {
    const value = extensions.get(oid);
    return value === undefined ? [] : itemsOf(readDer(value));
  };
  const [ca] = listed(OID.basicConstraints);
  const usage = extensions.get(OID.keyUsage);
  const mayIssue =
    usage === undefined || ((contentOf(readDer(usage), TAG.bits)[1] ?? 0) & KEY_CERT_SIGN) !== 0;
  const hash = SIGNATURE_HASHES.get(oidOf(itemsOf(algorithm)[0]));
  return {
    raw,
    name: nameOf(subject),
    validFromMs: timeMsOf(from),
    validToMs: timeMsOf(to),
    isCa: ca?.tag === TAG.boolean && ca.content[0] === 0xff && mayIssue,
    isForTimeStamping: listed(OID.extendedKeyUsage).map(oidOf).join() === OID.timeStamping,
    hasSigned: (...what) => verifySignature(key, ...what),
    wasIssuedBy: (other) =>
      hash !== undefined &&
      signed !== undefined &&
      equalBytes(
        contentOf(issuer, TAG.sequence),
        contentOf(fieldsOf(other.raw).subject, TAG.sequence),
      ) &&
      other.hasSigned(hash, signed.whole, contentOf(signature, TAG.bits).subarray(1)),
  };
}

function fieldsOf(raw: Uint8Array) {
  const [signed, , signature] = itemsOf(readDer(raw));
  const fields = itemsOf(signed).filter(({ tag }) => tag !== TAG.context0);
  const [, algorithm, issuer, validity, subject, key, ...optional] = fields;
  const extensions = new Map(
    optional
      .filter(({ tag }) => tag === TAG.context3)
      .flatMap(({ content }) => itemsOf(readDer(content)))
      .map((extension) => itemsOf(extension))
      .map((parts) => [oidOf(parts[0]), contentOf(parts.at(-1), TAG.octets)]),
  );
  return { signed, signature, algorithm, issuer, validity, subject, key, extensions };
}

function nameOf(subject: Der | undefined): string {
  const attributes = itemsOf(subject).flatMap((set) =>
    itemsOf(set, TAG.set).map((one) => itemsOf(one)),
  );
  const name = (
    attributes.find(([type]) => oidOf(type) === OID.commonName) ?? attributes.at(-1)
  )?.[1];
  if (name === undefined) return 'an unnamed authority';
  return name.tag === TAG.utf8
    ? decodeUtf8(name.content)
    : String.fromCodePoint(...name.content.subarray(0, 128).filter(Boolean));
}
