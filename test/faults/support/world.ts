/**
 * The fixture for every scenario: a network of real processes, a target with its ground truth, a
 * webhook receiver and direct database access.
 */
import type { Member, MonitorResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect } from 'vitest';
import { Sql } from '../../../packages/coordinator/test/support/database.ts';
import { isLongRun } from '../../support/long-run.ts';
import {
  startNetwork,
  tellSoon,
  type Network,
  type NetworkOptions,
} from '../../support/network.ts';
import { startReceiver, type Receiver } from '../../support/receiver.ts';
import { UP, Truth, type Site } from './truth.ts';

export const REGIONS = ['ap-south', 'eu-west', 'us-east'];

/** Every region in a separate group. */
const membersOf = (regions: readonly string[]): Member[] =>
  regions.map((region) => ({ region, group: `provider-${region}` }));

export interface World {
  readonly network: Network;
  readonly regions: readonly string[];
  readonly truth: Truth;
  readonly receiver: Receiver;
  readonly sql: Sql;
  /** Incidents whose evidence was verified, at whatever stage. */
  readonly verified: Set<string>;
}

export interface WorldOptions extends Partial<NetworkOptions> {
  readonly regions?: readonly string[];
  readonly site?: Site;
}

/** Call at the top level of a test file, outside hooks. Cleanup is automatic. */
export async function startWorld(options: WorldOptions = {}): Promise<World> {
  const { regions = REGIONS, site, ...rest } = options;
  const network = await startNetwork({ members: membersOf(regions), ...rest });
  const truth = await Truth.start(site);
  const receiver = await startReceiver();
  const sql = new Sql(network.databaseUrl);
  afterAll(async () => {
    await Promise.all([truth.close(), receiver.close(), sql.close()]);
  });
  const channel = { id: 'ops', type: 'webhook', url: receiver.url };
  expect((await network.api.call('PUT', '/v1/channels/ops', channel)).status).toBe(200);
  if (!isLongRun) await tellSoon(network.api);
  return { network, regions, truth, receiver, sql, verified: new Set() };
}

/** Creates a monitor with a healthy target, and waits until it is up. */
export async function watch(
  { network: { api }, truth }: World,
  id: string,
  settings: Record<string, unknown> = {},
): Promise<void> {
  truth.set(id, UP);
  const input = {
    id,
    name: id,
    url: truth.urlOf(id),
    interval: '1s',
    timeout: '1s',
    confirm: { rounds: 2, after: '1s' },
    ...settings,
  };
  expect((await api.call('POST', '/v1/monitors', input)).status).toBe(201);
  await verdict({ network: { api } }, id, 'up');
}

export function verdict(
  { network: { api } }: { network: Pick<Network, 'api'> },
  id: string,
  wanted: MonitorResource['verdict'],
  limitMs?: number,
): Promise<true> {
  return until(
    `${id} to be ${wanted ?? 'without a verdict'}`,
    async () => ((await api.monitor(id)).verdict === wanted ? true : null),
    limitMs,
  );
}

export function incidentOf(
  { network: { api } }: World,
  id: string,
  state: 'open' | 'resolved',
  limitMs?: number,
) {
  return until(
    `${id} to have an incident that is ${state}`,
    async () => (await api.incidents(id)).data.find((incident) => incident.state === state),
    limitMs,
  );
}

/** The region's votes in the monitor's rounds opened after `sinceMs`. */
export async function votesOf(
  { network }: World,
  monitor: string,
  region: string,
  sinceMs: number,
): Promise<string[]> {
  const { data } = await network.api.rounds(monitor);
  return data
    .filter(({ openedAt }) => Date.parse(openedAt) > sinceMs)
    .flatMap(({ votes }) => votes.filter((vote) => vote.region === region))
    .map(({ vote }) => vote);
}
