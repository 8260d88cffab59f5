/** The outbox with two couriers: exclusive claims, and ordering by key. */
import { pino } from 'pino';
import { afterAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { ClaimKeeper } from '../../../src/notifying/delivery/claim-keeper.ts';
import { enqueue } from '../../../src/notifying/delivery/enqueue.ts';
import {
  claimOutbox,
  insertOutbox,
  insertOutboxInOrder,
  markDelivered,
  markFailed,
  releaseClaim,
  renewClaim,
  selectOutboxDue,
} from '../../../src/recipients/channels/outbox-table.ts';
import { insertIncidents } from '../../../src/platform/store/incidents.ts';
import { Sql, testStore } from '../../support/database.ts';
import { GROUP, INCIDENT, PAYLOADS } from '../../support/messages.ts';
import { incidentRow, insertMonitor } from '../../support/rows.ts';

const store = await testStore();
const { database } = store;
const other = await store.open();
const sql = new Sql(store.url);
afterAll(() => sql.close());

await insertMonitor(database, 'checkout');
const [one, two] = [incidentRow({ id: INCIDENT }), incidentRow({ resolvedAtMs: 1 })];
await insertIncidents(database, [one]);
await sql.rows('update incident set resolved_at = now() where id = $1', [one.id]);
await insertIncidents(database, [two]);

beforeEach(async () => {
  await sql.rows('delete from outbox');
});

/** Queues a message with payload `n` and these ordering keys. */
async function write(n: number | string, keys: readonly string[] = [], channels = ['ops']) {
  await insertOutbox(database, { channels, incidents: [], keys, payload: { n } });
}

const claim = async (channel = 'ops') =>
  (await claimOutbox(database, channel, 60))?.payload ?? null;

/** Claims until nothing is due. */
async function drain(db: typeof database, channel: string): Promise<string[]> {
  const claimed: string[] = [];
  for (;;) {
    const row = await claimOutbox(db, channel, 60);
    if (row === null) return claimed;
    claimed.push(row.id);
    await markDelivered(db, row.id);
  }
}

test('two couriers never claim one message twice', async () => {
  for (let n = 0; n < 60; n++) await write(n, n % 2 === 0 ? ['even'] : [String(n)]);
  const claimed = (await Promise.all([database, other].map((db) => drain(db, 'ops')))).flat();
  // A courier stops when the head of the queue is claimed, so drain the rest.
  claimed.push(...(await drain(database, 'ops')));
  expect(claimed).toHaveLength(60);
  expect(new Set(claimed).size).toBe(60);
});

test('a message is retried with the same id after its claim expires', async () => {
  await write(1);
  const first = await claimOutbox(database, 'ops', 60);
  expect(await claimOutbox(other, 'ops', 60)).toBeNull();
  await sql.rows("update outbox set next_attempt_at = now() - interval '1 second'");
  const again = await claimOutbox(other, 'ops', 60);
  expect(again).toMatchObject({ id: first?.id, attempts: 2, createdAt: first?.createdAt });
});

test('a released claim does not count as an attempt', async () => {
  await write(1);
  const first = await claimOutbox(database, 'ops', 60);
  await releaseClaim(database, first!);
  expect(await claimOutbox(other, 'ops', 60)).toMatchObject({ id: first?.id, attempts: 1 });
});

test('a recovery waits only for its own alert', async () => {
  await write('opened', [one.id], ['ops', 'team']);
  await write('resolved', [one.id]);
  await write('other', [two.id]);
  const opened = await claimOutbox(database, 'ops', 60);
  expect(opened?.payload).toEqual({ n: 'opened' });
  expect(await claim()).toEqual({ n: 'other' });
  expect(await claim()).toBeNull();
  const due = await selectOutboxDue(database);
  expect(due.find(({ channel }) => channel === 'ops')?.dueInMs).toBeGreaterThan(50_000);

  await markFailed(database, opened!, { error: 'no', retryInSeconds: 0, refusedFor: null });
  expect((await claimOutbox(database, 'ops', 60))?.id).toBe(opened?.id);
  await markDelivered(database, opened!.id);
  expect(await claim()).toEqual({ n: 'resolved' });
  expect(await claim('team')).toEqual({ n: 'opened' });
});

test('a message with several keys is ordered by each of them', async () => {
  await write('a opened', ['a']);
  await write('both', ['b', 'a']);
  await write('b resolved', ['b']);
  await write('c', ['c']);
  const first = await claimOutbox(database, 'ops', 60);
  expect(first?.payload).toEqual({ n: 'a opened' });
  expect(await claim()).toEqual({ n: 'c' });
  expect(await claim()).toBeNull();
  await markDelivered(database, first!.id);
  expect(await claim()).toEqual({ n: 'both' });
  expect(await claim()).toBeNull();
});

test('a failing message blocks only messages with the same key', async () => {
  const kinds = PAYLOADS.filter(({ type }) => !type.startsWith('incident.'));
  for (const message of kinds) await enqueue(database, ['ops'], message);
  // Every one of them is refused.
  const seen: string[] = [];
  for (;;) {
    const row = await claimOutbox(database, 'ops', 3_600);
    if (row === null) break;
    seen.push((row.payload as { type: string }).type);
  }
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

test('a group is ordered by the keys of its incidents', async () => {
  await enqueue(database, ['now'], GROUP);
  const [group] = await sql.rows<{ incidents: string[]; keys: string[] }>(
    `select incidents, keys from outbox where channel = 'now' and incidents is not null`,
  );
  expect(group?.incidents).toHaveLength(GROUP.alerts.length);
  expect(group?.keys).toEqual(group?.incidents);
});

test('a message that is given up unblocks the next', async () => {
  await write('opened', ['a']);
  await write('resolved', ['a']);
  const opened = await claimOutbox(database, 'ops', 60);
  const failure = { error: 'gone\0', retryInSeconds: null, refusedFor: ['a@example.com'] };
  await markFailed(database, opened!, failure);
  expect(await claim()).toEqual({ n: 'resolved' });
  const [row] = await sql.rows<{ given_up_at: Date | null }>(
    'select given_up_at, recipients, last_error from outbox where id = $1',
    [opened!.id],
  );
  expect(row).toMatchObject({ recipients: failure.refusedFor, last_error: 'gone' });
  expect(row?.given_up_at).not.toBeNull();
});

test('a process that has lost its claim cannot renew, release or fail the next one', async () => {
  await write(1);
  const renewal = { claimSeconds: 3_600, note: null, yields: false };
  const lost = (await claimOutbox(database, 'ops', 0))!;
  expect(await claimOutbox(database, 'ops', 0, { except: [lost.id] })).toBeNull();
  const held = (await claimOutbox(other, 'ops', 0))!;
  expect(await renewClaim(other, held, renewal)).toBe(true);
  expect(await renewClaim(database, lost, renewal)).toBe(false);
  await releaseClaim(database, lost);
  await markFailed(database, lost, { error: 'late', retryInSeconds: 0, refusedFor: null });
  expect(await claim()).toBeNull();
});

test('a message whose confirmation is overdue lets the next one pass', async () => {
  await write('opened', ['a']);
  await write('resolved', ['a']);
  const opened = (await claimOutbox(database, 'ops', 600))!;
  await renewClaim(database, opened, { claimSeconds: 600, note: null, yields: false });
  expect(await claim()).toBeNull();
  await renewClaim(database, opened, { claimSeconds: 600, note: null, yields: true });
  expect(await claimOutbox(other, 'ops', 60)).toMatchObject({ passes: [opened.id] });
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
    await sql.rows('update outbox set attempts = $1', [attempts - 1]);
    const opened = (await claimOutbox(database, 'ops', 600))!;
    await write('later', [later]);
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const deps = { database, log: pino({ enabled: false }) };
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
  await write('outage', ['a']);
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

test('retries leave the last connections to new messages', async () => {
  await write('retried');
  await claimOutbox(database, 'ops', 0);
  await write('new');
  const claimUrgent = () => claimOutbox(database, 'ops', 600, { isUrgentOnly: true });
  expect(await claimUrgent()).toMatchObject({ payload: { n: 'new' } });
  expect(await claimUrgent()).toBeNull();
});

test('messages that are queued together keep their order, and hurry only their own channel', async () => {
  await write('failed', ['b']);
  const failure = { error: 'refused', retryInSeconds: 3_600, refusedFor: null, canHurry: true };
  await markFailed(database, (await claimOutbox(database, 'ops', 60))!, failure);
  const to = (channel: string, key: string, n: number) => ({
    channels: [channel],
    incidents: [],
    keys: [key],
    payload: { n },
  });
  await insertOutboxInOrder(database, [to('ops', 'a', 3), to('chat', 'b', 2), to('ops', 'a', 1)]);
  const first = (await claimOutbox(database, 'ops', 60))!;
  expect([first.payload, await claim(), await claim('chat')]).toEqual([{ n: 3 }, null, { n: 2 }]);
  await markDelivered(database, first.id);
  expect([await claim(), await claim()]).toEqual([{ n: 1 }, null]);
});
