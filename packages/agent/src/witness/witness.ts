/**
 * The log witness: cosigns a checkpoint only if it extends the known tree.
 *
 *     restored, and no gap declared since ---> refused (422), and an alarm
 *     not signed by the log, or another log -> refused (403, 404)
 *     does not start from the known tree ----> answered with the known size (409)
 *     does not extend the known tree --------> refused (422), and an alarm
 *     lacks one of our committed batches ----> refused (422) with a page of them, and an alarm if it is asked for twice
 *     otherwise -----------------------------> saved to disk, then cosigned (200)
 *
 * After a long absence, the proofs can exceed one message. A checkpoint that proves a whole page therefore becomes the
 * known tree, though it is not cosigned: every later one must extend it, and so contains those batches too.
 *
 * Requests are handled serially, so that no two are checked against the same state.
 */
import {
  cosign,
  decodeBase64,
  decodeHex,
  judgeCheckpoint,
  parseCheckpoint,
  parseNote,
  verifyInclusion,
  type Checkpoint,
  type Cosigner,
  type Judgement,
  type KnownTree,
  type NoteKey,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { WitnessReply, WitnessRequest } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { limitLog, type LimitedLog } from '../log-limit.ts';
import { writeMemory, type Owed, type WitnessMemory } from './memory.ts';

/** A checkpoint may predate a receipt by up to this long. */
const INCLUSION_GRACE_MS = 60_000;
/** Per reply; the rest follow once these are proven. */
const MAX_MISSING = 256;
/** Beyond this the oldest are dropped: a stalled log is detected elsewhere. */
const MAX_OWED = 20_000;

const NOT_COSIGNED = 'checkpoint not cosigned';

type Refusal = Exclude<Judgement, { status: 200 }> & { readonly missing?: readonly string[] };

export interface WitnessOptions {
  readonly agent: string;
  /** Its name as a witness. */
  readonly name: string;
  readonly signer: Cosigner;
  /** The log's key and origin. */
  readonly logKey: NoteKey;
  readonly memory: WitnessMemory;
  readonly file: string;
  readonly now: () => number;
  /** Awaited before the known tree advances. */
  readonly onCosigning?: (nowMs: number, isFirst: boolean) => Promise<void>;
  /** See `restored.ts`. */
  readonly isRestored?: () => boolean;
  readonly log: Logger;
}

/** Holds committed batches until their inclusion is proven. */
export interface BatchReporter {
  proven(batches: Iterable<string>): void;
  /** The log failed to prove that it includes these. */
  sendAgain(batches: Iterable<string>): void;
}

export class Witness {
  reporter: BatchReporter | null = null;
  readonly #options: WitnessOptions;
  readonly #limited: LimitedLog;
  readonly #owed: Map<string, Owed>;
  /** The batches whose proofs the last refusal asked for, until the next cosignature. */
  #askedFor: ReadonlySet<string> = new Set();
  #tree: WitnessMemory['tree'];
  #last: Promise<unknown> = Promise.resolve();

  constructor(options: WitnessOptions) {
    this.#options = options;
    this.#limited = limitLog(options.log);
    this.#tree = options.memory.tree;
    this.#owed = new Map(options.memory.owed.map((owed) => [owed.batch, owed]));
  }

  /** Records a committed batch, which the log must now include. `leaf` is its leaf hash. */
  owe(batch: string, leaf: string): void {
    this.#owed.set(batch, { batch, leaf, since: this.#options.now() });
    for (const oldest of this.#owed.keys()) {
      if (this.#owed.size <= MAX_OWED) break;
      this.#owed.delete(oldest);
    }
  }

  /** Like `decide`, but turns errors into replies. */
  async answer(request: WitnessRequest): Promise<WitnessReply> {
    try {
      return await this.decide(request);
    } catch (error) {
      this.#options.log.error({ err: error }, 'a checkpoint could not be judged');
      return this.#reply(sizeOf(request.note), 400, 'the witness failed');
    }
  }

  /** Validates a request and cosigns it. Rejects if the new state cannot be saved. */
  decide(request: WitnessRequest): Promise<WitnessReply> {
    return this.inTurn(() => this.#decide(request));
  }

  /** Runs `work` between two requests. */
  inTurn<T>(work: (tree: KnownTree) => Promise<T>): Promise<T> {
    const done = this.#last.then(() => work(this.#tree));
    this.#last = done.catch(() => undefined);
    return done;
  }

  /** Leaves the known tree at a gap. Batches that are still spooled are sent again. Call `inTurn`. */
  async continueFrom(tree: KnownTree): Promise<void> {
    await writeMemory(this.#options.file, { tree, owed: [] });
    this.#tree = tree;
    const owed = [...this.#owed.keys()];
    this.#owed.clear();
    this.reporter?.sendAgain(owed);
  }

  async #decide(request: WitnessRequest): Promise<WitnessReply> {
    const size = sizeOf(request.note);
    if (this.#options.isRestored?.() === true) {
      const reason = 'it was restored with the server, and cannot tell what the log has lost';
      return this.#refuse(size, { status: 422, reason });
    }
    const proof = request.consistency.map((hash) => decodeBase64(hash));
    const { logKey } = this.#options;
    const judgement = judgeCheckpoint(
      { oldSize: request.oldSize, proof, note: request.note },
      logKey,
      this.#tree,
      nodeVerifier,
    );
    if (judgement.status !== 200) return this.#refuse(size, judgement);
    const proved = provedBatches(request, judgement.next, this.#owed);
    const missing = this.#overdue().flatMap(({ batch }) => (proved.has(batch) ? [] : batch));
    const [first] = missing;
    if (first !== undefined) {
      const asked = [...this.#askedFor];
      if (asked.length === MAX_MISSING && asked.every((batch) => proved.has(batch))) {
        await this.#remember(judgement.next, proved);
      }
      const reason = `batch ${first} has a receipt and is not shown to be in the log`;
      return this.#refuse(size, { status: 422, reason, missing: missing.slice(0, MAX_MISSING) });
    }
    await this.#remember(judgement.next, proved);
    // A batch that was sent again is owed again, and asking for it then is a first asking.
    this.#askedFor = new Set();
    return { ...this.#reply(size, 200, ''), line: this.#cosign(request.note) };
  }

  #overdue(): Owed[] {
    const limit = this.#options.now() - INCLUSION_GRACE_MS;
    return [...this.#owed.values()].filter(({ since }) => since < limit);
  }

  async #remember(next: Checkpoint, proved: ReadonlySet<string>): Promise<void> {
    await this.#options.onCosigning?.(this.#options.now(), this.#tree.size === 0);
    const tree = { size: next.size, root: next.root };
    const owed = [...this.#owed.values()].filter(({ batch }) => !proved.has(batch));
    await writeMemory(this.#options.file, { tree, owed });
    // Only now: the proofs hold for that tree alone.
    for (const batch of proved) this.#owed.delete(batch);
    this.#tree = tree;
    this.reporter?.proven(proved);
  }

  #cosign(note: string): string {
    const { name, signer, now } = this.#options;
    return cosign(note, name, signer, Math.floor(now() / 1_000));
  }

  #refuse(size: number, judgement: Refusal): WitnessReply {
    if (judgement.status === 409) return this.#reply(size, 409, 'another tree is known here');
    const { status, reason, missing = [] } = judgement;
    const isFirstAsking = missing.length > 0 && !missing.some((one) => this.#askedFor.has(one));
    if (missing.length > 0) this.#askedFor = new Set(missing);
    // The coordinator answers with the proofs. Sending a logged batch again would make it owed again.
    if (isFirstAsking) return { ...this.#reply(size, status, reason), missing: [...missing] };
    this.reporter?.sendAgain(missing);
    // Rate-limited, because anyone can send bad requests over HTTP.
    this.#limited(String(status), { status, reason, checkpoint: size }, NOT_COSIGNED, 'error');
    return { ...this.#reply(size, status, reason), missing: [...missing] };
  }

  #reply(checkpoint: number, status: WitnessReply['status'], reason: string): WitnessReply {
    const { agent } = this.#options;
    const { size } = this.#tree;
    return {
      v: 1,
      agent,
      checkpoint,
      status,
      size,
      line: null,
      reason: reason.slice(0, 300),
      missing: [],
    };
  }
}

/** The owed batches for which the request has a valid inclusion proof. */
function provedBatches(
  request: WitnessRequest,
  { size, root }: Checkpoint,
  owed: ReadonlyMap<string, Owed>,
): Set<string> {
  const proved = new Set<string>();
  for (const { batch, index, path } of request.batches) {
    const leaf = owed.get(batch)?.leaf;
    if (leaf === undefined) continue;
    const hashes = path.map((hash) => decodeBase64(hash));
    if (verifyInclusion(decodeHex(leaf), index, size, hashes, root, nodeVerifier.sha256)) {
      proved.add(batch);
    }
  }
  return proved;
}

/** The size matches a reply to its request. */
const sizeOf = (note: string): number => checkpointIn(note)?.size ?? 0;

/** Not verified. Null if the note is malformed. */
export function checkpointIn(note: string): Checkpoint | null {
  try {
    return parseCheckpoint(parseNote(note).text);
  } catch {
    return null;
  }
}
