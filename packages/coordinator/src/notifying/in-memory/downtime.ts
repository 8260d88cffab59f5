/**
 * Adds the outages that were confirmed in memory to their timelines, once the database is back. Otherwise the last
 * stored verdict would stand, and time that was paged as down would count as up. They wait in memory until then.
 */
import type { Span } from '@trustmonitor/evidence';
import { formatTimestamp, HOUR_MS, uuid7Time, type Uuid7 } from '@trustmonitor/protocol';
import { confirmedStateOf } from '@trustmonitor/quorum';
import type { Decisions } from '../../core/rounds/decisions.ts';
import { findExpiryMs, SHORTEST_GAP_MS } from '../../core/rounds/timeline.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectLastRounds, selectRoundPage } from '../../platform/store/rounds/index.ts';
import { overwriteSpan, selectOpenSpans } from '../../platform/store/timeline.ts';

const ROUNDS_AT_ONCE = 1_000;

export interface Downtime extends Span {
  readonly monitor: string;
}

export class DowntimeTracker {
  /** Also those that have ended. */
  readonly confirmed = new Set<Downtime>();
  /** By monitor: its latest rounds, if they were down. */
  readonly #failing = new Map<string, Omit<Downtime, 'toMs'> & { toMs: number }>();

  observe(decisions: Decisions): void {
    for (const {
      scheduled,
      effect: { round },
    } of decisions.rounds) {
      const { definition } = scheduled;
      const atMs = uuid7Time(round.id);
      const known = this.#failing.get(definition.id);
      if (round.verdict === 'down') {
        const goesOn = known !== undefined && atMs <= known.toMs + SHORTEST_GAP_MS;
        const span = goesOn ? known : { monitor: definition.id, fromMs: atMs, toMs: atMs };
        span.toMs = findExpiryMs(round, 'down', definition);
        this.#failing.set(definition.id, span);
        if (confirmedStateOf(decisions.read(scheduled).state) === 'down') this.confirmed.add(span);
      } else if (known !== undefined && round.verdict !== 'unknown') {
        known.toMs = Math.min(known.toMs, atMs);
        this.#failing.delete(definition.id);
      }
    }
  }
}

interface WriterDeps extends Pick<TaskDeps, 'database' | 'log'> {
  /** Runs once the timeline has the downtime, in a transaction that holds none of its locks. False repeats both later. */
  readonly onStored?: (tx: Queryable, downtime: Downtime) => Promise<boolean>;
}

export class DowntimeWriter extends BackgroundJob<WriterDeps> {
  protected readonly plan = { name: 'store-unrecorded-downtime', everyMs: 5_000 };
  readonly #waiting: Set<Downtime>;

  /** Wake it after adding to `waiting`. */
  constructor(deps: WriterDeps, waiting: Set<Downtime>) {
    super(deps);
    this.#waiting = waiting;
  }

  /** If the process ends first, its log is the only trace. */
  override async stop(): Promise<void> {
    await super.stop();
    for (const { monitor, fromMs, toMs } of this.#waiting) {
      const span = { from: formatTimestamp(fromMs), toAtLatest: formatTimestamp(toMs) };
      this.deps.log.warn(
        { monitor, ...span },
        'this downtime is not stored yet; reports will lack it if the process ends',
      );
    }
  }

  async run(): Promise<number> {
    for (const downtime of this.#waiting) {
      if (this.isStopping) break;
      const { database, onStored } = this.deps;
      const isStored = await database.transaction((tx) => storeDowntime(tx, downtime));
      const isDone =
        isStored && (!onStored || (await database.transaction((tx) => onStored(tx, downtime))));
      if (isDone) this.#waiting.delete(downtime);
    }
    return this.#waiting.size === 0 ? HOUR_MS : this.plan.everyMs;
  }
}

/** It ends early at a pause or a stored verdict. False while the loop may still write to that part of the timeline. */
async function storeDowntime(tx: Queryable, downtime: Downtime): Promise<boolean> {
  const { monitor, fromMs } = downtime;
  const [last] = await selectLastRounds(tx, [monitor]);
  const endMs = (await findFirstVerdictMs(tx, downtime)) ?? downtime.toMs;
  const toMs = (await findPauseMs(tx, monitor, endMs)) ?? endMs;
  const isPast = last !== undefined && uuid7Time(last.id) >= toMs;
  if (!isPast && (await findPauseMs(tx, monitor, Number.MAX_SAFE_INTEGER)) === null) return false;
  if (toMs > fromMs) await overwriteSpan(tx, monitor, { verdict: 'down', fromMs, toMs });
  return true;
}

/** Since when the monitor is paused or deleted at this time, if it is. */
async function findPauseMs(db: Queryable, monitor: string, atMs: number): Promise<number | null> {
  const [span] = await selectOpenSpans(db, [monitor], atMs);
  return span?.state === 'paused' ? span.atMs : null;
}

/** There may be many: another coordinator may have taken the monitor over, and recorded the outage. */
async function findFirstVerdictMs(
  db: Queryable,
  { monitor, fromMs, toMs }: Downtime,
): Promise<number | null> {
  const range = { from: new Date(fromMs), to: new Date(toMs) };
  let first: Uuid7 | undefined;
  let before: Uuid7 | null = null;
  do {
    const page = await selectRoundPage(db, monitor, { ...range, before }, ROUNDS_AT_ONCE);
    first = page.findLast(({ verdict }) => verdict !== 'unknown')?.id ?? first;
    before = page[ROUNDS_AT_ONCE - 1]?.id ?? null;
  } while (before !== null);
  return first === undefined ? null : uuid7Time(first);
}
