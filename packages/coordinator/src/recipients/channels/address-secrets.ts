/**
 * Seals the credentials in a channel's addresses, and puts them back.
 *
 * Release 0.11.0 runs on the same database, and unseals only the credentials of a webhook's address. So a webhook is
 * stored as `https://***@HOST/#SHOWN`, and its sealed credentials are its whole address, without the scheme and with a
 * final `#`. That release then sends to the right address, followed by a fragment, which no request carries.
 */
import {
  CONCEALED,
  concealAddresses,
  listAddressSecrets,
  replaceAddressSecrets,
  type ChannelType,
} from '@trustmonitor/protocol';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { StoredChannel } from '../../platform/store/channels.ts';

const WHOLE_ADDRESS = 'url.credentials';
const STORED_WEBHOOK = /^(?<scheme>https?:\/\/)\*{3}@[^/]*\/#(?<shown>https?:\/\/.*)$/s;

interface AnyChannel {
  readonly type: ChannelType;
  readonly url?: unknown;
}

/** Monitor ids have no slash, so a channel's secret cannot pass for a monitor's. */
export const ownerOf = ({ id }: { readonly id: string }): string => `channel/${id}`;

const readStoredWebhook = ({ type, url }: AnyChannel) =>
  (type === 'webhook' ? STORED_WEBHOOK.exec(String(url))?.groups : undefined) as
    | { readonly scheme: string; readonly shown: string }
    | undefined;

/** Also for input, because release 0.11.0 exports the stored form. */
export function withoutStoredForm<C extends AnyChannel>(channel: C): C {
  const stored = readStoredWebhook(channel);
  return stored === undefined ? channel : { ...channel, url: stored.shown };
}

/** A stored or written channel as the API shows it. */
export const showAddresses = <C extends AnyChannel>(channel: C): C =>
  concealAddresses(withoutStoredForm(channel));

/** Whether its definition holds no part of an address that is a secret. */
export const isSealed = ({ definition }: StoredChannel): boolean =>
  readStoredWebhook(definition) !== undefined ||
  listAddressSecrets(definition).every(({ value }) => value === CONCEALED);

/** With whole addresses. Throws `key.invalid` if they cannot be read. */
export function unsealAddresses(stored: StoredChannel, box: SecretBox): StoredChannel {
  const open = (name: string, sealed: string) => box.open(ownerOf(stored.definition), name, sealed);
  const webhook = readStoredWebhook(stored.definition);
  if (webhook !== undefined && stored.definition.type === 'webhook') {
    const rest = open(WHOLE_ADDRESS, stored.sealedSecrets[WHOLE_ADDRESS] ?? '').slice(0, -1);
    return { ...stored, definition: { ...stored.definition, url: webhook.scheme + rest } };
  }
  const definition = replaceAddressSecrets(stored.definition, ({ name, value }) => {
    const sealed = value === CONCEALED ? stored.sealedSecrets[name] : undefined;
    return sealed === undefined ? value : open(name, sealed);
  });
  return { ...stored, definition };
}

/** `seal` returns the stored form of a secret. */
export function sealAddresses(
  { definition, sealedSecrets }: StoredChannel,
  seal: (name: string, value: string) => string,
): StoredChannel {
  const secrets = listAddressSecrets(definition);
  const concealed = concealAddresses(definition);
  if (
    definition.type === 'webhook' &&
    concealed.type === 'webhook' &&
    secrets.some(({ name }) => name !== WHOLE_ADDRESS)
  ) {
    const [scheme = ''] = /^https?:\/\//.exec(definition.url) ?? [];
    const [host = ''] = /(?<=^https?:\/\/[/\\\s]*(?:\*{3}@)?)[^/\\?#*@]+/.exec(concealed.url) ?? [];
    const whole = seal(WHOLE_ADDRESS, `${definition.url.slice(scheme.length)}#`);
    return {
      definition: { ...concealed, url: `${scheme}${CONCEALED}@${host}/#${concealed.url}` },
      sealedSecrets: { ...sealedSecrets, [WHOLE_ADDRESS]: whole },
    };
  }
  const sealed = secrets.map(({ name, value }) => [name, seal(name, value)] as const);
  return {
    definition: concealed,
    sealedSecrets: { ...sealedSecrets, ...Object.fromEntries(sealed) },
  };
}
