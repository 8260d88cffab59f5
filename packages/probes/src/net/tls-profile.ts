/** A target's TLS settings and their secure contexts. */
import { constants, hash } from 'node:crypto';
import { createSecureContext, type SecureContext, type SecureVersion } from 'node:tls';
import { trustMachineAuthorities } from '@trustmonitor/outbound';
import type { Secrets, TlsSettings, TlsVersion } from '@trustmonitor/protocol';
import { BoundedCache } from '../cache.ts';
import { messageOf, ProbeFailure } from '../failure.ts';
import { type Hello, OFFERS } from './hellos.ts';
import { trustAnchors, type TrustAnchors } from './trust-anchors.ts';
import { reveal } from '../reveal.ts';

export interface TlsProfile {
  /** The one to send first. */
  readonly hello: Hello;
  /** `isLegacy` accepts a server without secure renegotiation (RFC 5746). */
  contextFor(hello: Hello, isLegacy: boolean): SecureContext;
  readonly allowsLegacy: boolean;
  /** Short keys, and old ciphers and signature algorithms. */
  readonly allowsWeak: boolean;
  readonly verify: boolean;
  /** The name to send (SNI) and to check; null for that of the host. */
  readonly serverName: string | null;
  /** Only the chain is verified, as for `sslmode=verify-ca`. */
  readonly acceptsAnyName?: boolean;
  readonly anchors: TrustAnchors;
  /** The certificate that is presented, in PEM. */
  readonly clientCertificate: string | null;
  readonly minVersion: TlsVersion;
  readonly maxVersion: TlsVersion;
}

/** The same as in browsers. */
const MIN_VERSION: TlsVersion = '1.2';
const MAX_VERSION: TlsVersion = '1.3';

const MAX_CONTEXTS = 256;

export const acceptsOldVersions = ({ minVersion = MIN_VERSION }: TlsSettings): boolean =>
  minVersion < MIN_VERSION;

/** With `secrets` null, the client certificate is omitted, as for a foreign origin. `usual` is the hello of the check's type. */
export function tlsProfile(
  settings: TlsSettings,
  secrets: Secrets | null,
  usual: Hello = 'compact',
): TlsProfile {
  const { verify, serverName, ca, minVersion = MIN_VERSION, maxVersion = MAX_VERSION } = settings;
  const client =
    settings.client === null || secrets === null
      ? null
      : { certificate: settings.client.certificate, key: reveal(settings.client.key, secrets) };
  const options = {
    ca,
    client,
    minVersion,
    maxVersion,
    allowsWeak: !verify || acceptsOldVersions(settings),
  };
  return {
    verify,
    serverName,
    minVersion,
    maxVersion,
    clientCertificate: client?.certificate ?? null,
    anchors: anchors.get(keyOf(ca), () => trustAnchors(ca)),
    hello: settings.plainHello === true ? 'plain' : usual,
    contextFor: (hello, isLegacy) => contextOf({ ...options, hello, isLegacy }),
    allowsLegacy: settings.legacyRenegotiation !== false,
    allowsWeak: options.allowsWeak,
  };
}

interface ContextOptions {
  readonly ca: string | null;
  readonly client: { readonly certificate: string; readonly key: string } | null;
  readonly minVersion: TlsVersion;
  readonly maxVersion: TlsVersion;
  /** Accept short keys and old signature algorithms. */
  readonly allowsWeak: boolean;
  readonly hello: Hello;
  readonly isLegacy: boolean;
}

/**
 * Probes with the same settings share a context, which cuts a thousand handshakes from 710 to 526
 * ms of CPU. Sessions are never resumed, because that would hide a bad certificate. Node resumes one
 * only when given it.
 */
const contexts = new BoundedCache<SecureContext>(MAX_CONTEXTS);
const anchors = new BoundedCache<TrustAnchors>(MAX_CONTEXTS);

const keyOf = (value: unknown): string => hash('sha256', JSON.stringify(value));

function contextOf(options: ContextOptions): SecureContext {
  return contexts.get(keyOf(options), () => makeContext(options));
}

function makeContext({
  ca,
  client,
  minVersion,
  maxVersion,
  allowsWeak,
  hello,
  isLegacy,
}: ContextOptions): SecureContext {
  if (ca === null) trustMachineAuthorities();
  try {
    return createSecureContext({
      // Trust a configured certificate even if it is not a root, as curl and browsers do.
      ...(ca !== null && { ca, allowPartialTrustChain: true }),
      ...(client !== null && { cert: client.certificate, key: client.key }),
      minVersion: nodeVersion(minVersion),
      maxVersion: nodeVersion(maxVersion),
      // Node.js releases differ in the level that they are built with.
      ciphers: `${OFFERS[hello].ciphers}:@SECLEVEL=${allowsWeak ? 0 : 1}`,
      ecdhCurve: OFFERS[hello].groups,
      ...(isLegacy && { secureOptions: constants.SSL_OP_LEGACY_SERVER_CONNECT }),
    });
  } catch (error) {
    const reason = messageOf(error);
    throw new ProbeFailure('internal_error', `the TLS settings cannot be used: ${reason}`);
  }
}

function nodeVersion(version: TlsVersion): SecureVersion {
  return version === '1.0' ? 'TLSv1' : `TLSv${version}`;
}
