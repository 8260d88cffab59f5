import Type, { type Static } from 'typebox';
import { MonitorInput } from '../monitor-input.ts';
import { Monitor } from '../monitor.ts';
import { Nullable, Sha256Hex, Strict, Timestamp, Uuid7 } from '../schema.ts';
import { AnomalyResource } from './anomalies.ts';
import { Verdict } from '../verdict.ts';
import { InMaintenanceResource } from './maintenance.ts';
import { PatchOf } from './patch.ts';
import { OwnerName } from './plan.ts';

/** A monitor as the API shows it: its newest revision and what is known of it. */
export const MonitorResource = Strict({
  ...Monitor.properties,
  /** The same as a person would have written it: what PUT takes and PATCH changes. */
  spec: MonitorInput,
  revision: Type.Integer({ minimum: 1 }),
  checkDigest: Sha256Hex,
  /** Null before the first round has closed. */
  verdict: Nullable(Verdict),
  /**
   * What to show: the verdict, or `degraded` while that is `up` and answers are not as usual. Only a
   * verdict is signed, opens incidents and counts in reports.
   */
  shown: Strict({ state: Nullable(Verdict), reason: Type.Enum(['verdict', 'anomaly']) }),
  openAnomalies: Type.Array(AnomalyResource),
  /** True if a single voting group decides, without a cross-check. */
  unconfirmed: Type.Boolean(),
  /** Why no region can run its check; absent where one can. */
  unable: Type.Optional(Type.String()),
  /**
   * Where the job of a heartbeat monitor reports in. Anyone who knows it can speak for the job, so it
   * is null for a token that may not write, as it is for the other kinds.
   */
  pingUrl: Nullable(Type.String()),
  openIncident: Nullable(Uuid7),
  /** Set while the monitor is flapping and its incidents are not notified individually. */
  flapping: Nullable(Strict({ since: Timestamp })),
  /** The window that it is in now: of several the one that ends last. */
  inMaintenance: Nullable(InMaintenanceResource),
  lastRoundAt: Nullable(Timestamp),
  createdAt: Timestamp,
  updatedAt: Timestamp,
  /** The owner that manages it as code, or null. */
  owner: Nullable(OwnerName),
});
export type MonitorResource = Static<typeof MonitorResource>;

/** Any fields of `spec` (JSON Merge Patch, RFC 7396): null removes one, what is not named stays. */
export const MonitorPatch = PatchOf(MonitorInput);

/** What a monitor was at one time. */
export const MonitorRevisionResource = Strict({
  revision: Type.Integer({ minimum: 1 }),
  checkDigest: Sha256Hex,
  createdAt: Timestamp,
  definition: Monitor,
  /** As it would be written: PUT brings it back. */
  spec: MonitorInput,
});
export type MonitorRevisionResource = Static<typeof MonitorRevisionResource>;
