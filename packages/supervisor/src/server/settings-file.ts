/** `server.env`: written once by `server install`, then maintained by the operator. */
import { chmod, chown, readFile, realpath, stat } from 'node:fs/promises';
import { decodeText, TrustMonitorError } from '@trustmonitor/protocol';
import { readIfExists, writeAtomically } from '@trustmonitor/cli-base/data-folder/files';
import { hasOwnAgent } from '../stack/own-agent.ts';
import { pathsOf } from '@trustmonitor/cli-base/data-folder/paths';
import { certificateFiles } from './certificate.ts';
import { parseEnvFile, withValues } from '@trustmonitor/cli-base/data-folder/env-file';
import { quoted } from '@trustmonitor/cli-base/quoted';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { addressOf, type Plan } from './plan.ts';

const set = (name: string, value: string | number): string => `${name}=${quoted(`${value}`)}`;

export function settingsFile(places: Places, plan: Plan): string {
  const { url, ports } = plan;
  return [
    '# Settings of the server; docs/configuration.md has all of them. Apply: trustmonitor server restart',
    set('TM_DATA_DIR', places.data),
    set('TM_CACHE_DIR', places.cache),
    set('TM_NETWORK', plan.network),
    set('TM_PUBLIC_URL', addressOf(url)),
    ...(plan.behindProxy ? proxyLines(plan) : tlsLines(places, plan)),
    set('NODE_EXTRA_CA_CERTS', places.authorities),
    ...(ports.nats === undefined
      ? []
      : [set('TM_NATS_ADVERTISE', `tls://${url.hostname}:${ports.nats}`)]),
    plan.databaseUrl === null
      ? set('TM_POSTGRES_PORT', ports.postgres)
      : set('DATABASE_URL', plan.databaseUrl),
    ...plan.programs.map(([name, value]) => set(name, value)),
    ...(hasOwnAgent(pathsOf(places.data))
      ? [
          '# The private addresses and names that the agent on this machine may check.',
          set('TM_ALLOW_TARGETS', plan.allowTargets),
        ]
      : []),
    '',
  ].join('\n');
}

function proxyLines({ httpAddress }: Plan): string[] {
  return [
    '# For the reverse proxy, and for commands on this machine.',
    set('TM_HTTP_ADDR', httpAddress),
    set('TM_TRUSTED_PROXIES', '127.0.0.1,::1'),
  ];
}

function tlsLines(places: Places, { httpAddress, hasIpv6, acme, ports }: Plan): string[] {
  const files = certificateFiles(places.data);
  return [
    '# For commands on this machine; everybody else uses TLS.',
    set('TM_HTTP_ADDR', httpAddress),
    set('TM_TLS_ADDR', `${hasIpv6 ? '[::]' : '0.0.0.0'}:${ports.https}`),
    '# To use your own certificate, name its files here. They are read again when they change.',
    set('TM_TLS_CERT_FILE', files.apiCertificate),
    set('TM_TLS_KEY_FILE', files.key),
    ...(acme === null ? [] : [set('TM_ACME_URL', acme), set('TM_ACME_PORT', ports.acme)]),
  ];
}

/** Throws `not_found` if no server is installed. */
export async function readSettingsFile(places: Places): Promise<Map<string, string>> {
  return parseEnvFile(await readSettingsText(places)).values;
}

/** The text with LF line endings, however an editor saved it. */
export async function readSettingsText({
  settings,
  scope,
}: Pick<Places, 'settings' | 'scope'>): Promise<string> {
  if ((await readIfExists(settings)) === null) {
    throw new TrustMonitorError('not_found', 'no server is installed here', {
      where: settings,
      hint: `${scope === 'user' ? 'use sudo if root installed it; ' : ''}an agent has its own command, trustmonitor-agent`,
    });
  }
  return decodeText(await readFile(settings), settings).replaceAll(/\r\n?/g, '\n');
}

/**
 * Sets values, or removes those that are null. It also saves the file as plain UTF-8, because
 * systemd reads neither UTF-16 nor a byte order mark.
 */
export async function changeSettings(
  places: Places,
  changes: Readonly<Record<string, string | null>>,
): Promise<void> {
  await writeSettingsText(places, withValues(await readSettingsText(places), changes));
}

/** Keeps the file's owner and mode. */
export async function writeSettingsText(places: Places, text: string): Promise<void> {
  if (text === (await readIfExists(places.settings))) return;
  const file = await realpath(places.settings);
  const { mode, uid, gid } = await stat(file);
  await writeAtomically(file, text, 0o600);
  await chown(file, uid, gid);
  await chmod(file, mode);
}

/** One warning for each line that has no effect. It does not quote the line, which may hold a secret. */
export async function ignoredSettings(places: Places): Promise<string[]> {
  return parseEnvFile(await readSettingsText(places)).ignoredLines.map(
    (line) =>
      `Line ${line} of ${places.settings} is ignored: write NAME=value, without "export" or other commands.`,
  );
}
