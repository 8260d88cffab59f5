/**
 * Puts the root key into a recovery file, and takes it out. It is sealed with the server's secret key, which no route
 * reveals. So the file of an admin who has no backup signs nothing, and a backup without the file has no root key.
 */
import { formatRecoveryFile, parseRecoveryFile } from '@trustmonitor/evidence';
import { TrustMonitorError, type RecoveryFileResource } from '@trustmonitor/protocol';
import type { SecretBox } from '../runtime/secret-box.ts';

/** No monitor or channel can have this id. */
const OWNER = 'recovery file';

interface Contents {
  readonly network: string;
  readonly backupKey: string;
  readonly rootKeyId: string;
  /** As in its key file, so a passphrase still protects it. */
  readonly rootKeyPem: string;
}

export function makeRecoveryFile(contents: Contents, box: SecretBox): RecoveryFileResource {
  const { network, backupKey, rootKeyId, rootKeyPem } = contents;
  const sealedRootKey = box.seal(OWNER, rootKeyId, rootKeyPem);
  return {
    name: `trustmonitor-${network}-recovery.txt`,
    text: formatRecoveryFile(network, { backupKey, rootKeyId, sealedRootKey }),
  };
}

/** Returns the PEM. Throws `input.invalid` or `key.invalid`. */
export function unsealRootKey(text: string, where: string, box: SecretBox): string {
  const { rootKeyId, sealedRootKey } = parseRecoveryFile(text, where);
  try {
    return box.open(OWNER, rootKeyId, sealedRootKey);
  } catch (cause) {
    throw new TrustMonitorError('key.invalid', `${where} is the recovery file of another server`, {
      hint: 'name this server’s recovery file or root key',
      cause,
    });
  }
}
