/** A network in which the coordinator, PostgreSQL and each agent have a clock that the test shifts. */
import { until } from '@trustmonitor/testkit/until';
import { expect } from 'vitest';
import { shiftedMachines } from '../../support/shifted-clock.ts';
import { promisedMs } from './scale.ts';
import { fragilePostgres } from './servers.ts';
import { DOWN, UP } from './truth.ts';
import { REGIONS, startWorld, watch } from './world.ts';

export const MACHINES = ['coordinator', 'postgres', ...REGIONS];
export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
export const YEAR_MS = 365 * DAY_MS;

/** Call at the top level of a test file. It has the monitor `shop`, with an SLA. */
export async function startClockWorld() {
  const machine = shiftedMachines();
  const postgres = await machine('postgres').hosting(() => fragilePostgres({ fsync: 'off' }));
  const settings: Record<string, string> = {};
  const env = (name: string) => ({ ...machine(name).env, ...settings });
  const world = await startWorld({ databaseUrl: postgres.url, env });
  const { network, truth, receiver } = world;
  await network.api.call('PUT', '/v1/routing', { groupInterval: '1s' });
  await watch(world, 'shop');
  const sla = await network.api.call('PUT', '/v1/monitors/shop/sla', { credits: [] });
  expect(sla.status).toBe(200);

  const notified = (monitor: string, type: string, limitMs: number) => {
    const isIt = (one: { type: string; monitor?: { id: string } }): boolean =>
      one.type === type && one.monitor?.id === monitor;
    return until(`${type} of ${monitor}`, () => receiver.notifications.find(isIt), limitMs);
  };
  let outages = 0;

  return {
    ...world,
    machine,
    /** More settings for processes that start from now on. */
    settings,
    /** Adds a monitor for the next outage. A fresh one is never flapping. */
    async prepareOutage(): Promise<() => Promise<string>> {
      const id = `outage-${(outages += 1)}`;
      await watch(world, id);
      /** Breaks its target, expects the channel to be notified, and returns the incident's id. */
      return async () => {
        truth.set(id, DOWN);
        const { incident } = await notified(id, 'incident.opened', promisedMs(60_000));
        truth.set(id, UP);
        await notified(id, 'incident.resolved', promisedMs(60_000));
        await network.api.call('DELETE', `/v1/monitors/${id}`);
        return incident;
      };
    },
    /** Stops these processes, runs `between`, and starts them again. */
    async restart(names: readonly string[], between = (): unknown => undefined): Promise<void> {
      const regions = REGIONS.filter((region) => names.includes(region));
      await Promise.all(regions.map((region) => network.agent(region).end('SIGTERM')));
      if (names.includes('coordinator')) await network.coordinator.end('SIGTERM');
      await between();
      for (const region of regions) network.startAgent(region);
      if (names.includes('coordinator')) await network.startCoordinator();
    },
  };
}
