/**
 * Matches the results that the server shows with the hashes that agents have signed. Only its text says which monitor
 * a result is of, so every hash needs its result. Both arrive roughly in order of time, and only those that still
 * wait for each other are in memory.
 */
import { hash } from 'node:crypto';
import type { Doubts } from './doubts.ts';
import { HASH_BYTES, type LoggedBatch, type ShownBatch } from './open-tile.ts';

type Origin = Pick<LoggedBatch, 'index' | 'voter'> & Pick<ShownBatch, 'sealedAtMs'>;
type Awaiting = Origin & { readonly other: Awaiting | undefined };

/** Results whose batch was logged late, or outside the stretch that is read. Twice as many are remembered at most. */
const MAX_EARLY = 1_000_000;

/** Agents sign canonical JSON, so this has one spelling. */
const MARKER = Buffer.from('monitor":"');
const QUOTE = 0x22;

export class ResultMatcher {
  matched = 0;
  readonly #monitors: ReadonlySet<string>;
  readonly #doubts: Doubts;
  readonly #onOwn: (text: string, origin: Origin) => void;
  readonly #awaited = new Map<string, Awaiting>();
  /** The text is empty for another monitor's result. */
  #early = new Map<string, string>();
  #earlier = new Map<string, string>();
  /** RFC 9162 hashes a leaf after a zero byte. */
  #input = Buffer.alloc(0);

  /** `onOwn` gets each signed result that mentions one of the monitors. */
  constructor(
    monitors: ReadonlySet<string>,
    doubts: Doubts,
    onOwn: (text: string, origin: Origin) => void,
  ) {
    this.#monitors = monitors;
    this.#doubts = doubts;
    this.#onOwn = onOwn;
  }

  addBatch({ index, voter }: LoggedBatch, { hashes, sealedAtMs }: ShownBatch): void {
    const origin = { index, voter, sealedAtMs };
    for (let at = 0; at < hashes.length; at += HASH_BYTES) {
      const key = hashes.toString('binary', at, at + HASH_BYTES);
      const text = this.#early.get(key) ?? this.#earlier.get(key);
      if (text !== undefined) this.#match(text, origin);
      // An agent that the coordinator has enrolled could sign another's result too.
      else this.#awaited.set(key, { index, voter, sealedAtMs, other: this.#awaited.get(key) });
    }
  }

  addResult(line: Buffer): void {
    if (this.#input.length <= line.length) this.#input = Buffer.alloc(2 * line.length + 1);
    this.#input.set(line, 1);
    const key = hash('sha256', this.#input.subarray(0, line.length + 1), 'binary');
    const text = this.#isOwn(line) ? line.toString() : '';
    const awaited = this.#awaited.get(key);
    for (let one = awaited; one !== undefined; one = one.other) this.#match(text, one);
    if (this.#awaited.delete(key)) return;
    if (this.#early.size >= MAX_EARLY)
      [this.#earlier, this.#early] = [this.#early, new Map<string, string>()];
    this.#early.set(key, text);
  }

  /** The results of batches that were sealed before this time will not come any more. */
  giveUpBefore(beforeMs: number): void {
    for (const [key, awaited] of this.#awaited) {
      if (awaited.sealedAtMs >= beforeMs) continue;
      this.#awaited.delete(key);
      for (let one: Awaiting | undefined = awaited; one !== undefined; one = one.other) {
        const sealed = { fromMs: one.sealedAtMs, toMs: one.sealedAtMs };
        if (one.voter.isConcerned) this.#doubts.add('result.withheld', one.voter.agent, 1, sealed);
      }
    }
  }

  #isOwn(line: Buffer): boolean {
    for (let at = line.indexOf(MARKER); at !== -1; at = line.indexOf(MARKER, at + 1)) {
      const start = at + MARKER.length;
      if (this.#monitors.has(line.toString('latin1', start, line.indexOf(QUOTE, start))))
        return true;
    }
    return false;
  }

  #match(text: string, origin: Origin): void {
    this.matched += 1;
    if (text !== '') this.#onOwn(text, origin);
  }
}
