/** The ways to sign in to MySQL and MariaDB. */
import { hash } from 'node:crypto';
import type mysql from 'mysql2';
import { codeOf, messageOf, ProbeFailure } from '../../failure.ts';
import type { Visit } from '../frame.ts';

export function loginOf(
  { service, profile, password: given }: Visit,
  isSecure: boolean,
): mysql.ConnectionOptions {
  const password = given ?? '';
  return {
    user: service.username ?? 'root',
    password,
    // An unverified key is as safe as the unverified certificate that clients accept by default.
    allowPublicKeyRetrieval: true,
    enableCleartextPlugin: isSecure && profile?.verify === true,
    authPlugins: {
      client_ed25519: () => (challenge) => signByPassword(password, challenge),
      // The library looks at its socket, and cannot see that a lent one has TLS.
      ...(isSecure && { sha256_password: () => () => Buffer.from(`${password}\0`) }),
    },
  };
}

/** Null unless the library could not try the login, which says nothing about the server. */
export function explainUntried(error: unknown): ProbeFailure | null {
  if (codeOf(error) === 'MYSQL_CLEAR_PASSWORD_NOT_ENABLED') {
    return new ProbeFailure(
      'unsupported',
      'this login sends the password itself, so the server must be verified: write ssl-mode=VERIFY_IDENTITY in `url`',
    );
  }
  const plugin = /using unknown plugin (\w+)/.exec(messageOf(error))?.[1];
  if (plugin === undefined) return null;
  return new ProbeFailure(
    'unsupported',
    `the agent cannot sign in by ${plugin}: give the monitor a user that is IDENTIFIED BY a password`,
  );
}

const sha512 = (...parts: Uint8Array[]): Buffer => hash('sha512', Buffer.concat(parts), 'buffer');
const littleEndian = (bytes: Uint8Array): bigint =>
  BigInt(`0x${Buffer.from(bytes.toReversed()).toString('hex')}`);

/** RFC 8032 section 5.1.6. MariaDB takes the password as the seed, and libraries take only seeds of 32 bytes. */
async function signByPassword(password: string, challenge: Buffer): Promise<Buffer> {
  const { Point } = await import('@noble/ed25519');
  const { n: order } = Point.CURVE();
  const expanded = sha512(Buffer.from(password));
  const secret =
    ((littleEndian(expanded.subarray(0, 32)) & (2n ** 254n - 8n)) | (2n ** 254n)) % order;
  const nonce = littleEndian(sha512(expanded.subarray(32), challenge)) % order;
  const commitment = Point.BASE.multiply(nonce).toBytes();
  const digest = littleEndian(sha512(commitment, Point.BASE.multiply(secret).toBytes(), challenge));
  const proof = ((nonce + digest * secret) % order).toString(16).padStart(64, '0');
  return Buffer.concat([commitment, Buffer.from(proof, 'hex').toReversed()]);
}
