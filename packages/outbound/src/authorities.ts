/** The certificate authorities that connections trust. */
import { readFileSync } from 'node:fs';
import tls from 'node:tls';
import { errorCode, OutboundError } from './failure.ts';
import type { Environment } from './proxy.ts';

let isMachineTrusted = false;

/**
 * Adds the machine's authorities to the defaults of this thread, which are Node's own and `NODE_EXTRA_CA_CERTS`. Call it
 * before a TLS connection: reading them takes up to 100 ms, which a process without TLS does not pay.
 */
export function trustMachineAuthorities(): void {
  if (isMachineTrusted) return;
  isMachineTrusted = true;
  const known = new Set(tls.getCACertificates());
  const added = new Set(tls.getCACertificates('system')).difference(known);
  if (added.size > 0) tls.setDefaultCACertificates([...known, ...added]);
}

/** As PEM. Node.js drops its defaults for a connection that names authorities, so that must list them too. */
export function defaultAuthorities(): string {
  trustMachineAuthorities();
  return tls.getCACertificates().join('\n');
}

/**
 * For receivers and proxies, not for probes: `ca` or else the defaults, plus the file `TM_OUTBOUND_CA_FILE`, as PEM.
 * Undefined if that leaves just the defaults. Throws `OutboundError` if the file is unusable.
 */
export function trustedAuthorities(
  ca?: string,
  env: Environment = process.env,
): string | undefined {
  if (ca === undefined) trustMachineAuthorities();
  const file = env['TM_OUTBOUND_CA_FILE'] ?? '';
  return file === '' ? ca : [readAuthorities(file), ca ?? defaultAuthorities()].join('\n');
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
