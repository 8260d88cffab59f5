/** Checkpoints of the log over the API, and the records that they cover. */
import { addSignatureLines, cosign, signCheckpoint, signerFromSeed } from '@trustmonitor/evidence';
import type { CheckpointResource } from '@trustmonitor/protocol';
import { beforeEach, expect, test } from 'vitest';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());

test("an incident shows each record's position in the log once it is cosigned", async () => {
  network.voteAll('broken', 'down');
  await api.create('broken');
  const { id } = await api.incidentOf('broken', 'open');
  const logs = async () => (await api.incident(id)).records.map(({ log }) => log);
  const [record] = (await api.incident(id)).records;
  expect(await logs()).toEqual([null]);
  const logged = `insert into log_entry (idx, kind, digest, body)
                    values (5, 'record', decode($1, 'hex'), ''), (4, 'batch', sha256('x'), '')`;
  await sql.rows(logged, [record!.digest]);
  const signer = signerFromSeed(new Uint8Array(32).fill(7));
  const head = async (size: number, times: readonly number[]) => {
    const root = new Uint8Array(32).fill(size);
    const note = signCheckpoint({ origin: 'test/log', size, root }, signer);
    const lines = times.map((timeS, i) => cosign(note, `test/eu-${i + 1}`, signer, timeS));
    const cosigned = times.length === 0 ? null : addSignatureLines(note, lines);
    await sql.rows(
      `insert into checkpoint (size, root, note, cosigned, created_at)
         values ($1, $2, $3, $4, '2026-01-31T12:00:00Z')`,
      [size, Buffer.from(root), note, cosigned],
    );
    return cosigned;
  };
  // Neither covers it: one is too small, the other is not cosigned.
  const small = await head(5, [1_800_000_000]);
  await head(6, []);
  expect(await logs()).toEqual([null]);
  const first = await head(7, [1_800_000_009, 1_800_000_004]);
  await head(8, [1_800_000_100]);
  const place = { index: 5, size: 7, witnesses: ['test/eu-1', 'test/eu-2'] };
  // Older releases did not record the time, so it comes from the witnesses, in whole seconds.
  expect(await logs()).toEqual([{ ...place, cosignedAt: '2027-01-15T08:00:09.000Z' }]);
  const measured = '2027-01-15T08:00:09.417Z';
  await sql.rows('update checkpoint set cosigned_at = $1 where size = 7', [measured]);
  expect(await logs()).toEqual([{ ...place, cosignedAt: measured }]);

  const anonymous = api.as(null);
  const heads = (query: string) =>
    anonymous.get<List<CheckpointResource>>(`/v1/log/checkpoints?${query}`);
  const newest = await heads('limit=1');
  const rest = await heads(`limit=2&cursor=${newest.nextCursor}`);
  expect([...newest.data, ...rest.data].map(({ size }) => size)).toEqual([8, 7, 5]);
  expect([rest.nextCursor, rest.data.map(({ note }) => note)]).toEqual([null, [first, small]]);
  expect(rest.data[0]).toMatchObject({
    signedAt: '2026-01-31T12:00:00.000Z',
    cosignedAt: measured,
    cosignatures: [
      { witness: 'test/eu-1', at: '2027-01-15T08:00:09.000Z' },
      { witness: 'test/eu-2', at: '2027-01-15T08:00:04.000Z' },
    ],
  });
});
