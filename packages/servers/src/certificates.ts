/**
 * Issues certificates from a private CA, for brokers, the API and tests. X.509 (RFC 5280) is
 * encoded by hand: Node.js cannot issue certificates, and `@peculiar/x509` needs a global polyfill and is asynchronous.
 */
import { DAY_MS } from '@trustmonitor/protocol';
import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  hash,
  randomBytes,
  sign,
  X509Certificate,
  type KeyObject,
} from 'node:crypto';
import { isIP } from 'node:net';

const OID = {
  commonName: '550403',
  subjectKeyId: '551d0e',
  keyUsage: '551d0f',
  subjectAltName: '551d11',
  basicConstraints: '551d13',
  authorityKeyId: '551d23',
  extendedKeyUsage: '551d25',
  serverAuth: '2b06010505070301',
  clientAuth: '2b06010505070302',
} as const;

export interface Identity {
  /** PEM, without a chain: the CA issues leaves directly. */
  readonly certificate: string;
  readonly key: string;
  readonly privateKey: KeyObject;
  readonly commonName: string;
}

export interface CertificateOptions {
  readonly commonName: string;
  /** DNS names and IP addresses. */
  readonly names?: readonly string[];
  /** Self-signed if omitted. */
  readonly issuer?: Identity;
  readonly isAuthority?: boolean;
  /** Reuses this identity's key, for renewal or cross-signing. */
  readonly keyOf?: Identity;
  /** Days from now; negative for the past. */
  readonly validFromDays?: number;
  readonly validForDays?: number;
}

/** A self-signed CA. */
export function makeAuthority(commonName = 'Test authority'): Identity {
  return makeCertificate({ commonName, isAuthority: true, validForDays: 3_650 });
}

/** Restores an identity from PEM. */
export function identityOf(certificate: string, key: string, commonName: string): Identity {
  return { certificate, key, privateKey: createPrivateKey(key), commonName };
}

export function makeCertificate(options: CertificateOptions): Identity {
  const { validFromDays = -1, validForDays = 90 } = options;
  return issue(options, Date.now() + validFromDays * DAY_MS, Date.now() + validForDays * DAY_MS);
}

/** Certificates of 0.8.0 and earlier lack them, and fail strict verification, as in Python 3.13. */
export const hasKeyIdentifiers = (pem: string): boolean =>
  new X509Certificate(pem).raw.includes(objectId(OID.subjectKeyId));

/** With the same name, key and dates, so that both certificates vouch for the same leaves. */
export function reissueAuthority(authority: Identity): Identity {
  const { validFrom, validTo } = new X509Certificate(authority.certificate);
  const options = { commonName: authority.commonName, isAuthority: true, keyOf: authority };
  return issue(options, Date.parse(validFrom), Date.parse(validTo));
}

function issue(options: CertificateOptions, fromMs: number, untilMs: number): Identity {
  const privateKey =
    options.keyOf?.privateKey ?? generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
  const publicKey = createPublicKey(privateKey);
  const issuer = options.issuer?.commonName ?? options.commonName;
  const toSign = sequence(
    tagged(0, integer(Buffer.from([2]))),
    integer(Buffer.concat([Buffer.from([1]), randomBytes(15)])),
    ECDSA_WITH_SHA256,
    nameOf(issuer),
    sequence(time(fromMs), time(untilMs)),
    nameOf(options.commonName),
    publicKey.export({ type: 'spki', format: 'der' }),
    tagged(3, extensions(options, privateKey)),
  );
  const signature = sign('sha256', toSign, options.issuer?.privateKey ?? privateKey);
  const certificate = sequence(toSign, ECDSA_WITH_SHA256, bitString(signature));
  return {
    certificate: new X509Certificate(certificate).toString(),
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }),
    privateKey,
    commonName: options.commonName,
  };
}

function extensions(
  { isAuthority = false, names = [], issuer }: CertificateOptions,
  key: KeyObject,
): Buffer {
  const alternatives = names.map((name) =>
    isIP(name) === 0 ? der(0x82, Buffer.from(name, 'ascii')) : der(0x87, addressBytes(name)),
  );
  return sequence(
    extension(OID.basicConstraints, true, isAuthority ? sequence(TRUE) : sequence()),
    isAuthority
      ? extension(OID.keyUsage, true, SIGNS_CERTIFICATES)
      : extension(OID.extendedKeyUsage, false, FOR_TLS),
    extension(OID.subjectKeyId, false, der(0x04, keyId(key))),
    // Without the issuer's serial number, which differs in a reissued authority.
    extension(OID.authorityKeyId, false, sequence(der(0x80, keyId(issuer?.privateKey ?? key)))),
    ...(names.length === 0
      ? []
      : [extension(OID.subjectAltName, false, sequence(...alternatives))]),
  );
}

function keyId(privateKey: KeyObject): Buffer {
  const info = createPublicKey(privateKey).export({ type: 'spki', format: 'der' });
  return hash('sha256', info, 'buffer').subarray(0, 20);
}

function extension(oid: string, critical: boolean, value: Buffer): Buffer {
  const flag = critical ? [TRUE] : [];
  return sequence(objectId(oid), ...flag, der(0x04, value));
}

function addressBytes(address: string): Buffer {
  if (isIP(address) === 4) return Buffer.from(address.split('.').map(Number));
  // Expand `::` to the missing zeros. URL rewrites an IPv4 tail as groups.
  const [head = '', tail = ''] = new URL(`http://[${address}]`).hostname.slice(1, -1).split('::');
  const groups = (text: string): string[] => (text === '' ? [] : text.split(':'));
  const zeros = 8 - groups(head).length - groups(tail).length;
  const all = [...groups(head), ...Array<string>(zeros).fill('0'), ...groups(tail)];
  return Buffer.from(all.map((group) => group.padStart(4, '0')).join(''), 'hex');
}

function nameOf(commonName: string): Buffer {
  return sequence(
    der(0x31, sequence(objectId(OID.commonName), der(0x0c, Buffer.from(commonName, 'utf8')))),
  );
}

/** UTCTime through 2049, and GeneralizedTime after it (RFC 5280 section 4.1.2.5). */
function time(epochMs: number): Buffer {
  const text = new Date(epochMs).toISOString().replace(/[-:T]|\.\d+/g, '');
  return text < '2050' ? der(0x17, Buffer.from(text.slice(2))) : der(0x18, Buffer.from(text));
}

function der(tag: number, ...contents: readonly Buffer[]): Buffer {
  const body = Buffer.concat(contents);
  const { length } = body;
  const head =
    length < 128
      ? [tag, length]
      : length < 256
        ? [tag, 0x81, length]
        : [tag, 0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from(head), body]);
}

const sequence = (...contents: readonly Buffer[]): Buffer => der(0x30, ...contents);
const tagged = (number: number, content: Buffer): Buffer => der(0xa0 + number, content);
const integer = (bytes: Buffer): Buffer => der(0x02, bytes);
const objectId = (hex: string): Buffer => der(0x06, Buffer.from(hex, 'hex'));
const bitString = (bytes: Buffer): Buffer => der(0x03, Buffer.from([0]), bytes);
const TRUE = der(0x01, Buffer.from([0xff]));
/** The bits keyCertSign and cRLSign, and one that is unused. */
const SIGNS_CERTIFICATES = der(0x03, Buffer.from([1, 0b110]));
const FOR_TLS = sequence(objectId(OID.serverAuth), objectId(OID.clientAuth));
const ECDSA_WITH_SHA256 = sequence(objectId('2a8648ce3d040302'));
