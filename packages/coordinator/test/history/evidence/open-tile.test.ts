/** A tile of leaves is written when it is full, unless an earlier release may need its row before. */
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { leafHash, TILE_WIDTH } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import type { Queryable } from '../../../src/platform/store/database.ts';
import { insertLeaves, selectTiles } from '../../../src/platform/store/log.ts';
import { MIGRATIONS } from '../../../src/platform/store/migrate.ts';
import { Sql, testStore } from '../../support/database.ts';

const { database, url } = await testStore();
const sql = new Sql(url);
afterAll(() => sql.close());

let hashes: string[] = [];
beforeEach(async () => {
  hashes = [];
  await sql.rows(`delete from log_entry; delete from log_tile; delete from coordinator;
                  update log_state set size = 0, frontier = '{}'`);
});

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const tile = (i: number): string => hashes.slice(i * TILE_WIDTH, (i + 1) * TILE_WIDTH).join('');

async function append(length: number, db: Queryable = database): Promise<void> {
  const bodies = Array.from({ length }, () => randomBytes(32));
  hashes.push(...bodies.map((body) => hex(leafHash(body, nodeVerifier.sha256))));
  await insertLeaves(
    db,
    bodies.map((body) => ({ kind: 'batch', digest: hex(body), body })),
  );
}

/** What earlier releases read, and back up. */
async function stored(): Promise<string[]> {
  const rows = await sql.rows<{ hashes: Buffer }>(
    'select hashes from log_tile where level = 0 order by idx',
  );
  return rows.map((row) => hex(row.hashes));
}

async function served(index: number): Promise<string[]> {
  return [...(await selectTiles(database, [{ level: 0, index, width: 1 }])).values()].map(hex);
}

const register = (version: number) =>
  sql.rows("insert into coordinator (id, name, version, expires_at) values ('c', 'c', $1, now())", [
    version,
  ]);

test('a tile is computed until it is full', async () => {
  await register(9);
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

test('the open tile has a row while an earlier release is registered, and keeps it whole', async () => {
  await append(3);
  await register(8);
  expect(await stored()).toEqual([tile(0)]);
  await append(TILE_WIDTH);
  expect(await stored()).toEqual([tile(0), tile(1)]);
  await sql.rows('delete from coordinator');
  await append(1);
  expect(await stored()).toEqual([tile(0), tile(1)]);
  await append(TILE_WIDTH);
  expect(await stored()).toEqual([tile(0), tile(1)]);
});

test('an earlier release that registers during an append misses no hash', async () => {
  await append(3);
  const { registered } = await database.transaction(async (tx) => {
    await append(1, tx);
    const pending = register(8);
    await until('the registration to wait', () => sql.countBlocked());
    return { registered: pending };
  });
  await registered;
  expect(await stored()).toEqual([tile(0)]);
});

test.each([
  ['10 minutes', 1],
  ['2 hours', 0],
])('%s after the upgrade, a rollback finds %i rows', async (age, rows) => {
  await sql.rows(
    "update migration set applied_at = now() - case when name < '0270' then '9 days' else $1::interval end",
    [age],
  );
  await append(3);
  expect(await stored()).toHaveLength(rows);
});

test('the function of an earlier release continues a tile that has no row', async () => {
  await append(3);
  expect(await stored()).toEqual([]);
  const source = await readFile(new URL('0179_commit_functions.sql', MIGRATIONS), 'utf8');
  await sql.rows(`create or replace ${/function append_to_log.*?end \$\$/s.exec(source)![0]}`);
  await append(1);
  await append(TILE_WIDTH);
  expect(await stored()).toEqual([tile(0), tile(1)]);
});
