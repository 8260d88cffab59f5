/**
 * Hands out the recovery file, and records that somebody has it.
 *
 *     unconfirmed --a proof--> confirmed --the backup key or the root changes--> outdated --a proof--> confirmed
 *
 * The API hands out no file while one is confirmed, so that a token that is stolen later cannot open the backups.
 */
import { readFile } from 'node:fs/promises';
import { digestBackupKey } from '@trustmonitor/evidence';
import {
  TrustMonitorError,
  findBackupKey,
  isTrustMonitorError,
  type RecoveryFileResource,
  type RecoveryFileStatus,
  type RecoveryProof,
} from '@trustmonitor/protocol';
import { openRootKey, type RootKeyDeps } from '../../../fleet/regions/root-key.ts';
import { makeRecoveryFile } from '../../../platform/backups/recovery-file.ts';
import { invalidInput } from '../../../platform/runtime/input-errors.ts';
import type { SecretBox } from '../../../platform/runtime/secret-box.ts';
import { insertAudit, type Actor } from '../../../platform/store/audit.ts';
import type { Database } from '../../../platform/store/database.ts';
import { selectConfirmation, upsertConfirmation } from './recovery-table.ts';

interface Deps extends RootKeyDeps {
  readonly database: Database;
  readonly secretBox: SecretBox;
  readonly settings: RootKeyDeps['settings'] & {
    readonly network: string;
    readonly backupKeyFile?: string | null;
    readonly demoEndFile?: string | null;
  };
}

const ON_SERVER = 'On the server, run "trustmonitor recovery download".';

/** Null where TrustMonitor makes no backups. */
export async function showRecoveryFile(deps: Deps): Promise<RecoveryFileStatus | null> {
  const { backupKeyFile, demoEndFile } = deps.settings;
  if (!backupKeyFile) return null;
  const isDemo = Boolean(demoEndFile);
  const known = await selectConfirmation(deps.database);
  if (known === null) return { state: 'unconfirmed', confirmedAt: null, isDemo };
  const key = await readBackupKey(deps).catch(() => '');
  const state = findMismatch(known, key, deps) === null ? 'confirmed' : 'outdated';
  return { state, confirmedAt: known.confirmedAt.toISOString(), isDemo };
}

/** Throws `not_found`, `recovery.unavailable`, or `input.invalid` for the passphrase. */
export async function handOutRecoveryFile(
  passphrase: string | undefined,
  actor: Actor,
  deps: Deps,
): Promise<RecoveryFileResource> {
  const { database, settings, secretBox } = deps;
  const backupKey = await readBackupKey(deps);
  if ((await showRecoveryFile(deps))?.state === 'confirmed') {
    const message = 'the recovery file is confirmed, so the API hands out no other copy';
    throw new TrustMonitorError('recovery.unavailable', message, { hint: ON_SERVER });
  }
  const rootKeyId = identifyRootKey(passphrase, deps);
  const rootKeyPem = await readFile(settings.rootKeyFile ?? '', 'utf8');
  await insertAudit(database, { actor, action: 'recovery_file.downloaded', subject: 'server' });
  return makeRecoveryFile(
    { network: settings.network, backupKey, rootKeyId, rootKeyPem },
    secretBox,
  );
}

function identifyRootKey(passphrase: string | undefined, deps: Deps): string {
  try {
    return openRootKey('', passphrase, deps).kid;
  } catch (cause) {
    if (!isTrustMonitorError(cause, 'enrolment.unavailable')) throw cause;
    const message = 'a recovery file holds the root key, which the coordinator does not have';
    throw new TrustMonitorError('recovery.unavailable', message, { hint: ON_SERVER, cause });
  }
}

/** Throws `not_found` or `input.invalid`. */
export async function confirmRecoveryFile(
  proof: RecoveryProof,
  actor: Actor,
  deps: Deps,
): Promise<void> {
  const mismatch = findMismatch(proof, await readBackupKey(deps), deps);
  if (mismatch !== null) throw mismatch;
  await deps.database.transaction(async (tx) => {
    await upsertConfirmation(tx, proof);
    await insertAudit(tx, { actor, action: 'recovery_file.confirmed', subject: 'server' });
  });
}

function findMismatch(proof: RecoveryProof, key: string, deps: Deps): TrustMonitorError | null {
  const hint = 'Download this server’s recovery file, and confirm that one.';
  if (proof.backupKeyDigest !== digestBackupKey(key))
    return invalidInput('/backupKeyDigest', 'the file does not open this server’s backups', hint);
  if (!deps.keyRings.ring.document.root.keys.some(({ kid }) => kid === proof.rootKeyId))
    return invalidInput('/rootKeyId', 'the file’s root key has been replaced', hint);
  return null;
}

async function readBackupKey({ settings: { backupKeyFile } }: Deps): Promise<string> {
  const text = backupKeyFile ? await readFile(backupKeyFile, 'utf8').catch(() => '') : '';
  const key = findBackupKey(text);
  if (key !== '') return key;
  throw new TrustMonitorError('not_found', 'this server has no backup key', {
    hint: backupKeyFile
      ? 'On the server, run "trustmonitor server backup", which creates it or says why it cannot.'
      : 'On your own servers, back up the database and the key files yourself.',
  });
}
