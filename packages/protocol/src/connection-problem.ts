/** Explains Node's TLS error codes. */

const UNTRUSTED =
  'its certificate is from an authority that this machine does not trust ' +
  '(NODE_EXTRA_CA_CERTS names the file of your own authority)';

const REASONS: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: 'its certificate has expired: renew it',
  CERT_NOT_YET_VALID: 'its certificate is not valid yet: check the clocks of both machines',
  CERT_REVOKED: 'its certificate is revoked',
  // A different CA with the same name, as after a server reinstall.
  CERT_SIGNATURE_FAILURE: UNTRUSTED,
  DEPTH_ZERO_SELF_SIGNED_CERT: UNTRUSTED,
  SELF_SIGNED_CERT_IN_CHAIN: UNTRUSTED,
  UNABLE_TO_GET_ISSUER_CERT: UNTRUSTED,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: UNTRUSTED,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: UNTRUSTED,
};

/** Guards against cycles of `cause`. */
const DEEPEST = 8;

/** Null unless the error or one of its causes concerns a certificate. */
export function certificateProblem(error: unknown): string | null {
  let cause = error;
  for (let depth = 0; depth < DEEPEST && cause instanceof Error; depth++) {
    const code = 'code' in cause ? String(cause.code) : '';
    if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
      return `its certificate is for another name: ${cause.message}`;
    }
    const reason = Object.hasOwn(REASONS, code) ? REASONS[code] : undefined;
    if (reason !== undefined) return reason;
    cause = cause.cause;
  }
  return null;
}
