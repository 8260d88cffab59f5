// Appends and proofs for a log of a million leaves, in memory and in PostgreSQL.
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  EMPTY_TREE,
  TILE_WIDTH,
  Tile,
  appendLeaves,
  concat,
  encodeUtf8,
  headOf,
  leafHash,
  planConsistency,
  planInclusion,
  verifyInclusion,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { startPostgres } from '@trustmonitor/servers';
import { appendToLog } from '../../packages/coordinator/src/core/signing/log.ts';
import {
  consistencyPath,
  inclusionPaths,
  tlogProofOf,
} from '../../packages/coordinator/src/history/evidence/log/proofs.ts';
import { openDatabase } from '../../packages/coordinator/src/platform/store/database.ts';
import {
  insertCheckpoint,
  updateCosigned,
} from '../../packages/coordinator/src/platform/store/checkpoints.ts';
import { migrate } from '../../packages/coordinator/src/platform/store/migrate.ts';
import { printTable, quantile, time, timeEach, timeOnce } from './measure.mjs';

const { sha256 } = nodeVerifier;
const APPEND_AT_ONCE = 1_000;
const PROOFS = 1_000;
/** Small enough for the statement timeout, even on a busy machine. */
const ENTRIES_AT_ONCE = 50_000;
const APPENDED_FOR_REAL = 50_000;

export async function measureLog(leaves) {
  const log = await growInMemory(leaves);
  printInMemory(log);
  const folder = mkdtempSync(join(tmpdir(), 'tm-bench-'));
  const server = await startPostgres({ dataDirectory: folder, log: () => undefined });
  try {
    const database = await openDatabase({ url: server.url });
    try {
      await migrate(database);
      await printFromDatabase(database, log);
    } finally {
      await database.close();
    }
  } finally {
    await server.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}

async function growInMemory(size) {
  const hashes = Array.from({ length: APPEND_AT_ONCE }, (_, i) =>
    leafHash(encodeUtf8(`leaf ${i}`), sha256),
  );
  const levels = [];
  let tree = EMPTY_TREE;
  const spentUs = await timeOnce(() => {
    while (tree.size < size) {
      const appended = appendLeaves(tree, hashes, sha256);
      for (const { level, hashes: more } of appended.rows) (levels[level] ??= []).push(...more);
      tree = appended.tree;
    }
  });
  return { tree, levels, hashes, appendUs: spentUs / tree.size };
}

/** Spreads indexes over the tree, so consecutive calls share no tile. */
function placesIn(size) {
  let at = 0;
  return () => (at = (at + 7_919) % size);
}

function printInMemory({ tree, levels, hashes, appendUs }) {
  const head = headOf(tree, sha256);
  const bytes = new Map();
  for (const [level, row] of levels.entries()) {
    for (let start = 0; start < row.length; start += 256) {
      bytes.set(`${level}/${start / 256}`, concat(...row.slice(start, start + 256)));
    }
  }
  const fresh = ({ level, index }) => new Tile(bytes.get(`${level}/${index}`), sha256);
  const kept = new Map();
  const keep = (id) => {
    const name = `${id.level}/${id.index}`;
    if (!kept.has(name)) kept.set(name, fresh(id));
    return kept.get(name);
  };
  const next = placesIn(tree.size);
  const include = (tileAt) => time(() => planInclusion(next(), tree.size, sha256).build(tileAt));
  const extend = (tileAt) =>
    time(() => planConsistency(next() + 1, tree.size, sha256).build(tileAt));
  const proof = planInclusion(1, tree.size, sha256).build(keep);
  const verifyUs = time(() => {
    if (!verifyInclusion(hashes[1], 1, tree.size, proof, head, sha256)) throw new Error('no proof');
  });
  printTable(
    `A log of ${tree.size} leaves, in memory`,
    ['what', 'CPU us', '/s'],
    [
      ['append a leaf', appendUs],
      ['prove inclusion, tiles as read', include(fresh)],
      ['prove inclusion, tiles kept', include(keep)],
      ['prove consistency, tiles as read', extend(fresh)],
      ['prove consistency, tiles kept', extend(keep)],
      ['verify inclusion', verifyUs],
    ].map(([what, us]) => [what, us.toFixed(1), Math.round(1e6 / us)]),
  );
}

async function printFromDatabase(database, { tree, levels }) {
  const perSecond = await appendForReal(database);
  const digests = await fill(database, tree, levels);
  const next = placesIn(tree.size);
  const rows = [
    ['inclusion', () => inclusionPaths(database, [next()], tree.size)],
    ['consistency', () => consistencyPath(database, next() + 1, tree.size)],
    ['tlog-proof of a digest', () => tlogProofOf(database, digests[next() % digests.length], null)],
  ];
  const times = [];
  for (const [what, prove] of rows) {
    const each = await timeEach(prove, PROOFS, 200);
    const cpuUs = await timeOnce(() => timeEach(prove, PROOFS, 0));
    times.push([what, each, cpuUs / PROOFS]);
  }
  printTable(
    `The same from PostgreSQL; ${Math.round(perSecond)} leaves/s appended, ${APPEND_AT_ONCE} a transaction`,
    ['proof', 'median ms', 'p99 ms', 'CPU us'],
    times.map(([what, each, cpuUs]) => [
      what,
      quantile(each, 0.5).toFixed(2),
      quantile(each, 0.99).toFixed(2),
      cpuUs.toFixed(0),
    ]),
  );
}

/** Appends as the coordinator does: entries, tiles and the tree in one transaction. */
async function appendForReal(database) {
  const publicKeys = [new Uint8Array(32)];
  const itemOf = () => ({
    kind: 'batch',
    digest: randomBytes(32).toString('hex'),
    envelope: {
      payloadType: 'application/vnd.trustmonitor.batch+json',
      payload: randomBytes(300).toString('base64'),
      signatures: [{ keyid: 'bench', sig: randomBytes(64).toString('base64') }],
    },
    publicKeys,
  });
  let spentMs = 0;
  for (let done = 0; done < APPENDED_FOR_REAL; done += APPEND_AT_ONCE) {
    const items = Array.from({ length: APPEND_AT_ONCE }, itemOf);
    const from = process.hrtime.bigint();
    await database.transaction((tx) => appendToLog(tx, items));
    spentMs += Number(process.hrtime.bigint() - from) / 1e6;
  }
  return (APPENDED_FOR_REAL / spentMs) * 1_000;
}

/** Replaces the stored log with the in-memory tree and a matching number of entries. */
async function fill(database, tree, levels) {
  await database.query('truncate log_tile, log_entry');
  for (const [level, row] of levels.entries()) {
    for (let start = 0; start < row.length; start += TILE_WIDTH) {
      await database.query('insert into log_tile (level, idx, hashes) values ($1, $2, $3)', [
        level,
        start / TILE_WIDTH,
        Buffer.concat(row.slice(start, start + TILE_WIDTH)),
      ]);
    }
  }
  await database.query('update log_state set size = $1, frontier = $2', [
    tree.size,
    tree.frontier.map((hash) => Buffer.from(hash)),
  ]);
  for (let from = 0; from < tree.size; from += ENTRIES_AT_ONCE) {
    await database.query(
      `insert into log_entry (idx, kind, digest, body)
       select i, 'batch', sha256(int8send(i)), '\\x00'
         from generate_series($1::bigint, $2::bigint - 1) as i`,
      [from, Math.min(tree.size, from + ENTRIES_AT_ONCE)],
    );
  }
  await insertCheckpoint(database, {
    size: tree.size,
    root: headOf(tree, sha256),
    note: 'bench',
  });
  await updateCosigned(database, {
    size: tree.size,
    cosigned: 'bench\n1\nroot\n\n',
    noteDigest: 'ab'.repeat(32),
    cosignedAtMs: Date.now(),
  });
  await database.query('analyze log_entry, log_tile, checkpoint');
  const { rows } = await database.query(
    `select encode(digest, 'hex') as digest from log_entry where idx % 997 = 0`,
  );
  return rows.map(({ digest }) => digest);
}
