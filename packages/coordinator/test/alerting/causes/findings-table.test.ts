import type { Verdict, Vote } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { selectFailedRounds } from '../../../src/alerting/causes/findings-table.ts';
import { insertRounds } from '../../../src/platform/store/rounds/index.ts';
import { testStore } from '../../support/database.ts';
import { newId, roundRow } from '../../support/rows.ts';

const { database } = await testStore();

// Each round is its verdict and its one vote.
const STORIES = [
  ['after-abstentions', 'up:up unknown:abstain unknown:up down:down down:down', 3],
  ['never-up', 'unknown:abstain partial:down down:down', 1],
  ['interrupted', 'up:up down:down unknown:abstain down:down', 1],
  ['seen-by-too-few', 'up:up unknown:abstain unknown:down down:down', 2],
] as const;

async function store([monitor, story, first]: (typeof STORIES)[number]) {
  const rounds = story.split(' ').map((round, i) => {
    const [verdict, vote] = round.split(':') as [Verdict, Vote];
    const openedAtMs = Date.now() - 60_000 + i * 1_000;
    const votes = [{ region: 'eu', agent: 'eu-1', vote, slow: false }];
    return roundRow({ id: newId(openedAtMs), monitor, openedAtMs, verdict, votes });
  });
  await insertRounds(database, rounds);
  const ids = rounds.map(({ id }) => id);
  const good = rounds.flatMap(({ id, verdict }) => (verdict === 'up' ? { round: id } : []));
  return { monitor, last: ids.at(-1)!, good, failed: ids.slice(first) };
}

test('each outage begins when a region first sees it', async () => {
  const failures = await Promise.all(STORIES.map(store));
  const wanted = new Map(failures.map(({ monitor, failed }) => [monitor, failed]));
  expect(await selectFailedRounds(database, failures)).toEqual(wanted);
  const withoutGood = failures.map((one) => ({ ...one, good: [] }));
  expect(await selectFailedRounds(database, withoutGood)).toEqual(wanted);
});
