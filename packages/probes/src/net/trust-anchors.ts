/** The certificates that a check trusts, indexed to find a certificate's issuer. */
import { X509Certificate } from 'node:crypto';
import { defaultAuthorities } from '@trustmonitor/outbound';

export interface TrustAnchors {
  /** Whether the check configures them instead of using the defaults. */
  readonly areNamed: boolean;
  has(certificate: X509Certificate): boolean;
  /** Prefers a currently valid issuer. */
  issuerOf(certificate: X509Certificate): X509Certificate | undefined;
  /** It takes two that are not roots to have issued each other. */
  mayHaveCycle(): boolean;
}

/** With `pem` null, those of Node.js and of the machine. Parsed lazily. */
export function trustAnchors(pem: string | null): TrustAnchors {
  let known: ReadonlyMap<string, readonly X509Certificate[]> | undefined;
  let intermediates: number | undefined;
  const all = () => (known ??= bySubject(certificatesIn(pem ?? defaultAuthorities())));
  const named = (subject: string): readonly X509Certificate[] => all().get(subject) ?? [];
  return {
    areNamed: pem !== null,
    has: (certificate) =>
      named(certificate.subject).some((one) => one.fingerprint256 === certificate.fingerprint256),
    issuerOf: (certificate) => issuerAmong(named(certificate.issuer), certificate),
    mayHaveCycle() {
      intermediates ??= [...all().values()].flat().filter((one) => !one.checkIssued(one)).length;
      return intermediates > 1;
    },
  };
}

export function issuerAmong(
  candidates: readonly X509Certificate[],
  certificate: X509Certificate,
): X509Certificate | undefined {
  const issuers = candidates.filter(
    (one) => certificate.checkIssued(one) && certificate.verify(one.publicKey),
  );
  return issuers.find(isValidNow) ?? issuers[0];
}

export function isValidNow({
  validFrom,
  validTo,
}: Pick<X509Certificate, 'validFrom' | 'validTo'>): boolean {
  const now = Date.now();
  return Date.parse(validFrom) <= now && now <= Date.parse(validTo);
}

function bySubject(certificates: readonly X509Certificate[]): Map<string, X509Certificate[]> {
  const named = new Map<string, X509Certificate[]>();
  for (const one of certificates) {
    named.getOrInsert(one.subject, []).push(one);
  }
  return named;
}

function certificatesIn(bundle: string): X509Certificate[] {
  const texts = bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return texts.map((text) => new X509Certificate(text));
}
