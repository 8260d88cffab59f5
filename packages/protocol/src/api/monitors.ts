import Type, { type Static } from 'typebox';
import { MonitorInput, MonitorSpec } from '../monitors/monitor-input.ts';
import { Monitor } from '../monitors/monitor.ts';
import { Nullable, Sha256Hex, Slug, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { AnomalyResource } from './anomalies.ts';
import { Verdict } from '../votes/verdict.ts';
import { InMaintenanceResource, Planned } from './maintenance.ts';
import { PatchOf } from './patch.ts';
import { OwnerName } from './owner.ts';
import { SecondOpinionResource } from './second-opinion.ts';
import { OwningTeams } from '../selectors/selector.ts';
import { MEMBER_STATES } from '../monitors/composites.ts';

/** A monitor's newest revision and current state. */
export const MonitorResource = Strict({
  ...Monitor.properties,
  /** The input form, for PUT and PATCH. */
  spec: MonitorSpec,
  revision: Type.Integer({ minimum: 1 }),
  checkDigest: Sha256Hex,
  /** Null before the first round has closed. */
  verdict: Nullable(Verdict),
  /** While it is `unknown`: why its regions did not vote, in the words of their agents. */
  unknownReason: Type.Optional(Type.String()),
  /** The regions in which it is not up; absent if there is none. `refused`: turned away since the first check. */
  regionStates: Type.Optional(
    Type.Array(
      Strict({
        region: Slug,
        state: Type.Enum(['down', 'refused', 'unobserved']),
        since: Timestamp,
      }),
    ),
  ),
  /**
   * The displayed state: the verdict, `degraded` for an `up` with an anomaly, or null for a heartbeat that waits for
   * its first ping. Only the verdict is signed, opens incidents and counts in reports.
   */
  shown: Strict({ state: Nullable(Verdict), reason: Type.Enum(['verdict', 'anomaly']) }),
  openAnomalies: Type.Array(AnomalyResource),
  /** True if a single voting group decides, without a cross-check. */
  unconfirmed: Type.Boolean(),
  /** Present while a second opinion holds back what the own regions see. */
  secondOpinion: Type.Optional(SecondOpinionResource),
  /** Why no region can run its check; absent where one can. */
  unable: Type.Optional(Type.String()),
  /**
   * A heartbeat monitor's ping URL. It acts as a credential, so it is null for read-only tokens, as it is for other
   * check types.
   */
  pingUrl: Nullable(Type.String()),
  openIncident: Nullable(Uuid7),
  /** Set while the monitor is flapping and its incidents are not notified individually. */
  flapping: Nullable(Strict({ since: Timestamp })),
  /** The active window that ends last. */
  inMaintenance: Nullable(InMaintenanceResource),
  planned: Planned,
  lastRoundAt: Nullable(Timestamp),
  createdAt: Timestamp,
  updatedAt: Timestamp,
  /** The owner that manages it as code, or null. */
  owner: Nullable(OwnerName),
  teams: OwningTeams,
});
export type MonitorResource = Static<typeof MonitorResource>;

/** A JSON Merge Patch (RFC 7396) of `spec`. */
export const MonitorPatch = PatchOf(MonitorInput);

export const MonitorRevisionResource = Strict({
  revision: Type.Integer({ minimum: 1 }),
  checkDigest: Sha256Hex,
  createdAt: Timestamp,
  definition: Monitor,
  /** The input form; PUT restores this revision. */
  spec: MonitorSpec,
});
export type MonitorRevisionResource = Static<typeof MonitorRevisionResource>;

/** A composite's members, as it counts them now. */
export const CompositeMembers = Strict({
  summary: Type.String({ examples: ['1 of 3 down'] }),
  threshold: Type.Integer({ minimum: 0, description: 'How many members must be down.' }),
  /** Without those that the caller may not see. */
  data: Type.Array(
    Strict({
      id: Slug,
      name: Type.String(),
      state: Type.Enum([...MEMBER_STATES]),
      openIncident: Nullable(Uuid7),
    }),
  ),
});
export type CompositeMembers = Static<typeof CompositeMembers>;
