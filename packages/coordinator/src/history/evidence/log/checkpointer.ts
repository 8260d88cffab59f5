/**
 * Signs tree heads and has them cosigned.
 *
 *     idle   -- the log grew ---------------------------------> asking
 *     asking -- all replied, or a quorum did LINGER_MS ago ---> idle
 *     asking -- no quorum in time ----------------------------> idle, then a newer head
 *
 * Only one head is pending at a time. Losing one is harmless, since a later head covers its leaves.
 * A cosigned head is stored and sent to all agents. Their next batches refer to it, which proves
 * that those votes are newer.
 */
import {
  addSignatureLines,
  digestOf,
  encodeBase64,
  encodeUtf8,
  headOf,
  signCheckpoint,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { onWitnessReply, sendSeen, sendWitnessRequest, type Bus } from '@trustmonitor/bus';
import { TIEBREAKER, type WitnessReply } from '@trustmonitor/protocol';
import {
  insertCheckpoint,
  selectNewestCheckpoint,
  storeCosigned,
  updateRefused,
  updateTied,
} from '../../../platform/store/checkpoints.ts';
import { selectLogTree } from '../../../platform/store/log.ts';
import { HttpWitnesses } from './http-witnesses.ts';
import { MissingBatches } from './missing-batches.ts';
import { isCheckpointDue } from './pace.ts';
import { consistencyPath, batchProofsFor } from './proofs.ts';
import type { Transparency } from './transparency.ts';
import {
  isEnough,
  nameOfKey,
  signerOf,
  fitLines,
  type WitnessSet,
  type Witness,
} from './witnesses.ts';
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';
import { backgroundJob, type PlainJob } from '../../../platform/runtime/background-job.ts';
import { BEAT_MS } from '../../../platform/runtime/tick.ts';
import type { TileReads } from './tile-cache.ts';
import type { CalmDeps } from '../../../platform/runtime/calm.ts';

const PLAN = {
  name: 'sign-checkpoints',
  failure: 'cannot create a checkpoint',
  level: 'error',
  /** A busy log gets one head a second at most (`pace.ts`). */
  everyMs: 1_000,
} as const;
/** More would queue for the lane's connections. */
const ASKED_AT_ONCE = 3;
/** Once the policy is met and all were asked, the slower witnesses get this long. */
const LINGER_MS = 300;
/** A head without a quorum is replaced after this time. */
const COSIGN_TIMEOUT_MS = 5_000;
/** What a witness answers if it cannot read the request or store its state, as on a full disk. */
const WITNESS_FAILED = 400;
const NOT_CONSISTENT = 422;
/** Of missing batches, for one head: all that an honest witness remembers. */
const MAX_PAGES = 80;
const AFTER_A_LOSS =
  '. If a newer copy of the database exists, restore it; otherwise run "trustmonitor log continue --root-key FILE"';

export interface CheckpointerDeps extends TaskDeps, CalmDeps {
  readonly bus: Bus;
  readonly transparency: Pick<Transparency, 'signer' | 'witnessSet'>;
  /** Overrides the policy's URLs of public witnesses, by name. */
  readonly witnessUrls: ReadonlyMap<string, string>;
  /** The tiebreaker's line, if a witness is revoked and this server has the root key. */
  readonly standIn?: (note: string, witnessSet: WitnessSet) => string | null;
  /** Gives witnesses what a restore would lose. */
  readonly tail?: {
    handOver(witnesses: readonly Witness[], from: number, to: number): Promise<void>;
    noteRefusal(witness: Witness, note: string): Promise<void>;
  };
}

/** The head that awaits cosignatures. */
interface PendingHead {
  /** The witnesses and policies at the time of signing. */
  readonly witnessSet: WitnessSet;
  readonly size: number;
  readonly root: Uint8Array;
  readonly note: string;
  /** When the last witness was asked. Reading each one's proofs can take longer than the first need to reply. */
  askedAtMs: number;
  /** Signature lines by the key that made them. */
  readonly lines: Map<string, string>;
  /** Agents that cosigned or refused. */
  readonly answered: Set<string>;
  /** By agent, the first batch of each page that it reported missing and was sent proofs for. */
  readonly shown: Map<string, readonly string[]>;
  enoughAtMs: number | null;
}

export class Checkpointer {
  readonly #deps: CheckpointerDeps;
  readonly #job: PlainJob;
  #public: HttpWitnesses;
  /** Size of the newest tree that each witness is known to have cosigned. */
  readonly #known = new Map<string, number>();
  /** The same from replies that came too late, for the next head. */
  readonly #late = new Map<string, number>();
  readonly #missing = new MissingBatches();
  #pending: PendingHead | null = null;
  #published: PendingHead | null = null;
  #newestSize = 0;
  #publishedAtMs = -Infinity;
  /** By the monotonic clock. */
  #lookedAt = -Infinity;
  #subscription: { unsubscribe(): void } | null = null;

  constructor(deps: CheckpointerDeps) {
    this.#deps = deps;
    const rest = deps.calm.rest(BEAT_MS, ['log']);
    this.#job = backgroundJob(deps.log, { ...PLAN, rest }, () => this.#turn());
    this.#public = new HttpWitnesses(deps);
  }

  async start(): Promise<void> {
    const { bus, database, log } = this.#deps;
    const newest = await selectNewestCheckpoint(database, { cosigned: true });
    this.#newestSize = newest?.size ?? 0;
    this.#pending = null;
    this.#public = new HttpWitnesses(this.#deps);
    this.#subscription = onWitnessReply(
      bus,
      (reply) => this.#take(reply),
      (subject, error) => log.warn({ subject, err: error }, 'malformed reply from a witness'),
    );
    const note = newest?.cosigned ?? null;
    if (note !== null) sendSeen(bus, { v: 1, note });
    this.#job.start();
  }

  async stop(): Promise<void> {
    this.#public.stop();
    this.#subscription?.unsubscribe();
    await this.#job.stop();
  }

  /** The log grew. */
  wake(): void {
    this.#job.wake();
  }

  async #turn(): Promise<number> {
    try {
      const head = this.#pending;
      if (head !== null && this.#isDone(head)) await this.#publish(head);
      else if (head !== null && this.#isOverdue(head)) await this.#giveUp(head);
      // Only batches have come since that head, and they wait for the next.
      const isQuiet =
        head !== null &&
        head === this.#published &&
        this.#deps.calm.hasLastedSince(this.#lookedAt, ['log']);
      if (this.#pending === null && !isQuiet) await this.#askAboutNewest();
    } catch (error) {
      this.#job.fail(error);
    }
    return this.#pending === null ? PLAN.everyMs : LINGER_MS;
  }

  #isDone(head: PendingHead): boolean {
    const now = this.#deps.clock();
    if (head.enoughAtMs === null) return false;
    const all = head.answered.size === head.witnessSet.witnesses.length;
    return all || now - Math.max(head.enoughAtMs, head.askedAtMs) >= LINGER_MS;
  }

  #isOverdue({ enoughAtMs, askedAtMs }: PendingHead): boolean {
    return enoughAtMs === null && this.#deps.clock() - askedAtMs >= COSIGN_TIMEOUT_MS;
  }

  /** Leaves the head to the root's holder if only the tiebreaker is missing, and continues from one that was completed so. */
  async #giveUp({ size, lines, witnessSet }: PendingHead): Promise<void> {
    const { database, bus, log, tail } = this.#deps;
    log.warn({ size }, 'too few witnesses answered; asking again');
    this.#pending = null;
    if (!isEnough(witnessSet, new Set([...lines.keys(), ...witnessSet.tiebreakers]))) return;
    await updateTied(database, size, [...lines.values()]);
    const newest = await selectNewestCheckpoint(database, { cosigned: true });
    const from = this.#newestSize;
    if (newest === null || newest.cosigned === null || newest.size <= from) return;
    this.#newestSize = newest.size;
    sendSeen(bus, { v: 1, note: newest.cosigned });
    await tail?.handOver(witnessSet.witnesses, from, newest.size);
  }

  async #askAboutNewest(): Promise<void> {
    const { database, clock, transparency } = this.#deps;
    this.#lookedAt = performance.now();
    const elapsedMs = Math.abs(clock() - this.#publishedAtMs);
    if (!(await isCheckpointDue(database, this.#newestSize, elapsedMs))) return;
    const tree = await selectLogTree(database);
    // Read after the tree, so that the policy is at least as new as its leaves.
    const witnessSet = await transparency.witnessSet(database, this.#newestSize);
    const { signer } = transparency;
    const root = headOf(tree, nodeVerifier.sha256);
    const note = signCheckpoint({ origin: witnessSet.origin, size: tree.size, root }, signer);
    await insertCheckpoint(database, { size: tree.size, root, note });
    const head: PendingHead = {
      witnessSet,
      size: tree.size,
      root,
      note,
      askedAtMs: clock(),
      lines: new Map(),
      answered: new Set(),
      shown: new Map(),
      enoughAtMs: isEnough(witnessSet, new Set()) ? clock() : null,
    };
    this.#pending = head;
    for (const [agent, size] of this.#late) this.#known.set(agent, size);
    this.#late.clear();
    const standIn = this.#deps.standIn?.(note, witnessSet) ?? null;
    if (standIn !== null) this.#takeLines(head, TIEBREAKER.agent, [standIn]);
    this.#askPublic(head);
    const reads: TileReads = new Map();
    for (let at = 0; at < witnessSet.witnesses.length; at += ASKED_AT_ONCE) {
      const some = witnessSet.witnesses.slice(at, at + ASKED_AT_ONCE);
      await Promise.all(some.map((witness) => this.#ask(head, witness, reads)));
    }
    head.askedAtMs = clock();
  }

  #askPublic(head: PendingHead): void {
    const { witnessUrls } = this.#deps;
    for (const { name, url: stated } of head.witnessSet.others) {
      const url = witnessUrls.get(name) ?? stated?.replace(/\/+$/, '');
      if (url === undefined) continue;
      void this.#public.ask({ name, url }, head, (lines) => {
        if (this.#pending !== head) return;
        this.#takeLines(head, name, lines);
        this.#job.wake();
      });
    }
  }

  async #ask({ size, note }: PendingHead, { agent }: Witness, reads?: TileReads): Promise<void> {
    const { bus, database } = this.#deps;
    const oldSize = Math.min(this.#known.get(agent) ?? this.#newestSize, size);
    const proof = await consistencyPath(database, oldSize, size, reads);
    sendWitnessRequest(bus, agent, {
      v: 1,
      note,
      oldSize,
      consistency: proof.map((hash) => encodeBase64(hash)),
      batches: await batchProofsFor(
        database,
        agent,
        { from: oldSize, size },
        this.#missing.of(agent),
        reads,
      ),
    });
  }

  #take(reply: WitnessReply): void {
    // The others do not wait for a witness that catches up, so it continues with the next head.
    this.#missing.note(reply);
    const [firstMissing] = reply.missing;
    if (firstMissing !== undefined) this.#known.set(reply.agent, reply.size);
    const head = this.#pending;
    const witness = head?.witnessSet.witnesses.find(({ agent }) => agent === reply.agent);
    if (head === null || witness === undefined || reply.checkpoint !== head.size) {
      this.#takeLate(reply);
      return;
    }
    this.#late.delete(reply.agent);
    // A witness that has seen a larger tree than ours is refusing.
    const isBehind = reply.size <= head.size;
    if (reply.status === 409 && isBehind) {
      // A slow witness is asked twice, and answers the second request so once it has cosigned the first.
      if (!head.answered.has(reply.agent)) this.#askAgain(head, witness, reply.size);
      return;
    }
    const shown = head.shown.get(reply.agent) ?? [];
    if (firstMissing !== undefined && !shown.includes(firstMissing) && shown.length < MAX_PAGES) {
      head.shown.set(reply.agent, [...shown, firstMissing]);
      this.#resend(head, witness);
      return;
    }
    head.answered.add(reply.agent);
    if (reply.status === 200 && reply.line !== null) {
      this.#known.set(witness.agent, head.size);
      this.#takeLines(head, witness.name, [reply.line]);
    } else {
      void this.#alarm(witness, reply);
      if (reply.status !== WITNESS_FAILED) this.#noteRefusal(head, witness);
    }
    this.#job.wake();
  }

  #takeLate({ agent, status, size, checkpoint, missing }: WitnessReply): void {
    // Otherwise a witness that was late once needs two requests for every later head, and stays late.
    if (status === 200 || status === 409) this.#late.set(agent, size);
    // It is shown a gap only in answer to a refusal.
    const head = this.#published;
    const isRefusal = size > checkpoint || (status === NOT_CONSISTENT && missing.length === 0);
    if (head?.size !== checkpoint || !isRefusal) return;
    const witness = head.witnessSet.witnesses.find((one) => one.agent === agent);
    if (witness !== undefined) this.#noteRefusal(head, witness);
  }

  #noteRefusal({ note }: PendingHead, witness: Witness): void {
    this.#deps.tail?.noteRefusal(witness, note).catch((error: unknown) => {
      this.#deps.log.error({ err: error, witness: witness.name }, 'cannot answer a refusal');
    });
  }

  /** The witness has a different tree size than expected, as after a restart. */
  #askAgain(head: PendingHead, witness: Witness, size: number): void {
    if (this.#known.get(witness.agent) === size) {
      head.answered.add(witness.agent);
      return;
    }
    this.#known.set(witness.agent, size);
    this.#resend(head, witness);
  }

  #resend(head: PendingHead, witness: Witness): void {
    this.#ask(head, witness).catch((error: unknown) => {
      this.#deps.log.error({ err: error, witness: witness.name }, 'cannot contact a witness');
    });
  }

  /** Ignores lines that no known witness signed. */
  #takeLines(head: PendingHead, witness: string, lines: readonly string[]): void {
    const { clock, log } = this.#deps;
    const { witnessSet, note } = head;
    const signed = lines.flatMap((line) => {
      const key = signerOf(note, line, witnessSet);
      return key === undefined ? [] : [[nameOfKey(key), line] as const];
    });
    if (signed.length === 0) log.error({ witness }, 'a cosignature does not verify');
    for (const [name, line] of signed) head.lines.set(name, line);
    if (isEnough(witnessSet, new Set(head.lines.keys()))) head.enoughAtMs ??= clock();
  }

  /** A refusal can mean data loss or tampering. A witness that could not judge proves nothing. */
  async #alarm(
    witness: Witness,
    { status, reason, checkpoint, size }: WitnessReply,
  ): Promise<void> {
    const { database, log } = this.#deps;
    if (status === WITNESS_FAILED && size <= checkpoint) {
      log.warn({ witness: witness.name, reason }, 'a witness cannot cosign: see its log');
      return;
    }
    log.error(
      { witness: witness.name, status, reason, checkpoint, knows: size },
      'a witness refuses to cosign: the log may have been rolled back or forked',
    );
    // Only a longer or different history proves that this database lost something.
    const isProven = size > checkpoint || status === NOT_CONSISTENT;
    const advice = isProven ? AFTER_A_LOSS : '';
    const refused =
      size > checkpoint
        ? `${witness.name} has seen ${size} entries, and this database has ${checkpoint}`
        : `${witness.name} says: ${reason}`;
    await updateRefused(database, checkpoint, refused + advice).catch((error: unknown) => {
      log.warn({ err: error }, 'the refusal of a witness cannot be stored');
    });
  }

  async #publish(head: PendingHead): Promise<void> {
    const { database, bus, clock } = this.#deps;
    const note = addSignatureLines(head.note, fitLines(head.witnessSet, head.lines));
    const isFirst = await storeCosigned(database, head, {
      size: head.size,
      cosigned: note,
      noteDigest: digestOf(encodeUtf8(note)),
      cosignedAtMs: head.enoughAtMs ?? clock(),
    });
    const from = this.#newestSize;
    this.#newestSize = head.size;
    this.#published = head;
    this.#publishedAtMs = clock();
    this.#pending = null;
    // Otherwise another coordinator has already sent its checkpoint.
    if (isFirst) sendSeen(bus, { v: 1, note });
    await this.#deps.tail?.handOver(head.witnessSet.witnesses, from, head.size);
  }
}
