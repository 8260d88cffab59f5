/** Five clients with limited channels, in the random nights of `holds.test.ts`. */
import type { ChannelFacts } from '@trustmonitor/alerting';
import * as router from '@trustmonitor/alerting/routing';
import { expect, test } from 'vitest';
import { isLongRun, listSeeds } from '../support/long-run.ts';
import { playClients } from './holds/clients.ts';
import { judgeClients } from './holds/judge-clients.ts';
import type { Night } from './holds/night.ts';
import type { Router } from './holds/world.ts';

const SEEDS = listSeeds(isLongRun ? 3_000 : 100, [1_094, 1_192, 2_812]);

const listPages = ({ moments }: Night): string[] =>
  moments
    .flatMap(({ atMs, messages }) => messages.map((one) => JSON.stringify([atMs, one])))
    .toSorted();

function listBreaches(seed: number, by: Router = router): string[] {
  const [night, alone] = [playClients(seed, by), playClients(seed, by, new Map())];
  const [pages, usual] = [listPages(night), listPages(alone)];
  const other = pages.find((one, i) => one !== usual[i]) ?? usual[pages.length];
  return [...judgeClients(night), ...(other ? [`operator paged differently: ${other}`] : [])].map(
    (breach) => `${breach} with seed ${seed}`,
  );
}

test('each hears of their own outages alone, and the operator is paged as without them', () => {
  expect(SEEDS.flatMap((seed) => listBreaches(seed))).toEqual([]);
});

type Input = Parameters<Router['route']>;
const broken = (change: (...input: Input) => Input): Router => ({
  ...router,
  route: (...input) => router.route(...change(...input)),
});
const withOnly = (only: ChannelFacts['only']): Router =>
  broken((state, moment, config) => {
    const changed = [...config.channels].map(([id, one]) => [
      id,
      one.only ? { ...one, only } : one,
    ]);
    return [state, moment, { ...config, channels: new Map(changed as [string, ChannelFacts][]) }];
  });
const takingClientsForResponders = broken((state, moment, config) => {
  const alerts = [...state.alerts].map(([key, alert]) => {
    const receivers = alert.receivers.map((one): router.Receiver =>
      router.isListener(one)
        ? {
            ...one,
            role: 'responder',
            afterMs: 0,
            pages: [],
            remindEveryMs: null,
            quietHours: null,
          }
        : one,
    );
    return [key, router.withReceivers(alert, receivers)] as const;
  });
  return [{ ...state, alerts: new Map(alerts) }, moment, config];
});

test.for([
  ['named', withOnly({})],
  ['not told', withOnly({ groups: ['nobody'] })],
  ['paged: ', takingClientsForResponders],
  ['operator paged differently', takingClientsForResponders],
] as const)('the judge refuses a broken router: %s', ([breach, by]) => {
  expect(SEEDS.some((seed) => listBreaches(seed, by).join().includes(breach))).toBe(true);
});
