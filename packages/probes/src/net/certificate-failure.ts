/** Why a browser would not trust a certificate, and what its owner can do. */
import { checkServerIdentity, type PeerCertificate, type TLSSocket } from 'node:tls';
import { ProbeFailure } from '../failure.ts';
import type { PathCertificate, Peer } from './certificates.ts';

/** Null when the certificate is trusted and is for `name`, if there is one. */
export function certificateFailure(
  socket: TLSSocket,
  peer: Peer | null,
  name: string | null,
): ProbeFailure | null {
  if (peer === null) return untrusted('the server showed no certificate');
  // Typed as an error; it is the error's code.
  if (!socket.authorized) return chainFailure(String(socket.authorizationError), peer);
  return name === null ? null : nameFailure(peer, name);
}

function chainFailure(code: string, { path, lacksIntermediate }: Peer): ProbeFailure {
  const last = path.at(-1) ?? { subject: '', issuer: '', validFromMs: 0, validToMs: 0 };
  switch (code) {
    case 'CERT_HAS_EXPIRED':
      return expiredFailure(path);
    case 'CERT_NOT_YET_VALID':
      return notYetValidFailure(path);
    case 'DEPTH_ZERO_SELF_SIGNED_CERT':
      return untrusted('the certificate is self-signed: to trust it, give it as `ca` under `tls`');
    case 'SELF_SIGNED_CERT_IN_CHAIN':
      return untrusted(
        `the chain ends at "${last.subject}", which is not a public CA: to trust it, install it on the agents, or give it as \`ca\` under \`tls\``,
      );
    case 'UNABLE_TO_GET_ISSUER_CERT':
    case 'UNABLE_TO_GET_ISSUER_CERT_LOCALLY':
    case 'UNABLE_TO_VERIFY_LEAF_SIGNATURE':
      return lacksIntermediate ? missingIntermediate(last) : unknownIssuer(last);
    default:
      return untrusted(code);
  }
}

function missingIntermediate({ issuer }: PathCertificate): ProbeFailure {
  return new ProbeFailure(
    'tls_missing_intermediate',
    `the server sends its own certificate only, and not that of its issuer "${issuer}": configure it ` +
      'with the whole chain (often `fullchain.pem`). If that is a CA of your own, give it as `ca` under `tls`',
  );
}

function unknownIssuer({ subject, issuer }: PathCertificate): ProbeFailure {
  return untrusted(
    `the chain ends at "${subject}", whose issuer "${issuer}" is not trusted. ` +
      'Either the chain is incomplete: configure the server with all of it (often `fullchain.pem`). ' +
      'Or that is a CA of your own: install it on the agents, or give it as `ca` under `tls`',
  );
}

function expiredFailure(path: readonly PathCertificate[]): ProbeFailure {
  const index = path.findIndex(({ validToMs }) => validToMs < Date.now());
  const expired = path[index];
  if (expired === undefined) {
    return new ProbeFailure('tls_cert_expired', 'a certificate of the chain has expired');
  }
  const date = dayOf(expired.validToMs);
  return new ProbeFailure(
    'tls_cert_expired',
    index === 0
      ? `the certificate expired on ${date}`
      : `the certificate of the issuer "${expired.subject}" expired on ${date}: install the chain that the CA gives out today`,
  );
}

function notYetValidFailure(path: readonly PathCertificate[]): ProbeFailure {
  const early = path.find(({ validFromMs }) => validFromMs > Date.now());
  return untrusted(
    early === undefined
      ? 'a certificate of the chain is not valid yet'
      : `the certificate "${early.subject}" is not valid before ${dayOf(early.validFromMs)}`,
  );
}

/** As browsers do: by subjectAltName alone (RFC 9525 section 6), never by the common name. */
function nameFailure({ names, path }: Peer, name: string): ProbeFailure | null {
  if (names === undefined) {
    return new ProbeFailure(
      'tls_hostname_mismatch',
      `the certificate has no subjectAltName, and browsers ignore its common name "${path[0]?.subject ?? ''}": ` +
        `issue it for DNS:${name}`,
    );
  }
  // It reads only these two fields of a certificate.
  const certificate = { subject: { CN: '' }, subjectaltname: wholeWildcards(names) };
  const error = checkServerIdentity(name, certificate as PeerCertificate);
  if (error === undefined) return null;
  return new ProbeFailure(
    'tls_hostname_mismatch',
    `the certificate is for ${names}, not for ${name}`,
  );
}

/** Node accepts partial wildcards (`shop*.example.com`); browsers do not (RFC 9525 section 6.3). */
function wholeWildcards(names: string): string {
  // Quoted names may contain separators, so leave them unchanged.
  if (names.includes('"') || !names.includes('*')) return names;
  const isWhole = (name: string): boolean => !name.includes('*') || /^DNS:\*\.[^*]+$/.test(name);
  return names.split(', ').filter(isWhole).join(', ');
}

function untrusted(detail: string): ProbeFailure {
  return new ProbeFailure('tls_cert_untrusted', detail);
}

function dayOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, 10);
}
