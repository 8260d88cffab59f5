/** Shifts from another pager's calendar, and the message at their start. */
// @module-tag scenario
import type { OnCallResource, RotationConversion } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { ShiftAnnouncer } from '../../../src/notifying/delivery/shift-announcer.ts';
import { writeCalendar } from '../../../src/platform/runtime/icalendar.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import type { ApiClient, List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const receiver = await startReceiver();
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => Promise.all([receiver.close(), database.close()]));

async function ok<T>(by: ApiClient, method: string, path: string, body?: unknown): Promise<T> {
  const answer = await by.call<T>(method, path, { body });
  expect([path, answer.status < 300 ? '' : answer.text]).toEqual([path, '']);
  return answer.body;
}

const HOUR = 3_600_000;
const at = (hours: number): string => new Date(Date.now() + hours * HOUR).toISOString();

await joined(api, 'ada@example.com', { role: 'responder' });
await joined(api, 'cy@example.com', { role: 'responder' });
const ben = await joined(api, 'ben@example.com', { role: 'editor' });
const channel = { id: 'ben', type: 'webhook', url: `${receiver.url}/ben` };
await ok(ben, 'POST', '/v1/on-call/me/channels', { by: 'channel', channel });

test("Opsgenie's calendar names people and its odd event, and becomes turns", async () => {
  const startMs = Math.floor(Date.now() / HOUR) * HOUR - HOUR;
  const entries = Array.from({ length: 12 }, (_, i) => ({
    uid: `${i}`,
    title: `${['Ada', 'Ben', 'Cy'][i % 3]!} (user) is on call for schedule: Primary.`,
    fromMs: startMs + i * 168 * HOUR,
    untilMs: startMs + (i + 1) * 168 * HOUR,
  }));
  const odd = { uid: 'odd', title: 'Team day', fromMs: HOUR, untilMs: 0 };
  // Like Outlook, it answers only browsers.
  const old = await writeCalendar({ product: 'Test', name: 'Old', entries: [odd, ...entries] }, 0);
  receiver.always('/hook/old.ics', (response) =>
    response
      .writeHead(response.req.headers['user-agent']?.includes('Chrome/') === true ? 200 : 500)
      .end(old),
  );
  const path = '/v1/rotations/old';
  await ok(api, 'PUT', path, { id: 'old', timezone: 'UTC', ical: `${receiver.url}/old.ics` });
  await ok(api, 'POST', `${path}/overrides`, {
    person: 'ben@example.com',
    from: at(-0.1),
    until: at(2),
  });
  const read = async () =>
    (await api.get<List<OnCallResource>>('/v1/on-call')).data.find(({ id }) => id === 'old')!;
  const { calendar, ...before } = await read();
  expect(calendar?.skipped).toEqual([
    '"Team day" of 1970-01-01 in line 5: it ends before it starts',
  ]);
  expect(before).toMatchObject({
    now: { people: [{ name: 'ben' }] },
    next: { people: [{ name: 'cy' }] },
  });
  await ok(api, 'PUT', path, (await api.get<RotationConversion>(`${path}/conversion`)).rotation);
  expect((await read()).shifts).toEqual(before.shifts);
  await ok(api, 'DELETE', path);
});

test('a person who asks is notified once when their shift starts', async () => {
  const announcer = new ShiftAnnouncer({
    database,
    clock: Date.now,
    log: pino({ enabled: false }),
    apiUrl: api.url,
  });
  const countAfterRuns = async () => {
    await Promise.all([announcer.run(), announcer.run()]);
    return sql.count('outbox', "payload ->> 'type' = 'shift.started'");
  };
  await ok(api, 'PUT', '/v1/rotations/primary', {
    id: 'primary',
    timezone: 'UTC',
    people: ['ada@example.com'],
    start: at(-1).slice(0, 16),
  });
  const wish = { notifyAtShiftStart: true };
  expect(await ok(ben, 'PUT', '/v1/on-call/me/preferences', wish)).toMatchObject(wish);
  expect(await countAfterRuns()).toBe(0);
  const override = { person: 'ben@example.com', from: at(-0.1), until: at(2) };
  await ok(ben, 'POST', '/v1/rotations/primary/overrides', override);
  expect([await countAfterRuns(), await countAfterRuns()]).toEqual([1, 1]);
  expect(
    (
      await until('the message', () =>
        receiver.of('/hook/ben').find(({ body }) => 'rotation' in body),
      )
    ).body,
  ).toMatchObject({
    summary: 'You are on call in primary',
    until: override.until,
  });
});
