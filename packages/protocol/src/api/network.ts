import Type, { type Static } from 'typebox';
import { Shortage } from '../messages/beat.ts';
import { AgentDiagnostics } from '../messages/diagnostics.ts';
import { Nullable, Slug, Strict, Timestamp } from '../schema.ts';
import { AgentDrainResource, DrainResource } from './drain.ts';
import { DisplayName } from '../parsing/display-name.ts';

/** The region's canaries fail, its agents forge results, or none of them is connected. */
export const QuarantineReason = Type.Enum(['canaries', 'flagged', 'lost']);
export type QuarantineReason = Static<typeof QuarantineReason>;

/** An enrolled agent, with the status from its keepalives. */
export const AgentResource = Strict({
  id: Slug,
  /** The same as `id`. */
  agent: Slug,
  region: Slug,
  group: Slug,
  state: Type.Enum(['alive', 'lost', 'never_seen']),
  version: Nullable(Type.String()),
  lastSeenAt: Nullable(Timestamp),
  /** Agent's clock minus coordinator's. */
  skewMs: Nullable(Type.Integer()),
  spooledBatches: Nullable(Type.Integer()),
  /** The share of its recent votes that agreed with the quorum; null before the first. */
  agreement: Nullable(Type.Number({ minimum: 0, maximum: 1 })),
  /** The share of abstentions in its recent results; null before the first. */
  abstention: Nullable(Type.Number({ minimum: 0, maximum: 1 })),
  /** Counts of permanently rejected batches, of forged ones among them, and of replayed votes. */
  refused: Type.Integer(),
  forged: Type.Integer(),
  replayed: Type.Integer(),
  /** When it was flagged as unreliable; null if it is not. */
  flaggedAt: Nullable(Timestamp),
  flagged: Type.Boolean(),
  doubtfulMonitors: Type.Array(Slug),
  /** Whether its region is in quarantine. */
  quarantined: Type.Boolean(),
  drain: Nullable(AgentDrainResource),
  regionDrained: Type.Boolean(),
  /** No root has signed for its key, which lowers the grade of evidence with its votes. */
  unvouched: Type.Optional(Type.Boolean()),
  /** It joined with a reusable token, and is listed only while it is online. */
  ephemeral: Type.Optional(Type.Boolean()),
  /** Programs that checks of type `plugin` can run there. */
  plugins: Type.Optional(Type.Array(Slug)),
  /** Why it cannot run browser checks; absent if it can, or has not said. */
  noBrowser: Type.Optional(Type.String()),
  /** What its machine is running out of, and its failing self-tests. */
  shortages: Type.Array(Shortage),
  /** The public addresses that its checks come from, as far as it can tell. */
  addresses: Type.Optional(Type.Array(Type.String())),
  /** When its process started. */
  startedAt: Type.Optional(Timestamp),
  /** As last reported. Absent before its first report to this coordinator. */
  diagnostics: Type.Optional(AgentDiagnostics),
});
export type AgentResource = Static<typeof AgentResource>;

/** In degrees, north and east positive. */
export const RegionLocationInput = Strict({
  latitude: Type.Number({ minimum: -90, maximum: 90, examples: [53.3] }),
  longitude: Type.Number({ minimum: -180, maximum: 180, examples: [-6.3] }),
  /** `name` keeps the location inferred from the region's name. */
  source: Type.Optional(Type.Enum(['set', 'name'])),
});
export type RegionLocationInput = Static<typeof RegionLocationInput>;

export const RegionResource = Strict({
  id: Slug,
  /** The same as `id`. */
  region: Slug,
  name: Type.Optional(DisplayName),
  group: Slug,
  /** It checks only the monitors that name it. Absent for other regions. */
  private: Type.Optional(Type.Boolean()),
  /** The only team that may use this private region. */
  team: Type.Optional(Slug),
  /** It has no agents, so it checks nothing and counts in no quorum. */
  empty: Type.Optional(Type.Boolean()),
  agents: Type.Integer(),
  alive: Type.Integer(),
  /** How many of its agents are flagged. */
  flagged: Type.Integer(),
  /** The mean over its agents; null before the first vote. */
  agreement: Nullable(Type.Number({ minimum: 0, maximum: 1 })),
  quarantine: Nullable(
    Strict({
      reason: QuarantineReason,
      since: Timestamp,
      /** Consecutive agreeing votes on probation. Release takes `needed` of them, over `probationMs`. */
      agreeing: Type.Integer(),
      needed: Type.Integer(),
      probationMs: Type.Integer(),
      /** Counts consecutive quarantines. */
      offence: Type.Integer({ minimum: 1 }),
    }),
  ),
  drain: Nullable(DrainResource),
  /** Other regions with an agent on the same machine as one of its own. */
  sharesMachineWith: Type.Array(Slug),
  /** For maps: set by an operator or inferred from the name; null if unknown. */
  location: Nullable(
    Strict({ ...RegionLocationInput.properties, source: Type.Enum(['set', 'name']) }),
  ),
});
export type RegionResource = Static<typeof RegionResource>;

export const HealthResource = Strict({
  status: Type.Enum(['ok', 'failing']),
  checks: Type.Array(
    Strict({
      name: Type.Enum(['database', 'broker', 'keyring', 'lease', 'watching']),
      ok: Type.Boolean(),
      detail: Type.String(),
    }),
  ),
});
export type HealthResource = Static<typeof HealthResource>;
