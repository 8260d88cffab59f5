/** Describes certificates that expire soon, since a result's own fields lack their lifetimes and names. */
import { formatTimestamp, WARNING_LIMITS_MS, type Finding } from '@trustmonitor/protocol';
import { excerpt } from '../failure.ts';
import type { Peer } from './certificates.ts';

/** Results of other certificates stay as small as they are. */
const SOON_MS = WARNING_LIMITS_MS.certificate;
const MAX_FINDINGS = 8;

/** Adds the peer's expiring certificates to those of earlier connections. */
export function withExpiring(
  known: readonly Finding[],
  peer: Peer | null,
  isClient = false,
): readonly Finding[] {
  const soonMs = Date.now() + SOON_MS;
  if (peer === null || peer.expiresAtMs > soonMs) return known;
  const found = peer.path.flatMap(({ subject, validFromMs, validToMs }, i): Finding[] => {
    const seen = peer.observed[i];
    if (seen === undefined || validToMs > soonMs) return [];
    const firstName = i === 0 ? /DNS:([^,]+)/.exec(peer.names ?? '')?.[1] : undefined;
    const name = excerpt(subject === '' ? (firstName ?? '') : subject, 200);
    const values = {
      sha256: [seen.sha256],
      name: [name],
      from: [formatTimestamp(validFromMs)],
      until: [seen.notAfter],
      ...(isClient && { role: ['client'] }),
    };
    const detail = `the ${isClient ? 'client ' : ''}certificate of ${name} is valid until ${seen.notAfter}`;
    return [{ code: 'cert_validity', detail, values }];
  });
  return joinExpiring(known, found);
}

export function joinExpiring(known: readonly Finding[], more: readonly Finding[]): Finding[] {
  const byDigest = new Map([...known, ...more].map((one) => [one.values['sha256']?.[0], one]));
  return [...byDigest.values()].slice(0, MAX_FINDINGS);
}
