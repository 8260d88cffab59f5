/** Which gaps are notified, and what the list costs. With a real database and a fake clock. */
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { selectRoutedMonitors } from '../../../src/notifying/coverage/coverage-table.ts';
import { GapList } from '../../../src/notifying/coverage/gap-list.ts';
import { readSettings } from '../../../src/notifying/coverage/settings.ts';
import { survey } from '../../../src/notifying/coverage/survey.ts';
import { failingMessages, recoveredMessages } from '../../../src/messages/kinds/notice.ts';
import {
  insertUnreached,
  selectUnreached,
} from '../../../src/notifying/routing/unreached-table.ts';
import { updateCalendar, upsertRotation } from '../../../src/recipients/on-call/rotations-table.ts';
import { buildStory } from '../../../src/messages/story.ts';
import {
  evaluate,
  HOLD_MS,
  type Evaluation,
} from '../../../src/notifying/self-monitoring/notices/notices.ts';
import { PagingGaps } from '../../../src/notifying/self-monitoring/notices/paging-gaps.ts';
import { insertAccount } from '../../../src/platform/accounts/accounts-table.ts';
import { insertToken } from '../../../src/platform/accounts/tokens-table.ts';
import { SYSTEM, insertAudit } from '../../../src/platform/store/audit.ts';
import type { Queryable } from '../../../src/platform/store/database.ts';
import { Reach } from '../../../src/platform/teams/index.ts';
import { testStore } from '../../support/database.ts';
import { insertUnknownMonitor } from '../../support/notices.ts';
import { T0 } from '../../support/scheduled.ts';

const { database } = await testStore();
await database.query(`insert into channel (id, definition) values ('ops', $1)`, [
  JSON.stringify({ id: 'ops', type: 'webhook', url: 'https://ops.example/' }),
]);

async function addMonitors(ids: readonly string[], definition: object): Promise<void> {
  await database.query(
    'insert into monitor (id, revision, shard) select unnest($1::text[]), 1, 0',
    [ids],
  );
  await database.query(
    `insert into monitor_revision (monitor, revision, definition, check_digest, created_at)
     select unnest($1::text[]), 1, $2, $3, now()`,
    [ids, { enabled: true, ...definition }, Buffer.alloc(32)],
  );
  await insertAudit(database, { actor: SYSTEM, action: 'monitor.created', subject: ids[0] ?? '' });
}

let nowMs = T0;
let state: Pick<Evaluation, 'pending' | 'failing'> = { pending: [], failing: [] };

/** Two checks, by a coordinator that has just taken over. Returns what is notified. */
async function watch() {
  const gaps = new PagingGaps(database, pino({ level: 'silent' }), 600_000);
  const notified = [];
  for (const end = nowMs + HOLD_MS; nowMs <= end; nowMs += HOLD_MS) {
    const after = evaluate(await gaps.findNotices(state.failing, nowMs), state, nowMs);
    notified.push(...after.notify);
    state = after;
  }
  return notified;
}
const watchDetails = async () => (await watch()).map(({ detail }) => detail);

test('an upgrade notifies no old gap, and each new one is notified once, quietly', async () => {
  await addMonitors(['old-1', 'old-2'], { alerts: [] });
  expect(await watchDetails()).toEqual([]);
  await addMonitors(['new-1', 'new-2'], { alerts: [] });
  const first = await watch();
  expect(first).toMatchObject([{ detail: '2 monitors notify nobody (new-1, new-2)' }]);
  expect(failingMessages(first, nowMs, '').map((one) => buildStory(one).isQuiet)).toEqual([true]);
  expect(await watchDetails()).toEqual([]);
  await addMonitors(['new-3'], { alerts: [] });
  expect(await watchDetails()).toEqual(['1 monitor notifies nobody (new-3)']);
  await database.query(`update monitor set deleted_at = now() where id <> 'new-2'`);
  expect([await watchDetails(), state.failing.length]).toEqual([[], 1]);
  await database.query('update monitor set deleted_at = now()');
  expect([await watchDetails(), state.failing]).toEqual([[], []]);
});

test('the first alert that reaches nobody is notified, and its count ends with the gap', async () => {
  await addMonitors(['mute'], { alerts: [] });
  await watch();
  await insertUnreached(database, ['monitors/mute', 'monitors/without-a-gap']);
  const first = await watch();
  expect(first).toMatchObject([
    { detail: '1 monitor has had an alert that reached nobody (mute)' },
  ]);
  await insertUnreached(database, ['monitors/mute']);
  expect(await watchDetails()).toEqual([]);
  expect([...(await selectUnreached(database))]).toEqual([['monitors/mute', 2]]);
  await database.query('update monitor set deleted_at = now()');
  await watch();
  expect([state.failing, (await selectUnreached(database)).size]).toEqual([[], 0]);
  expect(recoveredMessages(first, nowMs, '')).toMatchObject([
    { summary: expect.stringMatching(/or changed\. It was: 1 monitor has had/) },
  ]);
});

test('a rotation is notified only if an alert would go to it, and not before the last day', async () => {
  const at = (days: number) => new Date(nowMs + days * 86_400_000);
  const definition = { id: 'later', timezone: 'UTC', ical: 'https://calendar.example/' };
  await upsertRotation(database, { definition, owner: null, isPublicOnly: false, turnOffset: 0 });
  expect(await watchDetails()).toEqual([]);
  await addMonitors(['paged'], { alerts: [{ notify: 'rotation:later' }] });
  expect(await watch()).toMatchObject([
    { topic: 'oncall.gap', subject: 'later', detail: expect.stringContaining('in later now') },
  ]);

  const token = await insertToken(database, {
    name: 'ada@example.com',
    hash: '0'.repeat(64),
    scopes: ['admin'],
    createdBy: 'a test',
  });
  await insertAccount(database, { email: 'ada@example.com', name: 'Ada', token: token! });
  await database.query(
    `insert into channel (id, definition) values ('mail', '{"id": "mail", "type": "email"}')`,
  );
  const shift = { person: 'ada@example.com', fromMs: nowMs, untilMs: at(3).getTime() };
  await updateCalendar(database, definition, { events: [shift] });
  expect([await watchDetails(), state.failing]).toEqual([[], []]);
  nowMs = at(2.5).getTime();
  expect(await watchDetails()).toEqual([
    expect.stringContaining('Nobody is on call in later from'),
  ]);
  await database.query(
    `update monitor set deleted_at = now(); delete from rotation; delete from channel where id = 'mail'`,
  );
});

test('a removed person whom the routing names is notified, and is not named as the cover', async () => {
  const route = (notify: string[]) =>
    database.transaction(async (tx) => {
      await tx.query('delete from routing');
      await tx.query('insert into routing (definition) values ($1)', [{ notify }]);
      await insertAudit(tx, { actor: SYSTEM, action: 'routing.written', subject: 'routing' });
    });
  await route(['person:ben@example.com']);
  const notified = await watch();
  expect(notified).toMatchObject([
    { topic: 'oncall.gap', detail: expect.stringContaining('ben@example.com, who has no account') },
  ]);
  await route(['ops']);
  expect([await watchDetails(), state.failing]).toEqual([[], []]);
  const [recovery] = recoveredMessages(notified, nowMs, '');
  const { title, fields } = buildStory(recovery!);
  expect(JSON.stringify([title, fields])).toMatch(/^(?!.*ben@).*On call is covered again/);
});

test('the list knows failing channels and monitors without a verdict', async () => {
  const list = new GapList(database);
  const summaries = async () =>
    (await list.list({ reach: Reach.ALL, seesNames: true }, nowMs)).map((gap) => gap.summary);
  await insertUnknownMonitor(database, nowMs);
  const unknown = '1 monitor has no verdict, so its outage would go unnoticed';
  expect(await summaries()).toEqual([unknown]);
  await database.query(
    `insert into outbox (channel, payload, attempts, last_error) values ('ops', '{}', 3, 'HTTP 500')`,
  );
  expect(await summaries()).toEqual(['1 monitor has only failing channels: ops', unknown]);
  await database.query('update outbox set delivered_at = now()');
  expect(await summaries()).toEqual([unknown]);
});

test('nothing is surveyed again until something changes', async () => {
  let statements = 0;
  const counting: Queryable = {
    query: (text, values) => {
      statements += 1;
      return database.query(text, values);
    },
  };
  const list = new GapList(counting);
  const first = await list.find(nowMs);
  statements = 0;
  expect(await list.find(nowMs + 86_400_000)).toBe(first);
  expect(statements).toBe(2);
  await addMonitors(['later'], { alerts: [] });
  expect(await list.find(nowMs)).toHaveLength(first.length + 1);
});

test('10,000 monitors need one forecast for each way in which they are routed', async () => {
  const [monitor] = await selectRoutedMonitors(database, ['blind']);
  const monitors = Array.from({ length: 10_000 }, (_, i) => ({
    ...monitor!,
    id: `m${i}`,
    labels: { tier: `${i % 20}`, serial: `${i}` },
  }));
  const routes = Array.from({ length: 20 }, (_, i) => ({
    match: { labels: { tier: `${i}` } },
    notify: i === 7 ? [] : ['ops'],
  }));
  const settings = { ...(await readSettings(database)), tree: { routes } };
  const { subjects } = await survey(settings, { monitors, isWhole: true }, nowMs);
  expect(new Set(subjects.map(({ problems }) => problems)).size).toBe(20);
  expect(subjects.filter(({ problems }) => problems.length > 0)).toHaveLength(500);
});
