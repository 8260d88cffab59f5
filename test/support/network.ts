/** A network of real processes for one test file. Non-disruptive tests use shared.ts instead. */
import { createTestDatabase, testNats } from '@trustmonitor/testkit';
import { afterAll, onTestFailed } from 'vitest';
import { template } from '../../packages/coordinator/test/support/database.ts';
import type { ApiClient } from './api-client.ts';
import { launchNetwork, type Network, type NetworkOptions } from './launch.ts';

export type { Network, NetworkOptions, Replica } from './launch.ts';

/** Call at the top level of a test file, outside hooks. Cleanup is automatic. */
export async function startNetwork(options: NetworkOptions): Promise<Network> {
  const { broker = testNats } = options;
  const databaseUrl = options.databaseUrl ?? (await createTestDatabase({ template })).url;
  // Its cleanup is registered after the servers', so it runs before they stop.
  return launchNetwork({ ...options, databaseUrl, broker }, afterAll);
}

/** Sends grouped notifications within one second instead of the default ten. */
export async function tellSoon(api: Pick<ApiClient, 'call'>): Promise<void> {
  const { status } = await api.call('PUT', '/v1/routing', { groupInterval: '1s' });
  if (status !== 200) throw new Error(`PUT /v1/routing: ${status}`);
}

/** Prints the logs of all processes when the running test fails. */
export function showLogsOnFailure(network: Network, regions: readonly string[]): void {
  onTestFailed(() => {
    const logs = [network.coordinator, ...regions.map((region) => network.agent(region))];
    process.stderr.write(logs.map(({ log }) => log).join('\n'));
  });
}
