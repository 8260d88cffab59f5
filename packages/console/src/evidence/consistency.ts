/**
 * The log's consistency check: an earlier checkpoint's tree must be a prefix of a later one's. Loaded
 * on demand.
 */
import {
  Tile,
  encodeBase64,
  equalBytes,
  parseCheckpoint,
  parseNote,
  planConsistency,
  tilePath,
  verifyConsistency,
  type Checkpoint,
} from '@trustmonitor/evidence';

export type Consistency =
  | { readonly holds: true; readonly from: number; readonly to: number }
  /** `why` says in a sentence how the log contradicts the earlier checkpoint. */
  | { readonly holds: false; readonly why: string };

/** A tile's bytes by its path, such as `tile/0/000`; null if the log lacks it. */
export type TileReader = (path: string) => Promise<Uint8Array | null>;

/**
 * Compares two signed notes using the log's tiles. Wrong tiles fail the check, so none is trusted.
 * Signatures are not verified. Throws for an invalid checkpoint, or if `tileAt` does.
 */
export async function checkConsistency(
  earlier: string,
  later: string,
  tileAt: TileReader,
): Promise<Consistency> {
  const [before, now] = [headOf(earlier), headOf(later)];
  const broken = (why: string): Consistency => ({ holds: false, why });
  if (before.origin !== now.origin) {
    return broken(`Its origin is ${now.origin}; it was ${before.origin}.`);
  }
  if (now.size < before.size) {
    return broken(`It has ${now.size} leaves; it had ${before.size}.`);
  }
  if (now.size === before.size && !equalBytes(now.root, before.root)) {
    return broken(
      `Its ${now.size} leaves have the root ${encodeBase64(now.root)}; they had ${encodeBase64(before.root)}.`,
    );
  }
  const proof = await proofBetween(before.size, now.size, tileAt);
  if (typeof proof === 'string') return broken(proof);
  const { size: from, root: oldRoot } = before;
  return verifyConsistency(from, now.size, oldRoot, now.root, proof)
    ? { holds: true, from, to: now.size }
    : broken(`The ${from} leaves that it had are not the first ${from} of its ${now.size}.`);
}

const headOf = (note: string): Checkpoint => parseCheckpoint(parseNote(note).text);

/** Builds the proof from tiles, or returns an error message. */
async function proofBetween(
  from: number,
  to: number,
  tileAt: TileReader,
): Promise<Uint8Array[] | string> {
  // The empty tree and the tree itself need no proof.
  if (from === 0 || from === to) return [];
  const plan = planConsistency(from, to);
  const tiles = new Map<string, Tile>();
  for (const id of plan.tiles) {
    const path = tilePath(id);
    const bytes = await tileAt(path);
    if (bytes === null) return `It does not show ${path}, which its ${to} leaves must have.`;
    const tile = new Tile(bytes);
    if (tile.width < id.width) return `It shows less of ${path} than its ${to} leaves must have.`;
    tiles.set(path, tile);
  }
  return plan.build((id) => tiles.get(tilePath(id)) ?? new Tile(new Uint8Array()));
}
