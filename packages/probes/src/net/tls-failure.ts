/** Why a handshake failed, with the setting that would let it pass. */
import { codeOf, ProbeFailure, socketFailure } from '../failure.ts';
import type { TlsProfile } from './tls-profile.ts';

const LEGACY_RENEGOTIATION = 'ERR_SSL_UNSAFE_LEGACY_RENEGOTIATION_DISABLED';

/** The server supports none of the offered versions. */
const NO_COMMON_VERSION: ReadonlySet<string> = new Set([
  'ERR_SSL_UNSUPPORTED_PROTOCOL',
  'ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION',
  'ERR_SSL_VERSION_TOO_LOW',
]);

/** Also sent if the server supports none of the offered key exchanges (RFC 8446 section 4.1.1). */
const HANDSHAKE_ALERTS: ReadonlySet<string> = new Set([
  'ERR_SSL_SSL/TLS_ALERT_HANDSHAKE_FAILURE',
  'ERR_SSL_SSLV3_ALERT_HANDSHAKE_FAILURE',
]);

export function tlsFailure(error: Error, profile: TlsProfile): ProbeFailure {
  const code = codeOf(error);
  if (code === LEGACY_RENEGOTIATION) {
    return handshakeFailure(
      error,
      'the server has no secure renegotiation (RFC 5746), and `legacyRenegotiation: false` refuses it',
    );
  }
  if (NO_COMMON_VERSION.has(code)) {
    return handshakeFailure(error, noCommonVersion(profile));
  }
  return socketFailure(error, 'tls');
}

function noCommonVersion({ minVersion, maxVersion }: TlsProfile): string {
  const wanted = minVersion === maxVersion ? minVersion : `${minVersion} to ${maxVersion}`;
  const hint =
    minVersion < '1.2'
      ? ''
      : ', and browsers open nothing older: `minVersion: "1.0"` under `tls` accepts all versions';
  return `the server does not speak TLS ${wanted}${hint}`;
}

/** Whether the handshake failed only because the server lacks RFC 5746. */
export function isLegacyRefusal(error: unknown): boolean {
  return error instanceof ProbeFailure && codeOf(error.cause) === LEGACY_RENEGOTIATION;
}

/** Whether offering other key exchanges or ciphers might help. */
export function isHandshakeAlert(error: unknown): boolean {
  return error instanceof ProbeFailure && HANDSHAKE_ALERTS.has(codeOf(error.cause));
}

function handshakeFailure(cause: Error, detail: string): ProbeFailure {
  return new ProbeFailure('tls_handshake', detail, undefined, { cause });
}
