/**
 * The leaves between two checkpoints. Witnesses date the first before the period and the second after it, and an agent
 * cosigns only a log that has its batches. So the rest of the log need not be read, however old it is.
 */
import {
  MAX_CLOCK_SKEW_MS,
  MAX_UNSEEN_MS,
  witnessedByMs,
  type Checkpoint,
  type Span,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { TrustMonitorError, type LogPeriodResource } from '@trustmonitor/protocol';
import type { LogClient } from '@trustmonitor/cli-base/api/log-client';
import { Findings } from '../audit/report.ts';
import { auditCheckpoint } from '../audit/run.ts';
import { CompactRange, firstDifference, leafHash, TILE_WIDTH, tilePath } from '../audit/tree.ts';
import { downloadAhead, forEachLine } from './downloads.ts';
import { HASH_BYTES, type TileLine } from './open-tile.ts';

export interface LogStretch {
  /** Null for the start of the log. */
  readonly start: Checkpoint | null;
  readonly end: Checkpoint;
}

/** An hour of a small network. */
const TILES_AHEAD = 8;

const broken = (why: string): TrustMonitorError => new TrustMonitorError('message.malformed', why);

/** `reportLeaf` is the report's own place in the log. Throws `message.malformed`. */
export function verifyStretch(
  { before, after }: LogPeriodResource,
  { fromMs, toMs }: Span,
  reportLeaf: number,
  ring: TrustedKeyRing,
): LogStretch {
  const end = dateCheckpoint(after, toMs, ring);
  if (end === null || (end.size <= reportLeaf && end.witnessedMs < toMs + MAX_CLOCK_SKEW_MS))
    throw broken('the server shows no checkpoint that the witnesses cosigned after the period');
  const start = dateCheckpoint(before, fromMs, ring);
  const isBefore = start !== null && start.witnessedMs <= fromMs && start.size <= end.size;
  return { start: isBefore ? start : null, end };
}

/** Null unless it has the cosignatures that a key ring asks for which was still in use around `aroundMs`, or later. */
function dateCheckpoint(note: string | null, aroundMs: number, newest: TrustedKeyRing) {
  if (note === null) return null;
  for (const ring of newest.versions.toReversed()) {
    const findings = new Findings();
    const checkpoint = auditCheckpoint(note, ring, findings);
    if (checkpoint !== null && findings.list().every(({ ok }) => ok)) {
      const witnessedMs = witnessedByMs(note, ring, newest, nodeVerifier);
      if (witnessedMs !== null) return { ...checkpoint, witnessedMs };
    }
    if (Date.parse(ring.document.issuedAt) < aroundMs - MAX_UNSEEN_MS) break;
  }
  return null;
}

/** A tile at a time. The leaves are proven only once this has ended. Throws `message.malformed`. */
export async function* readStretch(
  { start, end }: LogStretch,
  client: Pick<LogClient, 'tile' | 'batches'>,
): AsyncGenerator<TileLine[]> {
  const startSize = start?.size ?? 0;
  const first = Math.floor(Math.max(startSize - 1, 0) / TILE_WIDTH);
  const tiles = { first, last: Math.ceil(end.size / TILE_WIDTH) - 1, ahead: TILES_AHEAD };
  const range = await readRangeBefore(first, client);
  for await (const [tile, file] of downloadAhead(tiles, (number) => client.batches(number))) {
    const size = Math.min((tile + 1) * TILE_WIDTH, end.size);
    const lines: TileLine[] = [];
    await forEachLine(file, (line) => {
      if (range.size === size) return;
      const [leaf = '', envelope = '', hashes = ''] = line.toString().split('\t');
      const body = Buffer.from(leaf);
      if (range.size >= startSize) lines.push({ index: range.size, body, envelope, hashes });
      range.add(leafHash(body));
      for (const one of [start, end]) {
        if (one?.size === range.size && firstDifference(one.root, range.root) !== null)
          throw broken(`the server's leaves are not those of the checkpoint of size ${one.size}`);
      }
    });
    if (range.size < size) throw broken(`the server does not show leaf ${range.size} of the log`);
    yield lines;
  }
}

/** The hashes that stand for all earlier tiles. If they are wrong, no checkpoint matches. */
async function readRangeBefore(tile: number, client: Pick<LogClient, 'tile'>) {
  const range = new CompactRange();
  let top = 1;
  while (TILE_WIDTH ** top <= tile) top += 1;
  for (let level = top; level >= 1; level -= 1) {
    const count = Math.floor(tile / TILE_WIDTH ** (level - 1));
    const width = count % TILE_WIDTH;
    if (width === 0) continue;
    const path = tilePath(String(level), Math.floor(count / TILE_WIDTH), width);
    const hashes = await client.tile(path);
    if (hashes?.length !== width * HASH_BYTES) throw broken(`the server does not show ${path}`);
    for (let at = 0; at < hashes.length; at += HASH_BYTES)
      range.add(hashes.subarray(at, at + HASH_BYTES), TILE_WIDTH ** level);
  }
  return range;
}
