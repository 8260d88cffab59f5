/** `/install`: the install scripts, and the files that a server hands out. None is secret. */
import { createReadStream } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { DownloadsResource, Slug, Strict, type TrustMonitorError } from '@trustmonitor/protocol';
import type { FastifyReply } from 'fastify';
import Type from 'typebox';
import { readRunnerFiles } from '../../../manage/installer/browser.ts';
import { Downloads, FILE_NAMES } from '../../../manage/installer/downloads.ts';
import type { CachedFile } from '../../../manage/installer/file-cache.ts';
import { authoritiesOf } from '../../../manage/installer/line.ts';
import { NODE_PLATFORMS, OWN_PLATFORM } from '../../../manage/installer/node.ts';
import { readAgentManifest } from '../../../manage/installer/program.ts';
import { writeAgentScript, writeCliScript } from '../../../manage/installer/scripts.ts';
import { SERVICE_FILES } from '../../../manage/installer/services.ts';
import { PUBLIC_PAGE } from '../../http/browser.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { documentOf } from '../../http/openapi/document.ts';

/** Below the time after which proxies and the install script give up on a silent request. */
const STATUS_WAIT_MS = 15_000;

export function installRoutes(app: Router, context: ApiContext): void {
  const { settings, roster, keyRings, log } = context;
  const downloads = new Downloads(settings, () => documentOf(app), log);
  const digest = async (name: 'agent.js' | 'cli.tgz') => (await downloads.prepare(name)).sha256;
  const text = (path: string, answer: () => Promise<string> | string): void => {
    app.get(path, PUBLIC_PAGE, async (_request, reply) =>
      reply.type('text/plain; charset=utf-8').send(await answer()),
    );
  };

  endpoints(app, 'system').get('/v1/downloads', {
    scope: 'public',
    operationId: 'listDownloads',
    summary: 'List the tools that this server hands out, with their checksums and install commands',
    response: { 200: DownloadsResource },
    handler: () => downloads.describe(),
  });

  text('/install', async () => writeAgentScript(settings, await digest('agent.js')));
  text('/install/cli', async () => writeCliScript(settings, await digest('cli.tgz')));
  text('/install/SHA256SUMS', () => downloads.listChecksums());
  text('/install/package.json', readAgentManifest);
  text('/install/browser.json', async () =>
    JSON.stringify({ agent: await digest('agent.js'), files: await readRunnerFiles() }),
  );
  text('/install/ca.pem', () => authoritiesOf(settings));
  for (const [name, content] of Object.entries(SERVICE_FILES)) {
    text(`/install/${name}`, () => content);
  }
  for (const name of FILE_NAMES) {
    app.get(`/install/${name}`, PUBLIC_PAGE, async (_request, reply) =>
      sendFile(reply, name, await downloads.prepare(name)),
    );
  }

  const platform = Type.Enum([...NODE_PLATFORMS]);
  const byPlatform = {
    ...PUBLIC_PAGE,
    schema: { hide: true, params: Strict({ platform: Type.Optional(platform) }) },
  };
  app.get('/install/node/:platform?', byPlatform, async ({ params }, reply) => {
    const name = params.platform ?? OWN_PLATFORM;
    return sendFile(reply, `node-${name}.gz`, await downloads.prepareNode(name));
  });
  // The install scripts poll this: `ready SHA256`, `preparing`, or why it has failed.
  app.get('/install/node-status/:platform', byPlatform, async ({ params }, reply) => {
    const status = downloads.prepareNode(params.platform ?? OWN_PLATFORM).then(
      ({ sha256 }) => `ready ${sha256}`,
      (error: unknown) => `${(error as Error).message}. ${(error as TrustMonitorError).hint}`,
    );
    const waited = sleep(STATUS_WAIT_MS, 'preparing', { ref: false });
    return reply.type('text/plain').send(`${await Promise.race([status, waited])}\n`);
  });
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

const sendFile = (reply: FastifyReply, name: string, { path, bytes }: CachedFile): FastifyReply =>
  reply
    .type(name.endsWith('gz') ? 'application/gzip' : 'text/javascript; charset=utf-8')
    .header('content-length', bytes)
    .header('content-disposition', `attachment; filename="${name}"`)
    // The name stays the same after an upgrade, and a CDN would keep it by its extension.
    .header('cache-control', 'no-cache')
    .send(createReadStream(path));
