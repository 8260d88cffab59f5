/** Signs in to MongoDB: by SCRAM (RFC 5802, RFC 7677), or with the client certificate. */
import { createHmac, hash, pbkdf2, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { ProbeFailure } from '../../failure.ts';
import type { Visit } from '../frame.ts';
import type { Connection, Reply } from './connection.ts';

/** The least that the RFCs allow, and 20 times MongoDB's default: more would tie up one of the agent's threads. */
const ITERATIONS = { min: 4_096, max: 300_000 };

export const authSourceOf = ({ service }: Visit): string =>
  service.parameters['authsource'] ?? (service.path || 'admin');

export async function signIn(connection: Connection, visit: Visit, hello: Reply): Promise<void> {
  const { username, parameters } = visit.service;
  const { authmechanism: chosen = 'DEFAULT' } = parameters;
  if (chosen === 'MONGODB-X509') {
    const user = username === null ? {} : { user: username };
    await connection.command('$external', { authenticate: 1, mechanism: chosen, ...user });
  } else if (username !== null) {
    const offered = hello['saslSupportedMechs'];
    const hasNewer = Array.isArray(offered) && offered.includes('SCRAM-SHA-256');
    const usual = hasNewer ? 'SCRAM-SHA-256' : 'SCRAM-SHA-1';
    await scram(connection, visit, username, chosen === 'DEFAULT' ? usual : chosen);
  }
}

async function scram(connection: Connection, visit: Visit, user: string, mechanism: string) {
  const step = async (command: object, text: string) => {
    const payload = Buffer.from(text);
    const reply = await connection.command(authSourceOf(visit), { ...command, payload });
    const { conversationId, done, payload: answer } = reply;
    const said = answer instanceof connection.bson.Binary ? answer.toString('utf8') : '';
    return { next: { saslContinue: 1, conversationId }, isDone: done === true, said };
  };
  const digest = mechanism === 'SCRAM-SHA-1' ? 'sha1' : 'sha256';
  const nonce = randomBytes(24).toString('base64');
  const first = `n=${user.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=${nonce}`;
  const options = { skipEmptyExchange: true };
  const challenge = await step({ saslStart: 1, mechanism, options }, `n,,${first}`);

  const [, both = '', salt = '', count] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(challenge.said) ?? [];
  const iterations = Number(count);
  if (!both.startsWith(nonce) || iterations < ITERATIONS.min || iterations > ITERATIONS.max) {
    throw new ProbeFailure('protocol_error', 'the server’s SCRAM challenge is not acceptable');
  }
  const password = await prepare(user, visit.password ?? '', digest);
  const keyBytes = digest === 'sha1' ? 20 : 32;
  const salted = await promisify(pbkdf2)(
    password,
    Buffer.from(salt, 'base64'),
    iterations,
    keyBytes,
    digest,
  );
  const hmac = (key: Buffer, text: string) => createHmac(digest, key).update(text).digest();
  const last = `c=biws,r=${both}`;
  const transcript = `${first},${challenge.said},${last}`;
  const clientKey = hmac(salted, 'Client Key');
  const signature = hmac(hash(digest, clientKey, 'buffer'), transcript);
  const proof = Buffer.from(clientKey.map((byte, i) => byte ^ signature.readUInt8(i)));
  const verdict = await step(challenge.next, `${last},p=${proof.toString('base64')}`);

  if (verdict.said !== `v=${hmac(hmac(salted, 'Server Key'), transcript).toString('base64')}`) {
    throw new ProbeFailure('protocol_error', 'the server cannot prove that it knows the password');
  }
  // Servers before 4.4 want one more, empty message.
  if (!verdict.isDone) await step(verdict.next, '');
}

async function prepare(user: string, password: string, digest: string): Promise<string> {
  if (digest === 'sha1') return hash('md5', `${user}:mongo:${password}`);
  // SASLprep leaves ASCII as it is, and its tables are large.
  if (/^[ -~]*$/.test(password)) return password;
  return (await import('@mongodb-js/saslprep')).default(password);
}
