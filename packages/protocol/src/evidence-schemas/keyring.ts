import Type, { type Static } from 'typebox';
import { Count, Nullable, Sha256Hex, Slug, Strict, Timestamp } from '../schema.ts';
import { LogGap, RingCover } from './continuity.ts';
import { Since5 } from '../evidence-formats.ts';
import { KeyRingRef } from './statement.ts';

export const KeyRole = Type.Enum([
  'root',
  'coordinator-report',
  'log',
  'agent-vote',
  'agent-witness',
]);
export type KeyRole = Static<typeof KeyRole>;

/** Ed25519 public key as a JWK (RFC 8037): `x` is the raw key in base64url. */
const jwk = {
  kty: Type.Literal('OKP'),
  crv: Type.Literal('Ed25519'),
  x: Type.String({ pattern: '^[A-Za-z0-9_-]{43}$' }),
  /** RFC 7638 thumbprint, base64url. */
  kid: Type.String({ pattern: '^[A-Za-z0-9_-]{43}$' }),
  alg: Type.Literal('Ed25519'),
};

export const RootKey = Strict(jwk);
export type RootKey = Static<typeof RootKey>;

/** A key with its role. Region, group and operator come from here, never from a message. */
export const RingKey = Strict({
  ...jwk,
  role: KeyRole,
  agent: Nullable(Slug),
  region: Nullable(Slug),
  group: Nullable(Slug),
  operator: Nullable(Slug),
  validFor: Strict({ start: Timestamp, end: Nullable(Timestamp) }),
  /** Log size at which the key was revoked; null if it was not. */
  revokedAtLogSize: Nullable(Count),
});
export type RingKey = Static<typeof RingKey>;

/** Lets the enrolment key enrol and revoke agents in these regions until it expires, so the root can stay offline. */
export const Delegation = Strict({
  key: RootKey,
  /** The root sets each region's group and operator; agents cannot. */
  regions: Type.Array(Strict({ region: Slug, group: Slug, operator: Nullable(Slug) }), {
    maxItems: 1_000,
  }),
  /** The limit on active vote keys per region. */
  maxAgentsPerRegion: Type.Integer({ minimum: 1, maximum: 1_000 }),
  expires: Timestamp,
  /** Lets agents decide verdicts without the root vouching for them. Absent: only as a minority. */
  voters: Type.Optional(Type.Literal('any')),
});
export type Delegation = Static<typeof Delegation>;

/** An agent key that stops counting at `logSize`, pending revocation by the root. */
export const SetAside = Strict({ kid: jwk.kid, logSize: Count });
export type SetAside = Static<typeof SetAside>;

export const KEYRING_TYPE = 'https://trustmonitor.dev/keyring/v1';

export const KeyRing = Strict({
  _type: Type.Literal(KEYRING_TYPE),
  network: Slug,
  version: Type.Integer({ minimum: 1, maximum: Number.MAX_SAFE_INTEGER }),
  /** SHA-256 of the previous version's payload; null for version 1. */
  prev: Nullable(Sha256Hex),
  issuedAt: Timestamp,
  expires: Timestamp,
  root: Strict({
    threshold: Type.Integer({ minimum: 1, maximum: 16 }),
    keys: Type.Array(RootKey, { minItems: 1, maxItems: 16 }),
  }),
  keys: Type.Array(RingKey, { maxItems: 10_000 }),
  policy: Strict({
    /** C2SP tlog-policy text; null while the network has no log. */
    witness: Nullable(Type.String({ maxLength: 65_536 })),
    /** How many witnesses may lie without moving a time bracket. */
    f: Count,
  }),
  /** Absent where only the root may change the ring. */
  delegation: Type.Optional(Delegation),
  /** Read in version 1 only: no evidence counts until the root has vouched. */
  strict: Since5(Type.Literal(true)),
  /** The next version needs the cosignatures of this one's witnesses. Absent until the root vouches. */
  succession: Type.Optional(Type.Literal('witnessed')),
  /** Only where the succession is witnessed: elsewhere the enrolment key revokes. */
  setAside: Type.Optional(Type.Array(SetAside, { maxItems: 10_000 })),
  /** Restores of the log, oldest first. */
  gaps: Since5(Type.Array(LogGap, { minItems: 1, maxItems: 1_000 })),
  /** Earlier versions that count for longer than they say. */
  covers: Since5(Type.Array(RingCover, { minItems: 1, maxItems: 10_000 })),
});
export type KeyRing = Static<typeof KeyRing>;

/** The file an outsider pins: `trustmonitor keys root`. */
export const RootFile = Strict({
  _type: Type.Literal('https://trustmonitor.dev/root/v1'),
  network: Slug,
  ...KeyRing.properties.root.properties,
  /** A version that evidence must reach, or precede in the log. It and those before it need no witness. */
  keyring: Type.Optional(KeyRingRef),
  /** For files that were saved before the pin: when it was made, and the earlier versions whose witnesses count. */
  before: Type.Optional(
    Strict({ time: Timestamp, keyrings: Type.Array(Sha256Hex, { maxItems: 256 }) }),
  ),
});
export type RootFile = Static<typeof RootFile>;
