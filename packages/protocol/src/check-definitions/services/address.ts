/** Connection strings, which `URL` cannot read: they may list several hosts. No error quotes a value. */
import { badField } from '../../parsing/bad-field.ts';

export interface Address {
  readonly scheme: string;
  readonly hosts: readonly { readonly host: string; readonly port: number | null }[];
  readonly path: string;
  readonly parameters: Readonly<Record<string, string>>;
}

export interface Login {
  readonly username?: string | undefined;
  readonly password?: string | undefined;
}

const HOST = /^(?:\[([0-9a-f:.]+)\]|([\p{L}\p{N}_.-]{1,253}))(?::(\d{1,5}))?$/iu;
const LOGIN_PARAMETER = /^(user|username|password)=(.*)$/is;

export const schemeOf = (url: string): string | undefined =>
  /^\s*([a-z][a-z0-9+]*):\/\//i.exec(url)?.[1]?.toLowerCase();

/** Azure writes `@` into the values of these parameters. */
const WITH_AT = /[?&](?:app(?:lication_)?name|user|username|password)=[^&]*/gi;

/** The login ends at the last `@` outside those, so that a password may contain `/`, `#` or `@`. */
function cutAtLogin(url: string): { scheme: string; userinfo: string; rest: string } {
  const [, scheme = '', all = ''] = /^(.*?:\/\/)(.*)$/s.exec(url.trim()) ?? [];
  const at = all.replace(WITH_AT, (one) => one.replaceAll('@', '_')).lastIndexOf('@');
  return { scheme, userinfo: all.slice(0, Math.max(0, at)), rest: all.slice(at + 1) };
}

/** The address without its login and its parameters, for display. */
export function publicAddress(url: string): string {
  const { scheme, rest } = cutAtLogin(url);
  return scheme + rest.replace(/\/?(?:\?.*)?$/s, '');
}

/** A password that a variable has filled in is seldom encoded, so a stray `%` stands for itself. */
function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

export function splitLogin(url: string): { url: string; login: Login } {
  const { scheme, userinfo, rest } = cutAtLogin(url);
  const [, place = '', query = ''] = /^([^?]*)\??(.*)$/s.exec(rest) ?? [];
  const [, user = '', password] = /^([^:]*)(?::(.*))?$/s.exec(userinfo) ?? [];
  if (/[/?]/.test(user) || /^\d+[/?]|@.*[/?]/s.test(password ?? '')) {
    throw badField(
      '/url',
      'does not show where its login ends: write @ as %40, / as %2F and ? as %3F, or give the password as `password`',
    );
  }
  const login: Record<string, string> = {
    ...(user !== '' && { username: decode(user) }),
    ...(password !== undefined && { password: decode(password) }),
  };
  const kept = query.split('&').filter((parameter) => {
    const [, name, value = ''] = LOGIN_PARAMETER.exec(parameter) ?? [];
    if (name !== undefined) login[/^p/i.test(name) ? 'password' : 'username'] = decode(value);
    return name === undefined && parameter !== '';
  });
  const search = kept.length === 0 ? '' : `?${kept.join('&')}`;
  return { url: scheme.toLowerCase() + place + search, login };
}

/** Reads an address without a login. A `#` is text, because it is MQTT's wildcard. */
export function parseAddress(url: string, example: string): Address {
  const [, scheme = '', authority = '', path = '', query = ''] =
    /^(.*?):\/\/([^/?]*)\/?([^?]*)\??(.*)$/s.exec(url) ?? [];
  const hosts = authority.split(',').map((one) => {
    const [, bracketed, host = bracketed, port] = HOST.exec(one) ?? [];
    if (host === undefined || Number(port) < 1 || Number(port) > 65_535) {
      throw badField('/url', `has no valid host and port: write an address such as ${example}`);
    }
    return { host, port: port === undefined ? null : Number(port) };
  });
  const pairs = query.split('&').flatMap((parameter) => {
    const [name = '', ...value] = parameter.split('=');
    return name === '' ? [] : [[name.toLowerCase(), decode(value.join('='))] as const];
  });
  return { scheme, hosts, path: decode(path), parameters: Object.fromEntries(pairs) };
}
