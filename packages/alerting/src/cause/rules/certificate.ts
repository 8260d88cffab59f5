/** An expired certificate, or an invalid new one. */
import type { Observation } from '@trustmonitor/protocol';
import { majorityRule } from '../rule.ts';

const ended = (certificates: Observation['certificates'], atMs: number): number =>
  certificates.findIndex(({ notAfter }) => Date.parse(notAfter) <= atMs);

export const blameExpiredCertificate = majorityRule(
  ({ failedAtMs }, { failureClass, response }) => {
    if (failureClass !== 'tls_cert_expired' || response === null) return null;
    const { certificates } = response;
    const at = ended(certificates, failedAtMs);
    const notAfter = certificates[at]?.notAfter;
    // Its dates are valid, so a clock is wrong, but we cannot tell whose.
    if (notAfter === undefined) return null;
    const key = at === 0 ? 'the certificate' : 'an intermediate certificate';
    return { key, text: `it expired on ${notAfter.slice(0, 10)}, seen` };
  },
);

const DEFECTS: Readonly<Record<string, string>> = {
  tls_hostname_mismatch: 'is for another name',
  tls_cert_untrusted: 'is not trusted',
  tls_missing_intermediate: 'comes without its intermediate certificate',
};

export const blameNewCertificate = majorityRule((_scene, { failureClass, response, before }) => {
  const defect = DEFECTS[failureClass ?? ''];
  const [is, was] = [response?.certificates[0], before?.certificates[0]];
  if (defect === undefined || is === undefined || was === undefined) return null;
  if (is.sha256 === was.sha256) return null;
  return { key: 'the new certificate', text: `it ${defect}, unlike the one before,` };
});
