/** Encrypts the passwords that releases before 0.7.0 stored in channels' addresses, once none of those can return. */
import { CONCEALED, HOUR_MS, listAddressSecrets } from '@trustmonitor/protocol';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import { ownerOf, sealAddresses, unsealAddresses } from './address-secrets.ts';
import { hasEarlierRelease, selectAllChannels, swapChannel } from './address-sealer-table.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

export class AddressSealer extends BackgroundJob<TaskDeps & { readonly secretBox: SecretBox }> {
  protected readonly plan = {
    name: 'encrypt-addresses',
    failure: 'cannot encrypt the passwords in addresses',
    /** Never at the start, because a failed upgrade may still roll back. */
    everyMs: HOUR_MS,
    firstInMs: HOUR_MS,
  };

  async run(): Promise<void> {
    const { database, secretBox: box } = this.deps;
    const inClear = (await selectAllChannels(database)).filter(({ definition }) =>
      listAddressSecrets(definition).some(({ value }) => value !== CONCEALED),
    );
    if (inClear.length === 0 || (await hasEarlierRelease(database))) return;
    for (const stored of inClear) {
      const seal = (name: string, value: string) =>
        box.seal(ownerOf(stored.definition), name, value);
      await swapChannel(database, stored, sealAddresses(unsealAddresses(stored, box), seal));
    }
  }
}
