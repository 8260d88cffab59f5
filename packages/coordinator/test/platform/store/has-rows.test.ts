import { expect, onTestFinished, test, vi } from 'vitest';
import { mayHaveLostRegions } from '../../../src/fleet/quarantine/lost-regions.ts';
import {
  hasRoutingChanged,
  markRead,
} from '../../../src/notifying/in-memory/routing-changes-table.ts';
import { upsertAgentStatuses } from '../../../src/platform/store/agents.ts';
import { insertAudit, SYSTEM } from '../../../src/platform/store/audit.ts';
import type { Queryable } from '../../../src/platform/store/database.ts';
import { hasRows, polled } from '../../../src/platform/store/has-rows.ts';
import { testStore } from '../../support/database.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';
import { shareWhileCalm, together } from '../../../src/platform/store/ask-together.ts';

const store = await testStore();
const { database } = store;
const BETWEEN = 'select from generate_series(1, 3) as n where n > $1 and n < $2';

test('questions that are asked together share a statement, and each gets its own answer', async () => {
  let statements = 0;
  const counted: Queryable = {
    query: (text, values) => {
      statements += 1;
      return database.query(text, values);
    },
  };
  const answers = await Promise.all([
    hasRows(counted, BETWEEN, [1, 3]),
    hasRows(counted, 'select from drain'),
    hasRows(counted, BETWEEN, [3, 9]),
    hasRows(counted, BETWEEN, [2, 9]),
  ]);
  expect([answers, statements]).toEqual([[true, false, false, true], 1]);
});

/** Two lanes of a calm coordinator, and the lanes on which statements were sent. */
function openCalmLanes() {
  const calm = new Calm();
  vi.spyOn(calm, 'isCalm', 'get').mockReturnValue(true);
  const used: string[] = [];
  const lane = (name: string): Queryable => ({
    query(text, values) {
      used.push(name);
      return database.query(text, values);
    },
  });
  const shared = { db: lane('shared'), calm };
  return {
    used,
    one: shareWhileCalm(lane('one'), shared),
    other: shareWhileCalm(lane('other'), shared),
  };
}

test('a write that fails in the statement of all lanes fails alone', async () => {
  const { used, one, other } = openCalmLanes();
  const answers = await Promise.allSettled([
    together(one).query('insert into listening (heard_until) values ($1) returning 1', ['never']),
    hasRows(other, BETWEEN, [1, 3]),
  ]);
  expect(answers).toMatchObject([{ status: 'rejected' }, { value: true }]);
  expect(used).toEqual(['shared', 'one', 'other']);
});

test('a lock that holds up the statement of all lanes holds up only its own lane', async () => {
  const { one, other } = openCalmLanes();
  const locker = await store.open({ idleInTransactionMs: 0 });
  await locker.transaction(async (tx) => {
    await tx.query('lock table listening');
    const held = hasRows(one, 'select from listening');
    onTestFinished(async () => {
      await held;
    });
    expect(await hasRows(other, BETWEEN, [1, 3])).toBe(true);
  });
});

test('a faulty question fails alone', async () => {
  const answers = await Promise.allSettled([
    hasRows(database, 'select from no_such_table'),
    hasRows(database, BETWEEN, [1, 3]),
  ]);
  expect(answers).toMatchObject([{ status: 'rejected' }, { value: true }]);
});

test('of selects that cannot be remembered, only one that finds rows is run', async () => {
  const run: string[] = [];
  const poll = polled({
    query: (text, values) => {
      run.push(text);
      return database.query(text, values);
    },
  });
  const date = "select timestamptz 'epoch' as at where $1";
  const answers = await Promise.all([poll.query(date, [false]), poll.query(date, [true])]);
  expect(answers.map(({ rows }) => rows)).toEqual([[], [{ at: new Date(0) }]]);
  expect(run).toEqual([expect.stringContaining('exists'), date]);
});

test('a region may be lost if it was never heard, is silent, or has only drained agents', async () => {
  const mayBeLost = (nowMs: number, ...regions: string[]) => {
    const voters = regions.map((region) => ({ agent: `${region}-1`, region, group: region }));
    return mayHaveLostRegions(database, { voters } as never, 1_000, nowMs);
  };
  const status = { version: '', startedAtMs: 0, lastSeenAtMs: 5_000, skewMs: 0, spooledBatches: 0 };
  await upsertAgentStatuses(database, [{ agent: 'eu-1', region: 'eu', ...status }]);
  expect(await mayBeLost(6_000, 'eu')).toBe(false);
  expect(await mayBeLost(6_000, 'eu', 'us')).toBe(true);
  expect(await mayBeLost(6_001, 'eu')).toBe(true);
  await database.query(
    "insert into drain (kind, name, since, by, reason) values ('agent', 'eu-1', now(), 'me', '')",
  );
  expect(await mayBeLost(6_000, 'eu')).toBe(true);
});

test('the routing has changed after an audited change, and when a maintenance begins', async () => {
  await database.query(
    `with made as (
       insert into maintenance_window (id, definition, planned_until) values ('night', '{}', now()) returning id)
     insert into maintenance_occurrence (id, window_id, definition, starts_at, ends_at, monitors)
     select gen_random_uuid(), id, '{}', to_timestamp(10), to_timestamp(20), '{}' from made`,
  );
  const read = await markRead(database, 5_000);
  expect(await hasRoutingChanged(database, read, 9_999)).toBe(false);
  expect(await hasRoutingChanged(database, read, 10_000)).toBe(true);
  await insertAudit(database, { actor: SYSTEM, action: 'channel.created', subject: 'ops' });
  expect(await hasRoutingChanged(database, read, 9_999)).toBe(true);
  expect(await hasRoutingChanged(database, await markRead(database, 10_000), 15_000)).toBe(false);
});
