/** The time-stamping authorities that a reader has pinned, by their own certificates or their CAs'. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { decodeBase64 } from '../encoding/base64.ts';
import { equalBytes } from '../encoding/bytes.ts';
import { decodeUtf8 } from '../encoding/text.ts';
import type { Authorities } from '../verify/checklist.ts';
import type { Certificate, CertificateReader } from '../x509/certificate.ts';
import { openToken } from './token.ts';

const PEM = /-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----/g;

/** Binds the time-stamp rules to a certificate parser. */
export const timestampsWith = (read: CertificateReader) => ({
  openTimestamp: (token: Uint8Array, data: Uint8Array) => openToken(token, data, read),
  readCertificates: (file: Uint8Array, where: string) => certificatesIn(file, where, read),
  pinnedAuthorities: (pinned: readonly Certificate[]) => authoritiesOf(pinned, read),
});

/** Reads a PEM or DER file. Throws `input.malformed`. */
function certificatesIn(file: Uint8Array, where: string, read: CertificateReader): Certificate[] {
  try {
    const blocks = [...decodeUtf8(file.filter((byte) => byte < 0x80)).matchAll(PEM)];
    if (blocks.length === 0) return [read(file)];
    return blocks.map(([, text = '']) => read(decodeBase64(text.replaceAll(/\s/g, ''))));
  } catch (cause) {
    throw new TrustMonitorError('input.malformed', `${where} holds no certificate`, {
      where,
      hint: "name the authority's certificate or that of its CA, as PEM or DER",
      cause,
    });
  }
}

/** Certificates must have been valid at the stamped time: evidence outlives them. */
function authoritiesOf(pinned: readonly Certificate[], read: CertificateReader): Authorities {
  return (token, data) => {
    const { timeMs, signer, certificates } = openToken(token, data, read);
    const wasValid = ({ validFromMs, validToMs }: Certificate): boolean =>
      validFromMs <= timeMs && timeMs <= validToMs;
    const issuers = [...pinned, ...certificates].filter((one) => one.isCa && wasValid(one));
    const reached = new Set(wasValid(signer) ? [signer] : []);
    for (const one of reached) {
      if (pinned.some(({ raw }) => equalBytes(raw, one.raw))) {
        return { timeMs, authority: signer.name };
      }
      for (const issuer of issuers) {
        if (one.wasIssuedBy(issuer)) reached.add(issuer);
      }
    }
    return null;
  };
}
