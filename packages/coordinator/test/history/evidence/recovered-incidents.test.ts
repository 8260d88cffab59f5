/** Records that witnesses gave back become incidents and downtime, once. */
import { generateSigner } from '@trustmonitor/evidence/node';
import { signRecord } from '@trustmonitor/evidence';
import {
  INCIDENT_PREDICATE_TYPE,
  STATEMENT_TYPE,
  formatTimestamp,
  type IncidentPredicate,
} from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { recoverIncidents } from '../../../src/history/evidence/gap/recover-incidents.ts';
import { packRollups } from '../../../src/history/rollups/pack-rollups.ts';
import { selectIncident } from '../../../src/platform/store/incidents.ts';
import { testStore } from '../../support/database.ts';
import { monitorOf } from '../../support/scheduled.ts';
import { insertMonitor, newId } from '../../support/rows.ts';

const { database } = await testStore();
const MINUTE = 60_000;
const MIDNIGHT = Date.UTC(2026, 2, 10);
const DIGEST = 'ab'.repeat(32);
const signer = generateSigner();

function step(monitor: string, incident: string, openedAtMs: number, resolvedAtMs?: number) {
  const at = formatTimestamp(resolvedAtMs ?? openedAtMs);
  const isOpen = resolvedAtMs === undefined;
  const verdict = isOpen ? 'down' : 'up';
  const predicate: IncidentPredicate = {
    network: 'acme',
    monitor,
    revision: 1,
    incident,
    step: isOpen ? 'open' : 'resolve',
    previous: isOpen ? null : DIGEST,
    verdict,
    openedAt: formatTimestamp(openedAtMs),
    resolvedAt: isOpen ? null : at,
    recordedAt: at,
    rounds: [{ round: incident, openedAt: at, closedAt: at, verdict }],
    policy: monitorOf(monitor).policy,
    members: [{ region: 'eu', group: 'eu' }],
    keyring: { version: 1, digest: DIGEST },
    votes: [],
  };
  const subject = [{ name: 'https://shop.example/', digest: { sha256: DIGEST } }];
  const { envelope } = signRecord(
    { _type: STATEMENT_TYPE, subject, predicateType: INCIDENT_PREDICATE_TYPE, predicate },
    signer,
  );
  return { envelope, witnessedUntilMs: MIDNIGHT + 200 * MINUTE };
}

async function downMinutes(level: string, monitor: string): Promise<number[]> {
  const { rows } = await database.query<{ minutes: number }>(
    `select down_ms / 60000::float8 as minutes from verdict_${level} where monitor = $1 order by at`,
    [monitor],
  );
  return rows.map(({ minutes }) => minutes);
}

test('an outage across midnight counts at every level, but not where a round has counted', async () => {
  await insertMonitor(database, 'shop');
  const [from, to] = [MIDNIGHT - 2 * MINUTE, MIDNIGHT + 1.5 * MINUTE];
  await database.query(
    "insert into verdict_minute values ('shop', $1, 1, 0, 0, 0, 0, 45000, 0, 0, 0, 0)",
    [new Date(from)],
  );
  await packRollups(database, MIDNIGHT + 600 * MINUTE);
  const id = newId(from);
  const records = [
    step('shop', id, from, to),
    step('shop', id, from),
    step('unknown', newId(to), to),
  ];
  await recoverIncidents(database, records);
  await recoverIncidents(database, records);

  expect(await selectIncident(database, id)).toMatchObject({
    kind: 'down',
    openedAtMs: from,
    resolvedAtMs: to,
  });
  expect(await downMinutes('minute', 'shop')).toEqual([0.25, 1, 1, 0.5]);
  expect(await downMinutes('hour', 'shop')).toEqual([1.25, 1.5]);
  expect(await downMinutes('day', 'shop')).toEqual([1.25, 1.5]);
});

test('one that was open when the server was lost ends when witnesses last saw the log', async () => {
  await insertMonitor(database, 'cart');
  const from = MIDNIGHT + 100 * MINUTE;
  const id = newId(from);
  await recoverIncidents(database, [step('cart', id, from)]);

  expect((await selectIncident(database, id))?.resolvedAtMs).toBe(from + 100 * MINUTE);
  expect(await downMinutes('hour', 'cart')).toEqual([20, 60, 20]);
});
