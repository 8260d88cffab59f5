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
import { addOutages } from '../../../src/history/timeline/outages.ts';
import { readSpans as readRanges } from '../../../src/history/timeline/timelines.ts';
import { selectIncident } from '../../../src/platform/store/incidents.ts';
import { insertChanges, interruptTimelines } from '../../../src/platform/store/timeline.ts';
import { testStore } from '../../support/database.ts';
import { monitorOf } from '../../support/scheduled.ts';
import { insertMonitor, newId, roundRow } from '../../support/rows.ts';
import { insertSpans, insertTimedRounds } from '../../support/timeline.ts';

const { database } = await testStore();
const MINUTE = 60_000;
const MIDNIGHT = Date.UTC(2026, 2, 10);
const DIGEST = 'ab'.repeat(32);
const signer = generateSigner();

function step(
  monitor: string,
  incident: string,
  openedAtMs: number,
  resolvedAtMs?: number,
  { roundsAtMs = [resolvedAtMs ?? openedAtMs], changes = {} } = {},
) {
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
    rounds: roundsAtMs.map((ms) => ({
      round: newId(ms),
      openedAt: formatTimestamp(ms),
      closedAt: formatTimestamp(ms),
      verdict,
    })),
    policy: monitorOf(monitor).policy,
    members: [{ region: 'eu', group: 'eu' }],
    keyring: { version: 1, digest: DIGEST },
    votes: [],
    ...changes,
  };
  const subject = [{ name: 'https://shop.example/', digest: { sha256: DIGEST } }];
  const { envelope } = signRecord(
    { _type: STATEMENT_TYPE, subject, predicateType: INCIDENT_PREDICATE_TYPE, predicate },
    signer,
  );
  return { envelope, witnessedUntilMs: MIDNIGHT + 200 * MINUTE };
}

/** In minutes from midnight. */
async function readSpans(monitor: string) {
  const { spans } = await readRanges(
    database,
    [{ monitor, fromMs: 0, toMs: Date.now() }],
    Date.now(),
  );
  return spans(monitor).map(({ verdict, fromMs, toMs }) => [
    verdict,
    (fromMs - MIDNIGHT) / MINUTE,
    (toMs - MIDNIGHT) / MINUTE,
  ]);
}

test('an outage counts in full, also where the last verdict before the loss still stood', async () => {
  await insertMonitor(database, 'shop');
  const [from, to] = [MIDNIGHT - 2 * MINUTE, MIDNIGHT + 1.5 * MINUTE];
  await insertSpans(database, 'shop', [['up', from - MINUTE, from + MINUTE]]);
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
  expect(await readSpans('shop')).toEqual([
    ['up', -3, -2],
    ['down', -2, 1.5],
  ]);
});

test('one that was open when the server was lost ends when witnesses last saw the log', async () => {
  await insertMonitor(database, 'cart');
  const from = MIDNIGHT + 100 * MINUTE;
  const id = newId(from);
  await recoverIncidents(database, [step('cart', id, from)]);

  expect((await selectIncident(database, id))?.resolvedAtMs).toBe(from + 100 * MINUTE);
  expect(await readSpans('cart')).toEqual([['down', 100, 200]]);
  const awaitingRecovery = await database.query('select incident from doubted_incident');
  expect(awaitingRecovery.rows).toEqual([{ incident: id }]);
});

test('it is not up again before a check says so, although the last verdict still stood', async () => {
  await insertMonitor(database, 'till');
  const beganMs = Date.now() - 4_000;
  const rounds = [beganMs, beganMs + 3_000].map((ms) =>
    roundRow({ id: newId(ms), monitor: 'till', verdict: 'up', openedAtMs: ms, closedAtMs: ms }),
  );
  await insertTimedRounds(database, rounds);
  await database.query(
    "update monitor_state set last_round_at = $1, traced_at = $1 where monitor = 'till'",
    [new Date(beganMs + 3_000)],
  );
  const opening = step('till', newId(beganMs + 1_000), beganMs + 1_000);
  await recoverIncidents(database, [{ ...opening, witnessedUntilMs: beganMs + 2_000 }]);

  const at = (seconds: number) => (beganMs + seconds * 1_000 - MIDNIGHT) / MINUTE;
  expect(await readSpans('till')).toEqual([
    ['up', at(0), at(1)],
    ['down', at(1), at(2)],
    ['up', at(3), expect.any(Number)],
  ]);
});

test('a long pause between the rounds of a recovery is down, as the records prove', async () => {
  await insertMonitor(database, 'blog', { interval: '1m' });
  const id = newId(MIDNIGHT);
  const [firstUp, end] = [MIDNIGHT + 10 * MINUTE, MIDNIGHT + 30 * MINUTE];
  await recoverIncidents(database, [
    step('blog', id, MIDNIGHT),
    step('blog', id, MIDNIGHT, end, { roundsAtMs: [firstUp, end] }),
  ]);

  const { confirmAfterMs } = monitorOf('blog').policy;
  expect(await readSpans('blog')).toEqual([
    ['down', 0, 10],
    ['down', (12 * MINUTE + confirmAfterMs) / MINUTE, 30],
  ]);
});

test('so is one on the way to a partial outage', async () => {
  await insertMonitor(database, 'docs', { interval: '1m' });
  const id = newId(MIDNIGHT);
  const roundsAtMs = [MIDNIGHT + 10 * MINUTE, MIDNIGHT + 30 * MINUTE];
  const changes = { step: 'update', verdict: 'partial', resolvedAt: null };
  await recoverIncidents(database, [
    step('docs', id, MIDNIGHT),
    step('docs', id, MIDNIGHT, roundsAtMs[1], { roundsAtMs, changes }),
    step('docs', id, MIDNIGHT, MIDNIGHT + 40 * MINUTE),
  ]);

  const expired = (12 * MINUTE + monitorOf('docs').policy.confirmAfterMs) / MINUTE;
  expect(await readSpans('docs')).toEqual([
    ['down', 0, 10],
    ['partial', 10, expired],
    ['down', expired, 30],
    ['partial', 30, 40],
  ]);
});

test('one that is open in a backup counts until the witnesses saw it end', async () => {
  const monitor = 'restored';
  const at = (minute: number) => MIDNIGHT + minute * MINUTE;
  const id = newId(MIDNIGHT);
  await insertMonitor(database, monitor);
  await insertChanges(database, [{ monitor, atMs: MIDNIGHT, state: 'down' }]);
  await database.query(
    `insert into incident (id, monitor, kind, verdict, summary, opened_at) values ($1, $2, 'down', 'down', '{}', $3)`,
    [id, monitor, new Date(MIDNIGHT)],
  );
  await database.query(
    `insert into monitor_state (monitor, state, last_round_at, traced_at, stands_until) values ($1, '{}', $2, $2, $3)`,
    [monitor, new Date(at(1)), new Date(at(2))],
  );
  expect(await readSpans(monitor)).toEqual([['down', 0, 2]]);
  // It is resolved only after the restore.
  await interruptTimelines(database, [monitor], { atMs: at(100), state: 'unwatched' });
  await database.query('update incident set resolved_at = $2 where id = $1', [
    id,
    new Date(at(100)),
  ]);

  await recoverIncidents(database, [step(monitor, id, MIDNIGHT, at(5))]);
  const spans = await readSpans(monitor);
  expect([spans[0]?.[1], spans.at(-1)?.[2]]).toEqual([0, 5]);
  expect(await addOutages(database, [{ id }], at(200))).toMatchObject([
    { outageMs: 5 * MINUTE, unobservedMs: 95 * MINUTE },
  ]);
});
