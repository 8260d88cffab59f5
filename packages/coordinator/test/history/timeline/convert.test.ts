/** What an earlier release stored keeps its figures when it is converted. */
import { readFileSync } from 'node:fs';
import { inspect } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { layOut, measureTimeline, type Span } from '@trustmonitor/evidence';
import { DAY_MS, HOUR_MS, type Verdict } from '@trustmonitor/protocol';
import { createTestDatabase } from '@trustmonitor/testkit';
import { expect, onTestFinished, test } from 'vitest';
import { applyRetention } from '../../../src/history/retention/drop-expired.ts';
import { rollUp } from '../../../src/history/rollups/roll-up.ts';
import { convertTimelines } from '../../../src/history/timeline/convert.ts';
import { readSpans, readTimelines } from '../../../src/history/timeline/timelines.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { applyMigrations, migrate, migrationFiles } from '../../../src/platform/store/migrate.ts';
import { ensurePartitionsBetween } from '../../../src/platform/store/partitions.ts';
import { insertRounds } from '../../../src/platform/store/rounds/index.ts';
import { countRounds } from '../../../src/publishing/reports/rounds-table.ts';
import { insertMaintenance, newId, roundRow } from '../../support/rows.ts';
import { Sql } from '../../support/database.ts';

const { url } = await createTestDatabase();
const released = await createTestDatabase();
const FIRST = Date.UTC(2025, 11);
const period = { fromMs: FIRST, toMs: FIRST + 4 * DAY_MS };
const hours = (from: number, to: number): Span => ({
  fromMs: FIRST + from * HOUR_MS,
  toMs: FIRST + to * HOUR_MS,
});
/** On the second day, and half of it down. */
const maintenance = hours(24, 28);

/** Rounds open at half past, so each day begins with a verdict of the day before. */
function verdictAt(hour: number): Verdict | null {
  if (hour >= 80 && hour < 85) return null;
  if (hour === 23 || hour === 24 || hour === 60) return 'down';
  return hour === 5 ? 'degraded' : hour === 40 ? 'unknown' : 'up';
}

const MONITORS = ['checkout', 'expired', 'kept'];
const H = HOUR_MS;
/** `checkout` has rounds, `expired` only the totals of days and hours, and `kept` the spans of its second day. */
const EARLIER = `
  insert into monitor (id, revision, shard) select unnest('{${MONITORS.join()}}'::text[]), 1, 0;
  insert into monitor_revision (monitor, revision, definition, check_digest)
    select id, 1, '{"intervalMs": ${H}, "enabled": true}', sha256('') from monitor;
  insert into monitor_state (monitor, state, last_round_at) values ('checkout', '{}', '2025-12-05 01:30:00.009Z');
  insert into verdict_day values
    ('expired', '2025-12-01Z', 24, 0, 0, 0, 0, ${24 * H}, 0, 0, 0, 0),
    ('expired', '2025-12-02Z', 22, 0, 0, 2, 0, ${22 * H}, 0, 0, ${2 * H}, 0),
    ('kept', '2025-12-02Z', 22, 0, 0, 2, 0, ${22 * H}, 0, 0, ${2 * H}, 0);
  insert into verdict_hour values ('expired', '2025-12-03 05:00Z', 1, 0, 0, 1, 0, ${H / 2}, 0, 0, ${H / 2}, 0);
  insert into kept_day values ('kept', '2025-12-02Z', 24, '{3, 0, ${2 * H}, 0, ${2 * H}, ${24 * H}}')`;

/** Work on partitions gives up if autovacuum holds a lock for two seconds. Coordinators then try again too. */
async function retryIfLocked(work: () => Promise<unknown>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!inspect(error).includes('lock timeout')) throw error;
    await retryIfLocked(work);
  }
}

test('the conversion can be interrupted, and its figures outlast the rounds', async () => {
  const database = await openDatabase({ url });
  onTestFinished(() => database.close());
  const earlier = (await migrationFiles()).filter((name) => name < '0128');
  await database.transaction((tx) => applyMigrations(tx, earlier));
  await retryIfLocked(() =>
    ensurePartitionsBetween(database, FIRST / DAY_MS - 1, FIRST / DAY_MS + 5),
  );
  await database.query(EARLIER);
  const rounds = Array.from({ length: 98 }, (_, hour) => {
    const [verdict, openedAtMs] = [verdictAt(hour), FIRST + (hour + 0.5) * HOUR_MS];
    return verdict === null
      ? []
      : roundRow({ id: newId(openedAtMs), openedAtMs, closedAtMs: openedAtMs + 9, verdict });
  });
  // The earlier schema lacks this function.
  const source = '../../../src/platform/store/rounds/insert-rounds.sql';
  await database.query(readFileSync(new URL(source, import.meta.url), 'utf8'));
  await insertRounds(database, rounds.flat());
  await migrate(database);
  await insertMaintenance(database, { monitors: MONITORS, ...maintenance });

  const read = async () => {
    const { measure } = await readTimelines(database, MONITORS, hours(0, 200), Date.now());
    return {
      hours: MONITORS.map((id) => [measure(id).measuredMs / H, measure(id).downMs / H]),
      rounds: await countRounds(database, 'checkout', period, FIRST),
      waiting: (await database.query("select from timeline where state = 'legacy'")).rowCount,
    };
  };
  // Totals do not say when it was down, so maintenance excludes none of their downtime.
  const exact = {
    hours: [
      [90, 1.5],
      [45, 2.5],
      [20, 0],
    ],
    rounds: 91,
  };
  await database.query(
    "alter table timeline add constraint fails check (monitor <> 'kept') not valid",
  );
  await expect(convertTimelines(database, Date.now())).rejects.toThrow('fails');
  await database.query('alter table timeline drop constraint fails');
  // As two coordinators that start together.
  await Promise.all([1, 2].map(() => convertTimelines(database, Date.now())));
  expect(await read()).toEqual({ ...exact, waiting: 0 });

  const retention = { rawDays: 14, minuteDays: 7, hourDays: 180, deliveryDays: 90 };
  await rollUp(database, retention, FIRST + 5 * DAY_MS);
  await retryIfLocked(() => applyRetention(database, retention, FIRST + 400 * DAY_MS));
  expect((await database.query('select from round')).rowCount).toBe(0);
  expect(await read()).toEqual({ ...exact, waiting: 0 });
});

test('the minutes that a release measured keep their figures', async () => {
  const dump = readFileSync(
    new URL('../../../../../test/released/data/0.1.0/database.sql.gz', import.meta.url),
  );
  const sql = new Sql(released.url);
  // Strip psql meta-commands.
  await sql.rows(
    gunzipSync(dump)
      .toString()
      .replaceAll(/^\\.*$/gm, ''),
  );
  await sql.close();
  const database = await openDatabase({ url: released.url });
  onTestFinished(() => database.close());
  await migrate(database);
  await convertTimelines(database, Date.now());

  const { rows } = await database.query<{ monitor: string; at: Date; up: number; down: number }>(
    'select monitor, at, up_ms as up, down_ms as down from verdict_minute',
  );
  expect(rows.some(({ down }) => down > 0)).toBe(true);
  for (const { monitor, at, ...stored } of rows) {
    const minute = { fromMs: at.getTime(), toMs: at.getTime() + 60_000 };
    const { spans } = await readSpans(database, [{ monitor, ...minute }], minute.toMs);
    expect(measureTimeline(spans(monitor), [], minute).timeMs, monitor).toMatchObject(stored);
  }
});

test('the downtime of totals goes into the outage first', () => {
  const timeMs = { up: 20 * HOUR_MS, degraded: 0, partial: 0, down: 3 * HOUR_MS, unknown: 0 };
  expect(layOut({ ...hours(0, 24), timeMs }, [hours(10, 12)], [hours(0, 1)])).toEqual([
    { verdict: 'down', ...hours(10, 12) },
    { verdict: 'down', ...hours(1, 2) },
    { verdict: 'up', ...hours(3, 10) },
    { verdict: 'up', ...hours(12, 24) },
    { verdict: 'up', ...hours(0, 1) },
  ]);
});
