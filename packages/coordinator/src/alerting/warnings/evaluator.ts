/**
 * Judges the committed rounds of this coordinator's monitors, and writes the warnings that change. A
 * healthy round costs no query, and the evaluator sleeps while there is nothing to read or write.
 */
import type { Logger } from 'pino';
import {
  HOUR_MS,
  isOneOff,
  isValuesResult,
  type Monitor,
  type Result,
} from '@trustmonitor/protocol';
import { confirmedStateOf } from '@trustmonitor/quorum';
import type { AgentRoster } from '../../core/agents/roster.ts';
import { newRoundId } from '../../core/rounds/round-id.ts';
import type { Decisions } from '../../core/rounds/decisions.ts';
import type { ScheduledMonitor, Scheduler } from '../../core/rounds/scheduler.ts';
import { tallyResults } from '../../messages/sightings.ts';
import { judgeRound, type Known, type Round } from './judge.ts';
import type { WarningDetails, WarningKind } from './kind.ts';
import type { EventReport } from './report-event.ts';
import type { WarningStore, WarningWrite } from './store.ts';
import type { StoredWarning } from './warnings-table.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { fromStoredStage } from './stored-stage.ts';

const LOAD_AT_ONCE = 1_000;
const WRITE_AT_ONCE = 200;
/** Lets the first rounds of many monitors share one query. */
const GATHER_MS = 200;
const MAX_WAITING_ROUNDS = 8;
const MAX_RESULTS = 512;
const NOTHING: Known = {};

export interface WarningEvaluatorDeps {
  readonly scheduler: Pick<Scheduler, 'get'>;
  readonly roster: Pick<AgentRoster, 'addresses'>;
  readonly store: WarningStore;
  /** What was reported past that store. */
  readonly unstored?: {
    readonly isEmpty: boolean;
    /** The monitors whose warnings it has stored since the last call. */
    takeStored(): readonly string[];
  };
  readonly log: Logger;
}

interface Followed extends Pick<ScheduledMonitor, 'definition' | 'checkDigest' | 'shard'> {
  /** Of rounds that are still open. */
  results: Result[];
  /** Both only while its regions have states. */
  failures?: readonly Result[] | undefined;
  last?: Round | undefined;
  tallies?: Round['tallies'];
  /** Rounds that wait for the stored state; null once it is loaded. */
  waiting: Round[] | null;
  readonly kinds: Record<string, Known>;
}

interface Change {
  readonly followed: Followed;
  readonly kind: WarningKind;
  readonly atMs: number;
  readonly isReported: boolean;
  readonly events: readonly EventReport[];
}

export class WarningEvaluator extends BackgroundJob<WarningEvaluatorDeps> {
  protected readonly plan = { name: 'evaluate-warnings', everyMs: HOUR_MS, retryMs: 1_000 };
  /** An edit or a takeover makes a new definition object, so the stored state is read again. */
  readonly #followed = new WeakMap<Monitor, Followed>();
  readonly #unloaded = new Set<Followed>();
  readonly #changes = new Map<string, Change>();
  readonly #addresses = (): string[] => this.deps.roster.addresses();
  #isIdle = true;

  /** Called by the loop after each commit. Only updates memory. */
  observe({ results, rounds, regions }: Pick<Decisions, 'results' | 'rounds' | 'regions'>): void {
    const { scheduler } = this.deps;
    this.#forgetOutdated();
    for (const { result, counted } of results) {
      const scheduled = scheduler.get(result.monitor);
      if (scheduled?.checkDigest !== result.check) continue;
      const followed = this.#follow(scheduled);
      if (result.final && result.outcome === 'down' && !isOneOff(result))
        noteFailure(followed, result);
      if (result.final && !counted) continue;
      // Not `push`: the list has grown old, and even as garbage it would keep the result until a full collection.
      if (followed.results.length < MAX_RESULTS) followed.results = [...followed.results, result];
    }
    for (const { scheduled, effect } of rounds) {
      const now = scheduler.get(scheduled.definition.id);
      if (now?.definition === scheduled.definition) this.#close(now, effect.round);
    }
    for (const { scheduled } of regions) this.#repeat(scheduled.definition);
    if (!this.#isIdle || this.#unloaded.size + this.#changes.size === 0) return;
    this.#isIdle = false;
    this.wake();
  }

  /** Memory has judged later rounds than these. */
  #forgetOutdated(): void {
    const { unstored, scheduler, store } = this.deps;
    for (const id of unstored?.takeStored() ?? []) {
      for (const { name, canPage } of store.kinds)
        if (canPage) this.#changes.delete(`${id}/${name}`);
      const definition = scheduler.get(id)?.definition;
      if (definition !== undefined) this.#followed.delete(definition);
    }
  }

  #follow({ definition, checkDigest, shard }: ScheduledMonitor): Followed {
    const known = this.#followed.get(definition);
    if (known !== undefined) return known;
    const followed = { definition, checkDigest, shard, results: [], waiting: [], kinds: {} };
    this.#followed.set(definition, followed);
    this.#unloaded.add(followed);
    return followed;
  }

  #close(scheduled: ScheduledMonitor, round: Round['round']): void {
    const followed = this.#follow(scheduled);
    const results = followed.results.filter(
      (result) => result.round === round.id || (result.round < round.id && isValuesResult(result)),
    );
    followed.results = followed.results.filter((result) => result.round > round.id);
    // An outage says nothing about one address.
    followed.tallies =
      scheduled.state.incident === null
        ? tallyResults(followed.tallies, results, scheduled.definition.check)
        : undefined;
    const seen = {
      monitor: scheduled.definition,
      state: scheduled.state,
      round,
      results,
      failures: followed.failures,
      tallies: followed.tallies,
      addresses: this.#addresses,
    };
    followed.last = scheduled.state.regional === undefined ? undefined : seen;
    if (followed.last === undefined) followed.failures = undefined;
    this.#take(followed, seen);
  }

  /** After a late vote. */
  #repeat(monitor: Monitor): void {
    const followed = this.#followed.get(monitor);
    const state = this.deps.scheduler.get(monitor.id)?.state;
    if (followed?.last === undefined || state === undefined || state === followed.last.state)
      return;
    this.#take(followed, {
      ...followed.last,
      state,
      failures: followed.failures,
      isRepeated: true,
    });
  }

  #take(followed: Followed, seen: Round): void {
    if (followed.waiting === null) this.#judge(followed, seen);
    else followed.waiting = [...followed.waiting, seen].slice(-MAX_WAITING_ROUNDS);
  }

  #judge(followed: Followed, seen: Round, kinds = this.deps.store.kinds): void {
    for (const kind of kinds) {
      const before = followed.kinds[kind.name] ?? NOTHING;
      const judged = this.#judgeSafely(kind, seen, before);
      if (judged === before) continue;
      const { events: happened = [], ...after } = judged;
      followed.kinds[kind.name] = after;
      const key = `${followed.definition.id}/${kind.name}`;
      const [unwritten, atMs] = [this.#changes.get(key), seen.round.closedAt];
      const isReported = after.open !== before.open || unwritten?.isReported === true;
      if (isReported || happened.length > 0 || mustBeStored(kind, before, after)) {
        const { monitor } = seen;
        const added = happened.map((event) => ({ ...event, id: newRoundId(atMs), monitor, atMs }));
        const events = [...(unwritten?.events ?? []), ...added];
        this.#changes.set(key, { followed, kind, atMs, isReported, events });
      }
    }
  }

  /** A fault in one kind must stop neither the loop nor the other kinds. */
  #judgeSafely(kind: WarningKind, seen: Round, known: Known): Known {
    try {
      return judgeRound(kind, seen, known);
    } catch (error) {
      const about = { err: error, monitor: seen.monitor.id, kind: kind.name };
      this.deps.log.error(about, 'cannot judge a round for warnings');
      return known;
    }
  }

  async run(): Promise<number> {
    this.#isIdle = this.#unloaded.size + this.#changes.size === 0;
    if (this.#isIdle) return HOUR_MS;
    if (this.deps.unstored?.isEmpty === false) return GATHER_MS;
    this.#forgetOutdated();
    // Changes go first, so that an edited monitor loads what its last revision reported.
    while (this.#changes.size > 0) await this.#write();
    if (this.#unloaded.size > 0) await this.#load();
    return this.#unloaded.size >= LOAD_AT_ONCE ? 0 : GATHER_MS;
  }

  async #load(): Promise<void> {
    const all = [...this.#unloaded].slice(0, LOAD_AT_ONCE);
    const ids = all.map(({ definition }) => definition.id);
    const { open, memories } = await this.deps.store.load(ids);
    const current = all.filter((followed) => this.#isCurrent(followed));
    const byId = new Map(current.map((followed) => [followed.definition.id, followed]));
    for (const { monitor, kind, checkDigest, memory } of memories) {
      const followed = byId.get(monitor);
      if (followed?.checkDigest === checkDigest)
        followed.kinds[kind] = { memory: memory ?? undefined };
    }
    for (const warning of open) {
      const kinds = byId.get(warning.monitor)?.kinds ?? {};
      const known = kinds[warning.kind];
      const state = this.deps.scheduler.get(warning.monitor)?.state;
      const isAhead = state !== undefined && confirmedStateOf(state) !== 'partial';
      kinds[warning.kind] = {
        ...known,
        isAhead,
        open: [...(known?.open ?? []), problemOf(warning)],
      };
    }
    for (const followed of all) this.#unloaded.delete(followed);
    const openings = new Map(open.map((one) => [`${one.monitor}/${one.kind}`, one.openedAt]));
    for (const followed of current) this.#judgeWaiting(followed, openings);
  }

  /** A round that waited for the database must not resolve what memory has paged for since. */
  #judgeWaiting(followed: Followed, openings: ReadonlyMap<string, Date>): void {
    for (const seen of followed.waiting ?? []) {
      const isNews = ({ name, canPage }: WarningKind): boolean =>
        !canPage ||
        seen.round.openedAt >= (openings.get(`${seen.monitor.id}/${name}`)?.getTime() ?? 0);
      this.#judge(followed, seen, this.deps.store.kinds.filter(isNews));
    }
    followed.waiting = null;
  }

  #isCurrent(followed: Followed): boolean {
    const definition = this.deps.scheduler.get(followed.definition.id)?.definition;
    return definition !== undefined && this.#followed.get(definition) === followed;
  }

  async #write(): Promise<void> {
    const entries = [...this.#changes].slice(0, WRITE_AT_ONCE);
    await this.deps.store.write(entries.map(([, change]) => describeChange(change)));
    for (const [key, change] of entries) {
      if (this.#changes.get(key) === change) this.#changes.delete(key);
    }
  }
}

function describeChange({ followed, kind, atMs, isReported, events }: Change): WarningWrite {
  const { definition: monitor, checkDigest, shard, kinds } = followed;
  const { open: problems = [], resolution, memory } = kinds[kind.name] ?? {};
  return {
    shard,
    memory: kind.stored && {
      monitor: monitor.id,
      kind: kind.name,
      checkDigest,
      memory: kind.stored(memory),
    },
    report: isReported ? { kind, monitor, problems, resolution, atMs } : undefined,
    events,
  };
}

function noteFailure(followed: Followed, result: Result): void {
  const others = followed.failures?.filter(({ region }) => region !== result.region) ?? [];
  followed.failures = [...others, result];
}

function mustBeStored(kind: WarningKind, before: Known, after: Known): boolean {
  if (kind.stored === undefined || after.memory === before.memory) return false;
  return JSON.stringify(kind.stored(after.memory)) !== JSON.stringify(kind.stored(before.memory));
}

function problemOf(warning: StoredWarning): WarningDetails {
  const { summary, reason, advice, regions, subject, isShared } = warning;
  const problem = {
    summary,
    reason,
    advice: advice ?? undefined,
    regions,
    ...fromStoredStage(warning),
  };
  return isShared ? { ...problem, subject } : problem;
}
