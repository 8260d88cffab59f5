/**
 * The leaves after the audited checkpoint. A document that is only served may never be logged, so a leaf counts once a
 * cosigned checkpoint has it, and extends the audited tree.
 */
import type { Checkpoint } from '@trustmonitor/evidence';
import type { LogClient } from '@trustmonitor/cli-base/api/log-client';
import { parseLeaf, splitBundle, type LoggedLeaf } from './leaf.ts';
import type { Findings } from './report.ts';
import { firstDifference, leafHash, TILE_WIDTH, tilePath, type CompactRange } from './tree.ts';

/** Bounds memory after an audit of hours. A batch that was overtaken is among the first. */
const MAX_KEPT = 100_000;

/** Extends `range` to the checkpoint, whose signatures the caller has verified. Returns none after a fault. */
export async function readLaterLeaves(
  range: CompactRange,
  { size, root }: Pick<Checkpoint, 'size' | 'root'>,
  client: Pick<LogClient, 'tile'>,
  findings: Findings,
): Promise<LoggedLeaf[]> {
  if (size <= range.size) return [];
  const leaves: LoggedLeaf[] = [];
  while (range.size < size) {
    const known = range.size % TILE_WIDTH;
    const start = range.size - known;
    const count = Math.min(TILE_WIDTH, size - start);
    const path = tilePath('entries', start / TILE_WIDTH, count);
    const bundle = await client.tile(path);
    const bodies =
      bundle && findings.attempt('log.entries', () => splitBundle(bundle), `${path}: `);
    if (bodies?.length !== count) {
      findings.fault('log.entries', `${path} has ${bodies?.length ?? 'no'} leaves, not ${count}`);
      return [];
    }
    for (const body of bodies.slice(known)) {
      const index = range.size;
      const leaf = findings.attempt('log.leaves', () => parseLeaf(index, body), `leaf ${index}: `);
      if (leaf !== null && leaves.length < MAX_KEPT) leaves.push(leaf);
      range.add(leafHash(body));
    }
  }
  if (firstDifference(root, range.root) === null) return leaves;
  findings.fault('log.root', `the later checkpoint of ${size} leaves does not extend this one`);
  return [];
}
