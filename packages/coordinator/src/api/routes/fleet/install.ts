/** `/install`: the agent's install script and the files that it fetches. None is secret. */
import { hash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { machine, type } from 'node:os';
import { Slug, Strict, TrustMonitorError } from '@trustmonitor/protocol';
import { readRunnerFiles } from '../../../manage/installer/browser.ts';
import { authoritiesOf, pinOf, type InstallerSettings } from '../../../manage/installer/line.ts';
import { SERVICE_FILES } from '../../../manage/installer/services.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { PUBLIC_PAGE } from '../../http/browser.ts';

const SCRIPT = new URL('../../../../pages/install.sh', import.meta.url);
const AGENT = [
  // A coordinator that runs from source serves the agent of the checkout's program.
  '../../../../../../dist/program/packages/agent/dist/main.js',
  '../../../../../agent/dist/main.js',
].map((path) => new URL(path, import.meta.url));

/** As `uname -s` and `uname -m` name it. */
const PLATFORM = `${type()}-${machine()}`;

export function installRoutes(app: Router, context: ApiContext): void {
  const { settings, roster, keyRings } = context;
  const text = (path: string, answer: () => Promise<string> | string): void => {
    app.get(path, PUBLIC_PAGE, async (_request, reply) =>
      reply.type('text/plain; charset=utf-8').send(await answer()),
    );
  };

  text('/install', () => scriptFor(settings));
  text('/install/agent.js', () => readFile(agentFile(), 'utf8'));
  text('/install/package.json', () => readManifest());
  text('/install/browser.json', async () => {
    const agent = sha256(await readFile(agentFile()));
    return JSON.stringify({ agent, files: await readRunnerFiles(agentFile()) });
  });
  text('/install/ca.pem', () => authoritiesOf(settings));
  for (const [name, content] of Object.entries(SERVICE_FILES)) {
    text(`/install/${name}`, () => content);
  }

  app.get('/install/node', PUBLIC_PAGE, (_request, reply) =>
    reply.type('application/octet-stream').send(createReadStream(process.execPath)),
  );
  // The install script polls this without a token. The time distinguishes a new process from the
  // previous one.
  app.get(
    '/install/votes/:agent',
    { config: { scope: 'public' }, schema: { hide: true, params: Strict({ agent: Slug }) } },
    ({ params: { agent } }, reply) => {
      const isVoting = keyRings.ring.hasAgent(agent) && roster.isAlive(agent);
      const startedAtMs = roster.status(agent)?.startedAtMs ?? 0;
      return reply.type('text/plain').send(isVoting ? `since ${startedAtMs}\n` : 'no\n');
    },
  );
}

async function scriptFor(settings: InstallerSettings): Promise<string> {
  const script = await readFile(SCRIPT, 'utf8');
  const { version } = JSON.parse(await readManifest()) as { version: string };
  const digest = sha256(await readFile(agentFile()));
  const pin = (await pinOf(settings)) ?? '';
  const unit = SERVICE_FILES['system-unit'];
  const build = sha256([digest, script, unit, process.version, settings.publicUrl, pin].join('\n'));
  const values = {
    URL: settings.publicUrl,
    PIN: pin,
    PLATFORM,
    RELEASE: `${version}+${build.slice(0, 8)}`,
    AGENT_SHA256: digest,
  };
  return script.replaceAll(
    /@(URL|PIN|PLATFORM|RELEASE|AGENT_SHA256)@/g,
    (_place, name: keyof typeof values) => quoted(values[name]),
  );
}

const sha256 = (data: Buffer | string): string => hash('sha256', data);

const readManifest = (): Promise<string> =>
  readFile(new URL('../package.json', agentFile()), 'utf8');

function agentFile(): URL {
  const found = AGENT.find((file) => existsSync(file));
  if (found !== undefined) return found;
  throw new TrustMonitorError('not_found', 'the agent has not been bundled', {
    hint: 'Run `node scripts/build/program.ts`.',
  });
}

/** Quotes a shell argument. */
const quoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
