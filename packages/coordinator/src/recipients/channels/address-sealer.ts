/** Encrypts the secrets that earlier releases stored in channels' addresses. */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { isSealed, ownerOf, sealAddresses, unsealAddresses } from './address-secrets.ts';
import { selectAllChannels, swapChannel } from './address-sealer-table.ts';

export async function sealStoredAddresses(db: Queryable, box: SecretBox): Promise<void> {
  for (const stored of await selectAllChannels(db)) {
    if (isSealed(stored)) continue;
    const seal = (name: string, value: string) => box.seal(ownerOf(stored.definition), name, value);
    try {
      await swapChannel(db, stored, sealAddresses(unsealAddresses(stored, box), seal));
    } catch (error) {
      // A channel that another key has sealed fails when it is used, and must not stop the start.
      if (!isTrustMonitorError(error, 'key.invalid')) throw error;
    }
  }
}
