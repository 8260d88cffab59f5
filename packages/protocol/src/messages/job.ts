import Type, { type Static } from 'typebox';
import { CheckDefinition } from '../check.ts';
import { Secrets } from '../checks/common.ts';
import { messageParserOf } from '../parse.ts';
import { CoordinatorId, Millis, Sha256Hex, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';

/**
 * What one region is to do in one round. Self-contained: it needs nothing that came before.
 *
 * Sent on `tm.v1.job.<region>`, at most once.
 */
export const Job = Strict({
  v: Type.Literal(1),
  network: Slug,
  round: Uuid7,
  monitor: Slug,
  region: Slug,
  shard: Type.Integer({ minimum: 0, maximum: 1_023 }),
  phase: Type.Enum(['primary', 'verify']),
  /** Coordinator's clock. The agent corrects by the offset its heartbeats measured. */
  issuedAt: Timestamp,
  /** Whose clock that is; absent where nobody says. */
  coordinator: Type.Optional(CoordinatorId),
  /** From `issuedAt`; a job whose time is over is dropped, and silence is an abstention. */
  expiresInMs: Millis,
  /** From `issuedAt`: until then a result that is plainly up may wait for others to share its batch. */
  holdMs: Type.Optional(Millis),
  check: Strict({
    /** `sha256(JCS(definition))`; the agent refuses a job whose digest does not fit. */
    digest: Sha256Hex,
    definition: CheckDefinition,
  }),
  /** Values for the definition's `secretRef`s: never logged, stored in the clear or published. */
  secrets: Secrets,
  /** A failure counts only if the agent's canaries answer when asked again, after this job came. */
  recheckCanaries: Type.Optional(Type.Boolean()),
  /** Nothing was wrong so far: a failure is looked into beside the vote, and what may explain it is reported. */
  investigate: Type.Optional(Type.Boolean()),
  /** Another region gets no connection: a path that works is of use too. */
  tracePath: Type.Optional(Type.Boolean()),
  /** The newest format of results that the sender reads; absent: 1. */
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
