/** What a client offers in the first message of a TLS handshake. */
import { DEFAULT_CIPHERS, type TLSSocket } from 'node:tls';

/**
 *     browser   Chromium's key exchanges and ciphers. Its post-quantum key share makes it take two packets.
 *     compact   Everything, in one packet: a server that prefers a post-quantum key share asks for it.
 *     plain     Everything but the post-quantum key exchanges.
 */
export type Hello = 'browser' | 'compact' | 'plain';

const BROWSER_GROUPS = ['X25519MLKEM768', 'X25519', 'prime256v1', 'secp384r1'];
const CLASSIC_GROUPS = '*X25519:P-256:P-384:P-521:X448:ffdhe2048:ffdhe3072';

/** A server picks by its own order, so one cipher more could be one that HTTP/2 forbids. */
const BROWSER_CIPHERS = [
  ...['TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256', 'TLS_AES_128_GCM_SHA256'],
  ...['AES128-GCM-SHA256', 'AES256-GCM-SHA384', 'CHACHA20-POLY1305'].flatMap((cipher) => [
    `ECDHE-ECDSA-${cipher}`,
    `ECDHE-RSA-${cipher}`,
  ]),
  ...['ECDHE-RSA-AES128-SHA', 'ECDHE-RSA-AES256-SHA'],
  ...['AES128-GCM-SHA256', 'AES256-GCM-SHA384', 'AES128-SHA', 'AES256-SHA'],
];

/** In OpenSSL's syntax, where `*` sends a key share. The third is Firefox's, and keeps the hello above 1,460 bytes. */
export const OFFERS: Readonly<Record<Hello, { groups: string; ciphers: string }>> = {
  browser: { groups: '*X25519MLKEM768:*X25519:*P-256:P-384', ciphers: BROWSER_CIPHERS.join(':') },
  compact: {
    groups: `X25519MLKEM768:${CLASSIC_GROUPS}:SecP256r1MLKEM768:SecP384r1MLKEM1024`,
    ciphers: DEFAULT_CIPHERS,
  },
  plain: { groups: CLASSIC_GROUPS, ciphers: DEFAULT_CIPHERS },
};

/** IANA's names, where OpenSSL has others. */
const GROUP_NAMES: Readonly<Record<string, string>> = { prime256v1: 'secp256r1' };

/** Such as `X25519MLKEM768`. Without an ephemeral key, the secret is encrypted with the certificate's key. */
export function readKeyExchange(socket: TLSSocket): string {
  const group = readGroup(socket);
  return group === undefined ? 'RSA' : (GROUP_NAMES[group] ?? group);
}

function readGroup(socket: TLSSocket): string | undefined {
  const { name, type } = (socket.getEphemeralKeyInfo() ?? {}) as { name?: string; type?: string };
  return name ?? type;
}

/** What was agreed that browsers do not offer; null if they offer all of it. */
export function findUnoffered(socket: TLSSocket): string | null {
  const [{ name }, group] = [socket.getCipher(), readGroup(socket)];
  if (!BROWSER_CIPHERS.includes(name)) return `the cipher ${name}`;
  const isOffered = group === undefined || BROWSER_GROUPS.includes(group);
  return isOffered ? null : `the key exchange ${readKeyExchange(socket)}`;
}

/** RFC 9113 section 9.2. */
export const isFitForHttp2 = (socket: TLSSocket): boolean =>
  /^TLS_|DHE-.*(?:GCM|CCM|CHACHA20)/.test(socket.getCipher().name);
