/** SQL says about a stored check what the codec says. */
import {
  completeMonitor,
  decodeCheck,
  isProbed,
  listTraits,
  type Monitor,
} from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { SPELLED_MONITORS } from '../../../../protocol/test/support/spelled-monitors.ts';
import {
  ADDRESS,
  CHECK_TYPE,
  COMPOSITE_RULE,
  HEARTBEAT,
  IS_COMPOSITE,
  IS_PROBED,
} from '../../../src/platform/store/check-columns.ts';
import { mayDependOn, mayInclude } from '../../../src/platform/store/traits.ts';
import { testStore } from '../../support/database.ts';

const { database } = await testStore();
const complete = (input: object): Monitor => completeMonitor({ name: 'Shop', ...input });

/** The columns for each monitor, in order. */
async function select(columns: string, monitors: readonly object[], ...values: unknown[]) {
  const { rows } = await database.query<Record<string, unknown>>(
    `select ${columns} from jsonb_array_elements($1::jsonb) with ordinality as r (definition, place) order by place`,
    [JSON.stringify(monitors), ...values],
  );
  return rows;
}

test('the columns of every type and spelling are those of its decoded check', async () => {
  const monitors = Object.values(SPELLED_MONITORS).flat().map(complete);
  const columns = `${CHECK_TYPE} as type, ${IS_PROBED} as "isProbed", ${COMPOSITE_RULE} as rule, ${HEARTBEAT} as heartbeat,
    ${IS_COMPOSITE} is true as indexed`;
  expect(await select(columns, monitors)).toEqual(
    monitors.map(({ check }) => {
      const decoded = decodeCheck(check);
      return {
        type: decoded.type,
        isProbed: isProbed(check),
        rule: decoded.rule ?? null,
        heartbeat: decoded.type === 'heartbeat' ? decoded.heartbeat : null,
        indexed: decoded.type === 'composite',
      };
    }),
  );
});

test('a service has its address', async () => {
  const monitor = complete({ url: 'postgres://monitor:secret@db.example/orders' });
  expect(await select(`${ADDRESS} as address`, [monitor])).toEqual([
    { address: 'postgres://db.example/orders' },
  ]);
});

test('composites are found by their index', async () => {
  const plan = await database.transaction(async (tx) => {
    await tx.query('set local enable_seqscan = off');
    return tx.query(`explain select monitor from monitor_revision r where ${IS_COMPOSITE}`);
  });
  expect(JSON.stringify(plan.rows)).toContain('monitor_revision_composite');
});

const TRAITS = listTraits({
  id: 'web-1',
  name: 'The "Web"',
  group: 'Front\\end',
  labels: { tier: 'gold' },
});

test.each([
  [['db', 'web-1'], true],
  [['db', 'web-10'], false],
  [{ monitors: ['The "Web"'] }, true],
  [{ monitors: ['The "Shop"'] }, false],
  [{ groups: ['Front\\end'] }, true],
  [{ groups: ['Back*'] }, true],
  [{ labels: { tier: 'gold' } }, true],
  [{ labels: { gold: 'no' } }, false],
])('%j may name the monitor: %s', async (members, may) => {
  const composite = complete({ type: 'composite', members });
  const dependent = complete({ url: 'https://shop.example/', dependsOn: [members].flat() });
  const columns = `${mayInclude('$2')} is true as includes, ${mayDependOn('$2')} is true as depends`;
  expect(await select(columns, [composite, dependent], TRAITS)).toEqual([
    { includes: may, depends: false },
    { includes: false, depends: may },
  ]);
});

test('an empty selector may name any monitor', async () => {
  expect(await select(`${mayDependOn('$2')} as may`, [{ dependsOn: ['db', {}] }], TRAITS)).toEqual([
    { may: true },
  ]);
});

test('a rule with a character that jsonb cannot hold fails no statement', async () => {
  const members = { labels: { 'a\0': 'b' } };
  const columns = `${mayInclude('$2')} as may, ${COMPOSITE_RULE} as rule`;
  expect(await select(columns, [complete({ type: 'composite', members })], TRAITS)).toEqual([
    { may: true, rule: { members, downWhen: 'all' } },
  ]);
});
