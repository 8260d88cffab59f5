/** The server verifies its own evidence, and signs nothing beyond the verifier's limits. */
import {
  DAY_MS,
  type Bundle,
  type SystemResource,
  type UptimeStatement,
} from '@trustmonitor/protocol';
import { decodeUtf8, parseUptimeStatement, payloadOf } from '@trustmonitor/evidence';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { agentOf, ringKey } from '../../../../evidence/test/fixture/network.ts';
import { findSlowNotices } from '../../../src/notifying/self-monitoring/notices/slow-notices.ts';
import { loadKeyRings } from '../../../src/core/keys/keyrings.ts';
import { predicateOf } from '../../../src/history/evidence/evidence.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { EvidenceChecker } from '../../../src/publishing/reports/evidence-checker.ts';
import {
  requireReadableFile,
  requireReadableStatement,
} from '../../../src/publishing/reports/readable.ts';
import { selectNewestReport } from '../../../src/publishing/reports/reports-table.ts';
import { Ageing } from '../../support/ageing.ts';
import { NETWORK } from '../../support/keys.ts';
import { THREE, testNetwork } from '../../support/network.ts';
import { expectVerifies } from '../../support/verify.ts';

const network = await testNetwork(THREE, { hasLog: true });
const ageing = new Ageing(network);
await network.start();
const { api, sql } = network;
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => database.close());
const keyRings = await loadKeyRings(database, network.keys, NETWORK);
let aheadMs = 0;
const checker = new EvidenceChecker({
  database,
  keyRings,
  clock: () => Date.now() + aheadMs,
  log: network.log(),
});
const LOOK_MS = 600_000;

async function check(afterMs = 0) {
  aheadMs += afterMs;
  await keyRings.refresh(database);
  await until('a check that is not pending', () => checker.run());
  return (await api.get<SystemResource>('/v1/system')).stored?.evidenceCheck;
}

const listNotices = async () =>
  (await findSlowNotices({ database }, [], Date.now())).map(({ topic }) => topic);

test('it verifies at its start, after a change of the key ring, and daily; a failure is a notice', async () => {
  expect(await check()).toMatchObject({
    verified: ['version 1 of the keys'],
    failure: null,
    limits: [],
  });
  expect(await checker.run()).toBeUndefined();
  await network.watch('shop');
  await network.trigger('shop', 'down');
  const { id } = await api.incidentOf('shop', 'open');
  await ageing.vouch();
  const passed = await check();
  expect(passed).toMatchObject({
    verified: ['version 2 of the keys', `incident ${id}`],
    failure: null,
  });

  const turnKeyId = () =>
    sql.rows(
      `update record set envelope = jsonb_set(envelope, '{signatures,0,keyid}', to_jsonb(reverse(envelope #>> '{signatures,0,keyid}')))`,
    );
  await turnKeyId();
  expect(await check(LOOK_MS)).toEqual(passed);
  expect((await check(DAY_MS))?.failure).toMatch(
    /^Customers cannot verify incident .*\(record\.signature\)$/,
  );
  expect(await listNotices()).toEqual(['evidence.failing']);
  await turnKeyId();
  expect((await check(LOOK_MS))?.failure).toBeNull();
  expect(await listNotices()).toEqual([]);
});

test('a full chain warns, ends its updates on partial, and still gets its resolution', async () => {
  const { id } = await api.incidentOf('shop', 'open');
  const partly = { ap: 'down', eu: 'up', us: 'up' } as const;
  await network.trigger('shop', partly);
  await network.trigger('shop', 'down');
  await sql.rows('update record set step_number = 250 where step_number = 3');
  expect((await check(LOOK_MS))?.limits).toEqual([
    expect.stringContaining('shop has 250 signed records'),
  ]);
  expect(await listNotices()).toEqual(['evidence.limit']);
  for (const votes of [partly, 'down', partly, 'down', 'up'] as const)
    await network.trigger('shop', votes);
  const bytes = await until('its evidence', () => api.evidence(id));
  await expectVerifies(network, bytes);
  const { chain, incident } = JSON.parse(decodeUtf8(bytes)) as Bundle;
  expect([...chain, incident].map((one) => predicateOf(one).verdict)).toEqual([
    'down',
    'partial',
    'down',
    'partial',
    'up',
  ]);
});

test('the newest report is verified, and one that is too large is not signed', async () => {
  const period = `from=${(await api.monitor('shop')).createdAt}&to=${new Date().toISOString()}`;
  await until('a report', () => api.get(`/v1/monitors/shop/report?${period}`));
  expect((await check(DAY_MS))?.verified).toContain('the newest report of shop');

  const { envelope } = (await selectNewestReport(database))!;
  const signed = parseUptimeStatement(payloadOf(envelope, envelope.payloadType));
  const repeat = (length: number): UptimeStatement => ({
    ...signed,
    predicate: {
      ...signed.predicate,
      incidents: Array.from({ length }, () => signed.predicate.incidents[0]!),
    },
  });
  expect(() => requireReadableStatement(repeat(4_096))).toThrow('the limit is 1048576');
  await requireReadableFile(database, repeat(2), 500, keyRings);
  const first = keyRings.ring.at(1)!;
  Object.defineProperty(first, 'signed', {
    value: { edits: Array.from({ length: 1_500_000 }).fill(0) },
    writable: true,
  });
  await expect(requireReadableFile(database, signed, 500, keyRings)).rejects.toThrow(
    'so it was not signed',
  );
  Object.assign(first, { signed: ageing.ring.at(1)!.signed });
});

test('a monitor gets no more regions than a record holds', async () => {
  const add = (length: number) => {
    const { keys } = ageing.ring.document;
    const agents = Array.from({ length }, (_, i) => agentOf(`region-${keys.length + i}`, 'other'));
    return ageing.vouch({
      keys: [...keys, ...agents.map((one) => ringKey(one.signer, 'agent-vote', one))],
    });
  };
  await add(61);
  expect((await check())?.limits).toEqual([
    'shop is checked from 64 regions, and its evidence can hold 64',
  ]);
  await expect(add(1)).rejects.toThrow('shop would be checked from 65 regions');
  await expect(api.create('slow', { confirm: { rounds: 20 } })).rejects.toThrow(
    'its evidence can hold 51',
  );
  await api.create('shop', { regions: ['ap', 'eu', 'us'] });
  await add(1);
});
