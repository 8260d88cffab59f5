/** A failover loses the cosignatures of a checkpoint that agents have been sent. */
import { connectBus, createNkeySeed, publicNkey, sendSeen } from '@trustmonitor/bus';
import { digestOf, encodeUtf8 } from '@trustmonitor/evidence';
import { coordinatorPermissions } from '@trustmonitor/protocol';
import { testNats } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { pino } from 'pino';
import { afterAll, expect, test } from 'vitest';
import { keepCitedNotes } from '../../../src/history/evidence/log/cited-notes.ts';
import {
  insertCheckpoint,
  selectNotes,
  updateCosigned,
} from '../../../src/platform/store/checkpoints.ts';
import { testStore } from '../../support/database.ts';

const { database } = await testStore();
const [client, seed] = ['coordinator', createNkeySeed()];
const { url } = await testNats({
  users: [{ nkey: publicNkey(seed), ...coordinatorPermissions(client) }],
});
const leader = await connectBus({ url, client, seed });
const bus = await connectBus({ url, client, seed });
afterAll(() => Promise.all([leader.close(), bus.close()]));

const digestOfNote = (note: string) => digestOf(encodeUtf8(note));

async function store(size: number, cosigned: string): Promise<void> {
  await insertCheckpoint(database, { size, root: new Uint8Array(32), note: cosigned });
  const noteDigest = digestOfNote(cosigned);
  await updateCosigned(database, { size, cosigned, noteDigest, cosignedAtMs: Date.now() });
}

test('another coordinator gives the note back, even if its size has been cosigned again', async () => {
  const [kept, lost, again] = ['1\n— eu\n', '2\n— eu\n', '2\n— us\n'];
  const deps = { database, bus, log: pino({ level: 'silent' }) };
  const notes: string[] = [];
  const stop = await keepCitedNotes(deps, notes);
  await bus.flush();
  for (const note of [kept, lost, lost]) sendSeen(leader, { v: 1, note });
  await until('the notes', () => notes.length === 3);
  stop();
  await store(1, kept);
  await store(2, again);

  (await keepCitedNotes(deps, notes))();

  const all = new Map([kept, lost, again].map((note) => [digestOfNote(note), note]));
  expect(await selectNotes(database, [...all.keys()])).toEqual(all);
  expect((await database.query('select note from recovered_note')).rows).toEqual([{ note: lost }]);
});
