import Type, { type Static } from 'typebox';
import { Envelope } from '../evidence-schemas/envelope.ts';
import { Nkey } from '../evidence-schemas/join.ts';
import { RootFile, RootKey } from '../evidence-schemas/keyring.ts';
import { Base64, Count, Nullable, Sha256Hex, Slug, Strict, Timestamp } from '../schema.ts';
import { JoinTokenId, REUSABLE_TOKEN } from './ephemeral.ts';

/** `tmj_<secret>_<claims>_<checksum>`. Tokens that earlier releases made have no claims. */
export const JOIN_TOKEN_PATTERN = '^tmj_[A-Za-z0-9_-]{43}(?:_([A-Za-z0-9_-]+))?_[0-9a-f]{8}$';

/** How many agents a reusable token admits at a time. */
const Limit = Type.Integer({ minimum: 1, maximum: REUSABLE_TOKEN.maxLimit });

/** In a join token, as JSON in base64url. Later releases may add fields. */
export const JoinTokenClaims = Type.Object({
  /** Of the coordinator's API. */
  url: Type.String({ pattern: '^https?://[!-~]+$' }),
  region: Slug,
  /** SHA-256 of `/install/ca.pem` in base64url; absent where the server has no private authority. */
  ca: Type.Optional(Type.String()),
  /** The advertised broker; present where the API has a gateway to it. */
  broker: Type.Optional(Type.String()),
  /** Only in a reusable token. */
  limit: Type.Optional(Limit),
  /** From which its agents derive their vote keys. They send the token without it. */
  seed: Type.Optional(Type.String({ minLength: 43 })),
});
export type JoinTokenClaims = Static<typeof JoinTokenClaims>;

/** Longest life of a join token that works once. */
export const MAX_JOIN_TOKEN_SECONDS = 3_600;

export const JoinTokenInput = Strict({
  region: Slug,
  /** Restricts the token to this name, and replaces an existing agent that has it. */
  agent: Type.Optional(Slug),
  /** For agents that come and go. They are ephemeral, and never witness the log. */
  reusable: Type.Optional(Type.Boolean()),
  limit: Type.Optional(Limit),
  ttlSeconds: Type.Optional(
    Type.Integer({ minimum: 60, maximum: REUSABLE_TOKEN.maxDays * 86_400 }),
  ),
});
export type JoinTokenInput = Static<typeof JoinTokenInput>;

export const JoinTokenResource = Strict({
  /** Shown this once; only its digest is kept. */
  token: Type.String(),
  region: Slug,
  agent: Nullable(Slug),
  expiresAt: Timestamp,
  /** What to run on the agent's machine. */
  command: Type.String(),
  /** One line that installs an agent and joins. */
  install: Type.String(),
  /** One line that joins and starts an agent's container. */
  container: Type.String(),
  id: JoinTokenId,
  /** Only of a reusable token. */
  limit: Type.Optional(Limit),
  /** What its agents would mean for evidence, if there is something to do. */
  warning: Type.Optional(Type.String()),
});
export type JoinTokenResource = Static<typeof JoinTokenResource>;

export const JoinTokenSummary = Strict({
  id: JoinTokenId,
  region: Slug,
  /** The only name that may join with it. */
  agent: Nullable(Slug),
  reusable: Type.Boolean(),
  state: Type.Optional(Type.Enum(['active', 'used', 'expired'])),
  /** The agent that has joined with a one-time token. */
  usedBy: Type.Optional(Slug),
  limit: Limit,
  /** How many of its ephemeral agents are online. */
  alive: Count,
  createdBy: Type.String(),
  createdAt: Timestamp,
  expiresAt: Timestamp,
  /** What its agents mean for evidence, if there is something to do. */
  warning: Type.Optional(Type.String()),
});
export type JoinTokenSummary = Static<typeof JoinTokenSummary>;

export const JoinRequest = Strict({
  token: Type.String({ pattern: JOIN_TOKEN_PATTERN }),
  /** A `JoinStatement`, signed by the vote key and the witness key that it names. */
  envelope: Envelope,
  /** The NKey's signature over the same bytes. */
  nkeySignature: Base64,
  /** With a reusable token: the vote keys of all its slots. The first has signed the statement. */
  slotKeys: Type.Optional(Type.Array(RootKey, { minItems: 1, maxItems: REUSABLE_TOKEN.maxLimit })),
});
export type JoinRequest = Static<typeof JoinRequest>;

/** An agent's network configuration. */
export const JoinedResource = Strict({
  network: Slug,
  agent: Slug,
  region: Slug,
  group: Slug,
  natsUrl: Type.String({ maxLength: 1_024 }),
  /** Used to renew an expired credential. */
  apiUrl: Type.String({ maxLength: 1_024 }),
  /** Verifier key of the log that the agent witnesses; null where there is none. */
  logVkey: Nullable(Type.String({ maxLength: 1_024 })),
  /** A short-lived broker credential; null if the broker has a static user list. */
  credential: Nullable(Type.String({ maxLength: 8_192 })),
  root: RootFile,
  /** The last batch of the slot's earlier agents, from which an ephemeral agent continues. */
  lastBatch: Type.Optional(Strict({ seq: Count, digest: Sha256Hex })),
});
export type JoinedResource = Static<typeof JoinedResource>;

export const CredentialRequest = Strict({
  nkey: Nkey,
  at: Timestamp,
  /** By the NKey, over `credentialRequestText`. */
  signature: Base64,
});
export type CredentialRequest = Static<typeof CredentialRequest>;

export const CredentialResource = Strict({ credential: Type.String({ maxLength: 8_192 }) });
export type CredentialResource = Static<typeof CredentialResource>;

/** The text that an agent signs to renew an expired credential. */
export function credentialRequestText(network: string, agent: string, at: string): string {
  return `trustmonitor credential\n${network}\n${agent}\n${at}\n`;
}

/** Whether the server can sign a new region: at once, with a passphrase, or not at all. */
export const RootKeyState = Type.Enum(['here', 'locked', 'offline']);
export type RootKeyState = Static<typeof RootKeyState>;

export const KeyRingInput = Strict({
  /** The versions after the newest, in order, each with the signatures that it needs. */
  envelopes: Type.Array(Envelope, { minItems: 1, maxItems: 100 }),
});
export type KeyRingInput = Static<typeof KeyRingInput>;

export const KeyRingResource = Strict({ version: Type.Integer() });
export type KeyRingResource = Static<typeof KeyRingResource>;

/** Notices warn when this many days are left of a key or certificate, and `doctor` from the first on. */
export const EXPIRY_WARNING_DAYS = [30, 7, 1] as const;

export const RENEW_ADVICE =
  'run `trustmonitor keys renew --root-key FILE`, or with `--request FILE` to sign on another machine';
