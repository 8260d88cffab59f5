/** The connection strings of Uptime Kuma's database monitors, as its drivers read them. */
import { completeMonitor, monitorInputParser } from '@trustmonitor/protocol';
import { faultOf } from '../draft.ts';
import type { AddNote } from '../notes.ts';
import { at, isFields, isTrue, jsonOf, textOf, type Fields } from '../values.ts';

interface Connection {
  /** Without credentials and parameters. */
  readonly address: string;
  readonly username: string | null;
  readonly password: string | null;
  /** As written: `name=value`. */
  readonly parameters: readonly string[];
}

/** The password ends at the last `@`, so that no part of a badly escaped one is taken for the address. */
const PARTS = /^([a-z][a-z+]*:\/\/)(?:([^:@/?]*)(?::(.*))?@)?([^@?#]+)(?:\?([^#]*))?$/is;

/** Null unless it is a URL with a host. */
export function readConnection(monitor: Fields): Connection | null {
  const parts = PARTS.exec(textOf(monitor['database_connection_string'])?.trim() ?? '');
  if (parts === null) return null;
  const [, scheme = '', username = '', password = '', rest = '', search = ''] = parts;
  const all = search.split('&').filter(Boolean);
  // Kuma stores MySQL's password in the column of RADIUS.
  const apart = monitor['type'] === 'mysql' ? textOf(monitor['radius_password']) : null;
  return {
    address: scheme.toLowerCase() + rest,
    username: findValue(all, 'user') ?? textOf(unescaped(username)),
    password: apart ?? findValue(all, 'password') ?? textOf(unescaped(password)),
    parameters: all.filter((one) => !/^(?:user|password)=/.test(one)),
  };
}

function findValue(parameters: readonly string[], name: string): string | null {
  const found = parameters.find((one) => one.startsWith(`${name}=`));
  return found === undefined ? null : textOf(unescaped(found.slice(name.length + 1)));
}

/** Unlike in a form, `+` is no space. */
function unescaped(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

export const isValid = (input: Fields): boolean =>
  faultOf(() => completeMonitor(monitorInputParser.parse({ name: 'imported', ...input }))) === null;

/** Our `url` and `tls` for the same connection. */
export function translateConnection(
  monitor: Fields,
  { address, parameters }: Connection,
  note: AddNote,
): { url: string; tls: Fields | null } {
  const type = textOf(monitor['type']);
  // mysql2 takes the options of TLS as JSON.
  const options = type === 'mysql' ? jsonOf(findValue(parameters, 'ssl')) : null;
  // node-postgres verifies the certificate in every mode, unless it is told to do as libpq does.
  const verifies = type === 'postgres' && findValue(parameters, 'uselibpqcompat') !== 'true';
  const kept = parameters
    .filter((one) => !one.startsWith('uselibpqcompat='))
    .filter((one) => !(isFields(options) && one.startsWith('ssl=')))
    .map((one) =>
      verifies ? one.replace(/^sslmode=(?:prefer|require|verify-ca)$/, 'sslmode=verify-full') : one,
    )
    .filter((one) => {
      if (isValid({ url: `${address}?${one}` }) || !isValid({ url: address })) return true;
      const [name = ''] = one.split('=');
      const instead = /^(?:ssl|tls)/i.test(name)
        ? `write \`${type}.tls\``
        : 'there is no such setting here';
      note(`${name} in its connection string was left out: ${instead}`);
      return false;
    });
  for (const name of kept.flatMap((one) => /^(?:sslaccept|ssl_cert_reqs)(?==)/.exec(one) ?? [])) {
    note(`${name} in its connection string applies here, and Kuma ignores it`);
  }
  const url = kept.length === 0 ? address : `${address}?${kept.join('&')}`;
  if (isFields(options)) {
    return { url, tls: at(options, ['rejectUnauthorized']) === false ? { verify: false } : {} };
  }
  const ignores = type === 'redis' && isTrue(monitor['ignore_tls']) && /^rediss:/.test(address);
  return { url, tls: ignores ? { verify: false } : null };
}
