/** Seals the credentials in a channel's addresses, and puts them back. */
import {
  CONCEALED,
  concealAddresses,
  listAddressSecrets,
  replaceAddressSecrets,
} from '@trustmonitor/protocol';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { StoredChannel } from '../../platform/store/channels.ts';

/** Monitor ids have no slash, so a channel's secret cannot pass for a monitor's. */
export const ownerOf = ({ id }: { readonly id: string }): string => `channel/${id}`;

/** With whole addresses, as releases before 0.7.0 stored them. Throws `key.invalid` if they cannot be read. */
export function unsealAddresses(stored: StoredChannel, box: SecretBox): StoredChannel {
  const definition = replaceAddressSecrets(stored.definition, ({ name, value }) => {
    const sealed = value === CONCEALED ? stored.sealedSecrets[name] : undefined;
    return sealed === undefined ? value : box.open(ownerOf(stored.definition), name, sealed);
  });
  return { ...stored, definition };
}

/** `seal` returns the stored form of a secret. */
export function sealAddresses(
  { definition, sealedSecrets }: StoredChannel,
  seal: (name: string, value: string) => string,
): StoredChannel {
  const sealed = listAddressSecrets(definition).map(
    ({ name, value }) => [name, seal(name, value)] as const,
  );
  return {
    definition: concealAddresses(definition),
    sealedSecrets: { ...sealedSecrets, ...Object.fromEntries(sealed) },
  };
}
