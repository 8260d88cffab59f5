/** Private certificate authorities for receivers and proxies. Probes do not trust them. */
import { readFileSync } from 'node:fs';
import tls from 'node:tls';
import { errorCode, OutboundError } from './failure.ts';
import type { Environment } from './proxy.ts';

/**
 * `ca` or else the defaults, plus the file `TM_OUTBOUND_CA_FILE`, as PEM. Undefined if that leaves
 * just the defaults. Throws `OutboundError` if the file is unusable.
 */
export function trustedAuthorities(
  ca?: string,
  env: Environment = process.env,
): string | undefined {
  const file = env['TM_OUTBOUND_CA_FILE'] ?? '';
  return file === '' ? ca : [readAuthorities(file), ca ?? defaults()].join('\n');
}

function readAuthorities(file: string): string {
  let pem;
  try {
    pem = readFileSync(file, 'utf8');
  } catch (cause) {
    const code = errorCode(cause);
    throw new OutboundError(code, `cannot read TM_OUTBOUND_CA_FILE ${file} (${code})`, cause);
  }
  if (pem.includes('-----BEGIN CERTIFICATE-----')) return pem;
  throw new OutboundError('EINVAL', `TM_OUTBOUND_CA_FILE ${file} holds no certificate in PEM form`);
}

/** Node.js drops its defaults for a connection that names authorities. */
const defaults = (): string => tls.getCACertificates().join('\n');
