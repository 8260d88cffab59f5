import Type, { type Static } from 'typebox';
import { Assertion } from '../assertions/assertion.ts';
import { CheckDefinition } from '../check-definitions/check.ts';
import { Secrets } from '../check-definitions/common.ts';
import { messageParserOf } from '../parsing/parse.ts';
import {
  CoordinatorId,
  Millis,
  Nullable,
  Sha256Hex,
  Slug,
  Strict,
  Timestamp,
  Uuid7,
} from '../schema.ts';
import { Lenient } from '../monitors/judgements.ts';
import { MonitorValues, NumberValues } from '../monitors/value-fields.ts';

/** Coordinators end all but the shortest holds on such steps, so that results leave together. */
export const HOLD_STEP_MS = 500;

/** A held result leaves at the next multiple of this on the coordinator's clock, so that all agents' batches share a commit. */
export const RESULT_BEAT_MS = 5_000;

/** A job is sent at most this long before its start, so a monitor is probed no longer after its pause or edit. */
export const LONGEST_LEAD_MS = 1_100;

/** One region's self-contained work for one round. Sent on `tm.v1.job.<region>`, at most once. */
export const Job = Strict({
  v: Type.Literal(1),
  network: Slug,
  round: Uuid7,
  monitor: Slug,
  region: Slug,
  shard: Type.Integer({ minimum: 0, maximum: 1_023 }),
  phase: Type.Enum(['primary', 'verify']),
  /** Coordinator's clock. The agent corrects by the offset its keepalives measured. */
  issuedAt: Timestamp,
  /** It is sent this long before `issuedAt`, and its probe waits until then. An older agent ignores this. */
  leadMs: Type.Optional(Millis),
  /** The coordinator whose clock gave `issuedAt`. */
  coordinator: Type.Optional(CoordinatorId),
  /** From `issuedAt`. An expired job is dropped, which counts as an abstention. */
  expiresInMs: Millis,
  /** No verdict waits for it, so its probe may wait briefly for others. An older agent ignores this. */
  routine: Type.Optional(Type.Boolean()),
  /** From `issuedAt`: how long a plain `up` may wait to share a batch. */
  holdMs: Type.Optional(Millis),
  /** From `issuedAt`: a probe without a result by then is reported in `Keepalive.overdue`. */
  overdueAfterMs: Type.Optional(Millis),
  /** Like `holdMs`, for another result that changes nothing: a failure of this kind or, with null, a slow `up`. */
  holdUnchanged: Type.Optional(Strict({ failure: Nullable(Type.String()), forMs: Millis })),
  /** Asks for no probe, but for the round's result without a wait. */
  endsHold: Type.Optional(Type.Boolean()),
  check: Strict({
    /** `sha256(JCS(definition))`; the agent refuses a job whose digest does not fit. */
    digest: Sha256Hex,
    definition: CheckDefinition,
  }),
  /** Values for the definition's `secretRef`s: never logged, stored in the clear or published. */
  secrets: Secrets,
  /** The monitor's `warn` lines. They decide nothing, so they are no part of the signed definition. */
  warn: Type.Optional(Type.Array(Assertion, { maxItems: 16 })),
  /** The monitor's values. An older agent ignores this, and only votes. */
  values: Type.Optional(MonitorValues),
  /** Further values, which an agent of 0.10.0 would misread. It ignores this. */
  numberValues: Type.Optional(NumberValues),
  /** For a one-off check: also report what could be read as values. */
  listsFields: Type.Optional(Type.Boolean()),
  /** The monitor's judgements that are off. */
  lenient: Type.Optional(Lenient),
  /** A failure counts only if the canaries pass a fresh check after this job arrived. */
  recheckCanaries: Type.Optional(Type.Boolean()),
  /** It closely follows other requests to the same server, so abstain on a 429 or a 503. An older agent ignores this. */
  crowded: Type.Optional(Type.Boolean()),
  /** Set while the monitor is healthy: on failure, also collect diagnostic findings. */
  investigate: Type.Optional(Type.Boolean()),
  /** Trace the path even on success, because another region cannot connect. */
  tracePath: Type.Optional(Type.Boolean()),
  /** The sender cannot store results, or this is a test run: vote in a keepalive, and keep nothing. */
  unrecorded: Type.Optional(Type.Boolean()),
  /** The newest format of results that the sender reads. Agents of 0.11.0 sign format 1 without it. */
  resultFormat: Type.Optional(Type.Integer({ minimum: 1, maximum: 1_000 })),
});
export type Job = Static<typeof Job>;

/** A job that names its check by digest. An agent that lacks the definition says so in a beat. */
export const ShortJob = Strict({ ...Job.properties, check: Sha256Hex });
export type ShortJob = Static<typeof ShortJob>;

/** In one message, which goes to one agent of the region. */
export const MAX_SHORT_JOBS = 50;

export const jobParser = messageParserOf(Job);
export const shortJobParser = messageParserOf(ShortJob);
