/** An outsider audits a log whose batches have expired and whose tiles are archived. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { TILE_WIDTH } from '@trustmonitor/evidence';
import { DAY_MS } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { packDue } from '../../packages/coordinator/src/history/rollups/pack-rounds.ts';
import {
  applyRetention,
  archiveLog,
} from '../../packages/coordinator/src/history/retention/drop-expired.ts';
import { openDatabase } from '../../packages/coordinator/src/platform/store/database.ts';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { CLI } from '../support/program.ts';

const REGIONS = ['ap-south', 'eu-west', 'us-east'];
const KEEP = { rawDays: 14, minuteDays: 7, hourDays: 180, deliveryDays: 90 };
const network = await startNetwork({
  members: REGIONS.map((region) => ({ region, group: region })),
});

test('an archived log passes its audit, and its incidents still verify', async () => {
  showLogsOnFailure(network, REGIONS);
  const { api, rootFile } = network;
  const database = await openDatabase({ url: network.databaseUrl });
  onTestFinished(() => database.close());
  const exists = async (rows: string) =>
    (await database.query(`select from ${rows} limit 1`)).rows[0];
  const outages = new Outages(network);
  await using shop = await outages.watch('shop');
  await using bank = await outages.watch('bank');
  // Failures are sent at once, each in a batch and a leaf.
  for (const target of [shop, bank]) target.fail('all');
  const { id } = await outages.incidentOf('shop', 'open');
  await until('a full tile', () =>
    exists(`checkpoint where cosigned is not null and size > ${TILE_WIDTH}`),
  );
  for (const region of REGIONS) await network.agent(region).end('SIGTERM');
  await network.coordinator.end('SIGTERM');

  const laterMs = Date.now() + 20 * DAY_MS;
  await packDue(database, laterMs);
  await applyRetention(database, KEEP, laterMs);
  await archiveLog(database);
  expect(await exists('log_archive_index')).toBeDefined();

  await network.startCoordinator();
  const env = { TM_URL: api.url, TM_TOKEN: api.token };
  const audit = [CLI, 'log', 'audit', '--root', rootFile];
  const { stdout } = await promisify(execFile)(process.execPath, audit, { env });
  expect(stdout).toMatch(/^PASSED: trustmonitor\/e2e\/log, all \d{3} leaves$/m);
  expect(await outages.verify(await api.evidence(id))).toMatchObject({ code: 0 });
});
