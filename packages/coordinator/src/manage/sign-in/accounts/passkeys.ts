/**
 * The two ceremonies of Web Authentication. A challenge is signed instead of stored, so that asking
 * for one writes nothing; it is stored once it has been answered, and cannot be used again.
 */
import type { AuthenticationResponseJSON, RegistrationResponseJSON } from '@simplewebauthn/server';
import { TrustMonitorError, type Uuid7 } from '@trustmonitor/protocol';
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { isIP } from 'node:net';
import type { Account } from '../../../platform/accounts/index.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { Visitor } from '../visitor.ts';
import {
  insertPasskey,
  selectPasskey,
  spendChallenge,
  touchPasskey,
  type Passkey,
} from '../../../platform/accounts/credentials-table.ts';
import type { AccountDeps } from './parts.ts';

type Json = Record<string, unknown>;

const CHALLENGE_MS = 5 * 60_000;
const SIGN_IN = 'sign-in';
/** An expiry and a nonce. */
const HEAD_BYTES = 8 + 16;

const library = () => import('@simplewebauthn/server');
const hostOf = (origin: string): string => new URL(origin).hostname;

/** `existing` are not created again on the same device. */
export async function creationOptions(
  deps: AccountDeps,
  account: Account,
  existing: readonly Passkey[],
  { origin }: Visitor,
): Promise<Json> {
  const options = await (
    await library()
  ).generateRegistrationOptions({
    rpName: `TrustMonitor ${deps.settings.network}`,
    rpID: hostOf(origin),
    userID: new TextEncoder().encode(account.id),
    userName: account.email ?? account.name,
    userDisplayName: account.name,
    challenge: newChallenge(deps, account.id),
    timeout: CHALLENGE_MS,
    excludeCredentials: existing.map(({ credentialId }) => ({ id: credentialId })),
    authenticatorSelection: { residentKey: 'required', userVerification: 'required' },
  });
  return { ...options };
}

/** Verifies and stores a new passkey. Throws `input.invalid`. */
export async function registerPasskey(
  tx: Queryable,
  deps: AccountDeps,
  { account, passkey }: { readonly account: Uuid7; readonly passkey: Json },
  { origin, device }: Visitor,
): Promise<void> {
  const { verifyRegistrationResponse } = await library();
  let challenge = '';
  const result = await verifyRegistrationResponse({
    response: passkey as unknown as RegistrationResponseJSON,
    expectedChallenge: (given) => isChallenge(deps, account, (challenge = given)),
    expectedOrigin: origin,
    expectedRPID: hostOf(origin),
  }).catch(() => null);
  if (result?.verified === true && (await spendChallenge(tx, challenge))) {
    const { id: credentialId, publicKey, counter } = result.registrationInfo.credential;
    const key = { credentialId, publicKey: Buffer.from(publicKey), counter, origin };
    if (await insertPasskey(tx, account, { ...key, name: device ?? 'Passkey' })) return;
  }
  throw new TrustMonitorError('input.invalid', 'the passkey could not be verified', {
    where: '/passkey',
    hint:
      isIP(hostOf(origin)) === 0
        ? 'Try again, and finish within five minutes.'
        : 'Passkeys need a host name: open the console by its name, or use a password.',
  });
}

/** Lists no credentials, so it is the same for everybody. */
export async function requestOptions(deps: AccountDeps, { origin }: Visitor): Promise<Json> {
  const options = await (
    await library()
  ).generateAuthenticationOptions({
    rpID: hostOf(origin),
    challenge: newChallenge(deps, SIGN_IN),
    timeout: CHALLENGE_MS,
    userVerification: 'required',
  });
  return { ...options };
}

/** The account whose passkey answered a challenge; null if none did. */
export async function ownerOfPasskey(
  tx: Queryable,
  deps: AccountDeps,
  passkey: Json,
): Promise<Uuid7 | null> {
  const { verifyAuthenticationResponse } = await library();
  const { id } = passkey;
  const stored = typeof id === 'string' ? await selectPasskey(tx, id) : null;
  if (stored === null) return null;
  const { credentialId, publicKey, counter, origin } = stored;
  let challenge = '';
  const result = await verifyAuthenticationResponse({
    response: passkey as unknown as AuthenticationResponseJSON,
    expectedChallenge: (given) => isChallenge(deps, SIGN_IN, (challenge = given)),
    // The console may have moved to another port since.
    expectedOrigin: [origin, new URL(deps.settings.publicUrl).origin],
    expectedRPID: hostOf(origin),
    credential: { id: credentialId, publicKey: new Uint8Array(publicKey), counter },
  }).catch(() => null);
  if (result?.verified !== true || !(await spendChallenge(tx, challenge))) return null;
  const isKept = await touchPasskey(tx, stored.id, result.authenticationInfo.newCounter);
  return isKept ? stored.account : null;
}

function newChallenge(deps: AccountDeps, purpose: string): Uint8Array<ArrayBuffer> {
  const head = randomBytes(HEAD_BYTES);
  head.writeDoubleBE(deps.clock() + CHALLENGE_MS);
  return new Uint8Array(signed(deps, purpose, head));
}

function isChallenge(deps: AccountDeps, purpose: string, text: string): boolean {
  const given = Buffer.from(text, 'base64url');
  const expected = signed(deps, purpose, given.subarray(0, HEAD_BYTES));
  return (
    given.length === expected.length &&
    timingSafeEqual(given, expected) &&
    given.toString('base64url') === text &&
    given.readDoubleBE() > deps.clock()
  );
}

function signed({ secretBox }: AccountDeps, purpose: string, head: Buffer): Buffer {
  const mac = createHmac('sha256', secretBox.deriveKey('passkey challenge'));
  return Buffer.concat([head, mac.update(head).update(purpose).digest()]);
}
