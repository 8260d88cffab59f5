/**
 * The coordinator's votes on heartbeats and composites. They are signed results, which are processed
 * like any agent's. As with an agent, batches form one chain, and the next is sealed only after the
 * previous one is stored or refused.
 *
 *     idle    -- asked ----------------------------> judging (reads reports, seals a batch)
 *     judging -- offered to the loop --------------> waiting for the receipt
 *     judging -- turned away, or an error ---------> idle; the vote is missing, as an agent's is
 *     waiting -- committed: it is the chain's head --> idle
 *     waiting -- refused: the head stays ------------> idle
 *
 * Requests that arrived meanwhile are processed at once.
 */
import {
  digestOf,
  encodeHex,
  encodeUtf8,
  parseCheckpoint,
  parseNote,
  sealBatch,
  type Signer,
} from '@trustmonitor/evidence';
import {
  decodeCheck,
  decodeType,
  DUTY_SHARD,
  PUSH,
  formatTimestamp,
  type Monitor,
  type Receipt,
  type Result,
  type SeenCheckpoint,
} from '@trustmonitor/protocol';
import type { MonitorEffect, Ask } from '../../core/rounds/effects.ts';
import type { ReceivedBatch } from '../../core/votes/verify-batch.ts';
import type { Database } from '../../platform/store/database.ts';
import { selectHeartbeats } from './heartbeats-table.ts';
import { selectNewestCheckpoint } from '../../platform/store/checkpoints.ts';
import { selectNewestBatch } from '../../platform/store/batches.ts';
import { describeExcuse, judge } from './judge.ts';
import { extendDeadlines, isWarningDue, readMaintenance } from './maintenance.ts';
import type { PingAvailability } from './ping-availability.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { CompositeReader } from '../../platform/store/composites.ts';
import { judgeComposite } from '../composites/judge.ts';

/** Well below the count and size limits of a batch. */
const MAX_RESULTS = 500;
/** Each takes a transaction, for which the next votes wait. The others follow with their next rounds. */
const MAX_EXCUSED = 50;

export interface PushVoterDeps extends TaskDeps {
  readonly listening: PingAvailability;
  readonly signer: Signer;
  readonly network: string;
  /** False if the batch is not accepted; no receipt follows. */
  readonly offer: (batch: ReceivedBatch) => boolean;
  /** Called for a job that would be late, had our own downtime not moved its deadline. */
  readonly onExcused: (monitor: Monitor, reason: string) => Promise<void>;
}

/** The newest batch of the chain that is stored. */
interface Head {
  readonly seq: number;
  readonly digest: string | null;
}

export class PushVoter {
  readonly composites = new CompositeReader();
  readonly #deps: PushVoterDeps;
  #head: Head = { seq: 0, digest: null };
  #asked: MonitorEffect<Ask>[] = [];
  readonly #excused: [monitor: Monitor, reason: string][] = [];
  #waiting: ((receipt: Receipt | null) => void) | null = null;
  #running: Promise<void> | null = null;
  #stopping = true;

  constructor(deps: PushVoterDeps) {
    this.#deps = deps;
  }

  /**
   * Resumes the stored chain. Call only after taking the duty shard: its previous owner can no
   * longer write, so the chain cannot fork.
   */
  async start(): Promise<void> {
    const newest = await selectNewestBatch(this.#deps.database, PUSH.agent);
    this.#head = newest ?? { seq: 0, digest: null };
    this.#stopping = false;
  }

  async stop(): Promise<void> {
    this.#stopping = true;
    this.#asked = [];
    this.#waiting?.(null);
    await this.#running;
  }

  ask(asks: readonly MonitorEffect<Ask>[]): void {
    if (this.#stopping) return;
    this.#asked.push(...asks);
    if (this.#asked.length > 0) this.#running ??= this.#run();
  }

  receive(receipt: Receipt): void {
    this.#waiting?.(receipt);
  }

  async #run(): Promise<void> {
    while (this.#asked.length > 0 && !this.#stopping) {
      const asks = this.#asked.splice(0, MAX_RESULTS);
      try {
        await this.#answer(asks.filter((ask) => this.#isInTime(ask)));
        for (const one of this.#excused.splice(0).slice(0, MAX_EXCUSED))
          await this.#deps.onExcused(...one);
      } catch (error) {
        this.#deps.log.warn({ err: error }, 'cannot evaluate heartbeats and composites');
      }
    }
    this.#running = null;
  }

  #isInTime({ effect }: MonitorEffect<Ask>): boolean {
    return this.#deps.clock() <= effect.at + effect.expiresInMs;
  }

  async #answer(asks: readonly MonitorEffect<Ask>[]): Promise<void> {
    const { database, clock, offer } = this.#deps;
    const results = [
      ...(await this.#judgeHeartbeats(asks.filter((ask) => !isForComposite(ask)))),
      ...(await this.#judgeComposites(asks.filter(isForComposite))),
    ];
    if (results.length === 0) return;
    const { message, digest, seq } = this.#seal(results, await newestSeen(database));
    const receipt = this.#receipt();
    const batch = { agent: PUSH.agent, shard: DUTY_SHARD, message, arrivedAtMs: clock() };
    if (!offer(batch)) return;
    if ((await receipt)?.status === 'committed') this.#head = { seq, digest };
  }

  #receipt(): Promise<Receipt | null> {
    return new Promise((resolve) => {
      this.#waiting = (receipt) => {
        this.#waiting = null;
        resolve(receipt);
      };
    });
  }

  #seal(results: readonly Result[], seen: SeenCheckpoint | null): ReturnType<typeof sealBatch> {
    const { network, clock, signer } = this.#deps;
    const header = {
      network,
      agent: PUSH.agent,
      seq: this.#head.seq + 1,
      prev: this.#head.digest,
      sealedAt: formatTimestamp(clock()),
      seen,
    };
    return sealBatch(header, results, signer);
  }

  async #judgeHeartbeats(asks: readonly MonitorEffect<Ask>[]): Promise<Result[]> {
    if (asks.length === 0) return [];
    const { database, listening } = this.#deps;
    // Judged as of now: if the process freezes below, that time is no job's fault.
    const heardUntilMs = await listening.settle();
    const heartbeats = await selectHeartbeats(database, listMonitors(asks));
    const windows = await readMaintenance(database, heartbeats, heardUntilMs);
    return asks.flatMap((ask): Result[] => {
      const { id, check } = ask.scheduled.definition;
      const heartbeat = heartbeats.get(id);
      const decoded = decodeCheck(check);
      if (decoded.type !== 'heartbeat' || heartbeat === undefined) return [];
      const expected = decoded.heartbeat;
      const deadlines = extendDeadlines(expected, heartbeat, windows.get(id) ?? []);
      const judgement = judge(expected, { ...heartbeat, ...deadlines }, heardUntilMs);
      if (
        judgement.outcome !== 'down' &&
        isWarningDue(expected, heartbeat, windows.get(id) ?? [], heardUntilMs)
      )
        this.#excused.push([ask.scheduled.definition, describeExcuse(expected, heartbeat)]);
      return [{ v: 1, ...this.#describe(ask), ...judgement }];
    });
  }

  async #judgeComposites(asks: readonly MonitorEffect<Ask>[]): Promise<Result[]> {
    const { database, clock } = this.#deps;
    const counted = await this.composites.read(database, listMonitors(asks), clock());
    return asks.flatMap((ask): Result[] => {
      const { definition, revision } = ask.scheduled;
      const composite = counted.find(({ monitor }) => monitor.id === definition.id);
      // After an edit, the loop is about to drop this round.
      if (composite?.monitor.revision !== revision) return [];
      const { timeoutMs } = definition.check;
      return [{ v: 2, ...this.#describe(ask), timeoutMs, ...judgeComposite(composite) }];
    });
  }

  #describe({ scheduled, effect }: MonitorEffect<Ask>) {
    return {
      network: this.#deps.network,
      agent: PUSH.agent,
      region: PUSH.region,
      monitor: scheduled.definition.id,
      check: scheduled.checkDigest,
      round: effect.round,
      ...NOTHING_PROBED,
      startedAt: formatTimestamp(this.#deps.clock()),
    };
  }
}

const isForComposite = ({ scheduled }: MonitorEffect<Ask>): boolean =>
  decodeType(scheduled.definition.check) === 'composite';

const listMonitors = (asks: readonly MonitorEffect<Ask>[]): string[] =>
  asks.map(({ scheduled }) => scheduled.definition.id);

/** Like an agent's, the batch refers to a witnessed checkpoint to prove that it is newer. */
async function newestSeen(database: Database): Promise<SeenCheckpoint | null> {
  const note = (await selectNewestCheckpoint(database, { cosigned: true }))?.cosigned ?? null;
  if (note === null) return null;
  const { size, root } = parseCheckpoint(parseNote(note).text);
  return { size, root: encodeHex(root), note: digestOf(encodeUtf8(note)) };
}

const NOTHING_PROBED = {
  attempt: 1,
  final: true,
  durationMs: 0,
  phases: {
    resolveUs: null,
    connectUs: null,
    tlsUs: null,
    processingUs: null,
    transferUs: null,
    totalUs: 0,
  },
  response: null,
  selfCheck: { canaries: null, loopDelayUs: 0, queued: 0 },
} as const;
