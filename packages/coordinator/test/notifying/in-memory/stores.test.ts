/** The same outages over PostgreSQL, over memory, and from one to the other and back, in virtual time. */
import type { Routing, Uuid7, Verdict } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { alertsIn } from '../../../src/notifying/delivery/team-message.ts';
import { storeHandover } from '../../../src/notifying/in-memory/hand-over.ts';
import { MemoryStore } from '../../../src/notifying/in-memory/memory-store.ts';
import { readSnapshot, type Snapshot } from '../../../src/notifying/in-memory/snapshot.ts';
import { Unstored } from '../../../src/notifying/in-memory/unstored.ts';
import { insertAlertEvents } from '../../../src/messages/alerts-table.ts';
import { upsertRouting } from '../../../src/messages/routing-table.ts';
import { buildStory } from '../../../src/messages/story.ts';
import type { AlertMessage, Message } from '../../../src/messages/story.ts';
import { AlertRouter } from '../../../src/notifying/routing/router.ts';
import { createSilence } from '../../../src/notifying/routing/silences.ts';
import { SYSTEM } from '../../../src/platform/store/audit.ts';
import { insertIncidents } from '../../../src/platform/store/incidents.ts';
import { insertTeam, incidentRow, newId } from '../../support/rows.ts';
import { Reach } from '../../../src/platform/teams/index.ts';
import { Sql, testStore } from '../../support/database.ts';
import { STORES } from '../../support/routers.ts';
import {
  describeStep,
  insertLastRound,
  insertMonitorsAndChannels,
  insertRotation,
} from './router-rows.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const { database, url } = await testStore();
const sql = new Sql(url);
afterAll(() => sql.close());

await insertMonitorsAndChannels(database);

let nowMs = Date.now();
const deps = {
  calm: new Calm(),
  database,
  clock: () => nowMs,
  apiUrl: 'https://tm.example',
  onQueued: () => undefined,
  log: pino({ level: 'silent' }),
};
const ESCALATING = { notify: ['ops'], escalate: [{ afterMs: 60_000, notify: ['boss'] }] };
const setRouting = (tree: Routing) => upsertRouting(database, { groupIntervalMs: 0, ...tree });

let memory: MemoryStore | null;
let snapshot: Snapshot;
let router: AlertRouter;
const sent: string[] = [];
const failing: string[] = [];
/** The latest stored incident of each monitor. */
const incidents = new Map<string, Uuid7>();

const STATE = ['alert_event', 'alert', 'alert_group', 'alert_monitor', 'carried_alert', 'silence'];
beforeEach(async () => {
  for (const table of STATE) await sql.rows(`delete from ${table}`);
  await setRouting(ESCALATING);
  nowMs += 1_000;
  memory = null;
  router = new AlertRouter(deps);
});

const note = (channel: string, message: AlertMessage) =>
  sent.push(`${channel}: ${buildStory(message).subject} ${message.type.replace(/.*\./, '')}`);

async function loseDatabase(): Promise<void> {
  snapshot = await readSnapshot(database, nowMs);
  memory = new MemoryStore({
    ...deps,
    snapshot: () => snapshot,
    listFailing: () => failing,
    onDrafts(drafts) {
      for (const { channel, alerts } of drafts)
        for (const { message } of alerts) note(channel, message);
    },
  });
  memory.takeStoredAlerts();
  router = new AlertRouter(deps, memory);
}

/** Two coordinators hand over the same. */
async function regainDatabase(): Promise<void> {
  const handover = memory!.handOver();
  for (const _ of [1, 2]) await database.transaction((tx) => storeHandover(tx, handover));
  memory = null;
  router = new AlertRouter(deps);
}

async function happen(
  monitor: string,
  step: 'opened' | 'resolved' | 'acknowledged',
  atMs = nowMs,
): Promise<void> {
  const id = step === 'opened' || memory !== null ? newId(atMs) : incidents.get(monitor)!;
  const { facts, message } = describeStep(monitor, id, step, ++nowMs);
  if (memory === null) {
    incidents.set(monitor, id);
    await sql.rows('update incident set resolved_at = now()');
    if (step === 'opened') await insertIncidents(database, [{ ...incidentRow(), id, monitor }]);
    await insertAlertEvents(database, [{ step, facts, message }]);
  } else if (step === 'acknowledged') {
    const { key } = memory.findOutage(monitor)!.facts;
    memory.addAck({
      type: 'ack',
      id,
      key,
      of: { kind: 'incident', id },
      actor: SYSTEM,
      name: 'Ada',
      note: null,
      atMs: nowMs,
      untilMs: null,
    });
  } else memory.addChange({ type: 'change', isOver: step === 'resolved', facts, message });
}

/** Lets the seconds pass, then the events happen, as in `db opened`. Returns what is sent. */
async function after(seconds: number, ...events: string[]): Promise<string[]> {
  nowMs += seconds * 1_000;
  for (const event of events)
    await happen(...(event.split(' ') as [string, Parameters<typeof happen>[1]]));
  await router.look();
  const rows = await sql.rows<{ channel: string; payload: Message }>(
    'delete from outbox returning channel, payload',
  );
  for (const { channel, payload } of rows)
    for (const message of alertsIn(payload)) note(channel, message);
  return sent.splice(0).toSorted();
}

const storeRound = (monitor: string, verdict: Verdict) =>
  insertLastRound(database, monitor, verdict, (nowMs += 1_000));

describe.each(STORES)('over %s', (store) => {
  const begin = async () => store === 'memory' && (await loseDatabase());

  test('outages follow the routes, and their recoveries go to the same channels', async () => {
    await setRouting({
      notify: ['ops'],
      routes: [{ match: { labels: { team: 'web' } }, notify: ['web'] }],
    });
    await begin();
    expect(await after(0, 'shop opened', 'db opened')).toEqual([
      'ops: db opened',
      'web: shop opened',
    ]);
    expect(await after(5)).toEqual([]);
    expect(await after(5, 'shop resolved')).toEqual(['web: shop resolved']);
    expect(await after(5, 'own opened')).toEqual(['boss: own opened']);
    expect(await after(5, 'own resolved')).toEqual([]);
  });

  test('dependencies and a team’s silence hold them, and a silence that ends releases them', async () => {
    await setRouting({ notify: ['ops'] });
    await insertTeam(database, 'quiet', { monitors: ['shop'] });
    const silence = {
      match: { monitors: ['shop'] },
      until: new Date(nowMs + 60_000).toISOString(),
      reason: 'known',
    };
    await createSilence(deps, silence, SYSTEM, Reach.ALL);
    await begin();
    expect(await after(0, 'shop opened', 'db opened', 'orders opened')).toEqual(['ops: db opened']);
    expect(await after(30)).toEqual([]);
    expect(await after(30)).toEqual(['ops: shop opened']);
  });

  test('they escalate unless they are acknowledged', async () => {
    await begin();
    await after(0, 'shop opened', 'db opened');
    expect(await after(30, 'shop acknowledged')).toEqual(['ops: shop acknowledged']);
    expect(await after(30)).toEqual(['boss: db escalated']);
  });
});

test('an open incident escalates once and holds its dependants, in memory and afterwards', async () => {
  await after(0, 'db opened');
  await loseDatabase();
  expect(await after(30, 'orders opened'), 'it only names the dependent').toEqual([
    'ops: db updated',
  ]);
  expect(await after(30)).toEqual(['boss: db escalated']);
  await regainDatabase();
  expect(await after(5, 'orders opened')).toEqual([]);
  expect(await after(600, 'orders resolved', 'db resolved')).toEqual([
    'boss: db resolved',
    'ops: db resolved',
  ]);
});

test('an outage continues its escalation as an incident, which is news only where it wakes nobody', async () => {
  await setRouting({ ...ESCALATING, notify: ['ops', 'web'] });
  await loseDatabase();
  await after(0, 'db opened', 'orders opened');
  await after(30);
  await regainDatabase();
  expect(await after(5, 'orders opened'), 'a dependant that is confirmed first').toEqual([]);
  expect(await after(15, 'db opened')).toEqual(['web: db opened']);
  expect(await after(10)).toEqual(['boss: db escalated']);
});

test('dependants wait for the incident of an outage however long it takes, unless it has ended', async () => {
  await loseDatabase();
  await after(0, 'db opened', 'orders opened');
  await regainDatabase();
  expect([...(await after(5, 'orders opened')), ...(await after(300))]).toEqual([]);
  await storeRound('db', 'up');
  expect(await after(300)).toEqual(['boss: orders escalated', 'ops: orders opened']);
});

test('an incident that is committed after its outage has ended in memory pages nobody, and counts once', async () => {
  const decidedAtMs = nowMs;
  await loseDatabase();
  await after(5, 'db opened', 'shop opened');
  await after(5, 'db resolved', 'shop resolved');
  const store = memory!;
  memory = null;
  await happen('db', 'opened', decidedAtMs);
  [memory, snapshot] = [store, await readSnapshot(database, nowMs)];
  store.takeStoredAlerts();
  expect(await after(1), 'while the database only answers reads').toEqual([]);
  await regainDatabase();
  expect(await after(5, 'shop opened')).toEqual(['ops: shop opened']);
  expect(await after(5, 'db resolved')).toEqual([]);
  expect(await after(5, 'db opened')).toEqual(['ops: db opened']);
});

test.for([
  ['that has left gets its own recovery', 0, ['ops: db opened'], ['ops: db resolved']],
  ['that waits in a group does not follow its recovery', 4_000, [], []],
] as const)('a page from after the last copy %s', async ([, groupWaitMs, first, last]) => {
  await setRouting({ notify: ['ops'], groupWaitMs });
  if (groupWaitMs > 0) await happen('db', 'opened');
  const connected = router;
  await loseDatabase();
  const unaware = [memory, router] as const;
  [memory, router] = [null, connected];
  if (groupWaitMs === 0) await happen('db', 'opened');
  expect(await after(0)).toEqual(first);
  [memory, router] = unaware;
  for (const events of [['db opened'], []]) await after(5, ...events);
  expect([...(await after(5, 'db resolved')), ...(await after(5))].at(-1)).toBe('ops: db resolved');
  await regainDatabase();
  expect(await after(1)).toEqual([]);
  const doubt = [incidents.get('db')];
  expect(await sql.count('doubted_incident', 'needs_page and incident = $1', doubt)).toBe(
    last.length,
  );
  expect([...(await after(5, 'db resolved')), ...(await after(5))]).toEqual(last);
});

test('a handover that comes during a write waits for the next, whose caller knows of it', async () => {
  await loseDatabase();
  const unstored = new Unstored();
  const writing = unstored.store(deps);
  unstored.handovers.add(memory!.handOver());
  await writing;
  expect(unstored.handovers.size).toBe(1);
});

test('acknowledgements from memory last', async () => {
  await after(0, 'db opened');
  await loseDatabase();
  await after(1, 'shop opened');
  await after(1, 'db acknowledged', 'shop acknowledged');
  await regainDatabase();
  expect(await after(120, 'shop opened')).toEqual([]);
});

test('a later outage is paged from the start, although the one in memory was acknowledged', async () => {
  await loseDatabase();
  await after(0, 'shop opened');
  await after(1, 'shop acknowledged');
  await regainDatabase();
  await storeRound('shop', 'up');
  expect(await after(10, 'shop opened')).toEqual(['ops: shop opened']);
});

test('an incident that begins to recover before it is routed still continues its outage', async () => {
  await loseDatabase();
  expect(await after(0, 'shop opened')).toEqual(['ops: shop opened']);
  await regainDatabase();
  await happen('shop', 'opened');
  await storeRound('shop', 'up');
  expect([await after(1), await after(1, 'shop resolved')]).toEqual([[], ['ops: shop resolved']]);
});

test('a recovery in memory is sent once, and pages again if signed votes contradict it', async () => {
  await after(0, 'db opened', 'shop opened');
  await loseDatabase();
  expect(await after(10, 'db resolved', 'shop resolved')).toEqual([
    'ops: db resolved',
    'ops: shop resolved',
  ]);
  await regainDatabase();
  expect(await after(120)).toEqual([]);
  await storeRound('shop', 'down');
  expect(await after(5, 'db resolved')).toEqual(['ops: shop opened']);
  expect(await after(60)).toEqual(['boss: shop escalated']);
  await after(10, 'db opened');
  expect(await after(10, 'db resolved'), 'two outages are no flapping').toEqual([
    'ops: db resolved',
  ]);
});

test('an incident that recovers and fails again in memory loses its acknowledgement', async () => {
  await after(0, 'db opened', 'db acknowledged');
  await loseDatabase();
  await after(10, 'db resolved');
  expect(await after(10, 'db opened')).toEqual(['ops: db opened']);
  await regainDatabase();
  expect(await after(50)).toEqual([]);
  expect(await after(10)).toEqual(['boss: db escalated']);
});

test('what waited in a group, or was not routed yet, is sent once', async () => {
  await setRouting({ notify: ['ops'], groupWaitMs: 10_000 });
  await after(0, 'db opened');
  await happen('shop', 'opened');
  await loseDatabase();
  expect(await after(10)).toEqual(['ops: db opened', 'ops: shop opened']);
  await regainDatabase();
  expect([...(await after(1)), ...(await after(60))]).toEqual([]);
});

test('a coordinator that was cut off and paged for a resolved incident leaves no page open', async () => {
  await after(0, 'db opened');
  const connected = router;
  await loseDatabase();
  const cutOff = memory;
  expect(await after(60)).toEqual(['boss: db escalated']);
  [memory, router] = [null, connected];
  expect(await after(0, 'db resolved')).toEqual(['ops: db resolved']);
  memory = cutOff;
  await regainDatabase();
  expect(await after(1)).toEqual(['boss: db resolved']);
});

test('an outage that is left to another coordinator stops escalating here, and is still handed over', async () => {
  await loseDatabase();
  await after(0, 'db opened', 'shop opened');
  memory!.leaveOutages((monitor) => monitor === 'db');
  expect(await after(60)).toEqual(['boss: db escalated']);
  await regainDatabase();
  expect(await after(1, 'shop opened')).toEqual(['boss: shop escalated']);
});

test('a dependant stays silent when its dependency is left to another coordinator', async () => {
  await setRouting({ notify: ['ops'] });
  await loseDatabase();
  expect(await after(0, 'db opened', 'orders opened')).toEqual(['ops: db opened']);
  await after(300);
  memory!.leaveOutages((monitor) => monitor === 'orders');
  expect(await after(8)).toEqual([]);
  await regainDatabase();
  expect(await after(1, 'orders opened', 'db opened')).not.toContain('ops: orders opened');
});

test('flapping that began in memory ends in the database', async () => {
  await setRouting({ notify: ['ops'] });
  await loseDatabase();
  const all: string[] = [];
  for (let i = 0; i < 5; i++)
    all.push(...(await after(10, 'db opened')), ...(await after(10, 'db resolved')));
  expect(all.at(-1)).toBe('ops: db flapping');
  await regainDatabase();
  expect(await after(3_600)).toEqual(['ops: db settled']);
});

test('in memory, a rotation hands over and a failing channel gives way', async () => {
  await insertRotation(sql, nowMs - 3_600_000);
  await setRouting({ notify: ['rotation:primary'] });
  await loseDatabase();
  expect(await after(0, 'db opened')).toEqual(['person-ada: db opened']);
  expect(await after(3.5 * 3_600)).toEqual(['person-ben: db opened']);
  failing.push('person-ben');
  expect(await after(5)).toContain('ops: db opened');
});
