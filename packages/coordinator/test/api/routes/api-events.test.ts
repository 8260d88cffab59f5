/** The event stream: failures leak no slots, resuming loses nothing, and proxies never see it idle. */
import Fastify from 'fastify';
import { pino } from 'pino';
import type { TSchema } from 'typebox';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import type { ApiContext } from '../../../src/api/http/context.ts';
import { readLimits } from '../../../src/api/http/rate-and-size-limits.ts';
import { EventFeed } from '../../../src/publishing/events/feed.ts';
import { eventRoutes } from '../../../src/api/routes/events.ts';
import { validatorOf } from '../../../src/api/http/validate.ts';
import { selectNewestEvent } from '../../../src/platform/store/events.ts';
import { testStore } from '../../support/database.ts';

const { database } = await testStore();
const app = Fastify({ forceCloseConnections: true });
app.setValidatorCompiler(({ schema, httpPart }) => validatorOf(schema as TSchema, httpPart));
const settings = { apiLimits: readLimits('') };
eventRoutes(app, { database, settings, log: pino({ level: 'silent' }) } as ApiContext);
const url = `${await app.listen({ host: '127.0.0.1', port: 0 })}/v1/events`;
afterAll(() => app.close());

async function listen(): Promise<number> {
  const response = await fetch(url);
  await response.body?.cancel();
  return response.status;
}

const insert = (rows: number, type: string) =>
  database.query('insert into event (events) select $1 from generate_series(1, $2)', [
    JSON.stringify([{ type, padding: 'x'.repeat(4_000) }]),
    rows,
  ]);

// It comes first, so that no other stream has a timer.
test('a quiet stream sends a comment in each half minute, until it is closed', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const reader = (await fetch(url)).body!.pipeThrough(new TextDecoderStream()).getReader();
  await until('the keepalive to be scheduled', () => vi.getTimerCount());
  for (const marker of ['first', 'second']) {
    // By default, nginx ends a response that is silent for a minute.
    vi.advanceTimersByTime(30_000);
    await insert(1, marker);
    let text = '';
    while (!text.includes(`event: ${marker}\n`)) {
      const { done, value = '' } = await reader.read();
      expect(done).toBe(false);
      text += value;
    }
    expect(text).toMatch(/^: still here\n\n/m);
  }
  await reader.cancel();
  await until('the keepalive to end', () => vi.getTimerCount() === 0);
});

test('failed requests do not use up stream slots', async () => {
  await database.query('alter table event rename to event_away');
  const statuses = new Set<number>();
  for (let i = 0; i < 20; i++) {
    const answers = await Promise.all(Array.from({ length: 25 }, () => app.inject('/v1/events')));
    answers.forEach(({ statusCode }) => statuses.add(statusCode));
  }
  expect([...statuses]).toEqual([500]);
  await database.query('alter table event_away rename to event');
  expect(await listen()).toBe(200);
});

test('a stream lost before its first event replays megabytes while more is written', async () => {
  await insert(1, 'before');
  const broken = await fetch(url);
  await broken.body?.cancel();
  await insert(500, 'missed');
  const resumed = fetch(url, {
    headers: { 'last-event-id': broken.headers.get('last-event-id')! },
  });
  for (let i = 0; i < 50; i++) await insert(1, 'missed');
  await insert(1, 'last');
  let text = '';
  for await (const part of (await resumed).body!.pipeThrough(new TextDecoderStream())) {
    text += part;
    if (text.includes('event: last\n')) break;
  }
  expect(text.match(/(?<=^event: ).*/gm)).toEqual([...Array<string>(550).fill('missed'), 'last']);
});

test('a listener that joins during a poll gets the rows before it', async () => {
  const received: string[] = [];
  let hasJoined = false;
  const query: typeof database.query = (text, values) => {
    if (!hasJoined)
      feed.listen(first, (rows) => received.push(...rows.map(({ event }) => event.type)));
    hasJoined = true;
    return database.query(text, values);
  };
  const feed = new EventFeed({ ...database, query }, pino({ level: 'silent' }));
  onTestFinished(() => feed.close());
  await insert(1, 'first');
  const first = await selectNewestEvent(database);
  await insert(1, 'second');
  feed.listen(first + 1, () => undefined);
  await until('the second event', () => received.includes('second'));
  expect(received).toEqual(['first', 'second']);
});
