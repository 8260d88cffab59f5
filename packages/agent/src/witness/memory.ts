/**
 * The witness's persistent state: the newest tree it cosigned. It is written before the cosignature
 * is sent, because a witness that lost it could cosign a second history.
 */
import { decodeHex, encodeHex, type KnownTree } from '@trustmonitor/evidence';
import { Count, Sha256Hex, Strict, parserOf } from '@trustmonitor/protocol';
import Type, { type Static } from 'typebox';
import { parseDataFile } from '../data-directory.ts';
import { rewriteJson } from '../disk.ts';

/** In an agent's data folder. */
export const MEMORY_FILE = 'witness.json';

/** A committed batch whose inclusion in the log is not yet proven. */
const Owed = Strict({
  batch: Sha256Hex,
  /** RFC 9162 hash of its log leaf. */
  leaf: Sha256Hex,
  /** When its receipt arrived, by the local clock. */
  since: Count,
});
export type Owed = Static<typeof Owed>;

export interface WitnessMemory {
  readonly tree: KnownTree;
  readonly owed: readonly Owed[];
}

const Stored = Strict({ size: Count, root: Sha256Hex, owed: Type.Array(Owed) });
const parser = parserOf(Stored, 'message.malformed');

const EMPTY: WitnessMemory = { tree: { size: 0, root: new Uint8Array(32) }, owed: [] };

/** Throws `message.malformed` when the file is damaged: then it must not cosign at all. */
export async function readMemory(file: string): Promise<WitnessMemory> {
  const stored = await parseDataFile(file, (text) => parser.parseJson(text, file), {
    code: 'message.malformed',
    message: `${file} is damaged`,
    hint: 'Restore it from a backup, or enrol this agent again: without it, it cannot be a witness.',
  });
  if (stored === null) return EMPTY;
  return { tree: { size: stored.size, root: decodeHex(stored.root) }, owed: stored.owed };
}

/** Durable when it resolves. */
export async function writeMemory(file: string, { tree, owed }: WitnessMemory): Promise<void> {
  const stored = { size: tree.size, root: encodeHex(tree.root), owed };
  await rewriteJson(file, stored);
}
