/** Adapts the `server.env` of a backup to this machine. */
import { existsSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { parseEnvFile, withValues } from '@trustmonitor/cli-base/data-folder/env-file';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { hasIpv6, PROGRAM_SETTINGS } from '@trustmonitor/supervisor/server/plan';
import type { Entry } from '@trustmonitor/supervisor/backup/archive';
import { SETTINGS } from '@trustmonitor/supervisor/backup/contents';
import type { Inspected } from '@trustmonitor/supervisor/backup/inspect';

/** `files` are named by their full paths, and include `server.env`. `env` is the command's own. */
export function settingsHere(
  { manifest, files: saved }: Inspected,
  places: Places,
  env: Readonly<NodeJS.ProcessEnv>,
  isDatabaseLocal: boolean,
  note: (line: string) => void,
): { text: string; files: Entry[] } {
  const bodyOf = (name: string) => saved.find((entry) => entry.name === name)?.body;
  const before = bodyOf(SETTINGS)?.toString() ?? '';
  const { values } = parseEnvFile(before);
  const old = manifest.server?.places ?? places;
  const changes: Record<string, string | null> = {};
  const files: Entry[] = [];

  for (const [name, value] of values) {
    const part = (['data', 'cache', 'authorities'] as const).find((one) =>
      `${value}/`.startsWith(`${old[one]}/`),
    );
    const body = bodyOf(`named/${name}`);
    if (part !== undefined) {
      const path = places[part] + value.slice(old[part].length);
      if (path !== value) changes[name] = path;
      if (body !== undefined) files.push({ name: path, body, mode: 0o644 });
    } else if (body !== undefined && !existsSync(value)) {
      const path = join(places.data, 'restored', name);
      changes[name] = path;
      files.push({ name: path, body });
      note(`${value} is not on this machine, so ${name} now names its copy, ${path}.`);
    }
  }
  for (const name of PROGRAM_SETTINGS) {
    const value = values.get(name) ?? '';
    if (env[name]) changes[name] = env[name];
    else if (isAbsolute(value) && !existsSync(value)) {
      changes[name] = null;
      note(`${value} is not on this machine, so ${name} is left out.`);
    }
  }
  const address = values.get('TM_TLS_ADDR') ?? '';
  if (address.startsWith('[::]') && !hasIpv6()) {
    changes['TM_TLS_ADDR'] = address.replace('[::]', '0.0.0.0');
  }
  const databaseUrl = isDatabaseLocal ? null : env['DATABASE_URL'] || undefined;
  if (databaseUrl !== undefined && databaseUrl !== values.get('DATABASE_URL')) {
    // A replica of the old database would serve old answers.
    Object.assign(changes, { DATABASE_URL: databaseUrl, TM_DATABASE_REPLICA_URL: null });
    if (databaseUrl !== null) note('The server gets the DATABASE_URL of this shell.');
  }
  const text = withValues(before, changes);
  return { text, files: [...files, { name: places.settings, body: Buffer.from(text) }] };
}
