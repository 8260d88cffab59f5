/**
 * A mock browser and push service, following RFC 8030 (requests), 8291 (encryption) and 8292
 * (VAPID). Written from the RFCs using only Node's crypto module.
 */
import {
  createDecipheriv,
  createECDH,
  createHmac,
  createPublicKey,
  randomBytes,
  verify,
} from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';

const hmac = (key: Buffer, ...parts: readonly (string | Buffer)[]): Buffer =>
  createHmac('sha256', key)
    .update(Buffer.concat(parts.map((part) => Buffer.from(part))))
    .digest();

export class Browser {
  readonly #curve = createECDH('prime256v1');
  readonly #auth: Buffer;

  constructor(privateKey: Buffer = randomBytes(32), auth: Buffer = randomBytes(16)) {
    this.#curve.setPrivateKey(privateKey);
    this.#auth = auth;
  }

  get p256dh(): string {
    return this.#curve.getPublicKey('base64url');
  }

  get auth(): string {
    return this.#auth.toString('base64url');
  }

  /** RFC 8291 section 3.4, and RFC 8188 section 2 for a single record. */
  decrypt(body: Buffer): string {
    const salt = body.subarray(0, 16);
    const keyEnd = 21 + body.readUInt8(20);
    const sender = body.subarray(21, keyEnd);
    const shared = hmac(this.#auth, this.#curve.computeSecret(sender));
    const material = hmac(shared, 'WebPush: info\0', this.#curve.getPublicKey(), sender, '\u0001');
    const key = hmac(salt, material);
    const content = hmac(key, 'Content-Encoding: aes128gcm\0\u0001').subarray(0, 16);
    const nonce = hmac(key, 'Content-Encoding: nonce\0\u0001').subarray(0, 12);
    const decipher = createDecipheriv('aes-128-gcm', content, nonce, { authTagLength: 16 });
    decipher.setAuthTag(body.subarray(-16));
    const padded = Buffer.concat([decipher.update(body.subarray(keyEnd, -16)), decipher.final()]);
    // The last record ends with the delimiter 2, then optional zero padding.
    return padded.subarray(0, padded.lastIndexOf(2)).toString();
  }
}

/** The claims of `Authorization: vapid` (RFC 8292 section 3). Throws on a bad signature. */
export function senderOf({ authorization = '' }: IncomingHttpHeaders): {
  readonly publicKey: string;
  readonly claims: { readonly aud: string; readonly exp: number; readonly sub: string };
} {
  const [, token = '', publicKey = ''] =
    /^vapid t=([^, ]+), ?k=([^, ]+)$/.exec(authorization) ?? [];
  const [head = '', claims = '', signature = ''] = token.split('.');
  const point = Buffer.from(publicKey, 'base64url');
  const [x, y] = [point.subarray(1, 33), point.subarray(33)].map((part) =>
    part.toString('base64url'),
  );
  const key = createPublicKey({
    key: { kty: 'EC', crv: 'P-256', x: x ?? '', y: y ?? '' },
    format: 'jwk',
  });
  const isSigned = verify(
    'sha256',
    Buffer.from(`${head}.${claims}`),
    { key, dsaEncoding: 'ieee-p1363' },
    Buffer.from(signature, 'base64url'),
  );
  if (!isSigned) throw new Error('the token is not signed by its key');
  return { publicKey, claims: JSON.parse(Buffer.from(claims, 'base64url').toString()) as never };
}
