/** X.509 certificates in the profile of Sigstore's CA, Fulcio. */
import { numberToBytesBE } from '@noble/curves/utils.js';
import { concat } from '../encoding/bytes.ts';
import { decodeHex } from '../encoding/hex.ts';
import { encodeUtf8 } from '../encoding/text.ts';
import { TAG, writeDer } from '../x509/der.ts';
import { OID } from '../x509/oids.ts';
import type { EcdsaKey } from './keys.ts';

/** 1.3.6.1.4.1.57264.1.1, 1.3.6.1.4.1.57264.1.8 and 1.3.6.1.4.1.11129.2.4.2. */
const OIDC_ISSUER = '2b0601040183bf300101';
const OIDC_ISSUER_V2 = '2b0601040183bf300108';
const SCT_LIST = '2b06010401d679020402';
const KEY_ID_TAG = 0x80;
const URI_TAG = 0x86;
/** Bit strings, each after its count of unused bits. */
const DIGITAL_SIGNATURE = Uint8Array.of(7, 0x80);
const CERT_AND_CRL_SIGN = Uint8Array.of(1, 0x06);
const MINUTE_MS = 60_000;

export const VALID_FROM = '2020-01-01T00:00:00Z';
/** RFC 5280 section 4.1.2.5. */
const NO_EXPIRY = '9999-12-31T23:59:59Z';

const sequence = (...parts: readonly Uint8Array[]) => writeDer(TAG.sequence, ...parts);
const oid = (hex: string) => writeDer(TAG.oid, decodeHex(hex));
const TRUE = writeDer(TAG.boolean, Uint8Array.of(0xff));
const ALGORITHM = sequence(oid(OID.ecdsaWithSha256));
const CA_NAME = sequence(
  ...[OID.organization, OID.commonName].map((type) =>
    writeDer(TAG.set, sequence(oid(type), writeDer(TAG.utf8, encodeUtf8('TrustMonitor')))),
  ),
);
const extension = (id: string, value: Uint8Array) => sequence(oid(id), writeDer(TAG.octets, value));
const critical = (id: string, value: Uint8Array) =>
  sequence(oid(id), TRUE, writeDer(TAG.octets, value));
const shortId = ({ id }: EcdsaKey) => id.subarray(0, 20);

interface Subject {
  readonly serial: number;
  readonly name: Uint8Array;
  readonly key: EcdsaKey;
  readonly validMs: readonly [from: number, to: number];
}

export function caCertificate(ca: EcdsaKey): Uint8Array {
  const validMs = [Date.parse(VALID_FROM), Date.parse(NO_EXPIRY)] as const;
  const body = bodyOf({ serial: 0, name: CA_NAME, key: ca, validMs }, [
    critical(OID.keyUsage, writeDer(TAG.bits, CERT_AND_CRL_SIGN)),
    critical(OID.basicConstraints, sequence(TRUE)),
  ]);
  return signedBy(ca, body);
}

/** Valid around `atMs`, with `identity` as its name and as its OIDC issuer. `serial` counts from 1. */
export function signingCertificate(
  { ca, ct, signer }: Readonly<Record<'ca' | 'ct' | 'signer', EcdsaKey>>,
  identity: string,
  serial: number,
  atMs: number,
): Uint8Array {
  const validMs = [atMs - MINUTE_MS, atMs + 10 * MINUTE_MS] as const;
  const subject = { serial, name: sequence(), key: signer, validMs };
  const uri = encodeUtf8(identity);
  const extensions = [
    critical(OID.keyUsage, writeDer(TAG.bits, DIGITAL_SIGNATURE)),
    extension(OID.extendedKeyUsage, sequence(oid(OID.codeSigning))),
    extension(OID.authorityKeyId, sequence(writeDer(KEY_ID_TAG, shortId(ca)))),
    critical(OID.subjectAltName, sequence(writeDer(URI_TAG, uri))),
    extension(OIDC_ISSUER, uri),
    extension(OIDC_ISSUER_V2, writeDer(TAG.utf8, uri)),
  ];
  const list = sized(2, sized(2, sctOf(bodyOf(subject, extensions), ca, ct, atMs)));
  return signedBy(
    ca,
    bodyOf(subject, [...extensions, extension(SCT_LIST, writeDer(TAG.octets, list))]),
  );
}

/** RFC 6962 section 3.2, of a precertificate. sigstore-python accepts no certificate without one. */
function sctOf(body: Uint8Array, ca: EcdsaKey, ct: EcdsaKey, atMs: number): Uint8Array {
  const [v1, certificateTimestamp] = [Uint8Array.of(0), Uint8Array.of(0)];
  const [precertificate, noExtensions] = [Uint8Array.of(0, 1), Uint8Array.of(0, 0)];
  const sha256WithEcdsa = Uint8Array.of(4, 3);
  const time = numberToBytesBE(atMs, 8);
  const signature = ct.sign(
    concat(v1, certificateTimestamp, time, precertificate, ca.id, sized(3, body), noExtensions),
  );
  return concat(v1, ct.id, time, noExtensions, sha256WithEcdsa, sized(2, signature));
}

const sized = (width: number, bytes: Uint8Array) =>
  concat(numberToBytesBE(bytes.length, width), bytes);

/** A TBSCertificate of version 3. */
function bodyOf(
  { serial, name, key, validMs }: Subject,
  extensions: readonly Uint8Array[],
): Uint8Array {
  const keyId = extension(OID.subjectKeyId, writeDer(TAG.octets, shortId(key)));
  return sequence(
    writeDer(TAG.context0, writeDer(TAG.integer, Uint8Array.of(2))),
    // The leading 1 keeps it positive and minimal.
    writeDer(TAG.integer, Uint8Array.of(1), numberToBytesBE(serial, 8)),
    ALGORITHM,
    CA_NAME,
    sequence(...validMs.map(timeOf)),
    name,
    key.spki,
    writeDer(TAG.context3, sequence(keyId, ...extensions)),
  );
}

const signedBy = (ca: EcdsaKey, body: Uint8Array) =>
  sequence(body, ALGORITHM, writeDer(TAG.bits, Uint8Array.of(0), ca.sign(body)));

function timeOf(atMs: number): Uint8Array {
  const text = new Date(atMs).toISOString().replaceAll(/[-:T]|\.\d+/g, '');
  return text < '2050'
    ? writeDer(TAG.utcTime, encodeUtf8(text.slice(2)))
    : writeDer(TAG.time, encodeUtf8(text));
}
