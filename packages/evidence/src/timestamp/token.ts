/** RFC 3161 requests and token signatures. Trust is decided in `authorities.ts`. */
import { sha1 } from '@noble/hashes/legacy.js';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { concat, equalBytes } from '../encoding/bytes.ts';
import { decodeHex, encodeHex } from '../encoding/hex.ts';
import {
  HASHES,
  type Certificate,
  type CertificateReader,
  type HashName,
} from '../x509/certificate.ts';
import {
  contentOf,
  itemsOf,
  oidOf,
  readDer,
  TAG,
  timeMsOf,
  writeDer,
  type Der,
} from '../x509/der.ts';

const OID = {
  signedData: '2a864886f70d010702',
  tstInfo: '2a864886f70d0109100104',
  contentType: '2a864886f70d010903',
  messageDigest: '2a864886f70d010904',
  signingCertificate: '2a864886f70d010910020c',
  signingCertificateV2: '2a864886f70d010910022f',
};
const MAX_CERTIFICATES = 8;

export interface OpenedTimestamp {
  readonly timeMs: number;
  readonly signer: Certificate;
  /** Embedded in the token, and not yet trusted. */
  readonly certificates: readonly Certificate[];
}

/** A TimeStampReq that asks for the certificates. No nonce: a replayed answer proves an earlier time, truthfully. */
export function timestampRequest(data: Uint8Array): Uint8Array {
  const algorithm = writeDer(
    TAG.sequence,
    writeDer(TAG.oid, decodeHex(HASHES.sha256.oid)),
    writeDer(TAG.null),
  );
  return writeDer(
    TAG.sequence,
    writeDer(TAG.integer, Uint8Array.of(1)),
    writeDer(TAG.sequence, algorithm, writeDer(TAG.octets, digest('sha256', data))),
    writeDer(TAG.boolean, Uint8Array.of(0xff)),
  );
}

/** The token of a TimeStampResp. Throws `message.malformed`, or `signature.invalid` for a refusal. */
export function tokenOfResponse(response: Uint8Array): Uint8Array {
  const [info, token] = itemsOf(readDer(response));
  const status = encodeHex(contentOf(itemsOf(info)[0], TAG.integer));
  if (token !== undefined && ['00', '01'].includes(status)) return token.whole;
  throw invalid(`was refused with status ${status}`);
}

/** Throws unless the token is over `data`, and signed by the certificate that it names (RFC 5652 section 5). */
export function openToken(
  token: Uint8Array,
  data: Uint8Array,
  read: CertificateReader,
): OpenedTimestamp {
  const [type, wrapped] = itemsOf(readDer(token));
  const [, , content, ...rest] = itemsOf(itemsOf(wrapped, TAG.context0)[0]);
  const [contentType, inner] = itemsOf(content);
  if (oidOf(type) !== OID.signedData || oidOf(contentType) !== OID.tstInfo) {
    throw invalid('is another kind of message');
  }
  const info = contentOf(itemsOf(inner, TAG.context0)[0], TAG.octets);
  const certificates = itemsOf(rest[0], TAG.context0)
    .filter(({ tag }) => tag === TAG.sequence)
    .slice(0, MAX_CERTIFICATES)
    .map(({ whole }) => read(whole));
  const signer = signerOf(itemsOf(rest.at(-1), TAG.set)[0], info, certificates);
  const [, , imprint, , time] = itemsOf(readDer(info));
  const [algorithm, hashed] = itemsOf(imprint);
  if (!equalBytes(contentOf(hashed, TAG.octets), digest(hashOf(algorithm), data))) {
    throw invalid('is of another checkpoint');
  }
  return { timeMs: timeMsOf(time), signer, certificates };
}

function signerOf(
  signerInfo: Der | undefined,
  info: Uint8Array,
  certificates: readonly Certificate[],
): Certificate {
  const [, , algorithm, signed, , signature] = itemsOf(signerInfo);
  if (signed === undefined) throw invalid('is not signed');
  const hash = hashOf(algorithm);
  const attributes = new Map(
    itemsOf(signed, TAG.context0).map((attribute) => {
      const [name, values] = itemsOf(attribute);
      return [oidOf(name), itemsOf(values, TAG.set)[0]];
    }),
  );
  const signer = namedCertificate(attributes, certificates);
  // The attributes are signed as a SET, and stored under another tag.
  const message = concat(Uint8Array.of(TAG.set), signed.whole.subarray(1));
  const holds =
    oidOf(attributes.get(OID.contentType)) === OID.tstInfo &&
    equalBytes(contentOf(attributes.get(OID.messageDigest), TAG.octets), digest(hash, info)) &&
    signer.hasSigned(hash, message, contentOf(signature, TAG.octets));
  if (!holds) throw invalid('has a signature that does not verify');
  // RFC 3161 section 2.3: else any certificate of a public CA could make time-stamps.
  if (!signer.isForTimeStamping) {
    throw invalid('is signed by a certificate that is not for time-stamping');
  }
  return signer;
}

/** By its hash in ESSCertID (RFC 2634) or ESSCertIDv2 (RFC 5035). */
function namedCertificate(
  attributes: ReadonlyMap<string, Der | undefined>,
  certificates: readonly Certificate[],
): Certificate {
  const v2 = attributes.get(OID.signingCertificateV2);
  const [ids] = itemsOf(v2 ?? attributes.get(OID.signingCertificate));
  const [first, second] = itemsOf(itemsOf(ids)[0]);
  const usual: HashName | 'sha1' = v2 === undefined ? 'sha1' : 'sha256';
  const [hash, named] = first?.tag === TAG.sequence ? [hashOf(first), second] : [usual, first];
  const found = certificates.find(({ raw }) =>
    equalBytes(digest(hash, raw), contentOf(named, TAG.octets)),
  );
  if (found === undefined) throw invalid("lacks its signer's certificate");
  return found;
}

function hashOf(algorithm: Der | undefined): HashName {
  const oid = oidOf(itemsOf(algorithm)[0]);
  const name = (Object.keys(HASHES) as HashName[]).find((one) => HASHES[one].oid === oid);
  if (name === undefined) throw invalid('uses a hash other than SHA-256, SHA-384 or SHA-512');
  return name;
}

const digest = (hash: HashName | 'sha1', data: Uint8Array): Uint8Array =>
  hash === 'sha1' ? sha1(data) : HASHES[hash].digest(data);

const invalid = (what: string): TrustMonitorError =>
  new TrustMonitorError('signature.invalid', `the time-stamp ${what}`);
