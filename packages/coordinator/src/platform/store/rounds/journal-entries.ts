/**
 * The rounds of one row of the journal, compressed together with brotli.
 *
 *     entry   the round and how its results arrived, as JSON; then the signed text of each result
 *
 * A reader parses only the entries that it wants.
 */
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import type { StoredRound, UnpackedResult, WholeRound } from './stored-round.ts';

/** Neither can occur in JSON text. */
const BEFORE_LEAF = '\u0001';
const AFTER_ENTRY = '\u0002';
/** More than most entries have, so that a row is decompressed in one piece. */
const ENTRY_BYTES = 2_048;
/** A commit waits for it. Quality 4 takes four times as long to save an eighth. */
const BROTLI = {
  params: { [constants.BROTLI_PARAM_QUALITY]: 1, [constants.BROTLI_PARAM_LGWIN]: 16 },
};

type Arrival = [batch: string, index: number, counted: boolean, receivedAtMs: number];

export const encodeEntries = (rounds: readonly WholeRound[]): Buffer =>
  brotliCompressSync(rounds.map(encodeEntry).join(''), BROTLI);

function encodeEntry({ round, results }: WholeRound): string {
  const arrivals = results.map((one): Arrival => [
    one.batch,
    one.index,
    one.counted,
    one.receivedAtMs,
  ]);
  const texts = [JSON.stringify([round, arrivals]), ...results.map(({ leaf }) => leaf)];
  return texts.join(BEFORE_LEAF) + AFTER_ENTRY;
}

/** `isWanted` has an element for each entry. */
export function decodeEntries(entries: Buffer, isWanted: readonly boolean[]): WholeRound[] {
  if (!isWanted.includes(true)) return [];
  const bytes = brotliDecompressSync(entries, { chunkSize: isWanted.length * ENTRY_BYTES });
  const rounds: WholeRound[] = [];
  let end = -1;
  for (const wanted of isWanted) {
    const start = end + 1;
    end = bytes.indexOf(AFTER_ENTRY.charCodeAt(0), start);
    if (wanted) rounds.push(decodeEntry(bytes.toString('utf8', start, end)));
  }
  return rounds;
}

function decodeEntry(entry: string): WholeRound {
  const [head = '', ...leaves] = entry.split(BEFORE_LEAF);
  const [round, arrivals] = JSON.parse(head) as [StoredRound, Arrival[]];
  const results = arrivals.map(([batch, index, counted, receivedAtMs], i): UnpackedResult => {
    return { round: round.id, leaf: leaves[i] ?? '', batch, index, counted, receivedAtMs };
  });
  return { round, results };
}
