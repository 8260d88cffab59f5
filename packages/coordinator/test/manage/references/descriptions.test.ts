import {
  RESOURCE_KINDS,
  Selector,
  completeMonitor,
  type MonitorInput,
} from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { RESOURCES } from '../../../src/manage/apply/plan.ts';
import { pairRenames } from '../../../src/manage/apply/renames.ts';
import { REFERRING } from '../../../src/manage/references/referrers.ts';

test('every kind whose schema has a selector describes it, and is reviewed', () => {
  const selector = JSON.stringify(Selector.properties);
  const selecting = RESOURCE_KINDS.filter(({ input }) => JSON.stringify(input).includes(selector));
  // A personal channel shares the schema of a channel, but refuses `only`.
  const names = selecting.map(({ name }) => name).filter((name) => name !== 'personal_channel');
  // A client's selector has no `monitors`, and loses none: it only gives new ones their client.
  expect(RESOURCE_KINDS.filter((kind) => 'mapSelectors' in kind).map(({ name }) => name)).toEqual([
    'client',
    ...names,
  ]);
  expect(RESOURCES.filter(({ references }) => references)).toEqual(REFERRING);
  expect(new Set(['routing', 'monitor', ...REFERRING.map(({ kind }) => kind.name)])).toEqual(
    new Set(names),
  );
});

const job = (name: string): MonitorInput => ({
  name,
  type: 'heartbeat',
  heartbeat: { period: '1d' },
});
const site = (name: string, path = ''): MonitorInput => ({
  name,
  url: `https://shop.example/${path}`,
});
const complete = (inputs: MonitorInput[]) => inputs.map((input) => completeMonitor(input));

test.each([
  ['the same target', [site('Webshop')], [site('Store')], false, ['webshop store']],
  ['another target', [site('Shop')], [site('Shop 2', 'b')], true, []],
  ['one of two copies', [site('Shop')], [site('Cart'), site('Shops')], true, ['shop shops']],
  [
    'jobs by their names',
    [job('Backup'), job('Invoices')],
    [job('Send invoices'), job('Nightly backup')],
    true,
    ['backup nightly-backup', 'invoices send-invoices'],
  ],
  ['the job of another file', [job('Backup')], [job('Invoices')], false, []],
  ['an unrelated job', [job('Backup')], [job('Invoices')], true, []],
])('a likely rename: %s', async (_name, omitted, added, isPruned, expected) => {
  const pairs = await pairRenames(complete(omitted), complete(added), isPruned);
  expect(pairs.map(({ old, next }) => `${old.id} ${next.id}`).toSorted()).toEqual(expected);
});
