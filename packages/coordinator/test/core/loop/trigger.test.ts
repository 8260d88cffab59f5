/** A test runs a round and reads what it decided, without polling. */
// @module-tag main
import { expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
await network.start();

const listVerdicts = async () =>
  (await network.api.rounds('shop')).data.map(({ verdict }) => verdict).toReversed();

test('a trigger runs one round, and those that confirm a change', async () => {
  await network.watch('shop');
  await network.trigger('shop');
  expect(await listVerdicts()).toEqual(['up', 'up']);

  await network.trigger('shop', 'down');
  expect(await listVerdicts()).toEqual(['up', 'up', 'down', 'down']);
  expect((await network.api.incidents('shop')).data).toMatchObject([{ state: 'open' }]);
  expect(await network.sql.count('alert', "state #>> '{facts,monitor,id}' = 'shop'")).toBe(1);

  await network.restart();
  await network.trigger('shop', 'up');
  expect((await network.api.incidents('shop')).data).toMatchObject([{ state: 'resolved' }]);
});
