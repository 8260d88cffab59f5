/** Reads and compares saved checkpoints. */
import {
  compareCheckpoints,
  decodeBase64,
  encodeBase64,
  parseCheckpoint,
  parseNote,
  planConsistency,
  planHead,
  Tile,
  tilePath,
  type Beginning,
  type Checkpoint,
  type Comparison,
  type NoteKey,
  type TileId,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { quoteError, decodeText, TrustMonitorError, type SignedRing } from '@trustmonitor/protocol';
import { readBounded } from '@trustmonitor/cli-base/input/files';
import { parseKeyRings, type LogClient } from '@trustmonitor/cli-base/api/log-client';

export interface SavedCheckpoint extends Checkpoint {
  readonly path: string;
  readonly note: string;
}

/** Throws `input.malformed`; no signature is checked. */
export const openSaved = (path: string, note: string): SavedCheckpoint =>
  asInput(path, () => ({ ...parseCheckpoint(parseNote(note).text), path, note }));

/** Throws `input.malformed` for a checkpoint that the log has not signed: it proves nothing. */
export function compareSaved(
  [a, b]: readonly [SavedCheckpoint, SavedCheckpoint],
  log: NoteKey,
  proof: Beginning | null,
): Comparison {
  // One by one first, so that the error names the file.
  for (const { path, note } of [a, b]) {
    asInput(path, () => compareCheckpoints([note, note], log, null, nodeVerifier));
  }
  return compareCheckpoints([a.note, b.note], log, proof, nodeVerifier);
}

/** Builds a consistency proof from untrusted tiles; null if the log does not serve them. */
export async function fetchConsistency(
  client: LogClient,
  oldSize: number,
  size: number,
): Promise<Beginning | null> {
  const plan = planConsistency(oldSize, size, nodeVerifier.sha256);
  const first = oldSize === 0 ? null : planHead(oldSize, size, nodeVerifier.sha256);
  const tiles = new Map<string, Tile>();
  for (const tile of [...plan.tiles, ...(first?.tiles ?? [])]) {
    if (tiles.has(tilePath(tile))) continue;
    const bytes = await client.tile(tilePath(tile));
    if (bytes === null) return null;
    tiles.set(tilePath(tile), new Tile(bytes, nodeVerifier.sha256));
  }
  try {
    const tileAt = (tile: TileId) => tiles.get(tilePath(tile)) ?? new Tile(new Uint8Array(0));
    return { proof: plan.build(tileAt), head: first?.build(tileAt)[0] ?? null };
  } catch {
    return null;
  }
}

const MAX_NOTE_BYTES = 64 * 1024;
const MAX_PROOF_BYTES = 16 * 1024;
const MAX_KEYRINGS_BYTES = 128 * 1024 * 1024;

export const readNote = (path: string): Promise<string> =>
  readText(path, MAX_NOTE_BYTES, 'checkpoint');

const HEAD = 'head ';

/**
 * A consistency proof has one base64 hash per line, as in c2sp.org/tlog-witness. A fork proof
 * starts with `head` and the larger tree's hash over the smaller tree's leaves.
 */
export async function readProof(path: string): Promise<Beginning> {
  const text = await readText(path, MAX_PROOF_BYTES, 'proof');
  const [first = '', ...rest] = text.split('\n').filter((line) => line !== '');
  const hash = (line: string) => asInput(path, () => decodeBase64(line, `a line of ${path}`));
  if (first.startsWith(HEAD))
    return { head: hash(first.slice(HEAD.length)), proof: rest.map(hash) };
  return { head: null, proof: [first, ...rest].filter((line) => line !== '').map(hash) };
}

/** The inverse of `readProof`. */
export function formatBeginning({ proof, head }: Beginning): string {
  const lines = proof.map((hash) => encodeBase64(hash));
  return `${[...(head === null ? [] : [HEAD + encodeBase64(head)]), ...lines].join('\n')}\n`;
}

export async function readKeyRings(path: string): Promise<SignedRing[]> {
  const text = await readText(path, MAX_KEYRINGS_BYTES, 'key ring file');
  return asInput(path, () => parseKeyRings(text));
}

async function readText(path: string, maxBytes: number, what: string): Promise<string> {
  const bytes = await readBounded(path, maxBytes, what);
  return asInput(path, () => decodeText(bytes).replaceAll('\r\n', '\n'));
}

/** Rethrows any error as `input.malformed`, with the file's path. */
export function asInput<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    throw new TrustMonitorError('input.malformed', [`${path}: `, ...quoteError(cause)], {
      where: path,
      cause,
    });
  }
}
