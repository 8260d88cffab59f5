/** The contract of the outbox's store, which PostgreSQL and memory both keep. */
import { pino } from 'pino';
import { afterAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { ClaimKeeper } from '../../../src/notifying/delivery/claim-keeper.ts';
import { enqueue, prepareMessage } from '../../../src/notifying/delivery/enqueue.ts';
import { MemoryOutbox } from '../../../src/notifying/delivery/memory-outbox.ts';
import type { OutboxStore } from '../../../src/notifying/delivery/outbox-store.ts';
import { postgresOutbox } from '../../../src/notifying/delivery/postgres-outbox.ts';
import { insertIncidents } from '../../../src/platform/store/incidents.ts';
import { selectFailingChannels } from '../../../src/recipients/channels/deliveries-table.ts';
import {
  claimOutbox,
  insertOutboxInOrder,
  selectOutboxDue,
  type Failure,
} from '../../../src/recipients/channels/outbox-table.ts';
import { Sql, testStore } from '../../support/database.ts';
import { GROUP, INCIDENT, incidentMessage, PAYLOADS } from '../../support/messages.ts';
import { incidentRow, insertMonitor } from '../../support/rows.ts';

const server = await testStore();
const { database } = server;
const otherDatabase = await server.open();
const sql = new Sql(server.url);
afterAll(() => sql.close());

await insertMonitor(database, 'checkout');
await insertIncidents(database, [incidentRow({ id: INCIDENT })]);

beforeEach(() => sql.rows('delete from outbox'));

const to = (channel: string, keys: readonly string[], n: number | string) => ({
  channels: [channel],
  incidents: [],
  keys,
  payload: { n },
});
const refused = (more: Partial<Failure> = {}): Failure => ({
  error: 'refused',
  retryInSeconds: 0,
  refusedFor: null,
  ...more,
});

describe.each(['PostgreSQL', 'memory'])('over %s', (kind) => {
  /** Two senders share the messages. */
  let store: OutboxStore, other: OutboxStore;
  beforeEach(() => {
    const memory = new MemoryOutbox(() => 0);
    [store, other] = [database, otherDatabase].map((db) =>
      kind === 'memory' ? memory : postgresOutbox(db),
    ) as [OutboxStore, OutboxStore];
  });
  const write = (n: number | string, keys: readonly string[] = []) =>
    store.add([to('ops', keys, n)]);
  const take = async (seconds = 60) => (await store.claim('ops', seconds))!;
  const claim = async (channel = 'ops') => (await store.claim(channel, 60))?.payload ?? null;
  const listFailing = () =>
    store instanceof MemoryOutbox ? store.listFailing() : selectFailingChannels(database, 'all');

  test('two senders never claim one message twice', async () => {
    const drain = async (own: OutboxStore) => {
      const ids: string[] = [];
      for (let row; (row = await own.claim('ops', 60));) {
        ids.push(row.id);
        await own.markDelivered(row.id);
      }
      return ids;
    };
    for (let n = 0; n < 60; n++) await write(n, n % 2 === 0 ? ['even'] : [String(n)]);
    const claimed = (await Promise.all([store, other].map(drain))).flat();
    // A sender stops when the head of the queue is claimed.
    claimed.push(...(await drain(store)));
    expect([claimed.length, new Set(claimed).size]).toEqual([60, 60]);
    expect([await store.hasWaiting(), await store.listDue()]).toEqual([false, []]);
  });

  test('a message keeps its id and its record when its claim runs out', async () => {
    const owed = { to: 'phone', alerts: { a: { key: 'a', standsFor: ['b'] } } } as const;
    await store.add([{ ...to('ops', ['a'], 1), owed, recipients: ['ada'] }]);
    const { id, createdAt } = await take(0);
    const again = await other.claim('ops', 60);
    expect(again).toMatchObject({ id, createdAt, owed, recipients: ['ada'], attempts: 2 });
    expect([await claim(), await store.hasWaiting()]).toEqual([null, true]);
  });

  test('a released claim does not count as an attempt, and yields while it waits', async () => {
    await write('held', ['a']);
    await write('next', ['a']);
    await store.release(await take());
    const held = await take();
    expect(held).toMatchObject({ payload: { n: 'held' }, attempts: 1, owed: null });
    await store.release(held, 600, { error: 'held', code: 'held' });
    expect(await take()).toMatchObject({ payload: { n: 'next' }, passes: [held.id] });
  });

  test('a recovery waits only for its own alert', async () => {
    await store.add([{ ...to('ops', ['a'], 'opened'), channels: ['ops', 'team'] }]);
    await write('resolved', ['a']);
    await write('other', ['b']);
    const opened = await take();
    expect([opened.payload, await claim(), await claim()]).toEqual([
      { n: 'opened' },
      { n: 'other' },
      null,
    ]);
    const due = await store.listDue();
    expect(due.find(({ channel }) => channel === 'ops')?.dueInMs).toBeGreaterThan(30_000);
    expect(due).toContainEqual({ channel: 'team', dueInMs: 0 });

    await store.markFailed(opened, refused());
    expect((await take()).id).toBe(opened.id);
    await store.markDelivered(opened.id);
    expect([await claim(), await claim('team')]).toEqual([{ n: 'resolved' }, { n: 'opened' }]);
  });

  test('a message with several keys is ordered by each of them', async () => {
    await write('a opened', ['a']);
    await write('both', ['b', 'a']);
    await write('b resolved', ['b']);
    await write('c', ['c']);
    const first = await take();
    expect([first.payload, await claim(), await claim()]).toEqual([
      { n: 'a opened' },
      { n: 'c' },
      null,
    ]);
    expect(await store.listKeysToldLater(first.id)).toEqual(['a']);
    await store.markDelivered(first.id);
    expect([await claim(), await claim()]).toEqual([{ n: 'both' }, null]);
  });

  test('a failing message blocks only messages with the same key', async () => {
    const kinds = PAYLOADS.filter(({ type }) => !type.startsWith('incident.'));
    await store.add(kinds.map((message) => prepareMessage(['ops'], message)));
    const seen: unknown[] = [];
    for (let one; (one = await claim());) seen.push((one as { type: string }).type);
    expect(seen).toEqual([
      'monitoring.unknown',
      'monitoring.failing',
      'monitoring.agents_flagged',
      'slo.burning',
      'monitor.flapping',
      'alerts.grouped',
      'monitoring.gap',
      'monitor.anomalous',
      'warning.opened',
      'channel.test',
    ]);
  });

  test('a message that is given up unblocks the next, and its channel fails until one arrives', async () => {
    await write('opened', ['a']);
    await write('resolved', ['a']);
    await store.markFailed(await take(), refused({ error: 'gone\0', retryInSeconds: null }));
    expect(await listFailing()).toEqual(['ops']);
    await store.markDelivered((await take()).id);
    expect(await listFailing()).toEqual([]);
  });

  test('a channel fails from the third attempt on, and a retry keeps what the earlier ones reached', async () => {
    await write('page');
    await store.markFailed(await take(), refused({ refusedFor: ['ben'], hasClosed: true }));
    await store.markFailed(await take(), refused({ isUnconfirmed: true }));
    const third = await take();
    expect(third).toMatchObject({ recipients: ['ben'], hasClosed: true, unconfirmed: 1 });
    expect(await listFailing()).toEqual(['ops']);
    await store.markFailed(third, refused({ retryInSeconds: null, code: 'not_owed' }));
    expect(await listFailing()).toEqual([]);
  });

  test('a process that has lost its claim cannot renew, release or fail the next one', async () => {
    await write(1);
    const renewal = { claimSeconds: 3_600, note: null, yields: false };
    const lost = await take(0);
    expect(await store.claim('ops', 0, { except: [lost.id] })).toBeNull();
    expect(await other.renew((await other.claim('ops', 0))!, renewal)).toBe(true);
    expect(await store.renew(lost, renewal)).toBe(false);
    await store.release(lost);
    await store.markFailed(lost, refused());
    expect(await claim()).toBeNull();
  });

  test('a message whose confirmation is overdue lets the next one pass, and learns what became of it', async () => {
    await write('opened', ['a']);
    await write('resolved', ['a']);
    const opened = await take(600);
    await store.renew(opened, { claimSeconds: 600, note: null, yields: false });
    expect(await claim()).toBeNull();
    await store.renew(opened, { claimSeconds: 600, note: null, yields: true });
    const passer = (await other.claim('ops', 600))!;
    expect(passer.passes).toEqual([opened.id]);
    await store.markFailed(opened, refused({ retryInSeconds: 600 }));
    await store.hurry([opened.id, passer.id]);
    const again = await take();
    expect(await store.listPassers(again)).toEqual([
      { keys: ['a'], isSending: true, hasArrived: false },
    ]);
    await store.markDelivered(passer.id);
    expect(await store.listPassers(again)).toEqual([
      { keys: ['a'], isSending: false, hasArrived: true },
    ]);
  });

  test.each<[string, Partial<Failure> | null, boolean]>([
    ['delivered', null, true],
    ['given up', { retryInSeconds: null }, true],
    ['not confirmed', { isUnconfirmed: true, yieldSeconds: 600, retryInSeconds: 900 }, true],
    ['refused', { yieldSeconds: 600, retryInSeconds: 900 }, false],
    ['dropped', { retryInSeconds: null, code: 'not_owed' }, false],
  ])(
    'an earlier message that was %s may have arrived or not',
    async (_, failure, mayHaveArrived) => {
      await write('opened', ['a']);
      const opened = await take();
      await (failure ? store.markFailed(opened, refused(failure)) : store.markDelivered(opened.id));
      await write('resolved', ['a']);
      const { id } = await take();
      expect(await store.listEarlier(id, ['a'])).toEqual([
        { payload: { n: 'opened' }, mayHaveArrived },
      ]);
      expect(await store.listEarlier(id, ['b'])).toEqual([]);
    },
  );

  test('the last words about a monitor are those that have left, in the order of their events', async () => {
    const [late, early, waiting] = [3, 1, 2].map((day) =>
      incidentMessage({ at: `2030-01-0${day}T00:00:00.000Z` }),
    );
    await store.add([late, early, waiting].map((payload) => ({ ...to('ops', ['a'], 0), payload })));
    await store.markDelivered((await take()).id);
    const { id } = await take();
    expect(await store.listLastWords('ops', [late!.monitor.id])).toEqual([early, late]);
    expect(await store.listLastWords('ops', [late!.monitor.id], id)).toEqual([late]);
    expect(await store.listLastWords('ops', ['another'])).toEqual([]);
  });

  test.each([
    { attempts: 2, isSent: false, later: 'a', givesWay: true },
    { attempts: 1, isSent: false, later: 'a', givesWay: false },
    { attempts: 2, isSent: true, later: 'a', givesWay: false },
    { attempts: 2, isSent: false, later: 'b', givesWay: false },
  ])(
    'only a retry that hangs before it has sent gives way to news of the same: %o',
    async ({ attempts, isSent, later, givesWay }) => {
      await write('opened', ['a']);
      if (attempts > 1) await take(0);
      const opened = await take(600);
      await write('later', [later]);
      vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] });
      onTestFinished(() => void vi.useRealTimers());
      const deps = { store, log: pino({ enabled: false }) };
      const startsAt = performance.now();
      const keeper = new ClaimKeeper(deps, opened, new AbortController().signal);
      // The first renewal comes 5 s from now, when this wait has lasted 30 s.
      vi.spyOn(performance, 'now').mockReturnValueOnce(startsAt - 25_000);
      keeper.onWait({ what: 'the greeting', isSent });
      vi.advanceTimersByTime(5_000);
      await keeper.end();
      vi.restoreAllMocks();
      expect([keeper.hasGivenWay, keeper.signal.aborted]).toEqual([givesWay, givesWay]);
    },
  );

  test('retries and the alerts of sources leave the last connections to new messages', async () => {
    await write('retried');
    await take(0);
    await store.add([{ ...to('ops', [], 'inbound'), isInbound: true }, to('ops', [], 'new')]);
    const claimUrgent = () => store.claim('ops', 600, { isUrgentOnly: true });
    expect(await claimUrgent()).toMatchObject({ payload: { n: 'new' } });
    expect(await claimUrgent()).toBeNull();
    await write('newer');
    expect([await claim(), await claim(), await claim()]).toEqual(
      ['retried', 'newer', 'inbound'].map((n) => ({ n })),
    );
  });

  test('messages that are queued together keep their order, and hurry only what they wait for', async () => {
    await write('failed', ['b']);
    await store.markFailed(await take(), refused({ retryInSeconds: 3_600, canHurry: true }));
    await store.add([to('ops', ['a'], 3), to('chat', ['b'], 2), to('ops', ['a'], 1)]);
    const first = await take();
    expect([first.payload, await claim(), await claim('chat')]).toEqual([{ n: 3 }, null, { n: 2 }]);
    await store.markDelivered(first.id);
    expect([await claim(), await claim()]).toEqual([{ n: 1 }, null]);
    await write('recovery', ['b']);
    expect(await claim()).toEqual({ n: 'failed' });
  });
});

test('a group is ordered by the keys of its incidents', async () => {
  await enqueue(database, ['now'], GROUP);
  const [group] = await sql.rows<{ incidents: string[]; keys: string[] }>(
    `select incidents, keys from outbox where channel = 'now' and incidents is not null`,
  );
  expect(group?.incidents).toHaveLength(GROUP.alerts.length);
  expect(group?.keys).toEqual(group?.incidents);
});

test('a storm that the statistics do not expect costs a claim one look at each message', async () => {
  const storm = (count: number) =>
    insertOutboxInOrder(
      database,
      Array.from({ length: count }, (_, n) => ({
        channels: ['ops'],
        incidents: [],
        keys: [`${count}/${n}`],
        payload: { n },
        isInbound: true,
      })),
    );
  await storm(200);
  await sql.rows('update outbox set delivered_at = now()');
  await sql.rows('analyze outbox, outbox_turn');
  await storm(3_000);
  await insertOutboxInOrder(database, [to('ops', ['a'], 'outage')]);
  const read = await database.transaction(async (tx) => {
    const count = async () => {
      const { rows } = await tx.query<{ n: string }>(
        `select seq_tup_read + idx_tup_fetch as n from pg_stat_xact_user_tables
          where relname = 'outbox_turn'`,
      );
      return Number(rows[0]!.n);
    };
    const before = await count();
    expect(await claimOutbox(tx, 'ops', 60)).toMatchObject({ payload: { n: 'outage' } });
    await selectOutboxDue(tx);
    return (await count()) - before;
  });
  expect(read).toBeLessThan(10 * 3_000);
});
