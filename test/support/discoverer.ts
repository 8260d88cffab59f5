/** A running `trustmonitor discover`, with a token that has only the scope it needs. */
import { randomUUID } from 'node:crypto';
import type { MonitorResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { onTestFailed, onTestFinished } from 'vitest';
import type { ApiClient } from './api-client.ts';
import { TestProcess } from './process.ts';
import { CLI } from './program.ts';

export async function startDiscoverer(
  api: ApiClient,
  env: Readonly<Record<string, string>>,
  args: readonly string[],
) {
  const asked = { name: `discover-${randomUUID()}`, scopes: ['monitors:write'] };
  const { body } = await api.call<{ token: string }>('POST', '/v1/tokens', asked);
  const settings = { TM_URL: api.url, TM_TOKEN: body.token, ...env };
  const discoverer = new TestProcess('discover', CLI, settings, ['discover', ...args]);
  onTestFinished(async () => {
    await discoverer.end('SIGKILL');
  });
  onTestFailed(() => void process.stderr.write(discoverer.log));
  const said = (text: string) =>
    until(`the line "${text}"`, () => discoverer.log.includes(text) || null);
  return Object.assign(discoverer, { said });
}

/** The owner's monitors by id, without the discoverer's heartbeat. */
export async function monitorsOf(api: ApiClient, owner: string) {
  const { body } = await api.call<{ data: MonitorResource[] }>(
    'GET',
    `/v1/monitors?owner=${owner}`,
  );
  const found = body.data.filter(({ id }) => !id.startsWith('discovery-'));
  return Object.fromEntries(found.map((monitor) => [monitor.id, monitor]));
}
