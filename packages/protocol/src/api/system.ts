import { LastResortStatus } from '../messages/last-resort.ts';
import Type, { type Static } from 'typebox';
import { Count, Nullable, Slug, Strict, Timestamp } from '../schema.ts';
import { HealthResource } from './network.ts';
import { RecoveryFileStatus } from './recovery.ts';

const Seconds = Type.Number({ minimum: 0 });

export const BackupStatus = Strict({
  /** Null before the first. */
  last: Nullable(
    Strict({
      at: Timestamp,
      /** A path or an `s3://` address. */
      place: Type.String(),
      bytes: Count,
      /** Whether it was decrypted and checked from where it is kept. */
      isReadBack: Type.Boolean(),
      /** Whether it shares a file system with the server's data. */
      isOnSameDisk: Type.Boolean(),
      /** A sentence for each file that it does not hold; absent if it holds all. */
      omitted: Type.Optional(Type.Array(Type.String())),
      /** When and where an older backup was last deleted early, for lack of space. */
      dropped: Type.Optional(Strict({ at: Timestamp, folder: Type.String() })),
    }),
  ),
  /** Why the daily backup fails; null if it does not. */
  failure: Nullable(Type.String()),
});
export type BackupStatus = Static<typeof BackupStatus>;

/** A background job whose every run has failed for a minute or more. */
const FailingJob = Strict({
  coordinator: Type.String(),
  name: Type.String(),
  /** What it cannot do, in the words of the log. */
  failure: Type.String(),
  /** The latest error. */
  error: Type.String(),
  since: Timestamp,
});
export type FailingJob = Static<typeof FailingJob>;

/** A background job of the coordinator that answers. Its outcomes are those since that started. */
const JobStatus = Strict({
  name: Type.String(),
  lastSuccessAt: Nullable(Timestamp),
  lastError: Nullable(Strict({ at: Timestamp, message: Type.String() })),
  /** In the past while a run is under way. Null if the job will not run again. */
  dueAt: Nullable(Timestamp),
});
export type JobStatus = Static<typeof JobStatus>;

/** What the verifier said of the server's own newest evidence. */
const EvidenceCheck = Strict({
  at: Timestamp,
  /** The version of the key ring at that time. */
  keyring: Count,
  /** What passed, such as `key ring version 7`. */
  verified: Type.Array(Type.String()),
  failure: Nullable(Type.String()),
  /** A sentence for each limit of the verifier that is near. */
  limits: Type.Array(Type.String()),
});
export type EvidenceCheck = Static<typeof EvidenceCheck>;

/** System status as one coordinator sees it, for `doctor`. */
export const SystemResource = Strict({
  network: Slug,
  /** By the coordinator's clock, when it answered. */
  at: Timestamp,
  coordinator: Strict({
    version: Type.String(),
    node: Type.String(),
    startedAt: Timestamp,
    /** How overdue the earliest due round is. */
    lagMs: Count,
  }),
  health: HealthResource,
  lastResort: LastResortStatus,
  /** The grade that an incident's evidence would have now. */
  evidence: Strict({
    level: Type.Integer({ minimum: 1, maximum: 3 }),
    sentence: Type.String(),
    /** What would raise it; null at the top. */
    raise: Nullable(Type.String()),
    notes: Type.Array(Type.String()),
  }),
  broker: Strict({
    connected: Type.Boolean(),
    /** Null if the broker does not respond. */
    rttMs: Nullable(Count),
    /** Of nats-server. Omitted before the first connection. */
    version: Type.Optional(Type.String()),
  }),
  keyring: Strict({
    version: Count,
    expiresAt: Timestamp,
    root: Strict({ threshold: Count, keys: Count }),
    /** The expiry of the key that enrols agents for the root; null without a delegation. */
    delegationExpiresAt: Nullable(Timestamp),
    /** Whether monitors' rules and markers are logged. */
    logsRules: Type.Boolean(),
    /** Whether readers of the root file refuse what the server's keys alone can sign. */
    isStrict: Type.Boolean(),
    /** The key that this coordinator signs records with. */
    reportKey: Strict({
      /** Null while none of its keys is in force: nothing can be signed. */
      kid: Nullable(Type.String()),
      /** Its expiry in the key ring, if any. */
      endsAt: Nullable(Timestamp),
      /** Report keys that are in force, and newer than any that this coordinator has. */
      missing: Type.Array(Type.String()),
    }),
  }),
  /** Expiring certificates and keys, soonest first. */
  endings: Type.Array(Strict({ name: Type.String(), endsAt: Timestamp })),
  jobs: Type.Array(JobStatus),
  /** Null while the database is unreachable. */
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
      /** Of all of them. */
      failingJobs: Type.Array(FailingJob),
      /** The same coordinators, listed. */
      replicas: Type.Array(
        Strict({
          /** Host and port. */
          name: Type.String(),
          /** Whether it reaches the broker, and the regions over it as well as other coordinators do. */
          connected: Type.Boolean(),
          /** Host and port of its broker; null while it has none. */
          broker: Nullable(Type.String()),
          /** The number of shards that it owns. */
          shards: Count,
        }),
      ),
      outbox: Strict({
        waiting: Count,
        /** Age of the oldest message that waits; 0 when none does. */
        oldestSeconds: Seconds,
        /** Messages that were given up in the last 24 hours. */
        givenUp: Count,
      }),
      /** Omitted before the first check. */
      evidenceCheck: Type.Optional(EvidenceCheck),
      /** Omitted where TrustMonitor makes no backups. */
      backup: Type.Optional(BackupStatus),
      /** Omitted on your own servers. */
      recoveryFile: Type.Optional(RecoveryFileStatus),
      /** Null where the network keeps no log. */
      log: Nullable(
        Strict({
          size: Count,
          /** Named in the policy. */
          witnesses: Count,
          /** The newest checkpoint with a witness quorum; null before the first. */
          checkpoint: Nullable(Strict({ size: Count, ageSeconds: Seconds, cosignatures: Count })),
        }),
      ),
    }),
  ),
});
export type SystemResource = Static<typeof SystemResource>;

/** A setting of the coordinator that holds no secret. */
export const ServerSetting = Strict({
  /** Its environment variable. */
  name: Type.String(),
  label: Type.String(),
  /** In words, such as `14 days` or `Off`. */
  value: Type.String(),
});
export type ServerSetting = Static<typeof ServerSetting>;
