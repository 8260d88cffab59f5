/** What a connection that is not a probe offers in its TLS handshake. Its request only has to arrive. */
import { DEFAULT_CIPHERS, type SecureContextOptions } from 'node:tls';

/**
 * Only the first has a key share. Node's default adds a post-quantum one, with which the ClientHello has 1,600 bytes
 * and takes two packets, and some firewalls reset that. A server that wants another group asks for its share
 * (RFC 8446 section 4.1.4).
 */
const GROUPS = [
  'X25519',
  'P-256',
  'X448',
  'P-384',
  'P-521',
  'X25519MLKEM768',
  'ffdhe2048',
  'ffdhe3072',
];

/** Options for `tls.connect`, `tls.createSecureContext` and `https.request`. */
export const OUTBOUND_HANDSHAKE = {
  // With `?`, OpenSSL skips a group that it was built without.
  ecdhCurve: GROUPS.map((group) => `?${group}`).join(':'),
  // Node's default level refuses the 1,024-bit keys of old appliances and relays.
  ciphers: `${DEFAULT_CIPHERS}:@SECLEVEL=1`,
} as const satisfies SecureContextOptions;
