/**
 * Moves the path from a vote to a person between PostgreSQL and memory, on every coordinator. Start reading here.
 *
 *     stored    -- nothing can be recorded for a tick ----> in memory   an `Episode` goes on from the last state
 *     in memory -- it can be recorded again --------------> ending      messages on their way may arrive
 *     ending    -- they have, or a tick has passed -------> behind      all that it knows is `Unstored`
 *     behind    -- that is stored ------------------------> stored      the router and the outbox go on
 *
 * Where a step fails or a peer is not heard, people are paged twice rather than not at all.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { DUTY_SHARD, type Keepalive } from '@trustmonitor/protocol';
import { finishesWithin } from '@trustmonitor/timeouts';
import type { DecisionLoop } from '../../core/loop/decision-loop.ts';
import {
  backgroundJob,
  BackgroundJob,
  type JobPlan,
  type PlainJob,
} from '../../platform/runtime/background-job.ts';
import type { StoredChannel } from '../../platform/store/channels.ts';
import type { Database } from '../../platform/store/database.ts';
import { AnswerChecker } from '../delivery/answer-checker.ts';
import type { CheckingLoop } from '../../alerting/dependencies/checker.ts';
import { CARRIED_FOR_MS } from '../../messages/carried-table.ts';
import type { SentMessage, SentPages } from '../repair/sent-pages.ts';
import { MemoryAlerts } from './memory-alerts.ts';
import { MemoryQuestions } from './memory-questions.ts';
import { DowntimeWriter } from './downtime.ts';
import {
  expectsEarlierPeer,
  isRoutedByPeer,
  listCopiedShards,
  planDuties,
  type Duties,
} from './duties.ts';
import { noteEarlierStart, type EarlierStartDeps } from './earlier-start.ts';
import { Episode, type EpisodeDeps, type Obstacle } from './episode.ts';
import { MonitorCopies } from './monitor-copies.ts';
import type { News } from './news.ts';
import { Peers, type Presence } from './peers.ts';
import { SnapshotReader, type Snapshot } from './snapshot.ts';
import { inheritAcks } from '../alerts/verbs.ts';

const STEP_MS = 500;
const STOP_MS = 1_000;
/** How long a stop or a reload waits for pages that are on their way. The next start waits as long. */
const ARRIVAL_MS = 2_000;
const ARRIVAL_POLL_MS = 50;
/** Longer than the wait between two renewals of a lease. */
const RENEWAL_MS = 5_000;
/** As long as a lease lasts. */
const SILENT_TICKS = 2;
/** A busy peer is not taken for lost, however short the ticks are. */
const SHORTEST_SILENCE_MS = 3_000;
/** The broker may lose a message, so changes and acknowledgements are repeated this often. */
const REPEAT_TICKS = 6;

export interface StoreSwitchDeps
  extends
    Omit<EpisodeDeps, 'snapshot' | 'alerts' | 'copies' | 'publish' | 'loop'>,
    Omit<EarlierStartDeps, 'keyRings'> {
  readonly keyRings: EpisodeDeps['keyRings'] & EarlierStartDeps['keyRings'];
  readonly loop: () => DecisionLoop;
  readonly sent: SentPages;
  readonly guard: { readonly hasRewound: boolean };
  /** For the copies, which must not delay a page. */
  readonly backgroundDatabase: Database;
  readonly isWritable: () => boolean;
  readonly findObstacle: () => Obstacle | null;
  readonly hearsMostRegions: () => boolean;
  /** Called when the database has caught up with memory. */
  readonly onStored: () => void;
}

export class StoreSwitch extends BackgroundJob<StoreSwitchDeps> {
  protected readonly plan: JobPlan;
  readonly alerts: MemoryAlerts;
  readonly #tickMs: number;
  readonly #silenceMs: number;
  readonly #snapshots: SnapshotReader;
  readonly #copies: MonitorCopies;
  readonly #downtime: DowntimeWriter;
  readonly #storing: PlainJob;
  readonly #answers: AnswerChecker;
  readonly #peers: Peers;
  /** The ids of acknowledgements and of the steps of warnings. */
  readonly #seen = new Set<string>();
  #episode: Episode | null = null;
  #last: Episode | null = null;
  #duties: Duties | null = null;
  /** These times are monotonic. */
  #blockedSince: number | null = null;
  #endingSince: number | null = null;
  #followedAt = -Infinity;
  #repeatedAt = -Infinity;

  constructor(deps: StoreSwitchDeps, first: Snapshot, tickMs: number) {
    super(deps);
    const background = { ...deps, database: deps.backgroundDatabase };
    this.plan = {
      name: 'watch-unrecorded-outages',
      failure: 'cannot watch for outages without the database',
      everyMs: tickMs / 2,
    };
    this.#tickMs = tickMs;
    this.#silenceMs = Math.max(SHORTEST_SILENCE_MS, SILENT_TICKS * tickMs);
    this.#snapshots = new SnapshotReader(background, first, tickMs);
    const listWanted = () =>
      listCopiedShards(this.#describeSelf(), this.#peers.list(), deps.loop().shardCount);
    this.#copies = new MonitorCopies({ ...background, listWanted }, tickMs);
    this.#downtime = new DowntimeWriter(
      { ...deps, onStored: (tx, downtime) => noteEarlierStart(tx, downtime, deps) },
      deps.unstored.downtimes,
    );
    const storing = {
      name: 'store-alerts-from-memory',
      level: 'debug',
      everyMs: tickMs,
      retryMs: STEP_MS,
    } as const;
    this.#storing = backgroundJob(deps.log, storing, () => this.#store());
    this.#peers = new Peers(
      {
        ...deps,
        describeSelf: () => this.#describeSelf(),
        onNews: (news) => this.#take(news),
        onJoined: () => {
          this.#repeat(this.#episode?.outbox.pages.values());
          this.#copies.wake();
        },
        onLost: ({ notices }) => deps.direct.inherit(notices),
      },
      this.#silenceMs,
    );
    this.alerts = new MemoryAlerts({
      ...deps,
      snapshot: () => this.#snapshots.current,
      catchUp: () => this.#snapshots.catchUp(),
      episode: () => this.#episode ?? this.#last,
      isInMemory: () => this.#episode !== null,
      publish: (acks) => this.#publish(acks),
    });
    const questions = new MemoryQuestions({
      ...deps,
      alerts: this.alerts,
      episode: () => (this.#duties?.isFirst ? this.#episode : null),
    });
    // Pushover allows a poll every five seconds, which is a tick.
    const polling = { name: 'read-answers-in-memory', everyMs: tickMs };
    this.#answers = new AnswerChecker(deps, questions, polling);
  }

  /** Those for problems of the monitoring itself, as last read. */
  get noticeChannels(): readonly StoredChannel[] {
    return this.#snapshots.current.noticeChannels;
  }

  /** The loop in memory and its shards; null while everything is recorded. */
  get checking(): { loop: CheckingLoop; shards: Iterable<number> } | null {
    return this.#episode && { loop: this.#episode.checks.loop, shards: this.#duties?.shards ?? [] };
  }

  /** As last read. */
  listTeams(monitor: string): readonly string[] {
    return this.#snapshots.current.memberships.get(monitor) ?? [];
  }

  /** Whether PostgreSQL lacks what was routed in memory. */
  get isBehind(): boolean {
    const isRouting = this.#episode?.store.hasStoredAlerts === true;
    return isRouting || this.#endingSince !== null || this.deps.unstored.handovers.size > 0;
  }

  /** Whether the database was lost together with the coordinator that would notify of it. */
  get standsInForLeader(): boolean {
    return this.#duties?.shards.has(DUTY_SHARD) === true && !this.deps.isWritable();
  }

  /** Call when the stored alerts have changed. */
  readAlerts(): void {
    this.#snapshots.hurry();
  }

  /** Call after acquiring a shard. A partitioned peer keeps serving that shard until it is notified. */
  tellShards(): void {
    this.#peers.tell();
  }

  tellSent(message: SentMessage): void {
    this.#peers.tell([{ type: 'sent', ...message }]);
  }

  takeVotes(keepalive: Keepalive): void {
    this.#episode?.checks.takeVotes(keepalive);
  }

  /** Call once the loop runs. */
  override start(): void {
    for (const part of [this.#peers, this.#snapshots, this.#copies, this.#downtime, this.#storing])
      part.start();
    this.#answers.start();
    super.start();
  }

  override async stop(): Promise<void> {
    await super.stop();
    await this.#answers.stop();
    await this.#awaitArrivals();
    this.#peers.stop();
    await this.#end();
    if (this.deps.guard.hasRewound) this.deps.unstored.noteRewind(this.#snapshots.current);
    const readers = [this.#snapshots.stop(), this.#copies.stop(), this.#downtime.stop()];
    const stored = this.#storing.stop().then(() => this.#store());
    await finishesWithin(STOP_MS, Promise.allSettled([...readers, stored]));
  }

  async run(): Promise<number> {
    const { findObstacle, isWritable, unstored, loop, clock } = this.deps;
    const obstacle = findObstacle();
    const peers = this.#peers.list();
    const now = performance.now();
    // Stored alerts go back to the database as soon as it takes them, even if another obstacle is left.
    if (obstacle === null || (this.#episode?.store.hasStoredAlerts === true && isWritable())) {
      this.#blockedSince = null;
      await this.#windDown(peers, now);
    } else if (this.#hasWaitedEnough(now) || this.#episode !== null) {
      await this.#step(obstacle, peers, now);
    }
    if (clock() - unstored.lastInMemoryMs > CARRIED_FOR_MS) this.#last = null;
    if (now - this.#repeatedAt >= REPEAT_TICKS * this.#tickMs) this.#repeat();
    else this.#peers.tell();
    const isCalm = obstacle === null && this.#episode === null;
    if (isCalm && this.deps.hearsMostRegions()) unstored.noteWatched(clock(), 'database');
    const mayRest = isCalm && loop().silentMs < STEP_MS;
    return Math.min(this.plan.everyMs, mayRest ? Infinity : STEP_MS);
  }

  /** The silence before the obstacle counts too. One look is never enough: after a pause of this process, answers wait to be read. */
  #hasWaitedEnough(now: number): boolean {
    if (this.#blockedSince !== null) return now - this.#blockedSince >= this.#patienceMs;
    this.#blockedSince = now - this.deps.loop().silentMs;
    return false;
  }

  /** A lease can run out between the database's return and its next renewal. Starting again for that would page twice. */
  get #patienceMs(): number {
    const { isFresh, isDatabaseUnavailable } = this.deps.loop();
    return isFresh || isDatabaseUnavailable ? this.#tickMs : Math.max(this.#tickMs, RENEWAL_MS);
  }

  async #step(obstacle: Obstacle, peers: readonly Presence[], now: number): Promise<void> {
    const { loop, unstored, clock } = this.deps;
    const episode = (this.#episode ??= this.#begin(obstacle));
    const duties = planDuties(this.#describeSelf(), peers, loop().shardCount);
    const hasNewShards = duties.shards.size !== this.#duties?.shards.size;
    episode.obstacle = obstacle;
    unstored.lastInMemoryMs = clock();
    if (obstacle.monitors === null && this.deps.hearsMostRegions())
      unstored.noteWatched(clock(), 'memory');
    this.#endingSince = null;
    this.#duties = duties;
    if (hasNewShards || now - this.#followedAt >= this.#tickMs) {
      this.#followedAt = now;
      episode.checks.follow(duties.shards, obstacle.monitors);
    }
    await episode.route(duties);
    await inheritAcks(this.alerts, episode.store.takeInheritedAcks(), clock());
    this.#send(episode);
  }

  #begin(obstacle: Obstacle): Episode {
    const { direct, loop, log } = this.deps;
    // The loop's own monitors may be newer than their copies.
    this.#copies.forget(loop().ownedShards);
    log.warn(`checks and alerts go on in memory, because ${obstacle.why}`);
    direct.keepsOutages = true;
    const parts = {
      snapshot: () => this.#snapshots.current,
      alerts: this.alerts,
      copies: this.#copies,
      publish: (news: readonly News[]) => this.#publish(news),
    };
    return new Episode({ ...this.deps, ...parts }, obstacle);
  }

  /** A slow receiver must not delay the next step. */
  #send({ outbox, obstacle }: Episode): void {
    const isFirst =
      this.#duties?.isFirst !== false &&
      !expectsEarlierPeer(this.deps.sender.coordinator, this.#peers.list());
    outbox
      .sendDue({ isFirst, waitMs: this.#silenceMs }, obstacle.why)
      .catch((error: unknown) => this.fail(error));
  }

  async #windDown(peers: readonly Presence[], now: number): Promise<void> {
    const episode = this.#episode;
    if (episode === null) return;
    this.#endingSince ??= now;
    if ((await this.#settle(episode, peers)) || now - this.#endingSince >= this.#silenceMs / 2)
      await this.#end();
  }

  /** A page whose arrival is not heard before the end is stored as unsent, and so is sent again. */
  async #awaitArrivals(): Promise<void> {
    const endsAt = performance.now() + ARRIVAL_MS;
    while (this.#episode !== null && performance.now() < endsAt) {
      if (await this.#settle(this.#episode, this.#peers.list())) return;
      await sleep(ARRIVAL_POLL_MS);
    }
  }

  /** Routes and sends what is left. Returns whether nothing is on its way. */
  async #settle(episode: Episode, peers: readonly Presence[]): Promise<boolean> {
    if (isRoutedByPeer(peers)) episode.store.leaveStoredAlerts();
    await episode.flush();
    this.#send(episode);
    return episode.outbox.isSettled;
  }

  async #end(): Promise<void> {
    const episode = this.#episode;
    if (episode === null) return;
    await episode.end();
    this.#last = episode;
    this.#episode = null;
    this.#duties = null;
    this.#endingSince = null;
    this.#storing.wake();
    this.#downtime.wake();
  }

  async #store(): Promise<number | undefined> {
    const { unstored, isWritable, direct, onStored, log } = this.deps;
    if (unstored.isEmpty) return undefined;
    if (!isWritable()) return STEP_MS;
    const hasHandover = unstored.handovers.size > 0;
    await unstored.store(this.deps);
    this.readAlerts();
    if (hasHandover) {
      log.info('checks and alerts go on in the database');
      direct.keepsOutages = this.#episode !== null;
      onStored();
    }
    return 2 * STEP_MS;
  }

  #publish(all: readonly News[]): void {
    for (const news of all) this.#take(news);
    this.#peers.tell(all);
  }

  #take(news: News): void {
    const { unstored, sent, clock } = this.deps;
    if (news.type === 'change') this.#episode?.store.addChange(news);
    else if (news.type === 'sent') {
      // The copy must have the alert of a page, or memory would send that again.
      if (sent.note(news)) this.readAlerts();
    } else if (news.type === 'page') {
      const hasArrived = this.#episode?.outbox.note(news) ?? news.deliveredAtMs !== null;
      if (!hasArrived) return;
      unstored.pages.set(news.id, news);
      sent.note({ ...news, sentAtMs: clock(), outcome: 'delivered' });
    } else if (!this.#seen.has(news.id)) {
      this.#seen.add(news.id);
      if (news.type === 'ack') unstored.acks.set(news.key, news);
      else unstored.warnings.add(news);
      // The next answer replaces it there, and may come before the next turn.
      if (news.type === 'ack') this.#episode?.store.addAck(news);
      this.#storing.wake();
    }
  }

  #repeat(pages: Iterable<News> = []): void {
    this.#repeatedAt = performance.now();
    this.#peers.tell([
      ...pages,
      ...(this.#episode?.store.changes ?? []),
      ...this.deps.unstored.warnings.steps.values(),
      ...this.deps.unstored.acks.values(),
    ]);
  }

  #describeSelf(): Presence {
    const { sender, loop, isWritable, direct } = this.deps;
    return {
      id: sender.coordinator,
      shards: loop().ownedShards,
      isWritable: isWritable(),
      isInMemory: this.#episode !== null,
      notices: direct.list('database.away'),
    };
  }
}
