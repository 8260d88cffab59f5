/** Breaks and restores the shop that `trustmonitor up` runs as a demo, for the console's tour. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import Type from 'typebox';
import { found } from '../../platform/runtime/input-errors.ts';
import { outside } from '../../platform/runtime/outside.ts';
import type { ApiContext, Router } from '../http/context.ts';
import { endpoints } from '../http/endpoints.ts';
import type { DemoSettings } from '../http/settings.ts';

const RESPONSE_TIMEOUT_MS = 5_000;
const ACTIONS = [
  ['break', 'broken', 'Make the demo shop answer 503'],
  ['restore', 'ok', 'Make the demo shop answer normally'],
] as const;

export function demoRoutes(app: Router, { settings }: ApiContext): void {
  for (const [action, mode, summary] of ACTIONS) {
    endpoints(app, 'checks').post(`/v1/demo/${action}`, {
      scope: 'monitors:write',
      summary,
      description: 'Only a server that runs the demo has a shop. Others answer 404.',
      response: { 204: Type.Null({ description: 'Done' }) },
      handler: async (_request, reply) => {
        const hint = '`npm start` runs a server with one.';
        await setMode(found(settings.demo ?? null, 'demo shop on this server', hint), mode);
        return reply.status(204).send(null);
      },
    });
  }
}

async function setMode({ url, secret }: DemoSettings, mode: string): Promise<void> {
  try {
    const answer = await outside.setting.request(new URL('/state', url), {
      method: 'PUT',
      headers: { authorization: `Bearer ${secret}` },
      body: JSON.stringify({ mode, regions: [] }),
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
