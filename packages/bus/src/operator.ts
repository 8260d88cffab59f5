/**
 * Decentralised broker authentication: the operator signs an account, which signs each client and
 * its permissions
 * (https://docs.nats.io/running-a-nats-service/configuration/securing_nats/auth_intro/jwt). Adding
 * or removing a client needs no server reload.
 */
import {
  createAccount,
  createOperator,
  encodeAccount,
  encodeOperator,
  encodeUser,
  fmtCreds,
  type ClaimsData,
  type User,
} from '@nats-io/jwt';
import type { KeyPair } from '@nats-io/nkeys';
import { TrustMonitorError, type Permissions } from '@trustmonitor/protocol';
import { isSignedBy, keyPairOf } from './nkeys.ts';

/** NKey seeds, private: the account's can admit any client. */
export interface BrokerSeeds {
  /** `SO...` */
  readonly operator: string;
  /** `SA...`: the network's account, which holds all clients. */
  readonly account: string;
  /** `SA...`: the system account, used for revocations. */
  readonly system: string;
}

/** The public part, for the server's configuration. */
export interface BrokerTrust {
  readonly operatorJwt: string;
  /** Public key of the system account. */
  readonly systemAccount: string;
  readonly accounts: readonly { readonly publicKey: string; readonly jwt: string }[];
}

export interface BrokerUser extends Permissions {
  /** Public NKey (`U...`). */
  readonly nkey: string;
  /** For the server's logs. */
  readonly name: string;
  /** Null if the credential never expires. */
  readonly expiresAtMs: number | null;
}

export function createBrokerSeeds(): BrokerSeeds {
  return {
    operator: seedOf(createOperator()),
    account: seedOf(createAccount()),
    system: seedOf(createAccount()),
  };
}

/** The signed statements that a server of the network starts with. Throws `key.invalid`. */
export async function brokerTrustOf(seeds: BrokerSeeds, network: string): Promise<BrokerTrust> {
  const operator = pairOf(seeds.operator, 'O');
  const account = pairOf(seeds.account, 'A');
  const system = pairOf(seeds.system, 'A');
  const accountJwt = (name: string, pair: KeyPair) =>
    encodeAccount(name, pair, { limits: UNLIMITED }, { signer: operator });
  const systemAccount = system.getPublicKey();
  return {
    operatorJwt: await encodeOperator(network, operator, { system_account: systemAccount }),
    systemAccount,
    accounts: [
      { publicKey: account.getPublicKey(), jwt: await accountJwt(network, account) },
      { publicKey: systemAccount, jwt: await accountJwt('system', system) },
    ],
  };
}

/**
 * The network's account with a revocation list: a server that has it disconnects and refuses each NKey whose
 * credential was issued up to the given time. Throws `key.invalid`.
 */
export function accountRevoking(
  seeds: BrokerSeeds,
  network: string,
  revokedUntilMs: ReadonlyMap<string, number>,
): Promise<string> {
  const revocations = Object.fromEntries(
    [...revokedUntilMs].map(([nkey, untilMs]) => [nkey, Math.ceil(untilMs / 1_000)]),
  );
  const signer = pairOf(seeds.operator, 'O');
  const account = pairOf(seeds.account, 'A');
  return encodeAccount(network, account, { limits: UNLIMITED, revocations }, { signer });
}

/** Clients are restricted individually, by their allow lists. */
const UNLIMITED = {
  conn: -1,
  data: -1,
  exports: -1,
  imports: -1,
  leaf: -1,
  payload: -1,
  subs: -1,
  wildcards: true,
};

/** A client's credential: valid together with the NKey's seed. Throws `key.invalid`. */
export async function issueCredential(accountSeed: string, user: BrokerUser): Promise<string> {
  const { nkey, name, publish, subscribe, expiresAtMs } = user;
  const permissions = {
    pub: { allow: orNothing(publish) },
    sub: { allow: orNothing(subscribe) },
  };
  const expiry = expiresAtMs === null ? {} : { exp: Math.floor(expiresAtMs / 1_000) };
  return encodeUser(name, nkey, pairOf(accountSeed, 'A'), permissions, expiry);
}

/** A `.creds` file for nats-server. Private: it includes the seed. Throws `key.invalid`. */
export function credentialFile(credential: string, seed: string): Uint8Array {
  return fmtCreds(credential, pairOf(seed, 'U'));
}

/** Public key (`A...`) of the account with this seed. Throws `key.invalid`. */
export function accountOf(accountSeed: string): string {
  return pairOf(accountSeed, 'A').getPublicKey();
}

/** An empty list would allow everything. */
function orNothing(subjects: readonly string[]): string[] {
  return subjects.length === 0 ? ['_TM.NOTHING'] : [...subjects];
}

export interface CredentialClaims {
  /** The client's public NKey. */
  readonly nkey: string;
  /** Null for one that does not expire. */
  readonly expiresAtMs: number | null;
}

/** Throws `key.invalid` for a malformed credential. */
export function readCredential(credential: string): CredentialClaims {
  try {
    const { sub, exp } = verifyClaims(credential);
    return { nkey: sub, expiresAtMs: exp === undefined ? null : exp * 1_000 };
  } catch (cause) {
    throw new TrustMonitorError('key.invalid', 'not a credential for the broker', { cause });
  }
}

/** The client that `account` issued the credential to; null for any other text, or if it has expired. */
export function holderOf(credential: string, account: string, nowMs: number): string | null {
  try {
    const { iss, name, exp = Infinity } = verifyClaims(credential);
    return iss === account && nowMs < exp * 1_000 ? name : null;
  } catch {
    return null;
  }
}

/** Whether one account issued both to one client. Throws for a malformed or forged credential. */
export function isRenewal(credential: string, earlier: string): boolean {
  const [now, before] = [verifyClaims(credential), verifyClaims(earlier)];
  return now.iss === before.iss && now.sub === before.sub;
}

/** The claims of a NATS JWT of version 2. Throws unless the issuer that it names has signed it. */
function verifyClaims(credential: string): ClaimsData<User> {
  const [header, payload = '', signature = '', ...rest] = credential.split('.');
  const claims = JSON.parse(Buffer.from(payload, 'base64url').toString()) as ClaimsData<User>;
  const signed = Buffer.from(`${header}.${payload}`);
  if (rest.length === 0 && isSignedBy(claims.iss, signed, Buffer.from(signature, 'base64url')))
    return claims;
  throw new Error('its signature is wrong');
}

function seedOf(pair: KeyPair): string {
  return new TextDecoder().decode(pair.getSeed());
}

function pairOf(seed: string, kind: 'O' | 'A' | 'U'): KeyPair {
  try {
    const pair = keyPairOf(seed.trim());
    if (pair.getPublicKey().startsWith(kind)) return pair;
  } catch (cause) {
    throw notASeed(kind, cause);
  }
  throw notASeed(kind);
}

function notASeed(kind: string, cause?: unknown): TrustMonitorError {
  return new TrustMonitorError('key.invalid', `not an NKey seed of the form S${kind}...`, {
    cause,
  });
}
