/**
 * A FIFO queue of batches waiting for the loop, bounded by count and bytes.
 *
 * Agents resend a batch until it has a receipt. A slow loop would verify and store each copy, and so become slower.
 * So a copy is left out while the batch waits or is being committed.
 */

/** The fields of a batch that the queue needs; `message` is its raw bytes. */
export interface Waiting {
  readonly agent: string;
  readonly shard: number;
  readonly message: Uint8Array;
  readonly arrivedAtMs: number;
}

interface Bound {
  readonly batches: number;
  readonly bytes: number;
}

const MOST: Bound = { batches: 2_000, bytes: 64 * 1024 * 1024 };
/** An agent has at most 8 batches in flight in each of 16 shards. A flood cannot starve others. */
const MOST_OF_AGENT: Bound = { batches: 256, bytes: 16 * 1024 * 1024 };
const NOTHING: Bound = { batches: 0, bytes: 0 };

export class Backlog<Batch extends Waiting> {
  readonly #batches: Batch[] = [];
  readonly #ofAgents = new Map<string, Bound>();
  #taken: readonly Batch[] = [];
  #bytes = 0;

  get size(): number {
    return this.#batches.length;
  }

  /** Arrival time of the oldest batch; null if the queue is empty. */
  get oldestAtMs(): number | null {
    return this.#batches[0]?.arrivedAtMs ?? null;
  }

  /** False if the queue is full. The batch stays in its agent's spool and is resent. */
  add(batch: Batch): boolean {
    const ofAgent = this.#ofAgents.get(batch.agent) ?? NOTHING;
    if (!hasRoom({ batches: this.size, bytes: this.#bytes }, MOST)) return false;
    if (!hasRoom(ofAgent, MOST_OF_AGENT)) return false;
    const isCopy = (one: Batch): boolean => isSameBatch(one, batch);
    if (this.#batches.some(isCopy) || this.#taken.some(isCopy)) return true;
    this.#batches.push(batch);
    this.#note(batch, 1);
    return true;
  }

  /** Removes the oldest batches within both limits. The first may exceed `maxBytes`. */
  take(limit: number, maxBytes: number): Batch[] {
    let count = 0;
    let bytes = 0;
    for (const { message } of this.#batches) {
      if (count >= limit || (count > 0 && bytes + message.length > maxBytes)) break;
      count += 1;
      bytes += message.length;
    }
    const taken = this.#batches.splice(0, count);
    for (const batch of taken) this.#note(batch, -1);
    this.#taken = taken;
    return taken;
  }

  /** The batches that were taken have had their answer. A copy now means that it was lost. */
  noteAnswered(): void {
    this.#taken = [];
  }

  #note({ agent, message }: Batch, sign: 1 | -1): void {
    const { batches, bytes } = this.#ofAgents.get(agent) ?? NOTHING;
    const now = { batches: batches + sign, bytes: bytes + sign * message.length };
    this.#bytes += sign * message.length;
    if (now.batches === 0) this.#ofAgents.delete(agent);
    else this.#ofAgents.set(agent, now);
  }
}

const isSameBatch = (a: Waiting, b: Waiting): boolean =>
  a.message.length === b.message.length &&
  a.agent === b.agent &&
  a.shard === b.shard &&
  Buffer.compare(a.message, b.message) === 0;

function hasRoom(now: Bound, most: Bound): boolean {
  return now.batches < most.batches && now.bytes < most.bytes;
}
