/** The checks of an edit read the monitors around the edited one, however many others there are. */
import { expect, onTestFinished, test } from 'vitest';
import { faultyDependencies } from '../../../src/notifying/routing/dependencies.ts';
import { readBefore, reviewEdit, withMonitors } from '../../../src/manage/references/review.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { selectMonitors } from '../../../src/platform/store/monitors.ts';
import { Reach } from '../../../src/platform/teams/index.ts';
import { idle } from '../../support/gaps.ts';
import { testNetwork } from '../../support/network.ts';
import { RowCounter } from '../../support/row-counter.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork();
await network.start();

const describeService = (name: string) => [
  idle(`${name}-db`, { labels: { db: name } }),
  idle(`${name}-by-id`, { dependsOn: [`${name}-db`] }),
  idle(`${name}-by-label`, { dependsOn: [{ labels: { db: name } }] }),
  idle(`${name}-web`, { labels: { pool: `${name}-pool` } }),
  { id: `${name}-listed`, name, type: 'composite', members: [`${name}-web`, `${name}-by-id`] },
  {
    id: `${name}-selected`,
    name,
    type: 'composite',
    members: { labels: { pool: `${name}-pool` } },
  },
];

/** Replaces the labels of each monitor of the first service. */
async function reviewEach() {
  const database = await openDatabase({ url: network.config.databaseUrl });
  onTestFinished(() => database.close());
  const ids = describeService('shop').map(({ id }) => id);
  const reviews = [];
  for (const { definition, teams } of await selectMonitors(database, ids)) {
    const [db, written] = [
      new RowCounter(database),
      [{ ...definition, teams, labels: { a: 'b' } }],
    ];
    expect(await faultyDependencies(db, { written, removed: [], reach: Reach.ALL })).toEqual([]);
    const before = await readBefore(db, { monitors: [definition.id], settings: false });
    const { losses } = await reviewEdit(
      db,
      before,
      await withMonitors(before, written),
      Date.now(),
    );
    const lost = losses.flatMap(({ topic, monitors }) =>
      monitors.map(({ id }) => `${topic} ${id}`),
    );
    reviews.push({ lost, rows: db.rows, statements: db.statements });
  }
  return reviews;
}

test('an edit reads as many rows among 20 services as among 2', async () => {
  const add = (owner: string, names: readonly string[]) =>
    callOk(network.api, 'POST', '/v1/apply', { owner, monitors: names.flatMap(describeService) });
  await add('first', ['shop', 'blog']);
  const few = await reviewEach();
  expect(few.flatMap(({ lost }) => lost)).toEqual(['dependency shop-db', 'composite shop-web']);
  await add(
    'second',
    Array.from({ length: 18 }, (_, i) => `other${i}`),
  );
  expect(await reviewEach()).toEqual(few);
});
