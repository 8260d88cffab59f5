import Type, { type Static } from 'typebox';
import { Count, Nullable, Slug, Strict, Timestamp } from '../schema.ts';
import { HealthResource } from './network.ts';

/** A summary of the network, for the console and the CLI. */
export const StatusResource = Strict({
  network: Slug,
  at: Timestamp,
  health: HealthResource,
  monitors: Strict({
    total: Count,
    paused: Count,
    /** Regardless of verdict. */
    inMaintenance: Count,
    /** By verdict, excluding paused monitors. `pending` ones have no verdict yet. */
    up: Count,
    degraded: Count,
    partial: Count,
    down: Count,
    unknown: Count,
    pending: Count,
    /** Regardless of verdict. */
    flapping: Count,
    /** Monitors that are up, but shown as degraded because of an anomaly. */
    anomalous: Count,
  }),
  openIncidents: Count,
  regions: Strict({ total: Count, alive: Count, quarantined: Count, drained: Count }),
  agents: Strict({ total: Count, alive: Count, lost: Count }),
  keyring: Strict({ version: Count, expiresAt: Nullable(Type.String()) }),
});
export type StatusResource = Static<typeof StatusResource>;
