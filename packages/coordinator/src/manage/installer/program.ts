/** The bundled program, from which the server takes the files that it hands out. */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { TrustMonitorError } from '@trustmonitor/protocol';

/** An archive, a .deb or an installed release has Node.js and PostgreSQL beside these. */
export const PROGRAM_PARTS = ['LICENSE', 'THIRD-PARTY.txt', 'deploy', 'docs', 'packages'];

const AGENT = 'packages/agent/dist/main.js';
/** A coordinator that runs from source serves the checkout's program. */
const FOLDERS = ['../../../../../dist/program/', '../../../../../'];

/** `path` is relative to the program's folder. Throws `not_found` in a checkout that has not been built. */
export function locateInProgram(path: string): string {
  const folder = FOLDERS.map((one) => fileURLToPath(new URL(one, import.meta.url))).find((one) =>
    existsSync(join(one, AGENT)),
  );
  if (folder !== undefined) return join(folder, path);
  throw new TrustMonitorError('not_found', 'the program has not been bundled', {
    hint: 'Run `node scripts/build/program.ts`.',
  });
}

export const locateAgent = (): string => locateInProgram(AGENT);

export const readAgentManifest = (): Promise<string> =>
  readFile(locateInProgram('packages/agent/package.json'), 'utf8');

export const readVersion = async (): Promise<string> =>
  (JSON.parse(await readAgentManifest()) as { version: string }).version;
