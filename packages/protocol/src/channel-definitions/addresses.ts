/**
 * Credentials inside a channel's public address. They are stored as secrets, and the address shows `***` in
 * their place: `https://***@ntfy.example`. Written back, that mark keeps the stored value, as a `secretRef` does.
 */
import { ADDRESS_FIELDS, secretFieldsOf, sensitiveFieldsOf, type ChannelType } from './channel.ts';

export const CONCEALED = '***';

/** The user name goes with the password, because some services take their key as the user. */
const CREDENTIALS = /(?<=^https?:\/\/[/\\\s]*)[^/?#]+(?=@)/;
/** ntfy, for one, takes a password as `?auth=`. */
const QUERY = /(?<=^[^?#]*\?)[^#]+/;
/** With its query. Nothing tells a receiver's token from the rest of its path. */
const PATH = /(?<=^https?:\/\/[/\\\s]*[^/\\?#]+[/\\]).+/s;

interface AnyChannel {
  readonly type: ChannelType;
}

export interface AddressSecret {
  readonly field: string;
  /** The name that it is stored under, such as `url.credentials`. */
  readonly name: string;
  /** As it is written in the address. */
  readonly value: string;
}

/** The channel with each secret part of its addresses replaced. */
export function replaceAddressSecrets<C extends AnyChannel>(
  channel: C,
  replace: (secret: AddressSecret) => string,
): C {
  const { type } = channel;
  const fields = Object.entries(channel).map(([field, address]: [string, unknown]) => {
    const isPublic = ADDRESS_FIELDS.includes(field) && !secretFieldsOf(type).includes(field);
    if (!isPublic || typeof address !== 'string') return [field, address] as const;
    const by = (part: string) => (value: string) =>
      replace({ field, name: `${field}.${part}`, value });
    const replaced = address.replace(CREDENTIALS, by('credentials'));
    const hasSecretPath = sensitiveFieldsOf(type).includes(field) && PATH.test(replaced);
    return [
      field,
      hasSecretPath ? replaced.replace(PATH, by('path')) : replaced.replace(QUERY, by('query')),
    ] as const;
  });
  return Object.fromEntries(fields) as unknown as C;
}

export const concealAddresses = <C extends AnyChannel>(channel: C): C =>
  replaceAddressSecrets(channel, () => CONCEALED);

export function listAddressSecrets(channel: AnyChannel): AddressSecret[] {
  const secrets: AddressSecret[] = [];
  replaceAddressSecrets(channel, (secret) => {
    secrets.push(secret);
    return secret.value;
  });
  return secrets;
}
