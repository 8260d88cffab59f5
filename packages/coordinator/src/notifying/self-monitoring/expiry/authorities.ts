/** Which authorities of a PEM file are in use, and when they expire. */
import { X509Certificate } from 'node:crypto';
import { rootCertificates } from 'node:tls';

const PEM = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

export const endOf = ({ validTo }: X509Certificate): number => Date.parse(validTo);

/**
 * The first expiry among the authorities in use; null if there is none. All of an operator's own
 * file count. A file with public roots is a system's bundle, which holds expired roots that nothing
 * needs: there only the issuers of `served` count. An authority lasts as long as its newest copy.
 */
export function firstAuthorityEnd(text: string, served: readonly X509Certificate[]): number | null {
  const blocks = text.match(PEM) ?? [];
  const publicRoots = new Set(rootCertificates.map(withoutSpace));
  const isBundle = blocks.some((pem) => publicRoots.has(withoutSpace(pem)));
  if (isBundle && served.length === 0) return null;
  const ends = new Map<string, number>();
  for (const authority of blocks.flatMap(parsed)) {
    const issued = (one: X509Certificate): boolean =>
      one.checkIssued(authority) && one.verify(authority.publicKey);
    if (isBundle && !served.some(issued)) continue;
    const key = authority.publicKey.export({ type: 'spki', format: 'der' }).toString('hex');
    const name = authority.subject + key;
    ends.set(name, Math.max(endOf(authority), ends.get(name) ?? -Infinity));
  }
  return ends.size === 0 ? null : Math.min(...ends.values());
}

const withoutSpace = (pem: string): string => pem.replace(/\s/g, '');

/** TLS cannot use a damaged certificate either. */
function parsed(pem: string): X509Certificate[] {
  try {
    return [new X509Certificate(pem)];
  } catch {
    return [];
  }
}
