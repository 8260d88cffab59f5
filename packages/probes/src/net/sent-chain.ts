/**
 * The certificates that a peer sent. Node has two ways to read them, and each has a fault.
 *
 * `getPeerX509Certificate` gives all, but never frees those after the leaf: 4 kB each, in every call. So it is used only
 * where `getPeerCertificate` may be wrong, which links each certificate to the first that looks like its issuer.
 */
import { X509Certificate } from 'node:crypto';
import { TLSSocket, type DetailedPeerCertificate } from 'node:tls';
import { isValidNow, type TrustAnchors } from './trust-anchors.ts';

export const MAX_CERTIFICATES = 10;

/** The socket's own method is stubbed: see `startTls`. Without a certificate, the object is empty. */
const readLeaf = (socket: TLSSocket, hasIssuers: boolean) =>
  TLSSocket.prototype.getPeerCertificate.call(socket, hasIssuers) as DetailedPeerCertificate | null;

/** Parses no certificate again. Undefined if the peer sent none. */
export const readFingerprint = (socket: TLSSocket): string | undefined =>
  readLeaf(socket, false)?.fingerprint256;

/** The leaf and its issuers, sent or trusted. Null if the peer's other certificates may matter. */
export function readLinks(
  socket: TLSSocket,
  anchors: TrustAnchors,
): DetailedPeerCertificate[] | null {
  // Node would follow a cycle of anchors without end.
  if (anchors.mayHaveCycle()) return null;
  // The failure's class then depends on whether a trusted issuer was also sent.
  if (String(socket.authorizationError) === 'UNABLE_TO_GET_ISSUER_CERT') return null;
  const links = follow(readLeaf(socket, true) ?? undefined);
  const areValid = links
    .slice(1)
    .every((one) => isValidNow({ validFrom: one.valid_from, validTo: one.valid_to }));
  return links.length > 1 && areValid ? links : null;
}

/** Leaf first. Afterwards the socket may have no certificates left. */
export function readChain(
  socket: TLSSocket,
  links: readonly DetailedPeerCertificate[] | null,
  anchors: TrustAnchors,
): { readonly chain: readonly X509Certificate[]; readonly isLinked: boolean } {
  const chain = (links ?? []).map(({ raw }) => new X509Certificate(raw));
  // The links of a chain that was sent out of order can end early.
  const isWhole = chain.some((one) => anchors.has(one) || one.checkIssued(one));
  if (isWhole && chain.every((issuer, i) => chain[i - 1]?.verify(issuer.publicKey) ?? true)) {
    return { chain, isLinked: true };
  }
  return { chain: follow(socket.getPeerX509Certificate()), isLinked: false };
}

function follow<T extends { readonly issuerCertificate?: T | undefined }>(
  leaf: T | undefined,
): T[] {
  const chain: T[] = [];
  let next = leaf;
  while (next !== undefined && !chain.includes(next) && chain.length < MAX_CERTIFICATES) {
    chain.push(next);
    next = next.issuerCertificate;
  }
  return chain;
}
