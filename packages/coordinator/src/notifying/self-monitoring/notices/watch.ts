/**
 * Checks the monitoring itself and raises one alert for each problem. It runs on one coordinator at a time;
 * if two overlap, the lock on the notices serialises them.
 *
 * It keeps running while the database is unreachable, since no coordinator may be able to take over.
 */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import { finishesWithin, stretchIfStarved, within } from '@trustmonitor/timeouts';
import type { Clock } from '../../../platform/runtime/clock.ts';
import { readNoticeChannels } from '../../../recipients/on-call/notice-channels.ts';
import type { Database, Queryable } from '../../../platform/store/database.ts';
import type { Congestion } from '../../../platform/store/lanes.ts';
import { polled } from '../../../platform/store/has-rows.ts';
import { DatabaseAwayNotice, type DirectDeps } from './database-away.ts';
import { Reconnection } from './lost-notices.ts';
import { Blindness } from './blindness.ts';
import {
  endNotices,
  isStored,
  lockNotices,
  selectFailing,
  upsertNotices,
} from './notices-table.ts';
import {
  UNKNOWN_MONITORS,
  evaluate,
  isSame,
  type Evaluation,
  type FiringNotice,
  type Pending,
  type Notice,
} from './notices.ts';
import type { ChannelsFile } from './channels-file.ts';
import { findSlowNotices, type SlowNoticeDeps } from './slow-notices.ts';
import {
  readUrgentFacts,
  type UrgentFacts,
  findNotices,
  type NoticeDeps,
} from './urgent-notices.ts';
import { planAnnouncements, type Announcements } from './unknown-monitors.ts';
import { OUR_FAULT } from './unknown-reason.ts';
import {
  hasListedUnknown,
  hasMoreWatched,
  hasUnknown,
  markAnnounced,
  refreshUnknown,
  selectUnknownDetail,
  selectUnknownMonitors,
} from './unknown-table.ts';
import { findLastingOutages } from './unrecorded-table.ts';
import { OverdueRounds } from './overdue-rounds.ts';
import { PagingGaps } from './paging-gaps.ts';
import { BackgroundJob } from '../../../platform/runtime/background-job.ts';
import { LostSites } from './lost-sites.ts';
import { raiseAlerts } from './raise.ts';
import { untilBeat, BEAT_MS } from '../../../platform/runtime/tick.ts';
import { together } from '../../../platform/store/ask-together.ts';
import type { CalmDeps } from '../../../platform/runtime/calm.ts';

const CHECK_EVERY_MS = 5_000;
/** How often problems that arise slowly are looked for, while no problem is pending or open. */
const SLOW_EVERY_MS = 30_000;
/** The first monitor that turns unknown, or the last that recovers, triggers a check this quickly. */
const POLL_EVERY_MS = 1_000;
/** When the database is back, what agents and monitors last reported may be this old. */
const STALE_FOR_MS = 15_000;
/** After this time, a check whose connections hang counts the database as unreachable. */
const DATABASE_TIMEOUT_MS = 10_000;

export interface NoticeWatchDeps extends NoticeDeps, SlowNoticeDeps, DirectDeps, CalmDeps {
  readonly database: Database;
  /** Of the lane of `database`. */
  readonly findCongestion: () => Promise<Congestion>;
  readonly clock: Clock;
  /** Called when there is a message to send. */
  readonly onQueued: () => void;
  /** The connections for buttons, which the same coordinator holds. */
  readonly chats?: { findNotices(open: readonly Notice[]): Promise<Notice[]> };
  /** Kept up to date for the supervisor, if there is one. */
  readonly channelsFile?: ChannelsFile | null;
}

export class NoticeWatch extends BackgroundJob<NoticeWatchDeps> {
  protected readonly plan = {
    name: 'watch-monitoring',
    failure: 'the self-monitoring check failed',
    level: 'error',
    everyMs: POLL_EVERY_MS,
    rest: this.deps.calm.rest(BEAT_MS, ['verdicts']),
    retryMs: CHECK_EVERY_MS,
  } as const;
  readonly #direct: DatabaseAwayNotice;
  readonly #gaps: PagingGaps;
  readonly #overdue: OverdueRounds;
  readonly #reconnection = new Reconnection();
  readonly #sites = new LostSites();
  readonly #blindness = new Blindness();
  #pending: readonly Pending[] = [];
  #nextCheckAt = 0;
  #slowAtMs = -Infinity;
  #hadUnknown = false;
  #awaySinceMs: number | null = null;
  #staleUntilMs = 0;
  #inFlight: Promise<void> | null = null;

  constructor(deps: NoticeWatchDeps) {
    super(deps);
    this.#direct = new DatabaseAwayNotice(deps);
    this.#gaps = new PagingGaps(deps.database, deps.log);
    this.#overdue = new OverdueRounds(together(deps.database));
  }

  /** Forgets pending problems: another coordinator may have had the duty in between. */
  override start(): void {
    this.#pending = [];
    this.#nextCheckAt = 0;
    this.#slowAtMs = -Infinity;
    this.deps.direct.hasWatch = true;
    super.start();
  }

  override async stop(): Promise<void> {
    await super.stop();
    this.deps.direct.hasWatch = false;
    this.#awaySinceMs = null;
    this.#direct.reset();
  }

  async run(): Promise<void> {
    if (await this.#isCheckDue()) await this.look({ isRoutine: true });
  }

  /** Runs one check. Never rejects. */
  async look({ isRoutine = false } = {}): Promise<void> {
    const { clock, own, findCongestion, log } = this.deps;
    const nowMs = clock();
    try {
      // A database on a full disk can still answer reads.
      if (own?.isOutboxUnwritable === true) throw new DatabaseTimeout('it cannot be written');
      if (await this.#exclusively(() => this.#check(nowMs, isRoutine))) this.#awaySinceMs = null;
      else if ((await findCongestion()) === 'hanging')
        throw new DatabaseTimeout('the database does not answer');
      else log.warn('the coordinator is overloaded: its self-monitoring is late');
    } catch (error) {
      if (isTrustMonitorError(error, 'postgres.unavailable') || error instanceof DatabaseTimeout) {
        this.#awaySinceMs ??= nowMs;
        this.#staleUntilMs = clock() + STALE_FOR_MS;
        const disk = own?.machines[0].shortages?.find(({ kind }) => kind === 'disk');
        if (own?.channels.length) this.#direct.channels = own.channels;
        await this.#direct.notify(this.#awaySinceMs, clock(), disk?.detail);
      } else {
        // The check stays due: a run that made none would count as a success.
        this.#nextCheckAt = 0;
        this.fail(error);
        return;
      }
    }
    // Between two polls, so that the one at the right time finds it due.
    this.#nextCheckAt = performance.now() + untilBeat(CHECK_EVERY_MS) - POLL_EVERY_MS / 2;
  }

  async #isCheckDue(): Promise<boolean> {
    if (performance.now() >= this.#nextCheckAt) return true;
    if (this.#awaySinceMs !== null) return false;
    const hasChanged = hasUnknown(this.deps.database).then((has) => has !== this.#hadUnknown);
    // The next regular check reports a database that fails or hangs.
    return within(CHECK_EVERY_MS, hasChanged, () => false).catch(() => false);
  }

  /** Starts `work` unless earlier work still hangs, in which case it waits for that instead. False if it is late. */
  #exclusively(work: () => Promise<void>): Promise<boolean> {
    this.#inFlight ??= work().finally(() => {
      this.#inFlight = null;
    });
    return finishesWithin(stretchIfStarved(DATABASE_TIMEOUT_MS), this.#inFlight);
  }

  async #check(nowMs: number, isRoutine: boolean): Promise<void> {
    const { database, direct, own, onQueued, log } = this.deps;
    await direct.store();
    const readChannels = () => readNoticeChannels(database, nowMs);
    this.#direct.channels = own?.channels ?? (await readChannels());
    await this.deps.channelsFile?.keep(this.#direct.channels, readChannels);
    const [stored, isAnyUnknown, isAnyListed, urgent] = await Promise.all([
      selectFailing(polled(database)),
      hasUnknown(database),
      hasListedUnknown(database),
      readUrgentFacts(this.deps, nowMs),
    ]);
    this.#hadUnknown = isAnyUnknown;
    if (isAnyUnknown || isAnyListed) await refreshUnknown(database, nowMs);
    const problems = await this.#findProblems(stored, urgent, nowMs, isRoutine);
    const unknown = await this.#planUnknown(database, problems, stored, nowMs);
    const all = [...problems, ...(await findLastingOutages(database, stored)), ...unknown.notices];
    const preview = evaluate(all, { pending: this.#pending, failing: stored }, nowMs);
    this.#pending = preview.pending;
    const messages =
      hasChanges(preview, stored) ||
      [unknown.named, unknown.quietly, unknown.together].flat().length > 0
        ? await database.transaction((tx) => this.#commit(tx, problems, nowMs))
        : [];
    this.#direct.reset();
    if (messages.length > 0) onQueued();
    for (const { type, links: _links, ...facts } of messages) {
      log[type === 'monitoring.recovered' ? 'info' : 'warn'](facts, type.replace('.', ' '));
    }
    await this.#blindness.update(this.deps, preview.failing, nowMs);
  }

  async #findProblems(
    stored: readonly FiringNotice[],
    urgent: UrgentFacts,
    nowMs: number,
    isRoutine: boolean,
  ): Promise<Notice[]> {
    const isStale = nowMs < this.#staleUntilMs;
    const problems = (await findNotices({ ...this.deps, isStale }, stored, nowMs, urgent)).map(
      (one) =>
        isStale && one.topic === 'resource.exhausted' ? { ...one, isConfirmed: false } : one,
    );
    problems.unshift(...this.#reconnection.hold(problems, stored, nowMs));
    const isQuiet = isRoutine && stored.length + this.#pending.length === 0;
    const isSlowDue = !isQuiet || Math.abs(nowMs - this.#slowAtMs) >= SLOW_EVERY_MS;
    // After a start every monitor is overdue, which the notice of the gap has said already.
    const isCatchingUp =
      this.deps.own?.isSettling === true && !stored.some(({ topic }) => topic === 'rounds.overdue');
    const others = await Promise.all([
      isCatchingUp ? [] : this.#overdue.findNotices(nowMs),
      this.deps.chats?.findNotices(stored) ?? [],
      isSlowDue ? findSlowNotices(this.deps, stored, nowMs) : [],
      isSlowDue ? this.#gaps.findNotices(stored, nowMs) : [],
    ]);
    if (isSlowDue) this.#slowAtMs = nowMs;
    return [...problems, ...others.flat()];
  }

  async #planUnknown(
    db: Queryable,
    problems: readonly Notice[],
    stored: readonly FiringNotice[],
    nowMs: number,
  ): Promise<Announcements> {
    this.#sites.note([...problems, ...stored], nowMs);
    const unknown = this.#hadUnknown ? await selectUnknownMonitors(db) : [];
    const all = unknown.filter((one) => !this.#sites.explains(one, this.deps.keyRings.members));
    const ours = all.filter(({ cause, announced }) => cause === OUR_FAULT && announced === null);
    const known = [...stored, ...this.#pending];
    const blindSince = problems
      .filter(({ blinds }) => blinds)
      .map((problem) => known.find((one) => isSame(one, problem))?.sinceMs ?? nowMs);
    return planAnnouncements(all, {
      nowMs,
      isHalf: ours.length > 1 && !(await hasMoreWatched(db, 2 * ours.length)),
      notifiedAtMs:
        stored.find(({ topic }) => topic === UNKNOWN_MONITORS)?.lastNotified?.atMs ?? null,
      blindSinceMs: blindSince.length === 0 ? null : Math.min(...blindSince),
      isSettling: this.deps.own?.isSettling === true || nowMs < this.#staleUntilMs,
    });
  }

  /** Evaluates again under the lock, then stores the state with the alerts' events. */
  async #commit(tx: Queryable, problems: readonly Notice[], nowMs: number) {
    const { apiUrl, keyRings, own } = this.deps;
    const before = { pending: this.#pending, failing: await lockNotices(tx) };
    const unknown = await this.#planUnknown(tx, problems, before.failing, nowMs);
    const all = [
      ...problems,
      ...(await findLastingOutages(tx, before.failing)),
      ...unknown.notices,
    ];
    const after = evaluate(all, before, nowMs);
    const messages = await raiseAlerts(tx, after, {
      unknown: { ...(await describeCovered(tx, unknown)), isAnyLeft: await hasUnknown(tx) },
      members: keyRings.members,
      voters: keyRings.voters,
      pending: after.pending,
      isRouterStuck: own?.isUnrouted === true,
      nowMs,
      apiUrl,
    });
    await endNotices(tx, after.ended, new Date(nowMs));
    await upsertNotices(tx, after.failing);
    await markAnnounced(tx, unknown);
    return messages;
  }
}

async function describeCovered(db: Queryable, { covered }: Announcements) {
  const [first] = covered;
  const sinceMs = covered.reduce((ms, one) => Math.min(ms, one.sinceMs), Infinity);
  return {
    ...(await selectUnknownDetail(
      db,
      covered.map(({ id }) => id),
    )),
    count: covered.length,
    sinceMs: first === undefined ? null : sinceMs,
    reason: first?.reason ?? undefined,
  };
}

function hasChanges(
  { failing, notify, ended }: Evaluation,
  stored: readonly FiringNotice[],
): boolean {
  return notify.length + ended.length > 0 || !failing.every((one) => isStored(one, stored));
}

class DatabaseTimeout extends Error {}
