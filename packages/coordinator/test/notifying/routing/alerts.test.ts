/** Routing from alert events to the outbox on a real database: atomic, and exactly once. */
import type { Uuid7 } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { readRoutingConfig } from '../../../src/notifying/routing/config.ts';
import { incidentFacts } from '../../../src/messages/facts.ts';
import type { IncidentMessage } from '../../../src/messages/kinds/incident.ts';
import { routerOver, STORES, type StoreName, type TestRouter } from '../../support/routers.ts';
import { insertAlertEvents, type NewAlertEvent } from '../../../src/messages/alerts-table.ts';
import { selectAcks } from '../../../src/platform/store/incident-notes-table.ts';
import type { Database } from '../../../src/platform/store/database.ts';
import { insertIncidents } from '../../../src/platform/store/incidents.ts';
import { selectMonitor } from '../../../src/platform/store/monitors.ts';
import { Sql, testStore } from '../../support/database.ts';
import { incidentMessage } from '../../support/messages.ts';
import { monitorOf } from '../../support/scheduled.ts';
import { incidentRow, insertMonitor, newId } from '../../support/rows.ts';

const store = await testStore();
const { database } = store;
const other = await store.open();
const sql = new Sql(store.url);
afterAll(() => sql.close());
let nowMs = Date.now();

function routerOn(db: Database, name: StoreName = 'PostgreSQL'): TestRouter {
  const log = pino({ level: 'silent' });
  const apiUrl = 'https://tm.example';
  return routerOver(name, {
    database: db,
    clock: () => nowMs,
    apiUrl,
    onQueued: () => undefined,
    log,
  });
}

await insertMonitor(database, 'checkout');

beforeEach(async () => {
  await sql.rows(
    'truncate outbox, outbox_turn, event, alert_event, alert, alert_group, alert_monitor, routing cascade',
  );
  await sql.rows('delete from channel');
  await sql.rows(
    `insert into channel (id, definition) values ('ops', '{"id": "ops", "type": "webhook"}')`,
  );
});

/** A stored incident, resolved so that a monitor can have many. */
async function incident(): Promise<Uuid7> {
  const row = incidentRow();
  await insertIncidents(database, [row]);
  await sql.rows('update incident set resolved_at = now() where id = $1', [row.id]);
  return row.id;
}

function eventOf(
  id: Uuid7,
  step: NewAlertEvent['step'] = 'opened',
  as: 'down' | 'partial' = 'down',
): NewAlertEvent {
  const verdict = step === 'resolved' ? 'up' : as;
  const type = `incident.${step}` as IncidentMessage['type'];
  return {
    step,
    facts: incidentFacts(monitorOf('checkout'), { id, verdict, regionsDown: ['eu'] }),
    message: incidentMessage({ type, incident: id, verdict }),
  };
}

const notified = () =>
  sql.rows<{ channel: string; type: string; incident: string | null; payload: IncidentMessage }>(
    `select channel, payload ->> 'type' as type, incident, payload from outbox order by number`,
  );

/** Routes until no work is due. */
async function route(router: TestRouter): Promise<void> {
  while (await router.look()) continue;
}

test.each(STORES)('over %s, events are notified with their messages, in order', async (name) => {
  const id = await incident();
  const router = routerOn(database, name);
  await insertAlertEvents(database, [eventOf(id), eventOf(id, 'resolved')]);
  await route(router);
  expect(await notified()).toMatchObject([
    { channel: 'ops', type: 'alerts.grouped', incident: id },
  ]);
  expect((await notified())[0]?.payload).toMatchObject({
    alerts: [eventOf(id).message, eventOf(id, 'resolved').message],
  });
  expect(await sql.count('alert', 'ended_at is not null')).toBe(name === 'memory' ? 0 : 1);
  expect(await router.look()).toBe(false);
});

test('an aborted transaction writes nothing, and its events are routed again', async () => {
  const id = await incident();
  await insertAlertEvents(database, [eventOf(id)]);
  const release = await sql.lock('outbox');
  const broken = routerOn(database).look();
  const failed = expect(broken).rejects.toThrow();
  await until('it to wait for the outbox', async () => {
    const [row] = await sql.rows<{ pid: number }>(
      `select pid from pg_stat_activity where wait_event_type = 'Lock' and query like '%outbox%'
          and datname = current_database()`,
    );
    if (row === undefined) return null;
    await sql.rows('select pg_terminate_backend($1)', [row.pid]);
    return true;
  });
  await failed;
  await release();
  expect(await sql.count('alert')).toBe(0);
  await route(routerOn(other));
  expect(await notified()).toMatchObject([{ type: 'incident.opened', incident: id }]);
});

test('concurrent routers notify once', async () => {
  await sql.rows(`insert into routing (definition) values ('{"groupIntervalMs": 0}')`);
  const routers = [routerOn(database), routerOn(other)];
  const ids: Uuid7[] = [];
  for (let i = 0; i < 10; i++) {
    const id = await incident();
    ids.push(id);
    await insertAlertEvents(database, [eventOf(id)]);
    await Promise.all(routers.map(route));
    await insertAlertEvents(database, [eventOf(id, 'resolved')]);
    await Promise.all(routers.map(route));
    // Far enough apart not to flap.
    nowMs += 3_600_000;
  }
  const steps = (await notified()).map((row) => `${row.type} ${row.incident ?? ''}`);
  expect(steps).toEqual(ids.flatMap((id) => [`incident.opened ${id}`, `incident.resolved ${id}`]));
});

test('a router reloads its state after another has routed', async () => {
  const [first, second] = [routerOn(database), routerOn(other)];
  const id = await incident();
  await insertAlertEvents(database, [eventOf(id)]);
  await route(first);
  await insertAlertEvents(database, [eventOf(id, 'resolved')]);
  nowMs += 10_000;
  await route(second);
  nowMs += 10_000;
  await route(first);
  expect((await notified()).map(({ type }) => type)).toEqual([
    'incident.opened',
    'incident.resolved',
  ]);
});

test.each(STORES)('over %s, a thousand incidents fit in a few messages', async (name) => {
  const router = routerOn(database, name);
  const ids = Array.from({ length: 1_000 }, () => newId());
  await sql.rows(
    `insert into incident (id, monitor, kind, verdict, summary, opened_at, resolved_at)
     select id, 'checkout', 'down', 'down', '{}', now(), now() from unnest($1::uuid[]) as id`,
    [ids],
  );
  const events = ids.map((id, i): NewAlertEvent => {
    const event = eventOf(id);
    const monitor = { id: `m${i}`, group: null, labels: {} };
    return { ...event, facts: { ...event.facts, monitor } };
  });
  await insertAlertEvents(database, events.slice(0, 40));
  await route(router);
  await insertAlertEvents(database, events.slice(40));
  await route(router);
  nowMs += 10_000;
  await route(router);
  const messages = await notified();
  expect(messages).toHaveLength(1 + 10);
  const about = await sql.rows<{ n: number }>(
    'select count(distinct one)::int as n from outbox, unnest(incidents) as one',
  );
  expect(about).toEqual([{ n: 1_000 }]);
});

test.each(['pagerduty', 'opsgenie', 'jsm'])(
  '%s gets small groups, since it needs a request per alert',
  async (type) => {
    await sql.rows('update channel set definition = $1', [{ id: 'ops', type }]);
    const { channels } = await readRoutingConfig(database, nowMs);
    expect(channels.get('ops')?.maxItems).toBe(20);
  },
);

test.each(STORES)(
  'over %s, flapping is notified once, until the monitor is stable',
  async (name) => {
    const isStored = name === 'PostgreSQL';
    await sql.rows(`insert into routing (definition) values ('{"groupIntervalMs": 0}')`);
    const router = routerOn(database, name);
    for (let i = 0; i < 10; i++) {
      const id = await incident();
      for (const step of ['opened', 'resolved'] as const) {
        await insertAlertEvents(database, [eventOf(id, step)]);
        await route(router);
        nowMs += 45_000;
      }
    }
    expect((await selectMonitor(database, 'checkout'))?.flappingSince !== null).toBe(isStored);
    const [flapping] = (await notified()).slice(-1);
    expect(flapping?.payload).toMatchObject({
      type: 'monitor.flapping',
      monitor: { id: 'checkout' },
      summary: expect.stringContaining('is flapping, and is down now') as string,
      links: { runbook: 'https://tm.example/runbooks/monitor.flapping.md?monitor=checkout' },
    });
    expect(await notified()).toHaveLength(5);
    // Simulate retention pruning the first events.
    const last = 'select max(id) from alert_event';
    await sql.rows(`delete from alert_event where id < (${last})`);
    // Stable for more than half an hour.
    nowMs += 3_600_000;
    await route(router);
    expect((await notified()).slice(-1)[0]?.payload).toMatchObject({
      type: 'monitor.settled',
      summary: 'Checkout has stopped flapping: it is up',
    });
    expect((await selectMonitor(database, 'checkout'))?.flappingSince).toBeNull();
    const events = await sql.rows<{ type: string }>(
      `select e ->> 'type' as type from event, jsonb_array_elements(events) as e
        where e ->> 'type' like 'monitor.%' order by seq`,
    );
    expect(events.map(({ type }) => type)).toEqual(
      isStored ? ['monitor.flapping', 'monitor.settled'] : [],
    );
  },
);

test('acknowledging a lesser incident does not cover a worse one', async () => {
  const id = await incident();
  const router = routerOn(database);
  await sql.rows(`insert into incident_note (incident, kind, actor) values ($1, 'ack', 'ada')`, [
    id,
  ]);
  const hasLapsed = async () => !(await selectAcks(database, [id])).has(id);
  const emit = async (...event: Parameters<typeof eventOf>): Promise<boolean> => {
    await insertAlertEvents(database, [eventOf(...event)]);
    await route(router);
    return hasLapsed();
  };
  await emit(id, 'opened', 'partial');
  expect(await emit(id, 'acknowledged', 'partial')).toBe(false);
  expect(await emit(id, 'updated')).toBe(true);
  await insertAlertEvents(database, [eventOf(id, 'acknowledged')]);
  // The acknowledgement is not routed yet.
  expect(await hasLapsed()).toBe(false);
  await route(router);
  expect(await hasLapsed()).toBe(false);
});

test('an alert whose message was pruned is skipped, and does not block others', async () => {
  const [lost, kept] = [await incident(), await incident()];
  const router = routerOn(database);
  const withOwnMonitor = (id: Uuid7): NewAlertEvent => {
    const event = eventOf(id);
    return { ...event, facts: { ...event.facts, monitor: { id, group: null, labels: {} } } };
  };
  await insertAlertEvents(database, [withOwnMonitor(await incident())]);
  await route(router);
  await insertAlertEvents(database, [withOwnMonitor(lost), withOwnMonitor(kept)]);
  await route(router);
  await sql.rows('delete from alert_event where key = $1', [lost]);
  nowMs += 60_000;
  await route(routerOn(other));
  expect((await notified()).slice(1)).toMatchObject([{ type: 'incident.opened', incident: kept }]);
});

test.each(STORES)(
  'over %s, an incident that opens in maintenance is notified only if it outlasts it',
  async (name) => {
    const begin = nowMs;
    const definition = { id: 'disks', selector: { monitors: ['checkout'] }, reason: 'New disks' };
    await sql.rows(
      `insert into maintenance_window (id, definition, planned_until) values ('disks', $1, now())`,
      [definition],
    );
    await sql.rows(
      `insert into maintenance_occurrence (id, window_id, definition, starts_at, ends_at, monitors)
     values (gen_random_uuid(), 'disks', $1, $2, $3, '{checkout}')`,
      [definition, new Date(begin - 1_000), new Date(begin + 60_000)],
    );
    const id = await incident();
    const router = routerOn(database, name);
    await insertAlertEvents(database, [eventOf(id)]);
    await route(router);
    expect(await notified()).toEqual([]);
    nowMs = begin + 60_001;
    await route(router);
    expect(await notified()).toMatchObject([
      { channel: 'ops', type: 'incident.opened', incident: id },
    ]);
    await sql.rows('delete from maintenance_occurrence');
    await sql.rows('delete from maintenance_window');
    nowMs = begin;
  },
);
