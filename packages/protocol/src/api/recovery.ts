/** Whether a server can come back from the loss of its machine. */
import Type, { type Static } from 'typebox';
import { Nullable, Strict, Timestamp } from '../schema.ts';

export const RecoveryFileStatus = Strict({
  /** `outdated`: the backup key or the root key has changed since a file was confirmed. */
  state: Type.Enum(['unconfirmed', 'confirmed', 'outdated']),
  confirmedAt: Nullable(Timestamp),
  /** Whether the server runs the demo, which need not survive. */
  isDemo: Type.Boolean(),
});
export type RecoveryFileStatus = Static<typeof RecoveryFileStatus>;

export const RecoveryResource = Strict({
  /** Whether the recovery file is confirmed, and something elsewhere would notice that the server has died. */
  isFinished: Type.Boolean(),
  /** Null where TrustMonitor makes no backups. */
  file: Nullable(RecoveryFileStatus),
  /** Null without one. Only the host is shown, because the path is a secret. */
  deadManSwitch: Nullable(
    Strict({
      host: Type.String(),
      /** Whether `TM_DEADMAN_URL` names it, so that the API cannot change it. */
      isSetting: Type.Boolean(),
    }),
  ),
  /** The server's copy of the root key, which the API needs to make a recovery file. */
  rootKey: Type.Enum(['here', 'locked', 'offline']),
});
export type RecoveryResource = Static<typeof RecoveryResource>;

export const RecoveryFileRequest = Strict({
  passphrase: Type.Optional(
    Type.String({ maxLength: 1_024, description: 'Of the root key, if it has one.' }),
  ),
});

export const RecoveryFileResource = Strict({ name: Type.String(), text: Type.String() });
export type RecoveryFileResource = Static<typeof RecoveryFileResource>;

/** Shows that the caller has the recovery file, without sending its keys. */
export const RecoveryProof = Strict({
  backupKeyDigest: Type.String({
    pattern: '^[0-9a-f]{64}$',
    maxLength: 64,
    description: 'The SHA-256 of the file’s backup key, in hex.',
  }),
  rootKeyId: Type.String({
    pattern: '^[A-Za-z0-9_-]+$',
    maxLength: 64,
    description: 'The id of the file’s root key.',
  }),
});
export type RecoveryProof = Static<typeof RecoveryProof>;

export const DeadManSwitchInput = Strict({
  url: Type.String({
    maxLength: 2_048,
    description: 'The address of a heartbeat monitor at another service.',
  }),
});
