import Type, { type Static } from 'typebox';
import { Nkey } from '../evidence-schemas/join.ts';
import { AgentDiagnostics } from './diagnostics.ts';
import { LastResortOrders, LastResortReport } from './last-resort.ts';
import { MAX_SHORT_JOBS } from './job.ts';
import { Result } from './result.ts';
import { ServerMove } from './server-move.ts';
import { messageParserOf } from '../parsing/parse.ts';
import {
  CoordinatorId,
  Count,
  Micros,
  Nullable,
  Slug,
  Strict,
  Timestamp,
  Uuid7,
} from '../schema.ts';
import { RepeatReport } from './repeats.ts';

export const MAX_BEAT_PLUGINS = 256;

/** Something that a machine lacks or is running out of. */
export const Shortage = Strict({
  /** `disk` (full or read-only), `disk-day`, `disk-week`, `memory`, `descriptors`, `cpu`, or one of `SELF_TESTS`; more may be added. */
  kind: Slug,
  detail: Type.String({ maxLength: 300 }),
});
export type Shortage = Static<typeof Shortage>;

/** The kind of shortage of an agent that is so busy that it delays its probes. */
export const CPU_SHORTAGE = 'cpu';

/** Whether it warns of a shortage that has not begun. */
export const isForecast = ({ kind }: Pick<Shortage, 'kind'>): boolean => kind.startsWith('disk-');

/** The answer to a job that is `unrecorded`. */
export const UnrecordedVote = Strict({
  monitor: Slug,
  round: Uuid7,
  vote: Type.Enum(['up', 'down', 'abstain']),
  reason: Type.String({ maxLength: 200 }),
});
export type UnrecordedVote = Static<typeof UnrecordedVote>;
export const MAX_UNRECORDED_VOTES = 200;

/** A probe that has no result after its job's `overdueAfterMs`. */
const OverdueProbe = Strict({ monitor: Slug, round: Uuid7 });
export type OverdueProbe = Static<typeof OverdueProbe>;
export const MAX_OVERDUE_PROBES = 200;

/**
 * An agent's keepalive, sent as a request so that the reply measures the clock offset. Later fields are optional, so that
 * an agent of any release is heard and can be told to upgrade.
 */
export const Keepalive = Strict({
  v: Type.Literal(1),
  network: Slug,
  agent: Slug,
  region: Slug,
  version: Type.String({ maxLength: 32 }),
  sentAt: Timestamp,
  startedAt: Timestamp,
  /** Agent's clock minus coordinator's, from the last exchange; null before the first. */
  skewMs: Nullable(Type.Integer()),
  /** How far `sentAt`, by the system clock, is ahead of the time that the agent signs; absent for 0. */
  stepMs: Type.Optional(Type.Integer()),
  queued: Count,
  spooledBatches: Count,
  loopDelayUs: Micros,
  /** Confirms a drain. */
  drained: Type.Optional(Type.Boolean()),
  /** Both are always true. Only coordinators of 0.11.0 read them. */
  directJobs: Type.Optional(Type.Boolean()),
  shortJobs: Type.Optional(Type.Boolean()),
  /** Monitors whose short job it could not run: their coordinator sends the whole job to its inbox. */
  missingChecks: Type.Optional(Type.Array(Slug, { maxItems: MAX_SHORT_JOBS })),
  /** Each is named once, in a keepalive that is sent for it. */
  overdue: Type.Optional(Type.Array(OverdueProbe, { maxItems: MAX_OVERDUE_PROBES })),
  /** Kinds of checks that it cannot run, such as `icmp` without a usable `ping`; absent for none. */
  unsupported: Type.Optional(Type.Array(Slug, { maxItems: 32 })),
  /** See `abilities.ts`. */
  laterChecks: Type.Optional(Type.Array(Slug, { maxItems: 64 })),
  /** Plugins that its operator has listed. */
  plugins: Type.Optional(Type.Array(Slug, { maxItems: MAX_BEAT_PLUGINS })),
  /** Why it cannot run browser checks; null if it can. */
  noBrowser: Type.Optional(Nullable(Type.String({ maxLength: 300 }))),
  /** Addresses that its checks may come from, so that no other agent bans them. */
  addresses: Type.Optional(Type.Array(Type.String({ maxLength: 64 }), { maxItems: 16 })),
  /** What its machine lacks or is running out of; absent for nothing. */
  shortages: Type.Optional(Type.Array(Shortage, { maxItems: 8 })),
  /** Only when they have changed, and now and then for coordinators that are new. */
  diagnostics: Type.Optional(AgentDiagnostics),
  /** Votes on jobs that are `unrecorded`. */
  unrecorded: Type.Optional(Type.Array(UnrecordedVote, { maxItems: MAX_UNRECORDED_VOTES })),
  /** The results behind those votes. */
  unrecordedResults: Type.Optional(Type.Array(Result, { maxItems: MAX_UNRECORDED_VOTES })),
  lastResort: Type.Optional(LastResortReport),
  repeats: Type.Optional(RepeatReport),
  /** The agent's current broker credential, if it needs one. */
  credential: Type.Optional(Strict({ nkey: Nkey, expiresAt: Timestamp })),
});
export type Keepalive = Static<typeof Keepalive>;

export const BeatReply = Strict({
  v: Type.Literal(1),
  /** The agent's region is private. The agent confirms that from the key ring. */
  private: Type.Optional(Type.Boolean()),
  receivedAt: Timestamp,
  /** The coordinator whose clock gave `receivedAt`. */
  coordinator: Type.Optional(CoordinatorId),
  /** Whether the agent is to take no jobs. */
  drained: Type.Optional(Type.Boolean()),
  lastResort: Type.Optional(LastResortOrders),
  /** It decides repeated rounds. After a reply without this, the agent drops its standing jobs. */
  repeats: Type.Optional(Type.Boolean()),
  /** While the server has former names. */
  move: Type.Optional(ServerMove),
  /** A newer credential, when the agent's will soon expire. */
  credential: Type.Optional(Type.String({ maxLength: 8_192 })),
});
export type BeatReply = Static<typeof BeatReply>;

export const beatParser = messageParserOf(Keepalive);
export const beatReplyParser = messageParserOf(BeatReply);
