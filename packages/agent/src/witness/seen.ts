/** The newest known cosigned checkpoint. Batches name it to prove that they were sealed after it. */
import {
  MAX_CLOCK_SKEW_MS,
  cosignatureTime,
  digestOf,
  encodeHex,
  encodeUtf8,
  parseCheckpoint,
  parseNote,
  requireLogSignature,
  statedCosignatures,
  type NoteKey,
  type SignedNote,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { DAY_MS, isTrustMonitorError, type SeenCheckpoint } from '@trustmonitor/protocol';

/** Retention keeps every checkpoint for a day at least, and after that only those that a stored batch names. */
const MAX_AGE_MS = DAY_MS / 2;

export class Seen {
  readonly #logKey: NoteKey;
  /** This agent's own key as a witness. */
  readonly #own: NoteKey;
  #newest: SeenCheckpoint | null = null;
  #notBeforeMs = 0;

  constructor(logKey: NoteKey, own: NoteKey) {
    this.#logKey = logKey;
    this.#own = own;
  }

  get newest(): SeenCheckpoint | null {
    return this.#newest;
  }

  /**
   * For a batch that is sealed at `nowMs`. Null after a clock that was ahead is corrected: a vote
   * that names a checkpoint from its future would never verify. Null after a long time offline too: the
   * vote's evidence would need a checkpoint that the server may have deleted.
   */
  before(nowMs: number): SeenCheckpoint | null {
    const ageMs = nowMs - this.#notBeforeMs;
    return ageMs < 0 || ageMs > MAX_AGE_MS ? null : this.#newest;
  }

  /** After a gap, the log's checkpoints are smaller again. */
  forget(): void {
    this.#newest = null;
  }

  /**
   * Accepts a newer note signed by the log and cosigned by this agent, which checked its
   * consistency then. Counting the other cosignatures is left to verifiers.
   */
  take(text: string): boolean {
    try {
      const note = parseNote(text);
      requireLogSignature(note, this.#logKey, nodeVerifier);
      const seconds = cosignatureTime(note, this.#own, nodeVerifier);
      if (seconds === null) return false;
      const { size, root } = parseCheckpoint(note.text);
      if (size <= (this.#newest?.size ?? -1)) return false;
      this.#newest = { size, root: encodeHex(root), note: digestOf(encodeUtf8(text)) };
      this.#notBeforeMs = Math.max(seconds * 1_000, majorityTimeMs(note) - MAX_CLOCK_SKEW_MS);
      return true;
    } catch (error) {
      if (isTrustMonitorError(error)) return false;
      throw error;
    }
  }
}

/**
 * The time that most cosigners had reached. Verifiers date a checkpoint by a majority, and agents follow a corrected
 * clock one by one, so this agent's own time may be right while the checkpoint's is not.
 */
function majorityTimeMs(note: SignedNote): number {
  const latestFirst = statedCosignatures(note).toSorted((a, b) => b.timeS - a.timeS);
  return (latestFirst[Math.floor(latestFirst.length / 2)]?.timeS ?? 0) * 1_000;
}
