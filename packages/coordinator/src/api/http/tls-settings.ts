/** Settings for serving TLS without a proxy: `TM_TLS_ADDR` and the certificate files. */
import { readAll } from '@trustmonitor/protocol';
import { address, given, type Environment } from '../../platform/runtime/environment.ts';
import type { SettingName } from '../../platform/settings-and-defaults.ts';
import { invalid } from '../../platform/runtime/setting-problem.ts';

export interface TlsSettings {
  readonly host: string;
  readonly port: number;
  /** PEM files, read again when they change. */
  readonly certFile: string;
  readonly keyFile: string;
  /** A key with its certificate, served for names that `certFile` lacks while this file exists. */
  readonly fallbackFile?: string | undefined;
  /** Holds `DOMAIN.pem`, a key with its chain, for custom domains of status pages. */
  readonly domainsFolder?: string | undefined;
}

export interface TrustSettings {
  /** The API's TLS listener; null or absent if a proxy terminates TLS. */
  readonly tls?: TlsSettings | null;
  /** The file of extra CA certificates that Node trusts, if any. */
  readonly authoritiesFile?: string | null;
  /** Agents that use one of these hosts are told the current addresses. */
  readonly formerHosts?: readonly string[];
}

/** Throws one `config.invalid` that names every bad variable. */
export function readTrustSettings(env: Environment): TrustSettings {
  return {
    tls: tlsOf(env),
    authoritiesFile: given(env, 'NODE_EXTRA_CA_CERTS') ?? null,
    formerHosts: formerHostsOf(env),
  };
}

function formerHostsOf(env: Environment): string[] {
  const hosts =
    given(env, 'TM_FORMER_HOSTS')
      ?.toLowerCase()
      .split(',')
      .map((host) => host.trim()) ?? [];
  if (hosts.length <= 64 && hosts.every((host) => /^[\w.-]{1,253}$|^[\da-f:.]{2,45}$/.test(host)))
    return hosts;
  throw invalid(
    'TM_FORMER_HOSTS',
    'must be up to 64 hosts without a scheme or port, such as old.example,192.0.2.7',
  );
}

function tlsOf(env: Environment): TlsSettings | null {
  const value = given(env, 'TM_TLS_ADDR');
  if (value === undefined) return null;
  const listener = () => address('TM_TLS_ADDR', value, '0.0.0.0:443');
  return readAll({
    host: () => listener()[0],
    port: () => listener()[1],
    certFile: () => requiredForTls(env, 'TM_TLS_CERT_FILE'),
    keyFile: () => requiredForTls(env, 'TM_TLS_KEY_FILE'),
    fallbackFile: () => given(env, 'TM_TLS_FALLBACK_FILE'),
    domainsFolder: () => given(env, 'TM_TLS_DOMAINS_DIR'),
  });
}

function requiredForTls(env: Environment, name: SettingName): string {
  const value = given(env, name);
  if (value === undefined) throw invalid(name, 'is not set, and TM_TLS_ADDR needs it');
  return value;
}
