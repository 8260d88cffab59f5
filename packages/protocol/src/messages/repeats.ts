/** Jobs that an agent repeats while it hears from no coordinator. */
import Type, { type Static } from 'typebox';
import { checkKindOf, takesExtraChecks, type CheckDefinition } from '../check-definitions/check.ts';
import { SAFE_METHODS } from '../http-methods.ts';
import { messageParserOf } from '../parsing/parse.ts';
import { Slug, Strict } from '../schema.ts';
import { Job } from './job.ts';

export const MAX_REPEAT_MS = 86_400_000;
/** For each agent and shard. */
export const MAX_STANDING_JOBS = 500;
export const MAX_NAMED_FAILURES = 500;

const { monitor, check, secrets, lenient, resultFormat, shard } = Job.properties;
const Digest = Type.String({ maxLength: 64 });

/** A job without a round. It is due whenever the coordinator's time is `offsetMs` past a multiple of `everyMs`. */
const StandingJob = Type.Object({
  monitor,
  name: Type.String(),
  check,
  secrets,
  lenient,
  resultFormat,
  everyMs: Type.Integer({ minimum: 100 }),
  offsetMs: Type.Integer({ minimum: 0 }),
});
export type StandingJob = Static<typeof StandingJob>;

/** Replaces an agent's standing jobs of one shard. It is sent until the agent's keepalives name the digest. */
const StandingJobs = Strict({
  v: Type.Literal(1),
  shard,
  /** Empty without jobs. */
  digest: Digest,
  jobs: Type.Array(StandingJob, { maxItems: MAX_STANDING_JOBS }),
});
export type StandingJobs = Static<typeof StandingJobs>;

export const standingJobsParser = messageParserOf(StandingJobs);

/** In the keepalives of agents that can repeat jobs. */
export const RepeatReport = Type.Object({
  /** Of its standing jobs, by shard. */
  digests: Type.Record(Type.String(), Digest, { maxProperties: 1_024 }),
  /** Whether results of repeated jobs still lack their receipts. */
  isDelivering: Type.Boolean(),
  /** Monitors that failed while it was cut off. Each is named until a keepalive is answered. */
  failed: Type.Array(Slug, { maxItems: MAX_NAMED_FAILURES }),
});
export type RepeatReport = Static<typeof RepeatReport>;

/** RFC 9110 section 9.2.1. */
/** Nobody can pause a check on an agent that is cut off, so it must change nothing at its target. */
export function mayRepeat(definition: CheckDefinition): boolean {
  const kind = checkKindOf(definition);
  if (!takesExtraChecks(definition) || kind.mayHaveSideEffects?.(definition) === true) return false;
  return (kind.requestsOf?.(definition) ?? []).every(
    ({ http, submit }) =>
      http.idempotent === true || (submit === undefined && SAFE_METHODS.has(http.method)),
  );
}
