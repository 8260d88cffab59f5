/** `server.env`: written once by `server install`, then maintained by the operator. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { readIfExists } from '../stack/files.ts';
import { certificateFiles } from './certificate.ts';
import type { Places } from './places.ts';
import type { Plan } from './plan.ts';

export function settingsFile(places: Places, plan: Plan): string {
  const { url, acme, ports } = plan;
  const files = certificateFiles(places.data);
  const set = (name: string, value: string | number): string => `${name}=${quoted(`${value}`)}`;
  return [
    '# Settings of the server; docs/configuration.md has all of them. Apply: trustmonitor server restart',
    set('TM_DATA_DIR', places.data),
    set('TM_CACHE_DIR', places.cache),
    set('TM_NETWORK', plan.network),
    set('TM_PUBLIC_URL', url.origin),
    '# For commands on this machine; everybody else uses TLS.',
    set('TM_HTTP_ADDR', plan.httpAddress),
    set('TM_TLS_ADDR', `${plan.hasIpv6 ? '[::]' : '0.0.0.0'}:${ports.https}`),
    '# To use your own certificate, name its files here. They are read again when they change.',
    set('TM_TLS_CERT_FILE', files.apiCertificate),
    set('TM_TLS_KEY_FILE', files.key),
    ...(acme === null ? [] : [set('TM_ACME_URL', acme), set('TM_ACME_PORT', ports.acme)]),
    set('NODE_EXTRA_CA_CERTS', places.authorities),
    set('TM_NATS_ADVERTISE', `tls://${url.hostname}:${ports.nats}`),
    plan.databaseUrl === null
      ? set('TM_POSTGRES_PORT', ports.postgres)
      : set('DATABASE_URL', plan.databaseUrl),
    ...plan.programs.map(([name, value]) => set(name, value)),
    '',
  ].join('\n');
}

/** Throws `not_found` if no server is installed. */
export async function readSettingsFile({ settings, scope }: Places): Promise<Map<string, string>> {
  const text = await readIfExists(settings);
  if (text === null) {
    throw new TrustMonitorError('not_found', 'no server is installed here', {
      where: settings,
      hint: `${scope === 'user' ? 'use sudo if root installed it; ' : ''}an agent has its own command, trustmonitor-agent`,
    });
  }
  const lines = [...text.matchAll(/^(\w+)=(.*)$/gm)];
  return new Map(lines.map(([, name = '', value = '']) => [name, unquoted(value.trim())]));
}

function unquoted(value: string): string {
  if (value.startsWith("'")) return value.slice(1, -1);
  return value.startsWith('"') ? value.slice(1, -1).replaceAll(/\\(["$\\`])/g, '$1') : value;
}

/** Quotes one word for `sh`, or for systemd's `EnvironmentFile`. */
export function quoted(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `"${text.replaceAll(/["$\\`]/g, '\\$&')}"`;
}
