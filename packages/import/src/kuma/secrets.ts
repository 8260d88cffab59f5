/** Looks up the values of secret references, for an Uptime Kuma import that writes no file. */
import type { Imported, Settled } from '../draft.ts';
import { fieldsOf, jsonOf, numberOf, textOf, type Fields } from '../values.ts';
import { readConnection } from './connection-string.ts';
import { CHANNEL_KEYS } from './fields.ts';
import type { KumaSource } from './kuma.ts';
import { readNotifications } from './notifications.ts';

/** `name` is the `secretRef`. Null if the source lacks the value. */
export type SecretLookup = (of: 'monitor' | 'channel', id: string, name: string) => string | null;

/** `imported` is the result of `importKuma(source)`. */
export function kumaSecrets(
  source: KumaSource,
  { idAt = new Map() }: Imported & Partial<Settled>,
): SecretLookup {
  const rows = new Map(source.monitors.map((row) => [textOf(row['id']), row]));
  // A place reads `monitor 7 "Shop"`.
  const monitors = new Map(
    [...idAt].map(([place, id]) => [id, rows.get(place.split(' ')[1] ?? '')]),
  );
  const { idOf, secretAddresses } = readNotifications(source, []);
  return (of, id, name) => {
    if (of === 'monitor') return textOf(secretOf(monitors.get(id) ?? {}, name));
    const row = source.notifications.find((one) => idOf.get(numberOf(one['id']) ?? 0) === id);
    const config = jsonIn(row?.['config']);
    const key = CHANNEL_KEYS[`${textOf(config['type'])} ${name}`] ?? '';
    return textOf(secretAddresses.get(id)?.[name] ?? config[key]);
  };
}

const jsonIn = (value: unknown): Fields => fieldsOf(jsonOf(textOf(value)));

function secretOf(monitor: Fields, name: string): unknown {
  const header = /^\w+\.headers\.(.+)$/.exec(name)?.[1];
  if (header !== undefined) {
    return Object.entries(jsonIn(monitor['headers'])).find(
      ([key]) => key.toLowerCase() === header,
    )?.[1];
  }
  if (name.endsWith('.tls.client.key')) return monitor['tls_key'];
  switch (name) {
    case 'http.auth.password':
      if (monitor['type'] === 'rabbitmq') return monitor['rabbitmq_password'];
      // The column may hold a password that is no longer in use.
      return /^(?:basic|digest)$/.test(textOf(monitor['auth_method']) ?? '')
        ? monitor['basic_auth_pass']
        : null;
    case 'http.auth.token':
      return monitor['bearer_token'];
    case 'http.proxy.password':
      return fieldsOf(monitor['proxy'])['password'];
    case 'http.auth.oauth2.clientSecret':
      return monitor['oauth_client_secret'];
    case 'snmp.community':
      return monitor['radius_password'];
    case 'mqtt.password':
      return monitor['mqtt_password'];
    case `${String(monitor['type'])}.password`:
      return readConnection(monitor)?.password;
    default:
      return null;
  }
}
