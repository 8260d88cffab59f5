/**
 * Reads a peer's certificate chain. OpenSSL reports only whether the chain verifies, so the path is
 * rebuilt here. It is cached by leaf, because parsing certificates is a large part of a handshake's
 * CPU time.
 */
import { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { formatTimestamp, type Observation } from '@trustmonitor/protocol';
import { BoundedCache } from '../cache.ts';
import type { Issued } from '../x509.ts';
import { MAX_CERTIFICATES, readChain, readFingerprint, readLinks } from './sent-chain.ts';
import { findUnsupportedKey } from './browser-keys.ts';
import type { TlsProfile } from './tls-profile.ts';
import { issuerAmong, type TrustAnchors } from './trust-anchors.ts';

const MAX_CACHED = 10_000;
/** A server may get another chain for the same leaf. */
const CACHE_MS = 600_000;

export interface Peer {
  /** `DNS:shop.example, IP Address:192.0.2.1`; undefined without the extension. */
  readonly names: string | undefined;
  /** Leaf first, up to a trust anchor or as far as the chain goes. */
  readonly path: readonly PathCertificate[];
  readonly observed: Observation['certificates'];
  /** When the first certificate of the path expires, in ms since the epoch. */
  readonly expiresAtMs: number;
  /** Whether the server sent only its leaf, although an intermediate CA issued it. */
  readonly lacksIntermediate: boolean;
  /** Null if the leaf is its own issuer, or the issuer is unknown. */
  readonly issued: Issued | null;
}

/** The fields of a certificate that messages show. */
export interface PathCertificate {
  readonly subject: string;
  readonly issuer: string;
  readonly validFromMs: number;
  readonly validToMs: number;
}

interface CacheEntry {
  readonly peer: Peer;
  readonly readAt: number;
  /** The fingerprints of the links, if `peer` follows from those alone. */
  readonly readFrom: string | null;
}

const cache = new WeakMap<TrustAnchors, Map<string, CacheEntry>>();

/** Null if the peer sent no certificate. */
export function peerOf(socket: TLSSocket, { anchors }: TlsProfile): Peer | null {
  const fingerprint = readFingerprint(socket);
  if (fingerprint === undefined) return null;
  const peers = cache.getOrInsertComputed(anchors, () => new Map<string, CacheEntry>());
  // Servers with the same leaf may send different chains, so the key includes the verification result.
  const key = `${fingerprint} ${String(socket.authorizationError)}`;
  const found = peers.get(key);
  if (found !== undefined && performance.now() - found.readAt < CACHE_MS) return found.peer;
  const entry = readEntry(socket, anchors, found);
  if (entry === null) return null;
  if (peers.size >= MAX_CACHED) peers.clear();
  peers.set(key, entry);
  return entry.peer;
}

function readEntry(socket: TLSSocket, anchors: TrustAnchors, last?: CacheEntry): CacheEntry | null {
  const readAt = performance.now();
  const links = readLinks(socket, anchors);
  const readFrom = links?.map(({ fingerprint256 }) => fingerprint256).join() ?? null;
  if (readFrom !== null && readFrom === last?.readFrom && last.peer.expiresAtMs > Date.now()) {
    return { ...last, readAt };
  }
  const { chain, isLinked } = readChain(socket, links, anchors);
  const [leaf, ...others] = chain;
  if (leaf === undefined) return null;
  return { peer: readPeer(leaf, others, anchors), readAt, readFrom: isLinked ? readFrom : null };
}

const ownCertificates = new BoundedCache<Peer>(MAX_CACHED);

/** The certificate that the agent presents; null for none. Only the first of a chain is read. */
export function ownCertificateOf({ clientCertificate: pem, anchors }: TlsProfile): Peer | null {
  if (pem === null) return null;
  return ownCertificates.get(pem, () => {
    const whole = readPeer(new X509Certificate(pem), [], anchors);
    return { ...whole, path: whole.path.slice(0, 1) };
  });
}

function readPeer(
  leaf: X509Certificate,
  others: readonly X509Certificate[],
  anchors: TrustAnchors,
): Peer {
  const path = pathFrom(leaf, others, anchors);
  const expiries = path.map(({ validTo }) => millisOf(validTo));
  return {
    names: leaf.subjectAltName,
    path: path.map(({ subject, issuer, validFrom, validTo }) => ({
      subject: nameIn(subject),
      issuer: nameIn(issuer),
      validFromMs: millisOf(validFrom),
      validToMs: millisOf(validTo),
    })),
    observed: path.map(({ fingerprint256, validTo }) => ({
      sha256: fingerprint256.replaceAll(':', '').toLowerCase(),
      notAfter: formatTimestamp(millisOf(validTo)),
    })),
    expiresAtMs: Math.min(...expiries),
    issued: path[1] === undefined ? null : pairWithIssuer(leaf, path[1]),
    // A custom CA list would include the issuer; public certificates link to theirs.
    lacksIntermediate:
      others.length === 0 && (anchors.areNamed || (leaf.infoAccess ?? '').includes('CA Issuers')),
  };
}

function pairWithIssuer(leaf: X509Certificate, issuer: X509Certificate): Issued {
  const subject = nameIn(leaf.subject) || (leaf.subjectAltName ?? '').slice(0, 100);
  const unsupportedKey = findUnsupportedKey(leaf);
  return {
    sha256: leaf.fingerprint256,
    subject,
    certificate: leaf.raw,
    issuer: issuer.raw,
    unsupportedKey,
  };
}

/** Like OpenSSL, prefers trusted certificates to those sent (X509_V_FLAG_TRUSTED_FIRST). */
function pathFrom(
  leaf: X509Certificate,
  others: readonly X509Certificate[],
  anchors: TrustAnchors,
): X509Certificate[] {
  const path = [leaf];
  let last = leaf;
  while (path.length < MAX_CERTIFICATES && !anchors.has(last) && !last.checkIssued(last)) {
    const issuer = anchors.issuerOf(last) ?? issuerAmong(others, last);
    // A cross-signed chain may contain a cycle.
    if (issuer === undefined || path.includes(issuer)) break;
    path.push(issuer);
    last = issuer;
  }
  return path;
}

/** An unreadable date counts as past. */
function millisOf(date: string): number {
  const ms = Date.parse(date);
  return Number.isNaN(ms) ? 0 : ms;
}

/** The common name, or else the organisation, from Node's multi-line distinguished name. */
function nameIn(lines: string | undefined): string {
  // Despite its types, Node gives undefined for an empty name.
  if (lines === undefined) return '';
  const part = (key: string): string | undefined =>
    lines
      .split('\n')
      .find((line) => line.startsWith(`${key}=`))
      ?.slice(key.length + 1);
  return part('CN') ?? part('O') ?? lines.replaceAll('\n', ', ');
}
