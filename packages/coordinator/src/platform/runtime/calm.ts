/**
 * Whether a coordinator may rely on being woken. While it is calm, jobs rest instead of polling (`rest` in
 * `background-job.ts`), and what still repeats shares one statement (`store/ask-together.ts`).
 *
 *     stirred -- alone, notifications arrive, and no setting has changed for a tick --> calm
 *     calm    -- a verdict, an alert or a log entry ----------------------------------> calm: its readers run
 *     calm    -- any other change, a peer, a lost listener or a slow database --------> stirred: all resting jobs run
 *
 * Triggers announce the changes of every writer (`store/wake-jobs.sql`). The loop and the API also do so directly, so their
 * pages never depend on a notification. Those of a peer would, so a coordinator with peers is never calm.
 */
import { BEAT_MS, TICK_MS } from './tick.ts';

/** For work that only a changed setting causes, or that nobody waits for. */
export const LONG_REST_MS = 600_000;

/** What checks change all day long. */
export type Topic = 'verdicts' | 'alerts' | 'log';

/** Any other table counts as a setting, so one that is missing here only costs CPU time. */
const TOPICS = new Map<string, Topic>([
  ['alert', 'alerts'],
  ['alert_event', 'alerts'],
  ['monitor_anomaly', 'alerts'],
  ['warning', 'alerts'],
  ['warning_monitor', 'alerts'],
  ['log_entry', 'log'],
]);

export const isSetting = (table: string): boolean => !TOPICS.has(table);

/** For a job that reads no topic. */
export const ONLY_SETTINGS: readonly Topic[] = [];

export interface CalmDeps {
  readonly calm: Calm;
}

/** The longer wait of an idle job, and what ends it. */
export interface Rest extends CalmDeps {
  /** At most a beat if a topic can give the job urgent work: nothing else makes up for a topic's lost notification. */
  readonly ms: number;
  readonly wakesOn: readonly Topic[];
}

type Condition = 'alone' | 'listening';

/** All times are monotonic. */
export class Calm {
  /** As of the last renewal of the leases. */
  hasPeers = false;
  readonly #unmet = new Set<Condition>(['alone', 'listening']);
  readonly #resting = new Map<() => void, readonly Topic[]>();
  readonly #changedAt = { verdicts: -Infinity, alerts: -Infinity, log: -Infinity };
  #stirredAt = -Infinity;
  #stirredUntil = -Infinity;

  get isCalm(): boolean {
    return this.#unmet.size === 0 && performance.now() >= this.#stirredUntil;
  }

  /** False also while a page may be on its way, which must not wait for another lane. */
  get mayShareLanes(): boolean {
    return this.isCalm && performance.now() >= this.#changedAt.alerts + TICK_MS;
  }

  /** A rest that ends when a setting or one of these topics changes. */
  rest(ms: number, wakesOn: readonly Topic[]): Rest {
    return { calm: this, ms, wakesOn };
  }

  /** For jobs that wait for another job's response to a change, which announces nothing. */
  hasSettled(topics: readonly Topic[]): boolean {
    return this.hasLastedSince(performance.now() - BEAT_MS, topics);
  }

  /** Whether the settings and these topics are as they were read at that time. They are for `LONG_REST_MS` at most. */
  hasLastedSince(at: number, topics: readonly Topic[]): boolean {
    const changedAt = Math.max(this.#stirredAt, ...topics.map((topic) => this.#changedAt[topic]));
    return this.isCalm && changedAt < at && performance.now() - at < LONG_REST_MS;
  }

  note(condition: Condition, isMet: boolean): void {
    if (isMet !== this.#unmet.has(condition)) return;
    if (isMet) this.#unmet.delete(condition);
    else this.#unmet.add(condition);
    this.stir();
  }

  /** A change was committed, so one run of each of its readers finds it. */
  noteChange(topic: Topic): void {
    this.#changedAt[topic] = performance.now();
    for (const [wake, topics] of this.#resting) if (topics.includes(topic)) wake();
  }

  /** The same for a table that a trigger names. The previous release's triggers name none. */
  noteWrite(table: string): void {
    const topic = TOPICS.get(table);
    if (topic === undefined) this.stir(TICK_MS);
    else this.noteChange(topic);
  }

  /** Anything may have changed, or may do so within `forMs`. */
  stir(forMs = BEAT_MS): void {
    this.#stirredAt = performance.now();
    this.#stirredUntil = Math.max(this.#stirredUntil, this.#stirredAt + forMs);
    for (const wake of this.#resting.keys()) wake();
  }

  /** Calls `wake` if it is stirred, or one of the topics changes, before `wait` has ended. */
  async watch(topics: readonly Topic[], wait: Promise<void>, wake: () => void): Promise<void> {
    this.#resting.set(wake, topics);
    await wait;
    this.#resting.delete(wake);
  }
}
