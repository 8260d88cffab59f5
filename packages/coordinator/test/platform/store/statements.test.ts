/** PostgreSQL prepares the SQL statements of the source against the migrated schema. */
import { expect, test } from 'vitest';
import { testStore } from '../../support/database.ts';
import { findStatements, type Given, type Statement } from '../../support/sql-statements.ts';

const { database } = await testStore();

const LEVEL = { level: "['hour', 'day']" };
const RECORDS = { table: "['record', 'held_record']" };
const TABLE = { table: 'Object.keys(TABLES)', cutoffDay: '[20000]' };

/** The values of parameters that other files pass, by file and function. */
const GIVEN: Readonly<Record<string, Given>> = {
  'alerting/channels/address-sealer-table.ts swapChannel': { isPersonal: '[true, false]' },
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

/** These pass on the statements of others, or assemble theirs from what exists only at run time. */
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
  'platform/store/functions.ts callFunction',
  'platform/store/has-rows.ts',
  'platform/store/migrate.ts applyMigrations',
  'platform/store/migrate.ts installFunctions',
  'platform/store/network-time.ts atTime',
  'platform/store/network-time.ts onNetworkTime',
  'platform/store/partitions.ts isSparse',
  'platform/store/partitions.ts makePartition',
  'platform/store/partitions.ts rewrite',
  'platform/store/read-replica.ts',
];

let prepared = 0;

async function faultsOf(statement: Statement): Promise<string[]> {
  try {
    for (const text of statement.texts(GIVEN[statement.name] ?? {})) {
      await database.query(`prepare s${prepared++} as ${text}`);
    }
    return [];
  } catch (error) {
    return [`${statement.place} (${statement.name}): ${String(error)}`];
  }
}

test('every statement names only tables, columns and functions that exist', async () => {
  const statements = findStatements();
  const faults: string[] = [];
  for (const statement of statements) {
    if (!LEFT_OUT.includes(statement.name)) faults.push(...(await faultsOf(statement)));
  }
  expect(faults, 'for "depends on", list the values in GIVEN').toEqual([]);
  expect(prepared).toBeGreaterThan(400);
  const names = statements.map(({ name }) => name);
  expect([...Object.keys(GIVEN), ...LEFT_OUT].filter((name) => !names.includes(name))).toEqual([]);
});

test('a statement with a wrong column is reported', async () => {
  const wrong = { place: 'a.ts:1', name: 'a.ts f', texts: () => ['select nam from monitor'] };
  expect(await faultsOf(wrong)).toEqual([expect.stringContaining('"nam" does not exist')]);
});
