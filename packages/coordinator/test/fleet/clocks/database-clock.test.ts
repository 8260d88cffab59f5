/** The database's clock steps away from the network's time, which the coordinator notices seconds later. */
import { until } from '@trustmonitor/testkit/until';
import { pino } from 'pino';
import { afterAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import {
  claimOutbox,
  insertOutbox,
  markDelivered,
} from '../../../src/recipients/channels/outbox-table.ts';
import {
  claimQuestions,
  insertQuestions,
} from '../../../src/recipients/channels/questions-table.ts';
import { claimReceipts, insertReceipts } from '../../../src/recipients/channels/receipts-table.ts';
import { ClockSkewDetector, NetworkTime } from '../../../src/fleet/clocks/index.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';
import { onNetworkTime } from '../../../src/platform/store/network-time.ts';
import { Sql, testStore } from '../../support/database.ts';
import { insertMonitor } from '../../support/rows.ts';

const YEARS = 8 * 365 * 86_400_000;

const store = await testStore();
const sql = new Sql(store.url);
afterAll(() => sql.close());
beforeEach(async () => {
  await sql.rows('delete from outbox');
});

describe.each([
  { side: 'ahead', offsetMs: YEARS },
  { side: 'behind', offsetMs: -YEARS },
])('with the database $side, before that is noticed', ({ offsetMs }) => {
  const startMs = Date.now() - offsetMs;
  const after = (ms: number) => {
    const clock = () => startMs + ms;
    return onNetworkTime(store.database, { clock, settled: clock, isDatabaseOff: false });
  };
  const send = async () => {
    await insertOutbox(after(0), { channels: ['ops'], incidents: [], keys: [], payload: { n: 1 } });
    return claimOutbox(after(0), 'ops', 60);
  };

  test('a message is due at once, and has its right age', async () => {
    expect(await send()).toMatchObject({ payload: { n: 1 } });
    expect(await sql.rows('select created_at from outbox')).toEqual([
      { created_at: new Date(startMs) },
    ]);
  });

  test('its answer and its receipt are asked for within seconds', async () => {
    const { id } = (await send())!;
    await markDelivered(after(0), id);
    const asked = [{ recipient: '+15550100', reference: 'one' }];
    await insertQuestions(after(0), id, asked);
    await insertReceipts(after(0), id, asked);
    expect(await claimQuestions(after(0), 10)).toEqual([]);
    expect(await claimQuestions(after(6_000), 10)).toMatchObject([{ sinceMs: startMs }]);
    expect(await claimReceipts(after(6_000), 10)).toMatchObject([{ ageSeconds: 6 }]);
  });
});

describe('what the database has dated in the future', () => {
  /** Returns a function that leaves the database years ahead, and waits for the end of the first repair. */
  async function startDetector(): Promise<() => Promise<void>> {
    const time = new NetworkTime();
    const detector = new ClockSkewDetector({
      time,
      restart: () => undefined,
      calm: new Calm(),
      database: onNetworkTime(await store.open(), time),
      keyRings: { ring: { document: { keys: [] } } } as never,
      me: { name: 'one' },
      credentials: null,
      log: pino({ level: 'silent' }),
    });
    await detector.start();
    onTestFinished(() => detector.stop());
    const lastAnchor = async () =>
      JSON.stringify(await sql.rows('select number from clock_anchor'));
    return async () => {
      time.move({ byMs: -YEARS, afterMs: 0, isConfirmed: true });
      await until('the step to be noticed', () => time.isDatabaseOff || null);
      const noticed = await lastAnchor();
      await until('the next reading', async () => (await lastAnchor()) !== noticed || null);
    };
  }

  const IS_REPAIRED = "created_at < now() - interval '1 year'";
  const isRepaired = async (id: string) =>
    (await sql.count('monitor', `id = '${id}' and ${IS_REPAIRED}`)) === 1;

  test('is repaired if it commits after the step was noticed', async () => {
    const step = await startDetector();
    await store.database.transaction(async (tx) => {
      await tx.query('set local idle_in_transaction_session_timeout = 0');
      await insertMonitor(tx, 'late');
      await step();
    });
    await until('the repair', () => isRepaired('late'));
  });

  test('is repaired without ending what the coordinator has set for later', async () => {
    const step = await startDetector();
    const state = { untilMs: Date.now() - YEARS + 3_600_000 };
    await insertMonitor(store.database, 'held');
    await sql.rows(
      "insert into monitor_state (monitor, state, verdict, last_round_at) values ('held', $1, 'up', 'epoch')",
      [state],
    );
    await step();
    await until('the repair', () => isRepaired('held'));
    expect(await sql.rows('select state from monitor_state')).toEqual([{ state }]);
  });

  test('is repaired after a first repair has failed', async () => {
    const step = await startDetector();
    await insertMonitor(store.database, 'stuck');
    await sql.rows(
      `alter table monitor add constraint refusal check (not ${IS_REPAIRED}) not valid`,
    );
    await step();
    expect(await isRepaired('stuck')).toBe(false);
    await sql.rows('alter table monitor drop constraint refusal');
    await until('the repair', () => isRepaired('stuck'));
  });
});
