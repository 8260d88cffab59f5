/** How to speak TLS with one target, and the secure context for it. */
import { constants, hash } from 'node:crypto';
import {
  createSecureContext,
  DEFAULT_CIPHERS,
  type SecureContext,
  type SecureVersion,
} from 'node:tls';
import type { Secrets, TlsSettings, TlsVersion } from '@trustmonitor/protocol';
import { ProbeFailure } from '../failure.ts';
import { reveal } from '../secrets.ts';
import { trustAnchors, type TrustAnchors } from './trust-anchors.ts';

export interface TlsProfile {
  readonly context: SecureContext;
  /** The same with all key exchanges, for servers that take none of the usual ones. */
  readonly wholeContext: () => SecureContext;
  /** The context for servers without secure renegotiation (RFC 5746); null if they are refused. */
  readonly legacyContext: (() => SecureContext) | null;
  readonly verify: boolean;
  /** The name to send (SNI) and to check; null for that of the host. */
  readonly serverName: string | null;
  readonly anchors: TrustAnchors;
  readonly minVersion: TlsVersion;
  readonly maxVersion: TlsVersion;
}

/** As browsers have them. */
const MIN_VERSION: TlsVersion = '1.2';
const MAX_VERSION: TlsVersion = '1.3';

/**
 * OpenSSL 3.5 makes a key of ML-KEM for each connection beside the usual one, which takes a third of
 * a handshake's processor time. Nearly all servers do without, and the others are asked again.
 */
const USUAL_GROUPS = 'X25519:P-256:P-384';

/** `secrets` null: without the client certificate, as for an origin that it is not meant for. */
export function tlsProfile(settings: TlsSettings, secrets: Secrets | null): TlsProfile {
  const { verify, serverName, ca, minVersion = MIN_VERSION, maxVersion = MAX_VERSION } = settings;
  const client =
    settings.client === null || secrets === null
      ? null
      : { certificate: settings.client.certificate, key: reveal(settings.client.key, secrets) };
  const wants = { ca, client, minVersion, maxVersion, isOld: !verify || minVersion < MIN_VERSION };
  return {
    verify,
    serverName,
    minVersion,
    maxVersion,
    anchors: anchorsOf(ca),
    context: contextOf({ ...wants, hello: 'usual' }),
    wholeContext: () => contextOf({ ...wants, hello: 'whole' }),
    legacyContext:
      settings.legacyRenegotiation === false
        ? null
        : () => contextOf({ ...wants, hello: 'legacy' }),
  };
}

interface Wants {
  readonly ca: string | null;
  readonly client: { readonly certificate: string; readonly key: string } | null;
  readonly minVersion: TlsVersion;
  readonly maxVersion: TlsVersion;
  /** Short keys and old signatures will do: nothing is trusted for them. */
  readonly isOld: boolean;
  /** What is offered: the usual key exchanges, all, or all and no secure renegotiation. */
  readonly hello: 'usual' | 'whole' | 'legacy';
}

/**
 * One context serves all probes with the same settings: with one for each probe, a thousand
 * bare handshakes took 710 ms of CPU instead of 526. It holds no session: Node resumes only where
 * it is given one, and it never is here.
 */
const contexts = new Map<string, SecureContext>();
const anchors = new Map<string, TrustAnchors>();
const MAX_CONTEXTS = 256;

function contextOf(wants: Wants): SecureContext {
  return cached(contexts, wants, () => makeContext(wants));
}

function anchorsOf(ca: string | null): TrustAnchors {
  return cached(anchors, ca, () => trustAnchors(ca));
}

function cached<T>(kept: Map<string, T>, wants: unknown, make: () => T): T {
  const id = hash('sha256', JSON.stringify(wants));
  const known = kept.get(id);
  if (known !== undefined) return known;
  const made = make();
  if (kept.size >= MAX_CONTEXTS) kept.clear();
  kept.set(id, made);
  return made;
}

function makeContext({ ca, client, minVersion, maxVersion, isOld, hello }: Wants): SecureContext {
  try {
    return createSecureContext({
      // Trust a configured certificate even if it is not a root, as curl and browsers do.
      ...(ca !== null && { ca, allowPartialTrustChain: true }),
      ...(client !== null && { cert: client.certificate, key: client.key }),
      minVersion: nodeVersion(minVersion),
      maxVersion: nodeVersion(maxVersion),
      // Node.js releases differ in the level that they are built with.
      ciphers: `${DEFAULT_CIPHERS}:@SECLEVEL=${isOld ? 0 : 1}`,
      ...(hello === 'usual' && { ecdhCurve: USUAL_GROUPS }),
      ...(hello === 'legacy' && { secureOptions: constants.SSL_OP_LEGACY_SERVER_CONNECT }),
    });
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new ProbeFailure('internal_error', `the TLS settings cannot be used: ${reason}`);
  }
}

function nodeVersion(version: TlsVersion): SecureVersion {
  return version === '1.0' ? 'TLSv1' : `TLSv${version}`;
}
