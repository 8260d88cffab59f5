/** Encrypts the passwords that releases before 0.7.0 stored in channels' addresses. */
import { CONCEALED, listAddressSecrets } from '@trustmonitor/protocol';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { ownerOf, sealAddresses, unsealAddresses } from './address-secrets.ts';
import { selectAllChannels, swapChannel } from './address-sealer-table.ts';

export async function sealStoredAddresses(db: Queryable, box: SecretBox): Promise<void> {
  for (const stored of await selectAllChannels(db)) {
    if (listAddressSecrets(stored.definition).every(({ value }) => value === CONCEALED)) continue;
    const seal = (name: string, value: string) => box.seal(ownerOf(stored.definition), name, value);
    await swapChannel(db, stored, sealAddresses(unsealAddresses(stored, box), seal));
  }
}
