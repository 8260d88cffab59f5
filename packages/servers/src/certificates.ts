/**
 * Issues certificates from a private CA, for brokers, the API and tests. X.509 (RFC 5280) is
 * encoded by hand: one key type and two extensions do not justify a library.
 */
import { DAY_MS } from '@trustmonitor/protocol';
import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  randomBytes,
  sign,
  X509Certificate,
  type KeyObject,
} from 'node:crypto';
import { isIP } from 'node:net';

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
  const privateKey =
    options.keyOf?.privateKey ?? generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
  const publicKey = createPublicKey(privateKey);
  const issuer = options.issuer?.commonName ?? options.commonName;
  const from = Date.now() + (options.validFromDays ?? -1) * DAY_MS;
  const until = Date.now() + (options.validForDays ?? 90) * DAY_MS;
  const toSign = sequence(
    tagged(0, integer(Buffer.from([2]))),
    integer(Buffer.concat([Buffer.from([1]), randomBytes(15)])),
    ECDSA_WITH_SHA256,
    nameOf(issuer),
    sequence(time(from), time(until)),
    nameOf(options.commonName),
    publicKey.export({ type: 'spki', format: 'der' }),
    tagged(3, extensions(options)),
  );
  const signature = sign('sha256', toSign, options.issuer?.privateKey ?? privateKey);
  const certificate = sequence(toSign, ECDSA_WITH_SHA256, bitString(signature));
  return {
    certificate: new X509Certificate(certificate).toString(),
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    privateKey,
    commonName: options.commonName,
  };
}

function extensions({ isAuthority = false, names = [] }: CertificateOptions): Buffer {
  const basic = extension(
    '551d13',
    true,
    isAuthority ? sequence(der(0x01, Buffer.from([0xff]))) : sequence(),
  );
  const alternatives = names.map((name) =>
    isIP(name) === 0 ? der(0x82, Buffer.from(name, 'ascii')) : der(0x87, addressBytes(name)),
  );
  if (alternatives.length === 0) return sequence(basic);
  return sequence(basic, extension('551d11', false, sequence(...alternatives)));
}

function extension(oid: string, critical: boolean, value: Buffer): Buffer {
  const flag = critical ? [der(0x01, Buffer.from([0xff]))] : [];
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
    der(0x31, sequence(objectId('550403'), der(0x0c, Buffer.from(commonName, 'utf8')))),
  );
}

/** GeneralizedTime, which unlike UTCTime reaches beyond 2049. */
function time(epochMs: number): Buffer {
  const text = new Date(epochMs).toISOString().replace(/[-:T]|\.\d+/g, '');
  return der(0x18, Buffer.from(text, 'ascii'));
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
const ECDSA_WITH_SHA256 = sequence(objectId('2a8648ce3d040302'));
