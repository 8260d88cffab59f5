import Type, { type Static } from 'typebox';
import { Failure, FailureV1 } from '../votes/failure.ts';
import { signedMessageParserOf } from '../parsing/parse.ts';
import {
  Code,
  Count,
  Micros,
  Millis,
  Nullable,
  Sha256Hex,
  Slug,
  Strict,
  Timestamp,
  Uuid7,
} from '../schema.ts';
import { Vote } from '../votes/verdict.ts';

/** Microseconds of a monotonic clock; null where the attempt did not reach the phase. */
export const Phases = Strict({
  resolveUs: Nullable(Micros),
  connectUs: Nullable(Micros),
  tlsUs: Nullable(Micros),
  /** Request sent to first byte of the answer; in HTTP, to its final headers. */
  processingUs: Nullable(Micros),
  transferUs: Nullable(Micros),
  totalUs: Micros,
});
export type Phases = Static<typeof Phases>;

/** Texts are bounded excerpts. */
export const FailedAssertion = Strict({
  /** Position in the definition's `assertions`. */
  index: Type.Integer({ minimum: 0, maximum: 63 }),
  expected: Type.String({ maxLength: 300 }),
  actual: Type.String({ maxLength: 300 }),
  /** The header, JSON path, phase or other part of the response that was tested. */
  where: Type.String({ maxLength: 300 }),
});
export type FailedAssertion = Static<typeof FailedAssertion>;

const DnsObservation = Strict({
  server: Type.String({ maxLength: 320 }),
  transport: Type.Enum(['udp', 'tcp']),
  rcode: Type.String({ maxLength: 16 }),
  authoritative: Type.Boolean(),
  /** In presentation format, sorted. */
  answers: Type.Array(Type.String({ maxLength: 512 }), { maxItems: 32 }),
});

const IcmpObservation = Strict({
  sent: Count,
  received: Count,
  minUs: Nullable(Micros),
  meanUs: Nullable(Micros),
  maxUs: Nullable(Micros),
});

/** SHA-256, the first 64 bits. */
const ShortDigest = Type.String({ pattern: '^[0-9a-f]{16}$' });

/** Larger bodies are skipped, because they would stall the agent. */
export const MAX_SHAPED_BYTES = 65_536;

/** Digests of an HTTP response's structure: see docs/warnings.md#anomalies. */
const ResponseShape = Strict({
  /** Header names. */
  headers: ShortDigest,
  /** Keys and types. Null if the body is not JSON, exceeds `MAX_SHAPED_BYTES`, or has no `bodySha256`. */
  json: Nullable(ShortDigest),
});

/** Observations of the peer, as far as the attempt got. */
export const Observation = Strict({
  /** The address connected to, or tried last. */
  address: Nullable(Type.String({ maxLength: 64 })),
  /** All addresses the name resolved to. */
  addresses: Type.Array(Type.String({ maxLength: 64 }), { maxItems: 16 }),
  family: Nullable(Type.Enum([4, 6])),
  httpVersion: Nullable(Type.String({ maxLength: 8 })),
  status: Nullable(Type.Integer({ minimum: 0, maximum: 999 })),
  /** Chosen headers only, lower-case names, bounded values. */
  headers: Type.Record(Type.String({ maxLength: 128 }), Type.String({ maxLength: 512 })),
  /** Content after decompression. */
  bodyBytes: Nullable(Count),
  bodySha256: Nullable(Sha256Hex),
  /** HTTP only. Older agents omit it. */
  shape: Type.Optional(ResponseShape),
  /** The start of the body; only for failed attempts with `captureBody: excerpt`. */
  bodyExcerpt: Type.Optional(Type.String({ maxLength: 512 })),
  /** Where redirects led, in order, without queries and fragments (they may carry tokens). */
  redirects: Type.Array(Type.String({ maxLength: 2_048 }), { maxItems: 20 }),
  /** SHA-256 of each certificate's DER, leaf first. */
  certificates: Type.Array(Strict({ sha256: Sha256Hex, notAfter: Timestamp }), { maxItems: 10 }),
  tlsVersion: Nullable(Type.String({ maxLength: 16 })),
  tlsCipher: Nullable(Type.String({ maxLength: 64 })),
  /** False where the check has `verify: false` and the certificate would not have passed. */
  tlsVerified: Nullable(Type.Boolean()),
  dns: Nullable(DnsObservation),
  icmp: Nullable(IcmpObservation),
  failedAssertions: Type.Array(FailedAssertion, { maxItems: 16 }),
});
export type Observation = Static<typeof Observation>;

/** The agent's own health during the probe. */
export const SelfCheck = Strict({
  /** Null when the canaries were not run (no failure to attribute). */
  canaries: Nullable(Type.Enum(['ok', 'failed'])),
  loopDelayUs: Micros,
  queued: Count,
});
export type SelfCheck = Static<typeof SelfCheck>;

/** A problem that did not affect the vote, such as `address_failed`. */
export const Warning = Strict({ code: Code, detail: Type.String({ maxLength: 300 }) });
export type Warning = Static<typeof Warning>;

/** One part of an attempt: a request of a journey, or one address of a check that asks them all. */
export const Step = Strict({
  name: Type.String({ minLength: 1, maxLength: 100 }),
  outcome: Vote,
  /** Time that the step was given. */
  timeoutMs: Millis,
  phases: Phases,
  status: Nullable(Type.Integer({ minimum: 0, maximum: 999 })),
  failure: Nullable(Failure),
});
export type Step = Static<typeof Step>;

/** A diagnostic that may explain a failure: a network path, DNS answers, a changed certificate. */
export const Finding = Strict({
  code: Code,
  detail: Type.String({ maxLength: 500 }),
  /** Supporting data: `{"hops": ["1 192.0.2.1", "2 *"], "port": ["443"]}`. */
  values: Type.Record(Code, Type.Array(Type.String({ maxLength: 300 }), { maxItems: 32 }), {
    additionalProperties: false,
    maxProperties: 16,
  }),
});
export type Finding = Static<typeof Finding>;

/** A figure that a plugin reported, or one of a monitor's values. Signed numbers are integers, so its value is text. */
export const Measurement = Strict({
  name: Type.String({ minLength: 1, maxLength: 100 }),
  value: Type.String({ pattern: '^-?(?:0|[1-9][0-9]{0,29})(?:\\.[0-9]{1,30})?$' }),
  /** `s`, `B`, `%`, `c` for a counter, or empty. */
  unit: Type.String({ maxLength: 16 }),
});
export type Measurement = Static<typeof Measurement>;

const common = {
  network: Slug,
  agent: Slug,
  region: Slug,
  monitor: Slug,
  /** Digest of the check definition that was run. */
  check: Sha256Hex,
  round: Uuid7,
  /** 1 for the first attempt of the job. */
  attempt: Type.Integer({ minimum: 1, maximum: 16 }),
  final: Type.Boolean(),
  outcome: Vote,
  /** Agent's clock: a claim, not a proof. */
  startedAt: Timestamp,
  durationMs: Millis,
  phases: Phases,
  response: Nullable(Observation),
  selfCheck: SelfCheck,
};

/** Signed by older agents, and for coordinators that read no newer format. */
export const ResultV1 = Strict({ v: Type.Literal(1), ...common, failure: Nullable(FailureV1) });
export type ResultV1 = Static<typeof ResultV1>;

export const ResultV2 = Strict({
  v: Type.Literal(2),
  ...common,
  failure: Nullable(Failure),
  warnings: Type.Array(Warning, { maxItems: 16 }),
  /** The actual timeout; shorter than the definition's if the job arrived late. */
  timeoutMs: Millis,
  /** The steps that ran, in order. */
  steps: Type.Optional(Type.Array(Step, { minItems: 1, maxItems: 64 })),
  findings: Type.Optional(Type.Array(Finding, { minItems: 1, maxItems: 16 })),
  measurements: Type.Optional(Type.Array(Measurement, { minItems: 1, maxItems: 64 })),
});
export type ResultV2 = Static<typeof ResultV2>;

/** The newest format that this release signs and reads. */
export const RESULT_FORMAT = 2;

/**
 * What one agent saw in one attempt: the leaf of a vote batch, and exactly the fields of a row
 * of the results table. Retries add results; only the one that is `final` votes.
 */
export const Result = Type.Union([ResultV1, ResultV2]);
export type Result = Static<typeof Result>;

export const resultParser = signedMessageParserOf<typeof ResultV1 | typeof ResultV2>(
  ResultV1,
  ResultV2,
);

/** Format 1 has none. */
export const warningsOf = (result: Result): readonly Warning[] =>
  result.v === 1 ? [] : result.warnings;

/** What a check saw at another address than that of its response: `host`, `address`, `offered` and, if it failed, `failure` and `works`. */
export const ADDRESS_FINDING = 'address_tried';

/**
 * An agent tries an address again at once until it has failed so often in a row, and only then does it warn.
 * Of requests that fail by chance one time in twenty, so many in a row do once in 160,000.
 */
export const SURE_FAILURES = 4;
