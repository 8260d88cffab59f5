/**
 * Recomputes the log's tree (RFC 9162 section 2.1.1) and tiles (https://c2sp.org/tlog-tiles) from
 * its leaves. It shares no code with the log, so that a common bug cannot go unnoticed.
 *
 * Leaves stream from left to right. Memory holds one hash per level of the recursion and one
 * unfinished tile per level of tiles.
 */
import { hash as digest } from 'node:crypto';

export const TILE_WIDTH = 256;
const HASH_BYTES = 32;

/** A full tile, or the last one of its level. */
export interface ComputedTile {
  readonly path: string;
  /** 1 to 256 concatenated hashes. */
  readonly hashes: Uint8Array;
}

export interface TreeSource {
  /** Leaf hashes `start` to `start + count`, at most 256 of one bundle; called in order. */
  leaves(start: number, count: number): Promise<readonly Uint8Array[]>;
  /** Called once for each tile, as soon as it is known. */
  tile(tile: ComputedTile): Promise<void>;
}

/** The root over `size` leaves. */
export async function computeTree(size: number, source: TreeSource): Promise<Uint8Array> {
  if (size === 0) return sha256();
  const tiles = new TileRows(source);
  const root = await headOf(0, size, source, tiles);
  await tiles.finish();
  return root;
}

export const leafHash = (data: Uint8Array): Uint8Array => sha256(Uint8Array.of(0), data);

/** MTH over leaves `start` to `start + size`. */
async function headOf(
  start: number,
  size: number,
  source: TreeSource,
  tiles: TileRows,
): Promise<Uint8Array> {
  let head: Uint8Array;
  if (size <= TILE_WIDTH) {
    const leaves = await source.leaves(start, size);
    for (const leaf of leaves) await tiles.add(0, leaf);
    head = foldOf(leaves);
  } else {
    const left = largestPowerBelow(size);
    head = sha256(
      Uint8Array.of(1),
      await headOf(start, left, source, tiles),
      await headOf(start + left, size - left, source, tiles),
    );
  }
  const level = tileLevelOf(size);
  if (level > 0) await tiles.add(level, head);
  return head;
}

function foldOf(leaves: readonly Uint8Array[]): Uint8Array {
  const [only] = leaves;
  if (only !== undefined && leaves.length === 1) return only;
  const left = largestPowerBelow(leaves.length);
  return sha256(Uint8Array.of(1), foldOf(leaves.slice(0, left)), foldOf(leaves.slice(left)));
}

/** The largest power of two smaller than `size`, which is 2 or more. */
function largestPowerBelow(size: number): number {
  let power = 1;
  while (power * 2 < size) power *= 2;
  return power;
}

/** 1 for a subtree of 256 leaves, 2 for 256^2; 0 if no higher tile stores its hash. */
function tileLevelOf(size: number): number {
  let level = 0;
  for (let rest = size; rest >= TILE_WIDTH && rest % TILE_WIDTH === 0; rest /= TILE_WIDTH) {
    level += 1;
    if (rest === TILE_WIDTH) return level;
  }
  return 0;
}

/** The roots of a tree's complete subtrees, largest first, which is all that it needs to grow. */
export class CompactRange {
  readonly #roots: Uint8Array[] = [];
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Needs a leaf. */
  get root(): Uint8Array {
    return this.#roots.reduceRight((right, left) => foldOf([left, right]));
  }

  /** Adds a leaf's hash, or that of a complete subtree whose width divides the size so far. */
  add(head: Uint8Array, width = 1): void {
    this.#roots.push(head);
    this.#size += width;
    for (let rest = this.#size / width; rest % 2 === 0; rest /= 2)
      this.#roots.push(foldOf(this.#roots.splice(-2)));
  }
}

/** The unfinished tile of each level. */
class TileRows {
  readonly #source: TreeSource;
  readonly #rows: { index: number; hashes: Uint8Array[] }[] = [];

  constructor(source: TreeSource) {
    this.#source = source;
  }

  async add(level: number, hash: Uint8Array): Promise<void> {
    const row = (this.#rows[level] ??= { index: 0, hashes: [] });
    row.hashes.push(hash);
    if (row.hashes.length === TILE_WIDTH) await this.#emit(level, row);
  }

  async finish(): Promise<void> {
    for (const [level, row] of this.#rows.entries()) {
      if (row.hashes.length > 0) await this.#emit(level, row);
    }
  }

  async #emit(level: number, row: { index: number; hashes: Uint8Array[] }): Promise<void> {
    const path = tilePath(String(level), row.index, row.hashes.length);
    const hashes = new Uint8Array(Buffer.concat(row.hashes));
    row.index += 1;
    row.hashes = [];
    await this.#source.tile({ path, hashes });
  }
}

/** Path of a tile or, at level `entries`, of a bundle of leaves. */
export function tilePath(level: string, index: number, width: number): string {
  const groups: string[] = [];
  for (let rest = index; groups.length === 0 || rest > 0; rest = Math.floor(rest / 1_000)) {
    const digits = String(rest % 1_000).padStart(3, '0');
    groups.unshift(groups.length === 0 ? digits : `x${digits}`);
  }
  const suffix = width < TILE_WIDTH ? `.p/${width}` : '';
  return `tile/${level}/${groups.join('/')}${suffix}`;
}

/** The index of the first hash that differs; null if the tiles are equal. */
export function firstDifference(stored: Uint8Array, computed: Uint8Array): number | null {
  for (let at = 0; at < Math.max(stored.length, computed.length); at++) {
    if (stored[at] !== computed[at]) return Math.floor(at / HASH_BYTES);
  }
  return null;
}

function sha256(...parts: readonly Uint8Array[]): Uint8Array {
  return new Uint8Array(Buffer.from(digest('sha256', Buffer.concat(parts), 'binary'), 'binary'));
}
