/**
 * Notifies outages while they cannot be recorded, on every coordinator for its own monitors.
 *
 *     ready    -- nothing is recorded for a tick -----> checking   fallback rounds, routed in memory
 *     checking -- it is recorded again ---------------> ready      `DirectNotices` keeps open alerts, and the downtime is stored
 *
 * A database on a full disk often still answers, so channels, routing, silences, maintenance and pauses
 * are followed every tick in both states. Otherwise those last read apply, and rotations hand over as planned.
 */
import { randomUUID } from 'node:crypto';
import type { UnrecordedVote } from '@trustmonitor/protocol';
import { listSome } from '../../../platform/runtime/text.ts';
import { readRouting, type ReadRouting } from '../../routing/config.ts';
import type { StoredChannel } from '../../../platform/store/channels.ts';
import type { DirectDeps } from '../notices/database-away.ts';
import {
  failingMessages,
  recoveredMessages,
  type NoticeMessage,
} from '../../messages/kinds/notice.ts';
import { hasRoutingChanged, markRead, type ReadMark } from './routing-changes-table.ts';
import type { DowntimeWriter } from './downtime.ts';
import { FallbackRounds, type FallbackRoundDeps } from './fallback-rounds.ts';
import { FallbackRouter, type FallbackMessage } from './fallback-router.ts';
import { DirectSender } from '../../delivery/direct-sender.ts';
import { selectStoppedMonitors } from './stopped-monitors-table.ts';
import { withhold } from '../../messages/withheld.ts';
import { readNoticeChannels } from '../../on-call/notice-channels.ts';
import { selectMemberships, type Memberships } from '../../../platform/teams/index.ts';
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';
import { BackgroundJob, type JobPlan } from '../../../platform/runtime/background-job.ts';

const ROUNDS_EVERY_MS = 500;
/** While ready, a change that has no audit entry, such as a new calendar, is read after this many ticks. */
const READ_EVERY_TICKS = 6;
const MAX_DESCRIBED = 5;
/** About an hour. */
const MAX_ATTEMPTS = 85;

export interface UnrecordedDeps extends FallbackRoundDeps, DirectDeps, TaskDeps {
  /** Why an outage could not be recorded now, or null. */
  readonly whyUnrecorded: () => string | null;
  /** Called when agents vote in fallback rounds. */
  readonly onVotes: () => void;
  readonly downtime: Pick<DowntimeWriter, 'add' | 'abandon'>;
}

export class UnrecordedOutages extends BackgroundJob<UnrecordedDeps> {
  protected readonly plan: JobPlan;
  readonly #sender: DirectSender;
  /** Those for problems of the monitoring itself, as last read. */
  channels: readonly StoredChannel[] = [];
  #routing: ReadRouting | null = null;
  #awaySince: number | null = null;
  #fallback: { readonly rounds: FallbackRounds; readonly router: FallbackRouter } | null = null;
  #groupedAt = -Infinity;
  #memberships: Memberships = new Map();
  #isReading = false;
  #read: ReadMark | null = null;

  constructor(deps: UnrecordedDeps, tickMs: number) {
    super(deps);
    this.plan = {
      name: 'watch-unrecorded-outages',
      failure: 'cannot watch for outages without the database',
      everyMs: tickMs,
    };
    this.#sender = new DirectSender(deps, MAX_ATTEMPTS);
  }

  /** Agents send these in their keepalives. */
  takeVotes(agent: string, votes: readonly UnrecordedVote[]): void {
    if (this.#fallback === null || votes.length === 0) return;
    this.#fallback.rounds.take(agent, votes, this.deps.clock());
    this.deps.onVotes();
  }

  override stop(): Promise<void> {
    this.#sender.clear();
    this.deps.downtime.abandon(this.#fallback?.rounds.downtimes ?? []);
    return super.stop();
  }

  run(): number {
    try {
      this.#step();
    } catch (error) {
      this.fail(error);
    }
    void this.#sender.sendDue();
    return Math.min(this.plan.everyMs, this.#awaySince === null ? Infinity : ROUNDS_EVERY_MS);
  }

  #step(): void {
    const { whyUnrecorded, direct, downtime, clock } = this.deps;
    const why = whyUnrecorded();
    if (why === null) {
      this.#awaySince = null;
      if (this.#fallback !== null) downtime.add(this.#fallback.rounds.downtimes);
      this.#fallback = null;
      // The outbox knows again which channels fail.
      this.#sender.failing.clear();
      direct.keepsOutages = false;
      void this.#refresh();
      return;
    }
    const now = performance.now();
    this.#awaySince ??= now;
    if (now - this.#awaySince < this.plan.everyMs) return;
    direct.keepsOutages = true;
    this.#fallback ??= { rounds: new FallbackRounds(this.deps), router: new FallbackRouter() };
    const { rounds, router } = this.#fallback;
    rounds.tick(clock());
    // Outages that begin within a tick share a message.
    if (now - this.#groupedAt < this.plan.everyMs) return;
    this.#groupedAt = now;
    rounds.follow();
    void this.#refresh();
    if (this.#routing === null) return;
    const { outages } = rounds;
    const alerts = outages.map(({ monitor }) => monitor.alerts);
    const config = this.#routing.configAt(clock(), { alerts, failing: [...this.#sender.failing] });
    for (const due of router.step(outages, config, clock(), this.#memberships))
      this.#send(due, why);
  }

  /** Never rejects, and starts no read while another hangs. */
  async #refresh(): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    const { database, clock, log } = this.deps;
    try {
      if (await this.#isCurrent()) return;
      const mark = await markRead(database, clock());
      this.channels = await readNoticeChannels(database, mark.atMs);
      this.#memberships = await selectMemberships(database);
      this.#routing = await readRouting(database, mark.atMs);
      this.#sender.channels = this.#routing.channels;
      this.#read = mark;
      const rounds = this.#fallback?.rounds;
      rounds?.follow(await selectStoppedMonitors(database, rounds.revisions));
    } catch (err) {
      log.debug({ err }, 'cannot read what unrecorded outages are routed by');
    } finally {
      this.#isReading = false;
    }
  }

  async #isCurrent(): Promise<boolean> {
    const { database, clock } = this.deps;
    if (this.#read === null || this.#awaySince !== null) return false;
    if (Math.abs(clock() - this.#read.atMs) >= READ_EVERY_TICKS * this.plan.everyMs) return false;
    return !(await hasRoutingChanged(database, this.#read, clock()));
  }

  #describe({ isOver, notices }: FallbackMessage, why: string): NoticeMessage[] {
    const { clock, apiUrl } = this.deps;
    if (isOver) return recoveredMessages(notices, clock(), apiUrl);
    return failingMessages(notices, clock(), apiUrl).map((message) => {
      const what =
        notices.length > MAX_DESCRIBED
          ? `${notices.length} monitors are down: ${listSome(message.subjects)}`
          : message.summary;
      return { ...message, summary: `${what}. Not yet recorded, because ${why}` };
    });
  }

  #send(due: FallbackMessage, why: string): void {
    const { direct, log, apiUrl } = this.deps;
    const [whole] = this.#describe(due, why);
    if (whole === undefined) return;
    const payload = due.isWithheld ? withhold(whole, apiUrl) : whole;
    log.warn({ channel: due.channel, monitors: due.notices.length }, payload.summary);
    const message = { id: randomUUID(), payload, createdAt: new Date(payload.at) };
    this.#sender.enqueue(due.channel, message, () => {
      if (due.isOver) direct.remove(due.notices, due.channel);
      else direct.add(due.awaited, due.channel);
    });
  }
}
