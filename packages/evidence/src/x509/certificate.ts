/** The certificate fields that time-stamps need. Node parses with OpenSSL, browsers with `portable.ts`. */
import { sha256, sha384, sha512 } from '@noble/hashes/sha2.js';

export const HASHES = {
  sha256: { oid: '608648016503040201', digest: sha256 },
  sha384: { oid: '608648016503040202', digest: sha384 },
  sha512: { oid: '608648016503040203', digest: sha512 },
} as const;
export type HashName = keyof typeof HASHES;

export interface Certificate {
  /** DER. */
  readonly raw: Uint8Array;
  /** Its common name. */
  readonly name: string;
  readonly validFromMs: number;
  readonly validToMs: number;
  readonly isCa: boolean;
  /** Whether that is its only extended key usage. */
  readonly isForTimeStamping: boolean;
  hasSigned(hash: HashName, message: Uint8Array, signature: Uint8Array): boolean;
  wasIssuedBy(issuer: Certificate): boolean;
}

/** Throws for an invalid certificate. */
export type CertificateReader = (der: Uint8Array) => Certificate;
