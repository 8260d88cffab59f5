/** A witness that was away for longer than rounds are kept, against the real checkpointer and an archived log. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  connectBus,
  createNkeySeed,
  onWitnessRequest,
  publicNkey,
  sendWitnessReply,
} from '@trustmonitor/bus';
import { TILE_WIDTH, encodeHex, leafHash, logLeafOf, noteKeyOf } from '@trustmonitor/evidence';
import { generateSigner, nodeVerifier } from '@trustmonitor/evidence/node';
import { DAY_MS, type Envelope, type WitnessReply } from '@trustmonitor/protocol';
import { testNats } from '@trustmonitor/testkit';
import { pino } from 'pino';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import type { Owed } from '../../packages/agent/src/witness/memory.ts';
import { Witness } from '../../packages/agent/src/witness/witness.ts';
import { appendToLog } from '../../packages/coordinator/src/core/signing/log.ts';
import { Checkpointer } from '../../packages/coordinator/src/history/evidence/log/checkpointer.ts';
import { witnessSetOf } from '../../packages/coordinator/src/history/evidence/log/witnesses.ts';
import {
  applyRetention,
  archiveLog,
} from '../../packages/coordinator/src/history/retention/drop-expired.ts';
import { packDue } from '../../packages/coordinator/src/history/rollups/pack-rounds.ts';
import { insertBatches } from '../../packages/coordinator/src/platform/store/batches.ts';
import { testStore } from '../../packages/coordinator/test/support/database.ts';
import { batchOf, resultOf } from '../../packages/coordinator/test/support/rows.ts';
import { Calm } from '../../packages/coordinator/src/platform/runtime/calm.ts';

const KEEP = { rawDays: 14, minuteDays: 7, hourDays: 180, deliveryDays: 90 };
const ORIGIN = 'trustmonitor/test/log';
/** More proofs than one message takes. */
const SIZE = 8 * TILE_WIDTH;

const { database } = await testStore();
const seed = createNkeySeed();
const nats = await testNats({
  users: [{ nkey: publicNkey(seed), publish: ['>'], subscribe: ['>'] }],
});
const bus = await connectBus({ url: nats.url, client: 'test', seed });
const folder = await mkdtemp(join(tmpdir(), 'tm-catch-up-'));
afterAll(() => Promise.all([bus.close(), rm(folder, { recursive: true })]));
const log = pino({ level: 'silent' });
const logSigner = generateSigner();
const logKey = noteKeyOf(ORIGIN, 'ed25519', logSigner.publicKey);

/** Logs new batches, and returns them as a witness that has their receipts knows them. */
async function logBatches(count: number): Promise<Owed[]> {
  const batches = Array.from({ length: count }, () => batchOf(resultOf()).batch);
  const leaves = batches.map(({ digest, envelope }) => ({
    kind: 'batch' as const,
    digest,
    envelope: JSON.parse(envelope) as Envelope,
    publicKeys: [new Uint8Array(32)],
  }));
  await insertBatches(database, batches);
  await database.transaction((tx) => appendToLog(tx, leaves));
  return leaves.map(({ digest, envelope, publicKeys }) => ({
    batch: digest,
    leaf: encodeHex(leafHash(logLeafOf(envelope, publicKeys), nodeVerifier.sha256)),
    since: 0,
  }));
}

const archived = await logBatches(SIZE);
await packDue(database, Date.now() + 20 * DAY_MS);
await applyRetention(database, KEEP, Date.now() + 20 * DAY_MS);
await archiveLog(database);

/** Returns the witness's replies. One that `forgets` keeps nothing of a refused request, as in releases up to 0.6.0. */
async function comeBack(agent: string, owed: Owed[], forgets = false): Promise<WitnessReply[]> {
  const signer = generateSigner();
  const key = noteKeyOf(agent, 'cosignature', signer.publicKey);
  const memory = { tree: { size: 0, root: new Uint8Array(32) }, owed };
  const own = { agent, name: agent, signer, logKey, memory, log, now: Date.now };
  const open = () => new Witness({ ...own, file: join(folder, agent) });
  const lasting = open();
  const replies: WitnessReply[] = [];
  const requests = onWitnessRequest(
    bus,
    agent,
    (request) =>
      void (forgets ? open() : lasting).answer(request).then((reply) => {
        replies.push(reply);
        return sendWitnessReply(bus, reply);
      }),
    (_subject, error) => expect.unreachable(error.message),
  );
  const quorum = { kind: 'witness', name: agent, key } as const;
  const policy = { logs: [logKey], witnesses: [{ name: agent, key }], quorum };
  const witnesses = [{ agent, name: agent, key }];
  const witnessSet = witnessSetOf(
    { origin: ORIGIN, logKey, policy, witnesses, others: [], tiebreaker: null },
    [],
  );
  const transparency = { signer: logSigner, witnessSet: () => Promise.resolve(witnessSet) };
  const deps = {
    calm: new Calm(),
    database,
    bus,
    log,
    transparency,
    clock: Date.now,
    witnessUrls: new Map(),
  };
  const checkpointer = new Checkpointer(deps);
  await logBatches(1);
  await checkpointer.start();
  onTestFinished(async () => {
    requests.unsubscribe();
    await checkpointer.stop();
  });
  return replies;
}

const untilCosigned = (replies: readonly WitnessReply[]) =>
  until('a cosignature', () => replies.find(({ line }) => line !== null));

test('it cosigns again, however many of its batches were archived', async () => {
  const { rows } = await database.query('select from log_entry');
  expect(rows.length).toBeLessThan(2);
  await untilCosigned(await comeBack('today', archived));
});

test('so does an agent of an earlier release, if its proofs fit one message', async () => {
  await untilCosigned(await comeBack('released', archived.slice(0, 3 * TILE_WIDTH), true));
});

test('it still refuses a log that lacks one batch of many', async () => {
  const lost = { batch: 'ab'.repeat(32), leaf: 'cd'.repeat(32), since: 0 };
  const replies = await comeBack('wronged', [...archived.slice(0, 2 * TILE_WIDTH), lost]);
  const refusals = () => replies.filter(({ missing }) => missing.join() === lost.batch);
  await until('a second refusal', () => refusals()[1]);
  expect(replies.filter(({ line }) => line !== null)).toEqual([]);
});
