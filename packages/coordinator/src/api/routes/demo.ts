/** The demo of `trustmonitor up`: breaks and restores its shop for the console's tour, and ends it. */
import { DemoResource, Slug, Strict, TrustMonitorError } from '@trustmonitor/protocol';
import Type from 'typebox';
import { readDemo, requestDemoEnd, retireDemoAgents } from '../../fleet/regions/demo.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { outside } from '../../platform/runtime/outside.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import type { DemoSettings } from '../http/settings.ts';
import { NOT_REHEARSED } from '../http/act-review.ts';
import { describeAct } from '../../platform/runtime/describe-act.ts';

const RESPONSE_TIMEOUT_MS = 5_000;
const COMMON = {
  scope: 'monitors:write',
  description: 'Only a server that runs the demo has a shop. Others answer 404.',
  response: { 204: Type.Null({ description: 'Done' }) },
} as const;

export function demoRoutes(app: Router, context: ApiContext): void {
  shopRoutes(app, context);
  const routes = endpoints(app, 'checks');
  routes.get('/v1/demo', {
    scope: 'monitors:read',
    teams: 'shared',
    operationId: 'getDemo',
    summary: 'Say whether this server runs the demo',
    response: { 200: DemoResource },
    handler: () => readDemo(context),
  });
  routes.post('/v1/demo/end', {
    scope: 'keys:write',
    operationId: 'endDemo',
    summary: 'End the demo, and keep everything else',
    description: 'The server restarts with its own agent. `GET /v1/demo` gives the outcome.',
    response: { 202: DemoResource },
    config: NOT_REHEARSED,
    review: () =>
      describeAct('End', 'demo', null, [
        'Its simulated regions are removed, and the server restarts with its own agent. What you have added stays.',
      ]),
    handler: async ({ actor }, reply) =>
      reply.status(202).send(await requestDemoEnd(actor, context)),
  });
  routes.post('/v1/demo/retire', {
    scope: 'keys:write',
    operationId: 'retireDemoAgents',
    summary: 'Revoke the agents of a demo that is ending',
    description: '`trustmonitor up` calls this once its own agent runs.',
    response: { 200: DemoResource },
    handler: ({ actor }) => retireDemoAgents(actor, context).then(() => readDemo(context)),
  });
}

function shopRoutes(app: Router, { settings, keyRings }: ApiContext): void {
  const routes = endpoints(app, 'checks');
  const shop = (): DemoSettings =>
    found(settings.demo ?? null, 'demo shop on this server', '`npm start` runs a server with one.');
  const enrolled = (name: string): string =>
    found(
      keyRings.members.find(({ region }) => region === name) ?? null,
      `region ${name}`,
      '`trustmonitor regions` lists them.',
    ).region;
  routes.post('/v1/demo/break', {
    ...COMMON,
    summary: 'Make the demo shop answer 503',
    handler: async (_request, reply) => {
      await setMode(shop(), 'broken');
      return reply.status(204).send(null);
    },
  });
  routes.post('/v1/demo/regions/:region/break', {
    ...COMMON,
    summary: 'Make the demo shop answer 503 to one region',
    params: Strict({ region: Slug }),
    handler: async ({ params }, reply) => {
      await setMode(shop(), 'broken', [enrolled(params.region)]);
      return reply.status(204).send(null);
    },
  });
  routes.post('/v1/demo/restore', {
    ...COMMON,
    summary: 'Make the demo shop answer normally',
    handler: async (_request, reply) => {
      await setMode(shop(), 'ok');
      return reply.status(204).send(null);
    },
  });
}

async function setMode(
  { url, secret }: DemoSettings,
  mode: string,
  regions: readonly string[] = [],
): Promise<void> {
  try {
    const answer = await outside.setting.request(new URL('/state', url), {
      method: 'PUT',
      headers: { authorization: `Bearer ${secret}` },
      body: JSON.stringify({ mode, regions }),
      signal: AbortSignal.timeout(RESPONSE_TIMEOUT_MS),
    });
    const text = await answer.body.text();
    if (!answer.ok) throw new Error(`it answered ${answer.status} ${text}`);
  } catch (cause) {
    throw new TrustMonitorError('api.unreachable', 'the demo shop does not answer', {
      hint: 'Its log is logs/demo-target.log in the data folder.',
      cause,
    });
  }
}
