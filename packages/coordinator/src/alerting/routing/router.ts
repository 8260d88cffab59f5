/**
 * Routes alerts: passes new events and elapsed time to the pure router, and commits its state with
 * the messages. It runs on one coordinator at a time; if two overlap, a row lock serialises them and
 * the second reloads the state.
 *
 * After a crash, the next coordinator routes the uncommitted events again.
 */
import {
  NO_ALERTS,
  route,
  type AlertChange,
  type RoutingState,
  type Item,
  type Routed,
  type RoutingConfig,
} from '@trustmonitor/alerting';
import { formatTimestamp, type LiveEvent } from '@trustmonitor/protocol';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import {
  hasAlertEvents,
  lockAlertTurn,
  markRouted,
  raiseAlertTurn,
  selectAckEnds,
  selectAlertEvents,
  selectRoutingState,
  writeChanges,
  selectAlertMessages,
} from '../messages/alerts-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { insertEvents } from '../../platform/store/events.ts';
import { selectFailingMonitors } from '../../platform/store/monitor-states.ts';
import { countUnreached } from './unreached.ts';
import { readRoutingConfig } from './config.ts';
import { listSubjectKeys } from './subjects-table.ts';
import { loadCompletions } from './complete-incidents.ts';
import { insertOutboxInOrder } from '../channels/outbox-table.ts';
import { prepareMessage } from '../delivery/enqueue.ts';
import { writeFlapping } from '../messages/kinds/flapping.ts';
import { isIncident, type IncidentMessage } from '../messages/kinds/incident.ts';
import { messageOf, groupMessages } from '../messages/message.ts';
import type { AlertMessage } from '../messages/story.ts';
import { readOpenBurns, withCurrentFigures, type OpenBurns } from '../slo/open-burns.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

/** Polled this often, even without a wake-up. */
const POLL_EVERY_MS = 1_000;
/** A drain or a maintenance window ends without an event, so suppressions are evaluated again this often. */
const SWEEP_EVERY_MS = 5_000;
const MAX_EVENTS_PER_TURN = 500;

export interface AlertRouterDeps extends TaskDeps {
  readonly apiUrl: string;
  /** Called when there is a message to send. */
  readonly onQueued: () => void;
}

interface Known {
  /** The version of the stored state; null until it is read. */
  readonly version: number | null;
  readonly state: RoutingState;
  readonly nextAtMs: number;
}

const UNREAD: Known = { version: null, state: NO_ALERTS, nextAtMs: 0 };

export class AlertRouter extends BackgroundJob<AlertRouterDeps> {
  protected readonly plan = { name: 'route-alerts', everyMs: POLL_EVERY_MS };
  #known: Known = UNREAD;
  #sweptAtMs = 0;

  override start(): void {
    this.#known = UNREAD;
    super.start();
  }

  /** Call after a new alert event or silence. */
  override wake(): void {
    this.#sweptAtMs = 0;
    super.wake();
  }

  async run(): Promise<number> {
    try {
      const isMore = await this.look();
      return isMore ? 0 : this.#waitMs();
    } catch (error) {
      this.#known = UNREAD;
      throw error;
    }
  }

  /** Runs one turn if there may be work, and returns whether more is waiting. */
  async look(): Promise<boolean> {
    const { database, clock, onQueued } = this.deps;
    if (!this.#isDue(clock()) && !(await hasAlertEvents(database))) return false;
    this.#sweptAtMs = clock();
    const turn = await database.transaction((tx) => this.#turn(tx));
    this.#known = turn.known;
    if (turn.messages > 0) onQueued();
    return turn.isMore;
  }

  #isDue(nowMs: number): boolean {
    const { nextAtMs, state } = this.#known;
    if (nowMs >= nextAtMs) return true;
    // Polls come on ticks, so the one at the right time may be a little early.
    return state.alerts.size > 0 && nowMs - this.#sweptAtMs >= SWEEP_EVERY_MS - POLL_EVERY_MS / 2;
  }

  #waitMs(): number {
    return Math.max(1, Math.min(POLL_EVERY_MS, this.#known.nextAtMs - this.deps.clock()));
  }

  async #turn(tx: Queryable): Promise<{ known: Known; messages: number; isMore: boolean }> {
    const version = await lockAlertTurn(tx);
    const isKnown = version === this.#known.version;
    const before = isKnown ? this.#known.state : await selectRoutingState(tx);
    const waiting = await selectAlertEvents(tx, MAX_EVENTS_PER_TURN);
    // An outage gets a short turn, without the events of a source's storm.
    const own = waiting.filter(({ facts }) => facts.source === undefined);
    const events = own.length > 0 ? own : waiting;
    const atMs = this.deps.clock();
    const config = await readRoutingConfig(tx, atMs, subjectsOf(before, events));
    const alerts = [...before.alerts.values(), ...events].map(({ facts }) => facts);
    const suspects = alerts.flatMap(({ lookbackMs, monitor, about = [] }) =>
      lookbackMs === undefined || monitor === null ? [] : [monitor.id, ...about],
    );
    const failing = await selectFailingMonitors(tx, suspects);
    const isBurning = alerts.some(({ kind }) => kind === 'slo');
    const burns = isBurning ? await readOpenBurns(tx) : undefined;
    const ackEndsMs = await selectAckEnds(tx, listAcknowledged(before, events));
    const routed = route(
      before,
      { atMs, news: events },
      { ...config, ...burns, failing, ackEndsMs },
    );
    const messages = await writeMessages(tx, routed, {
      ...this.deps,
      before,
      config,
      burns,
      atMs,
    });
    const isChanged = await writeChanges(tx, before, routed);
    await markRouted(tx, events);
    await countUnreached(tx, events, routed.state, config);
    if (isChanged) await raiseAlertTurn(tx);
    await insertEvents(tx, flappingEvents(before, routed.state, atMs));
    const { state, nextAtMs } = routed;
    const known = {
      version: isChanged ? version + 1 : version,
      state,
      nextAtMs: nextAtMs ?? Infinity,
    };
    const isMore = events.length < waiting.length || events.length === MAX_EVENTS_PER_TURN;
    return { known, messages, isMore };
  }
}

function listAcknowledged({ alerts }: RoutingState, events: readonly AlertChange[]): string[] {
  return [
    ...[...alerts.values()].filter(({ acknowledged }) => acknowledged !== null),
    ...events.filter(({ step }) => step === 'acknowledged'),
  ].map(({ facts }) => facts.key);
}

/** The keys of the settings that these alerts depend on. */
function subjectsOf({ alerts, monitors }: RoutingState, events: readonly AlertChange[]): string[] {
  const all = [...alerts.values(), ...events].map(({ facts }) => facts);
  return [...new Set([...monitors.keys(), ...all.flatMap(listSubjectKeys)])];
}

function flappingEvents(before: RoutingState, after: RoutingState, atMs: number): LiveEvent[] {
  const isFlapping = ({ monitors }: RoutingState, monitor: string): boolean =>
    (monitors.get(monitor)?.flappingSinceMs ?? null) !== null;
  const all = new Set([...before.monitors.keys(), ...after.monitors.keys()]);
  return [...all].flatMap((monitor): LiveEvent[] => {
    const flaps = isFlapping(after, monitor);
    if (flaps === isFlapping(before, monitor)) return [];
    const type = flaps ? 'monitor.flapping' : 'monitor.settled';
    return [{ type, at: formatTimestamp(atMs), monitor }];
  });
}

/** The router's inputs in this turn. */
interface Turn extends AlertRouterDeps {
  readonly before: RoutingState;
  readonly config: RoutingConfig;
  readonly burns: OpenBurns | undefined;
  readonly atMs: number;
}

/**
 * Queues the router's output in the outbox, and returns the number of messages. Items whose events
 * were pruned are skipped, or they would block all others.
 */
async function writeMessages(
  tx: Queryable,
  { sends, state }: Routed,
  { before, config, burns, atMs, apiUrl, log }: Turn,
): Promise<number> {
  if (sends.length === 0) return 0;
  const items = sends.flatMap((send) => send.items);
  // Only a handover reminds of an alert that is acknowledged.
  const findAck = ({ step, alert }: Item) =>
    step === 'reminder' ? state.alerts.get(alert)?.acknowledged?.id : undefined;
  const ids = items.flatMap((item) => [item.news, findAck(item) ?? item.news]);
  const stored = await selectAlertMessages(tx, [...new Set(ids)]);
  const pruned = new Set(items.filter(({ news }) => !stored.has(news)).map(({ alert }) => alert));
  if (pruned.size > 0) {
    log.error({ alerts: [...pruned] }, 'skipped alerts whose messages were pruned');
  }
  const drafts = sends
    .map(({ channel, items: some }) => ({
      channel,
      alerts: some.flatMap((item) => {
        const written = stored.get(item.news);
        if (written === undefined) return [];
        const message =
          written.type === 'slo.burning' ? withCurrentFigures(written, burns, atMs) : written;
        const ack = stored.get(findAck(item) ?? item.news) ?? message;
        const { acknowledged } = ack as Pick<IncidentMessage, 'acknowledged'>;
        const by = acknowledged && { acknowledged };
        return { item, message: messageOf(item, { ...message, ...by }, { atMs }) };
      }),
    }))
    .filter(({ alerts }) => alerts.length > 0);
  const all = drafts.flatMap(({ alerts }) => alerts.map(({ message }) => message));
  const complete = await loadCompletions(tx, all.filter(isIncident), state, { atMs, log });
  const finish = ({ item, message }: { item: Item; message: AlertMessage }): AlertMessage => {
    if (!isIncident(message)) return message;
    if (item.alert === message.incident) return complete(message);
    const alert = state.alerts.get(item.alert) ?? before.alerts.get(item.alert);
    const news = {
      isOver: item.step === 'resolved',
      verdict: item.verdict ?? message.verdict,
      life: config.subjects.get(message.monitor.id)?.life ?? 'watched',
      atMs,
      sinceMs: alert?.openedAtMs ?? atMs,
    };
    return writeFlapping(complete(message), news, apiUrl);
  };
  // In one statement: an outage waits for this turn, which in a storm has hundreds of messages.
  const queued = drafts.map(({ channel, alerts }) =>
    prepareMessage([channel], groupMessages(alerts.map(finish), atMs)),
  );
  await insertOutboxInOrder(tx, queued);
  return drafts.length;
}
