/** The install scripts of the agent and of the command line, with this server's address and checksums. */
import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { pinOf, type InstallerSettings } from './line.ts';
import { readVersion } from './program.ts';
import { SERVICE_FILES } from './services.ts';

const PAGES = new URL('../../../pages/', import.meta.url);

export async function writeAgentScript(
  settings: InstallerSettings,
  agentSha256: string,
): Promise<string> {
  const script = await readScript('install.sh', settings);
  const parts = [agentSha256, script, SERVICE_FILES['system-unit'], process.version];
  const build = hash('sha256', parts.join('\n')).slice(0, 8);
  return fill(script, { RELEASE: `${await readVersion()}+${build}`, AGENT_SHA256: agentSha256 });
}

export const writeCliScript = async (
  settings: InstallerSettings,
  sha256: string,
): Promise<string> => fill(await readScript('install-cli.sh', settings), { CLI_SHA256: sha256 });

/** A script must be one file, so the functions that both use take the place of the line that reads them. */
async function readScript(name: string, settings: InstallerSettings): Promise<string> {
  const read = (file: string): Promise<string> => readFile(new URL(file, PAGES), 'utf8');
  const shared = await read('install-shared.sh');
  const script = (await read(name)).replace('. ./install-shared.sh\n', () => shared);
  return fill(script, { URL: settings.publicUrl, PIN: (await pinOf(settings)) ?? '' });
}

/** Replaces each `@NAME@` of `values`, quoted for the shell. */
const fill = (script: string, values: Readonly<Record<string, string>>): string =>
  script.replaceAll(/@(\w+)@/g, (place, name: string) =>
    values[name] === undefined ? place : `'${values[name].replaceAll("'", `'\\''`)}'`,
  );
