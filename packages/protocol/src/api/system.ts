import Type, { type Static } from 'typebox';
import { Count, Nullable, Slug, Strict, Timestamp } from '../schema.ts';
import { HealthResource } from './network.ts';

const Seconds = Type.Number({ minimum: 0 });

/** System status as one coordinator sees it, for `doctor`. */
export const SystemResource = Strict({
  network: Slug,
  /** By the coordinator's clock, when it answered. */
  at: Timestamp,
  coordinator: Strict({
    version: Type.String(),
    node: Type.String(),
    startedAt: Timestamp,
    /** How long the round that is first due has been waited for. */
    lagMs: Count,
  }),
  health: HealthResource,
  broker: Strict({
    connected: Type.Boolean(),
    /** There and back; null where it does not answer. */
    rttMs: Nullable(Count),
  }),
  keyring: Strict({
    version: Count,
    expiresAt: Timestamp,
    root: Strict({ threshold: Count, keys: Count }),
    /** The expiry of the key that enrols agents for the root; null without a delegation. */
    delegationExpiresAt: Nullable(Timestamp),
    /** Whether monitors' rules and markers are logged. Older coordinators do not say. */
    logsRules: Type.Optional(Type.Boolean()),
    /** The key that this coordinator signs records with. Older coordinators do not say. */
    reportKey: Type.Optional(
      Strict({
        /** Null while none of its keys is in force: nothing can be signed. */
        kid: Nullable(Type.String()),
        /** When the key ring ends it; null where it names no end. */
        endsAt: Nullable(Timestamp),
        /** Report keys that are in force and that this coordinator does not have. */
        missing: Type.Array(Type.String()),
      }),
    ),
  }),
  /** Certificates and keys that expire, the first one first. Older coordinators do not say. */
  endings: Type.Optional(Type.Array(Strict({ name: Type.String(), endsAt: Timestamp }))),
  /** What is stored; null while the database does not answer. */
  stored: Nullable(
    Strict({
      database: Strict({
        version: Type.String(),
        bytes: Count,
        /** Database's clock minus coordinator's. */
        skewMs: Type.Integer(),
      }),
      /** Registered and recently seen. */
      coordinators: Count,
      /** The same one by one. Older coordinators do not say. */
      replicas: Type.Optional(
        Type.Array(
          Strict({
            /** Host and port. */
            name: Type.String(),
            /** Whether it reaches the broker. */
            connected: Type.Boolean(),
            /** Shares of the monitors that it decides about. */
            shards: Count,
          }),
        ),
      ),
      outbox: Strict({
        waiting: Count,
        /** Age of the oldest message that waits; 0 when none does. */
        oldestSeconds: Seconds,
        /** Messages that were given up in the last 24 hours. */
        givenUp: Count,
      }),
      /** Null where the network keeps no log. */
      log: Nullable(
        Strict({
          size: Count,
          /** Named in the policy. */
          witnesses: Count,
          /** The newest head with a policy's worth of cosignatures; null before the first. */
          checkpoint: Nullable(Strict({ size: Count, ageSeconds: Seconds, cosignatures: Count })),
        }),
      ),
    }),
  ),
});
export type SystemResource = Static<typeof SystemResource>;
