/** Time-stamps, with certificates read by OpenSSL. */
import { verify, X509Certificate } from 'node:crypto';
import { timestampsWith } from '../timestamp/authorities.ts';
import type { Certificate } from '../x509/certificate.ts';

const TIME_STAMPING = '1.3.6.1.5.5.7.3.8';

export const { openTimestamp, pinnedAuthorities, readCertificates } =
  timestampsWith(readCertificate);

function readCertificate(der: Uint8Array): Certificate {
  const own = new X509Certificate(der);
  return {
    raw: own.raw,
    name: /^CN=(.*)$/m.exec(own.subject)?.[1] ?? own.subject,
    validFromMs: Date.parse(own.validFrom),
    validToMs: Date.parse(own.validTo),
    isCa: own.ca,
    isForTimeStamping: String(own.keyUsage) === TIME_STAMPING,
    hasSigned: (hash, message, signature) => verify(hash, message, own.publicKey, signature),
    wasIssuedBy({ raw }) {
      const issuer = new X509Certificate(raw);
      return own.checkIssued(issuer) && own.verify(issuer.publicKey);
    },
  };
}
