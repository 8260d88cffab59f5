/** Schemas shared by check types: policy fields, TLS settings, and secrets. */
import Type, { type Static, type TObject } from 'typebox';
import { Assertion } from '../assertions/assertion.ts';
import { FailureClassV1 } from '../votes/failure.ts';
import { Millis, Nullable, Strict, HEADER_NAME } from '../schema.ts';

/** Which failures are retried inside one job, and how. The job's deadline covers them all. */
export const RetryPolicy = Strict({
  /** Attempts after the first; 0 turns retrying off. */
  count: Type.Integer({ minimum: 0, maximum: 5 }),
  /** First back-off; it doubles with each attempt, with full jitter. */
  backoffMs: Type.Integer({ minimum: 10, maximum: 60_000 }),
  classes: Type.Array(FailureClassV1, { maxItems: 40 }),
});
export type RetryPolicy = Static<typeof RetryPolicy>;

/** Fields that every check kind has. */
export const CheckCommon = {
  /** Covers all attempts of one job. */
  timeoutMs: Type.Integer({ minimum: 50, maximum: 300_000 }),
  assertions: Type.Array(Assertion, { maxItems: 64 }),
  /** An `up` slower than this counts as slow; enough slow votes make a round `degraded`. */
  degradedAfterMs: Nullable(Millis),
  retries: RetryPolicy,
  /** Checks each address separately. Absent: one responding address is enough. */
  addresses: Type.Optional(Type.Literal('all')),
  /** Inverts the check: up while the target does not respond. */
  expect: Type.Optional(Type.Literal('down')),
};
export type CheckCommon = Static<TObject<typeof CheckCommon>>;

/**
 * A reference to a secret. A definition is published in evidence bundles, so it holds names only;
 * the values travel beside it, in `Job.secrets`.
 */
export const SecretRef = Strict({
  secretRef: Type.String({ pattern: '^[\\x21-\\x7e]{1,200}$' }),
});
export type SecretRef = Static<typeof SecretRef>;

/** Values of a check's secrets, by the name that its definition refers to. Never published. */
export const Secrets = Type.Record(
  Type.String({ pattern: '^[\\x21-\\x7e]{1,200}$' }),
  Type.String({ maxLength: 65_536 }),
);
export type Secrets = Static<typeof Secrets>;

/** Names of headers, query parameters and body fields that evidence may show. */
export const PublicFields = Type.Array(Type.String({ minLength: 1, maxLength: 128 }), {
  maxItems: 64,
});

/** Text sent to the target: a public literal, or a reference to a secret. */
export const SentText = Type.Union([Type.String({ maxLength: 65_536 }), SecretRef]);
export type SentText = Static<typeof SentText>;

/** Bytes, as pairs of digits. */
export const Hex = Type.String({
  pattern: '^\\s*(?:[0-9A-Fa-f]{2}\\s*)+$',
  patternErrorMessage: 'must be pairs of hexadecimal digits, such as "00 04 d2"',
  maxLength: 8_192,
  examples: ['00 04 d2'],
});

/** Also for gRPC metadata. */
const HeaderName = Type.String({
  pattern: HEADER_NAME.source,
  patternErrorMessage: 'must be the name of a header, such as x-tenant',
});

/** No control characters, so that a value can never end its line (RFC 9110 section 5.5). */
const HeaderText = Type.String({
  pattern: '^[^\\x00-\\x08\\x0a-\\x1f\\x7f]*$',
  patternErrorMessage: 'must be one line of text',
  maxLength: 4_096,
});

export const SentHeaders = Type.Record(HeaderName, Type.Union([HeaderText, SecretRef]));
export type SentHeaders = Static<typeof SentHeaders>;

/** A host name or IP address, without brackets, port or path. */
export const Host = Type.String({
  pattern: '^[^\\s/?#@\\[\\]\\\\]{1,253}$',
  patternErrorMessage: 'must be a host name or an IP address, such as db.example.com',
});
export const Port = Type.Integer({ minimum: 1, maximum: 65_535 });

/** `any` tries both, IPv4 first, and takes the first address that answers (RFC 8305). */
export const IpFamily = Type.Enum(['any', 'ipv4', 'ipv6']);
export type IpFamily = Static<typeof IpFamily>;

const Pem = Type.String({
  pattern: '^\\s*-----BEGIN ',
  patternErrorMessage: 'must be PEM, which begins with -----BEGIN CERTIFICATE-----',
  maxLength: 65_536,
});

/** These compare correctly as strings. */
export const TlsVersion = Type.Enum(['1.0', '1.1', '1.2', '1.3']);
export type TlsVersion = Static<typeof TlsVersion>;

export const TlsSettings = Strict({
  /** False accepts any certificate; results record that. */
  verify: Type.Boolean(),
  /** The name to send and to check, where it is not the host. */
  serverName: Nullable(Host),
  /** Certificates to trust instead of the public ones (PEM). */
  ca: Nullable(Pem),
  client: Nullable(Strict({ certificate: Pem, key: SecretRef })),
  /** Absent for 1.2, the browsers' minimum, so that older definitions keep their digests. */
  minVersion: Type.Optional(TlsVersion),
  /** Absent for 1.3. */
  maxVersion: Type.Optional(TlsVersion),
  /** False: a server without secure renegotiation (RFC 5746) is down. Browsers open it. */
  legacyRenegotiation: Type.Optional(Type.Literal(false)),
  /** No post-quantum key exchange is offered, and every cipher is. Of format 7. */
  plainHello: Type.Optional(Type.Literal(true)),
});
export type TlsSettings = Static<typeof TlsSettings>;
