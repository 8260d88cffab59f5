/** Replicas of a new installation start at the same moment. */
import { until } from '@trustmonitor/testkit/until';
import pg from 'pg';
import { expect, test } from 'vitest';
import { testNetwork, THREE } from '../../support/network.ts';

const network = await testNetwork(THREE, { hasLog: true });
const WAITING = "datname = current_database() and wait_event_type = 'Lock'";

test('two coordinators log the first key ring once', async () => {
  const { sql } = network;
  const holder = new pg.Client(network.config.databaseUrl);
  await holder.connect();
  await holder.query('begin; select from log_state for update');
  const started = Promise.all([network.start(), network.start()]);
  await until('both to wait', async () => (await sql.count('pg_stat_activity', WAITING)) >= 2);
  await holder.end();
  await started;
  expect(await sql.count('log_entry', "kind = 'keyring'")).toBe(1);
});
