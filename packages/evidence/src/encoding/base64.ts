/**
 * Base64 with one spelling per value (RFC 4648 section 3.5): a reader that ignored stray bits or
 * white space would let a file be changed without any signature noticing.
 */
import { malformed } from '../errors.ts';

/** Standard alphabet with padding (RFC 4648 section 4). */
export const encodeBase64 = (bytes: Uint8Array): string => bytes.toBase64();

/** URL-safe alphabet without padding (RFC 4648 section 5), as in JWK. */
export const encodeBase64Url = (bytes: Uint8Array): string =>
  bytes.toBase64({ alphabet: 'base64url', omitPadding: true });

/** Throws `message.malformed` for anything `encodeBase64` would not write. */
export const decodeBase64 = (text: string, what = 'value'): Uint8Array =>
  decode(text, 'base64', what);

/** Throws `message.malformed` for anything `encodeBase64Url` would not write. */
export const decodeBase64Url = (text: string, what = 'value'): Uint8Array =>
  decode(text, 'base64url', what);

function decode(text: string, alphabet: 'base64' | 'base64url', what: string): Uint8Array {
  const encode = alphabet === 'base64' ? encodeBase64 : encodeBase64Url;
  try {
    // Even its strict mode accepts white space.
    const bytes = Uint8Array.fromBase64(text, { alphabet });
    if (encode(bytes) === text) return bytes;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  throw malformed(`${what} is not ${alphabet}`);
}
