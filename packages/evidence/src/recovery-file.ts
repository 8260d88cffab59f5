/**
 * The recovery file: all that a restore needs beside a backup. It is an identity file of age whose comments hold the
 * root key, so `age -d -i FILE` opens a backup with it too.
 */
import { findBackupKey, TrustMonitorError, type RecoveryProof } from '@trustmonitor/protocol';
import { digestOf } from './digest.ts';
import { encodeUtf8 } from './encoding/text.ts';

export interface RecoveryKeys {
  readonly backupKey: string;
  readonly rootKeyId: string;
  /** Encrypted with the server's secret key, of which only backups have a copy. */
  readonly sealedRootKey: string;
}

const ROOT_KEY = /# root key: (\S+) (\S+) (\S+)/;

export const isRecoveryFile = (text: string): boolean => text.includes('# root key:');

export const digestBackupKey = (key: string): string => digestOf(encodeUtf8(key));

const computeChecksum = ({ backupKey, rootKeyId, sealedRootKey }: RecoveryKeys): string =>
  digestOf(encodeUtf8([backupKey, rootKeyId, sealedRootKey].join(' '))).slice(0, 16);

export function formatRecoveryFile(network: string, keys: RecoveryKeys): string {
  return `# The recovery file of the TrustMonitor server "${network}".
# Keep it away from the server and its backups, for example in a password manager.
# To restore: trustmonitor server restore BACKUP --key THIS_FILE
# root key: ${keys.rootKeyId} ${keys.sealedRootKey} ${computeChecksum(keys)}
${keys.backupKey}
`;
}

/** Throws `input.invalid`. `where` names the file. */
export function parseRecoveryFile(text: string, where: string): RecoveryKeys {
  const [, rootKeyId = '', sealedRootKey = '', checksum] = ROOT_KEY.exec(text) ?? [];
  const keys = { backupKey: findBackupKey(text), rootKeyId, sealedRootKey };
  if (checksum === computeChecksum(keys)) return keys;
  const what = isRecoveryFile(text) ? 'is incomplete or was changed' : 'is not a recovery file';
  throw new TrustMonitorError('input.invalid', `${where} ${what}`, {
    hint: 'Download the recovery file again, and store all of its text unchanged.',
  });
}

/** Throws `input.invalid`. */
export function proveRecoveryFile(text: string, where: string): RecoveryProof {
  const { backupKey, rootKeyId } = parseRecoveryFile(text, where);
  return { backupKeyDigest: digestBackupKey(backupKey), rootKeyId };
}
