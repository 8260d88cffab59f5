/**
 * Keeps the router's last state and settings in memory, on every coordinator: any of them may be the one that is left.
 * A database that cannot be written often still answers, so the copy is kept current then too. It never goes back to
 * what a standby has: memory would page again for the outages that the standby has missed.
 */
import { selectMonitorClients } from '../../platform/store/clients-table.ts';
import type { AlertChange, RoutingConfig } from '@trustmonitor/alerting';
import type { RoutingState } from '@trustmonitor/alerting/routing';
import { DAY_MS, isTrustMonitorError } from '@trustmonitor/protocol';
import { finishesWithin } from '@trustmonitor/timeouts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { LINK_DAYS } from '../../platform/retention-periods.ts';
import { BackgroundJob, type JobPlan } from '../../platform/runtime/background-job.ts';
import type { StoredChannel } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectOperator } from '../../platform/store/operator.ts';
import { selectMemberships, type Memberships } from '../../platform/teams/index.ts';
import {
  selectAlertEvents,
  selectAlertMessages,
  selectRoutedAlerts,
  selectRoutingState,
} from '../../messages/alerts-table.ts';
import type { AlertMessage } from '../../messages/story.ts';
import { readNoticeChannels } from '../../recipients/on-call/notice-channels.ts';
import { readRouting, type ReadRouting } from '../routing/config.ts';
import {
  MAX_EVENTS_PER_TURN,
  readConditions,
  subjectsOf,
  type Conditions,
} from '../routing/postgres-store.ts';
import { selectSubjects } from '../routing/subjects-table.ts';
import { selectWarningPage, type ListedWarning } from '../../alerting/warnings/warnings-table.ts';
import { hasRoutingChanged, markRead, type ReadMark } from './routing-changes-table.ts';
import {
  haveAlertsChanged,
  isStandbyBehind,
  selectAlertVersion,
  selectLastMessageNumber,
  selectQueued,
  selectWaitingKeys,
  type QueuedMessage,
} from './snapshot-table.ts';
import { ONLY_SETTINGS, type CalmDeps } from '../../platform/runtime/calm.ts';

const POLL_MS = 1_000;
/** A person waits for this. */
const CATCH_UP_MS = 500;
/** What is not read before the database goes away is not routed meanwhile. */
const MAX_EVENTS = 5_000;
const MAX_WARNINGS = 100_000;
/** A change that has no audit entry, such as a new calendar, is read after this many ticks. */
const READ_EVERY_TICKS = 6;
/** In a storm of alerts, reading them takes at most a tenth of the time. */
const REST_FACTOR = 9;
const LONGEST_REST_MS = 10_000;

interface Settings {
  readonly mark: ReadMark;
  readonly routing: ReadRouting;
  readonly memberships: Memberships;
  /** By monitor. */
  readonly clients: ReadonlyMap<string, string>;
  /** Those for problems of the monitoring itself. */
  readonly noticeChannels: readonly StoredChannel[];
  readonly operatorName?: string | undefined;
}

interface Alerts {
  readonly version: string;
  readonly state: RoutingState;
  /** Not routed yet. */
  readonly events: readonly AlertChange[];
  readonly messages: ReadonlyMap<number, AlertMessage>;
  readonly subjects: RoutingConfig['subjects'];
  readonly conditions: Conditions;
  /** The open ones. */
  readonly warnings: readonly ListedWarning[];
  /** The number of the newest message in the outbox. */
  readonly lastMessage: number;
  readonly queued: readonly QueuedMessage[];
  /** The alerts that the router is done with, while a batch or the outbox still has a message about them. */
  readonly ended: RoutingState['alerts'];
}

export type Snapshot = Settings & Alerts;

export async function readSnapshot(db: Queryable, nowMs: number): Promise<Snapshot> {
  return { ...(await readSettings(db, nowMs)), ...(await readAlerts(db, nowMs)) };
}

export class SnapshotReader extends BackgroundJob<TaskDeps & CalmDeps> {
  protected readonly plan: JobPlan;
  current: Snapshot;
  readonly #tickMs: number;
  #lookedAt = performance.now();
  #settingsAt = -Infinity;
  /** Each is given the next run. */
  readonly #waiting: ((run: Promise<number>) => void)[] = [];

  constructor(deps: TaskDeps & CalmDeps, first: Snapshot, tickMs: number) {
    super(deps);
    this.plan = {
      name: 'copy-alerts-to-memory',
      level: 'debug',
      everyMs: Math.min(POLL_MS, tickMs),
      rest: deps.calm.rest(tickMs, ['alerts']),
    };
    this.current = first;
    this.#tickMs = tickMs;
  }

  /** Reads now, unless it rests in a storm. */
  hurry(): void {
    if (!this.#isStorm) this.wake();
  }

  /** Waits briefly until the copy has what is committed now, unless it rests in a storm. Throws `postgres.unavailable`. */
  async catchUp(): Promise<void> {
    if (this.#isStorm) return;
    const read = new Promise<number>((resolve) => {
      this.#waiting.push(resolve);
    });
    this.wake();
    await finishesWithin(CATCH_UP_MS, read).catch((error: unknown) => {
      // The job logs any other.
      if (isTrustMonitorError(error, 'postgres.unavailable')) throw error;
    });
  }

  get #isStorm(): boolean {
    return this.current.state.alerts.size + this.current.events.length > MAX_EVENTS_PER_TURN;
  }

  protected override isIdle(): boolean {
    const { events, queued } = this.current;
    return events.length === 0 && queued.every(({ waiting }) => waiting === null);
  }

  run(): Promise<number> {
    const waiting = this.#waiting.splice(0);
    const read = this.#read(waiting.length > 0);
    for (const resolve of waiting) resolve(read);
    return read;
  }

  async #read(isAwaited: boolean): Promise<number> {
    const { database, clock } = this.deps;
    const { version, events, queued, state } = this.current;
    const [hasNewSettings, hasNewAlerts] = await Promise.all([
      this.#hasNewSettings(),
      isAwaited || haveAlertsChanged(database, version, Math.max(0, ...events.map(({ id }) => id))),
    ]);
    const beganAt = performance.now();
    if (hasNewSettings) {
      this.current = { ...this.current, ...(await readSettings(database, clock())) };
      this.#settingsAt = beganAt;
    }
    if (hasNewAlerts || events.length > 0 || (hasNewSettings && state.alerts.size > 0)) {
      await this.#keep(await readAlerts(database, clock()));
    } else if (queued.some(({ waiting }) => waiting !== null)) {
      await this.#keep({ version, ...(await readQueued(database, state, clock())) });
    }
    const restMs = this.#isStorm ? REST_FACTOR * (performance.now() - beganAt) : 0;
    return Math.max(this.plan.everyMs, Math.min(LONGEST_REST_MS, restMs));
  }

  /** Asks after the reading, because a pooler may have turned to a standby in the middle of it. */
  async #keep(read: Partial<Alerts> & Pick<Alerts, 'version'>): Promise<void> {
    const newest = Math.max(Number(this.current.version), Number(read.version));
    if (!(await isStandbyBehind(this.deps.database, newest)))
      this.current = { ...this.current, ...read };
  }

  async #hasNewSettings(): Promise<boolean> {
    const { database, clock, calm } = this.deps;
    const { mark, routing, state } = this.current;
    if (performance.now() - this.#lookedAt < this.#tickMs - this.plan.everyMs / 2) return false;
    this.#lookedAt = performance.now();
    // Time alone changes who is on call, and the conditions of open alerts.
    const isTimeless =
      state.alerts.size === 0 && routing.people.every(({ channels }) => channels.length === 0);
    const isCurrent = isTimeless && calm.hasLastedSince(this.#settingsAt, ONLY_SETTINGS);
    if (!isCurrent && Math.abs(clock() - mark.atMs) >= READ_EVERY_TICKS * this.#tickMs) return true;
    return hasRoutingChanged(database, mark, clock());
  }
}

async function readSettings(db: Queryable, nowMs: number): Promise<Settings> {
  return {
    mark: await markRead(db, nowMs),
    noticeChannels: await readNoticeChannels(db, nowMs),
    operatorName: (await selectOperator(db))?.name,
    memberships: await selectMemberships(db),
    clients: await selectMonitorClients(db),
    routing: await readRouting(db, nowMs),
  };
}

/** In this order, a turn in between loses no event, and causes another read. */
async function readAlerts(db: Queryable, nowMs: number): Promise<Alerts> {
  const version = await selectAlertVersion(db);
  const events = await selectAlertEvents(db, MAX_EVENTS);
  const state = await selectRoutingState(db);
  const { queued, ended } = await readQueued(db, state, nowMs);
  const all = { ...state, alerts: new Map([...ended, ...state.alerts]) };
  const ids = new Set([...events.map(({ id }) => id), ...listEventIds(all)]);
  return {
    version,
    state,
    events,
    queued,
    ended,
    messages: await selectAlertMessages(db, [...ids]),
    subjects: await selectSubjects(db, subjectsOf(all, events)),
    conditions: await readConditions(db, state, events),
    warnings: await selectWarningPage(db, { state: 'open' }, MAX_WARNINGS),
    lastMessage: await selectLastMessageNumber(db),
  };
}

async function readQueued(
  db: Queryable,
  { alerts, groups }: RoutingState,
  nowMs: number,
): Promise<Pick<Alerts, 'queued' | 'ended'>> {
  const batched = [...groups.values()].flatMap(({ pending }) => pending.map(({ alert }) => alert));
  const named = [...batched, ...(await selectWaitingKeys(db))];
  const gone = named.filter((key) => !alerts.has(key));
  const ended = await selectRoutedAlerts(db, gone, { hasEnded: true });
  const all = [...alerts.values(), ...ended.values()];
  const sinceMs = all.reduce((ms, one) => Math.min(ms, one.openedAtMs), nowMs);
  const keys = all.map(({ facts }) => facts.key);
  return {
    ended,
    queued: await selectQueued(db, keys, Math.max(sinceMs, nowMs - LINK_DAYS * DAY_MS)),
  };
}

/** The events whose messages the router may still send. */
function listEventIds({ alerts, groups, monitors }: RoutingState): number[] {
  return [
    ...[...alerts.values()].flatMap((one) => [one.newest, one.acknowledged?.id, one.over?.id]),
    ...[...groups.values()].flatMap(({ pending }) => pending.map(({ news }) => news)),
    ...[...monitors.values()].map(({ lastTurn }) => lastTurn),
  ].filter((id) => typeof id === 'number');
}
