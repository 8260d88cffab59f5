/** PostgreSQL prepares and describes the SQL statements of the source against the migrated schema. */
import pg from 'pg';
import { expect, onTestFinished, test } from 'vitest';
import { bindTimes } from '../../../src/platform/store/time-parameters.ts';
import { testStore } from '../../support/database.ts';
import { listMismatches, openDescriber, openRowTypes } from '../../support/sql-rows.ts';
import { findStatements, type Given, type Statement } from '../../support/sql-statements.ts';

const { database, url } = await testStore();

const LEVEL = { level: "['hour', 'day']" };
const RECORDS = { table: "['record', 'held_record']" };
const TABLE = { table: 'Object.keys(TABLES)', cutoffDay: '[20000]' };

/** The values of parameters that other files pass, by file and function. */
const GIVEN: Readonly<Record<string, Given>> = {
  'recipients/channels/address-sealer-table.ts swapChannel': {
    before: 'Object.keys(SWAPS).map((place) => ({ place }))',
  },
  'platform/store/rollups/rollups-table.ts deleteRows': { level: 'Object.keys(DELETE_ROWS)' },
  'platform/store/rollups/rollups-table.ts replaceRows': LEVEL,
  'fleet/heartbeats/heartbeats-table.ts updateHeartbeat': { kind: 'Object.keys(EFFECTS)' },
  'platform/store/incidents.ts lockIncidents': { skipsLocked: '[true, false]' },
  'platform/store/incidents.ts selectIncidentPage': { isOldestFirst: '[true, false]' },
  'platform/store/rewind-guard.ts selectPosition': { hasTimeline: '[true, false]' },
  'platform/store/records.ts insertRecords': RECORDS,
  'platform/store/records.ts selectRecords': RECORDS,
  'platform/store/monitor-lists.ts selectMonitorPlaces': {
    by: 'Object.keys(KEYS)',
    isDescending: '[true, false]',
  },
  'platform/store/partitions.ts deleteFromDefault': TABLE,
  'platform/store/partitions.ts isInDefault': TABLE,
  'platform/teams/claims-table.ts selectClaimed': {
    kind: 'Object.keys(TABLES)',
    id: "[undefined, '']",
  },
  'platform/teams/claims-table.ts updateClaim': { kind: 'Object.keys(TABLES)' },
  'alerting/traffic/traffic-table.ts selectTraffic': { stepMs: '[60000, HOUR_MS]' },
};

/** These pass on the statements of others, or assemble theirs from what exists only at run time. Nor can `do` be prepared. */
const LEFT_OUT = [
  'fleet/clocks/repair-table.ts setNetworkDefaults',
  'platform/backups/backup-table.ts recordBackup',
  'platform/backups/dump.ts withSnapshot',
  'platform/backups/load.ts copyTables',
  'platform/backups/load.ts loadDatabase',
  'platform/backups/load.ts matchLayout',
  'platform/backups/load.ts suspendRules',
  'platform/store/database.ts onDriver',
  'platform/store/database.ts shareOut',
  'platform/store/ask-together.ts askTogether',
  'platform/store/call-queue.ts',
  'platform/store/ask-together.ts submitToLane',
  'platform/store/functions.ts callFunction',
  'platform/store/has-rows.ts',
  'platform/store/has-rows.ts withCache',
  'platform/store/held-commit.ts',
  'platform/store/migrate.ts applyMigrations',
  'platform/store/migrate.ts installFunctions',
  'platform/store/network-time.ts atTime',
  'platform/store/network-time.ts onNetworkTime',
  'platform/store/new-connection.ts useOnce',
  'platform/store/partitions.ts isSparse',
  'platform/store/partitions.ts makePartition',
  'platform/store/partitions.ts rewrite',
  'platform/store/read-replica.ts',
  'platform/store/while-answering.ts whileAnswering',
];

/** These delete what they are asked to, and read `$now` for another purpose than a row's age. */
const DELETE_BESIDE_NOW = [
  'manage/sign-in/sessions-table.ts takeSignInCode',
  'platform/store/channels.ts upsertLimited',
  'platform/store/channels.ts upsertShared',
  'publishing/status-pages/tables/subscribers-table.ts confirmSubscription',
  'recipients/channels/questions-table.ts askAgain',
  'recipients/channels/receipts-table.ts closeReceipt',
  'recipients/on-call/rotations-table.ts endOverridesOf',
];

/** These may name the columns of `monitor_state` that signs of life leave stale. */
const READ_STALE_TIMES = [
  // The repair also searches the signs, and settles them before it writes.
  'fleet/clocks/repair-table.ts clampColumns',
  'fleet/clocks/repair-table.ts hasFutureTimes',
  // It copies one time to another that a sign moves with it.
  'history/timeline/legacy-table.ts markUntracedRounds',
  // By `LAST_ROUNDS`, which adds the signs.
  'notifying/self-monitoring/notices/blind-table.ts selectBlind',
  'notifying/self-monitoring/notices/notices-table.ts countOverdue',
];

const statements = findStatements();
const checked = statements.filter(({ name }) => !LEFT_OUT.includes(name));
const evaluated = new Map<Statement, string[]>();

function textsOf(statement: Statement): string[] {
  const texts = evaluated.get(statement) ?? statement.texts(GIVEN[statement.name] ?? {});
  evaluated.set(statement, texts);
  return texts;
}

const namesWith = (isWanted: (text: string) => boolean, among = checked) =>
  among
    .filter((statement) => textsOf(statement).some(isWanted))
    .map(({ name }) => name)
    .toSorted();

let prepared = 0;

function bind(text: string): string {
  const length = Math.max(0, ...(text.match(/(?<=\$)\d+/g) ?? []).map(Number));
  return bindTimes(text, Array.from({ length }), { $now: 0, $settled: 0 })[0];
}

const prepare = (text: string): string => `prepare s${prepared++} as ${bind(text)}`;

/** Parsing locks every table that a statement reads, also through a view. A partition would be counted under its own name. */
function selectUnwatchedTables(text: string): Promise<string[]> {
  return database.transaction(async (tx) => {
    await tx.query(prepare(text));
    const { rows } = await tx.query<{ relname: string }>(
      `select relname from pg_locks join pg_class c on c.oid = relation
        where pid = pg_backend_pid() and relnamespace = 'public'::regnamespace and relkind in ('r', 'p')
          and not (relkind = 'r' and relname = any($1)
                   and exists (select from pg_trigger where tgrelid = c.oid and tgname = 'count_change'))`,
      [text.match(/\w+/g)],
    );
    return rows.map(({ relname }) => relname);
  });
}

async function faultsOf(statement: Statement): Promise<string[]> {
  try {
    for (const text of textsOf(statement)) await database.query(prepare(text));
    return [];
  } catch (error) {
    return [`${statement.place} (${statement.name}): ${String(error)}`];
  }
}

test('every statement names only tables, columns and functions that exist', async () => {
  const faults: string[] = [];
  for (const statement of checked) faults.push(...(await faultsOf(statement)));
  expect(faults, 'for "depends on", list the values in GIVEN').toEqual([]);
  expect(prepared).toBeGreaterThan(400);
  const names = statements.map(({ name }) => name);
  expect([...Object.keys(GIVEN), ...LEFT_OUT].filter((name) => !names.includes(name))).toEqual([]);
});

test('a statement with a wrong column is reported', async () => {
  const wrong = {
    place: 'a.ts:1',
    name: 'a.ts f',
    options: '',
    texts: () => ['select nam from monitor'],
  };
  expect(await faultsOf(wrong)).toEqual([expect.stringContaining('"nam" does not exist')]);
});

test('every field of a row is a column of its statement, and has that column’s type', async () => {
  const client = new pg.Client(url);
  await client.connect();
  onTestFinished(() => client.end());
  const describe = await openDescriber(client);
  const typed = checked.filter(({ row }) => row !== undefined);
  const listFields = openRowTypes(typed.map(({ row }) => row!));
  const faults = new Set<string>();
  for (const statement of typed) {
    for (const text of textsOf(statement)) {
      for (const fault of listMismatches(listFields(statement.row!), await describe(bind(text))))
        faults.add(`${statement.place}: ${fault}`);
    }
  }
  expect([...faults]).toEqual([]);
  expect(typed.flatMap(({ row }) => listFields(row!)).length).toBeGreaterThan(1_500);

  const wrong = ['total', 'missing'].map((name) => ({
    name,
    isOptional: false,
    kinds: ['number'],
  }));
  expect(listMismatches(wrong, await describe('select count(*) as total'))).toEqual([
    'total is int8, which arrives as string',
    'missing is not selected',
  ]);
});

test('every statement names its clock, and a deletion by age the settled one', () => {
  const readsDatabaseTime = (text: string) => /\bnow\(\)|current_(date|time)/.test(text);
  expect(namesWith(readsDatabaseTime), 'write $now or $settled').toEqual([]);
  const deletesByNow = (text: string) =>
    text.includes('delete from') && text.includes('$now') && !text.includes('$settled');
  expect(namesWith(deletesByNow), 'write $settled').toEqual(DELETE_BESIDE_NOW);
});

test('a cacheable select reads no clock, and only tables that it names and whose changes are counted', async () => {
  const cacheable = checked.filter(({ options }) => options.includes('isCacheable'));
  expect(cacheable).not.toEqual([]);
  expect(namesWith((text) => /\$now|\$settled|clock_timestamp/.test(text), cacheable)).toEqual([]);
  for (const text of cacheable.flatMap(textsOf))
    expect(await selectUnwatchedTables(text), text).toEqual([]);
  expect(await selectUnwatchedTables('select from drain, outbox')).toEqual(['outbox']);
});

test('no statement or function reads the stale times of monitor_state by mistake', async () => {
  const { rows } = await database.query<{ name: string }>(
    `select attname as name from pg_attribute
      where attrelid = 'monitor_state'::regclass and col_description(attrelid, attnum) like 'May be stale%'`,
  );
  const stale = rows.map(({ name }) => name);
  const rename = (from: string, to: string) =>
    database.query(
      stale.map((one) => `alter table monitor_state rename ${from}${one} to ${to}${one}`).join(';'),
    );
  await rename('', 'hidden_');
  onTestFinished(async () => {
    await rename('hidden_', '');
  });
  const readers: string[] = [];
  for (const statement of checked) {
    const isConcerned = textsOf(statement).some((text) => text.includes('monitor_state'));
    if (isConcerned && (await faultsOf(statement)).length > 0) readers.push(statement.name);
  }
  expect(readers.toSorted(), 'read current_state(monitor)').toEqual(READ_STALE_TIMES);

  const functions = await database.query<{ name: string }>(
    "select proname as name from pg_proc where prosrc ~ 'monitor_state' and prosrc ~ $1 order by 1",
    [stale.join('|')],
  );
  expect(
    functions.rows.map(({ name }) => name),
    'read current_state(monitor)',
  ).toEqual(['advance_states', 'current_state', 'join_cohorts', 'settle_cohort', 'upsert_states']);
});
