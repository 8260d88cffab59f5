/** A tile of leaves is written when it is full. */
import { randomBytes } from 'node:crypto';
import { leafHash, TILE_WIDTH } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { insertLeaves, selectTiles } from '../../../src/platform/store/log.ts';
import { Sql, testStore } from '../../support/database.ts';

const { database, url } = await testStore();
const sql = new Sql(url);
afterAll(() => sql.close());

let hashes: string[] = [];
beforeEach(async () => {
  hashes = [];
  await sql.rows(`delete from log_entry; delete from log_tile;
                  update log_state set size = 0, frontier = '{}'`);
});

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const tile = (i: number): string => hashes.slice(i * TILE_WIDTH, (i + 1) * TILE_WIDTH).join('');

async function append(length: number): Promise<void> {
  const bodies = Array.from({ length }, () => randomBytes(32));
  hashes.push(...bodies.map((body) => hex(leafHash(body, nodeVerifier.sha256))));
  await insertLeaves(
    database,
    bodies.map((body) => ({ kind: 'batch', digest: hex(body), body })),
  );
}

async function stored(): Promise<string[]> {
  const rows = await sql.rows<{ hashes: Buffer }>(
    'select hashes from log_tile where level = 0 order by idx',
  );
  return rows.map((row) => hex(row.hashes));
}

async function served(index: number): Promise<string[]> {
  return [...(await selectTiles(database, [{ level: 0, index, width: 1 }])).values()].map(hex);
}

test('a tile is computed until it is full', async () => {
  await append(TILE_WIDTH - 1);
  expect([await stored(), await served(0)]).toEqual([[], [tile(0)]]);
  await append(1);
  expect([await stored(), await served(1)]).toEqual([[tile(0)], []]);
  await append(2);
  expect([await stored(), await served(1)]).toEqual([[tile(0)], [tile(1)]]);
});

test('the loss of a full tile is not hidden', async () => {
  await append(TILE_WIDTH);
  await sql.rows('delete from log_tile');
  expect(await served(0)).toEqual([]);
});

test('a row that an earlier release stored for the open tile is kept whole', async () => {
  await append(3);
  await sql.rows("insert into log_tile (level, idx, hashes) values (0, 0, decode($1, 'hex'))", [
    tile(0),
  ]);
  await append(1);
  expect(await stored()).toEqual([tile(0)]);
  await append(TILE_WIDTH);
  expect(await stored()).toEqual([tile(0)]);
});
