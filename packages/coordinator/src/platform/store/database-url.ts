/**
 * Splits a URL with several hosts, which the driver cannot read, into one URL for each.
 * https://www.postgresql.org/docs/current/libpq-connect.html#LIBPQ-MULTIPLE-HOSTS
 */
import { invalid } from '../runtime/setting-problem.ts';
import type { SettingName } from '../settings-and-defaults.ts';

const SESSION_KINDS = [
  'any',
  'read-write',
  'read-only',
  'primary',
  'standby',
  'prefer-standby',
] as const;
export type SessionKind = (typeof SESSION_KINDS)[number];

export interface Host {
  /** Without the credentials, for messages. */
  readonly name: string;
  readonly url: string;
}

export interface HostList {
  readonly hosts: readonly [Host, ...Host[]];
  /** `target_session_attrs`; null for a single host, which leaves no choice. */
  readonly wanted: SessionKind | null;
  /** `connect_timeout`, for each of several hosts. */
  readonly timeoutMs: number | null;
}

const PARTS = /^(postgres(?:ql)?:\/\/(?:[^/?#]*@)?)([^/?#]*)([^?]*)\??(.*)$/s;
const ADDRESS = /^(\[[\da-f:.]+\]|[^:[\]\s<>\\^|]*)(?::(\d*))?$/i;

/** Throws `config.invalid`, which never repeats the URL: it holds a password. */
export function listHosts(url: string, setting: SettingName = 'DATABASE_URL'): HostList {
  const [, start = '', authority = '', path = '', query = ''] = PARTS.exec(url) ?? [];
  const parameters = new URLSearchParams(query);
  const rest = query.split('&').filter((pair) => !/^(?:host=|port=|$)/.test(pair));
  const [first, ...others] = listAddresses(authority, parameters, setting).map((name) => ({
    name,
    url: `${start}${name}${path}${rest.length === 0 ? '' : '?'}${rest.join('&')}`,
  }));
  if (first === undefined || others.length === 0) {
    return { hosts: [{ name: authority, url }], wanted: null, timeoutMs: null };
  }
  const given = parameters.get('target_session_attrs') ?? 'any';
  const wanted = SESSION_KINDS.find((kind) => kind === given);
  if (wanted === undefined) {
    const choices = SESSION_KINDS.join(', ');
    throw invalid(setting, `has target_session_attrs=${given}: write one of ${choices}`);
  }
  const seconds = Number(parameters.get('connect_timeout'));
  return { hosts: [first, ...others], wanted, timeoutMs: seconds > 0 ? seconds * 1_000 : null };
}

/** The parameters `host` and `port` replace those before the path. */
function listAddresses(
  authority: string,
  parameters: URLSearchParams,
  setting: SettingName,
): string[] {
  const written = authority.split(',').map((address) => ADDRESS.exec(address));
  const hosts = parameters.get('host')?.split(',').map(inUrl) ?? written.map((one) => one?.[1]);
  const ports = parameters.get('port')?.split(',') ?? written.map((one) => one?.[2] ?? '');
  if (written.includes(null) || ports.some((port) => !/^\d*$/.test(port) || +port > 65_535)) {
    throw invalid(
      setting,
      'has an invalid host or port: write postgresql://user:password@a.example:5432,b.example:5432/database, ' +
        'and percent-encode any / ? or # in the password',
    );
  }
  if (ports.length > 1 && ports.length !== hosts.length) {
    throw invalid(setting, `has ${ports.length} ports: give one for each host, or one for all`);
  }
  return hosts.map((host, i) => `${host || 'localhost'}:${(ports[i] ?? ports[0]) || 5432}`);
}

const inUrl = (host: string): string =>
  host.includes(':') && !host.startsWith('/') ? `[${host}]` : encodeURIComponent(host);
