/**
 * Routes alerts: passes new events and elapsed time to the pure router, and gives its state and the messages to a
 * store (`store.ts`). Over PostgreSQL, it runs on one coordinator at a time.
 */
import type { AlertFacts } from '@trustmonitor/alerting';
import {
  finish,
  listDependencyQuestions,
  listRechecks,
  Router,
  type Routed,
} from '@trustmonitor/alerting/routing';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import type { DependencyAsker } from '../../alerting/dependencies/asker.ts';
import { OVERDUE_POLL_MS, type OverduePages } from '../delivery/overdue-pages.ts';
import { PostgresStore } from './postgres-store.ts';
import type { Draft, Notification } from '../delivery/enqueue.ts';
import type { RoutingInput, RoutingOutput, RoutingStore } from './store.ts';
import { hasChanges } from '../../messages/alerts-table.ts';
import { writeFlapping } from '../../messages/kinds/flapping.ts';
import { isIncident, type IncidentMessage } from '../../messages/kinds/incident.ts';
import { isWarning } from '../../messages/kinds/warning.ts';
import { messageOf } from '../../messages/message.ts';
import type { AlertMessage } from '../../messages/story.ts';
import { withCurrentFigures } from '../../alerting/slo/open-burns.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { BEAT_MS, untilBeat } from '../../platform/runtime/tick.ts';
import { startSlices } from '../../platform/runtime/yield.ts';
import { joinNoticeDrafts } from './join-notices.ts';
import { placeMonitor } from '../../messages/kinds/which-monitor.ts';
import { asKnown } from '../../messages/continued.ts';
import type { UrlTemplates } from '../../messages/links.ts';
import { loadToolLinks } from './link-tools.ts';
import type { CalmDeps } from '../../platform/runtime/calm.ts';

/** Polled this often, even without a wake-up. */
const POLL_EVERY_MS = 1_000;
/** A drain or a maintenance window ends without an event, so suppressions are evaluated again this often. */
const SWEEP_EVERY_MS = BEAT_MS;
/** A step that is this late was due while the coordinator stood still. */
const LATE_MS = 3_000;
/** An outage that waits to be routed, and began so long ago, was confirmed before that. */
const OLD_OUTAGE_MS = 60_000;

export interface AlertRouterDeps extends TaskDeps, CalmDeps {
  readonly apiUrl: string;
  readonly links?: UrlTemplates;
  /** Called when there is a message to send. */
  readonly onQueued: () => void;
  /** True while this store lacks what was routed in memory. A turn would page people again. */
  readonly isBehind?: () => boolean;
  readonly overdue?: OverduePages;
  readonly dependencies?: Pick<DependencyAsker, 'answers' | 'ask'>;
}

/** Rolls a turn back. */
class FellBehind extends Error {
  override message = 'the database lacks what was routed in memory';
}

/** Rolls a turn back. */
class MustWait extends Error {
  override message = 'overdue pages wait for checks and answers';
}

export class AlertRouter extends BackgroundJob<AlertRouterDeps> {
  protected readonly plan = {
    name: 'route-alerts',
    everyMs: POLL_EVERY_MS,
    rest: this.deps.calm.rest(BEAT_MS, ['alerts']),
  };
  readonly #store: RoutingStore;
  readonly #router = new Router();
  #last: Routed | null = null;
  #isWoken = false;
  #sweepAtMs = 0;
  /** The alerts with overdue pages, while the next turn waits for them. */
  #awaited: readonly AlertFacts[] = [];
  /** Those that the last turn had. */
  #answers: DependencyAsker['answers'] | undefined;

  constructor(deps: AlertRouterDeps, store: RoutingStore = new PostgresStore(deps)) {
    super(deps);
    this.#store = store;
  }

  override start(): void {
    this.#forget();
    this.#awaited = [];
    super.start();
  }

  /** Call after a new alert event or silence. */
  override wake(): void {
    this.#isWoken = true;
    super.wake();
  }

  protected override isIdle(): boolean {
    const dueInMs = (this.#last?.nextAtMs ?? Infinity) - this.deps.clock();
    return this.#last !== null && dueInMs > BEAT_MS;
  }

  async run(): Promise<number> {
    if (this.deps.isBehind?.() === true) return POLL_EVERY_MS;
    try {
      const isMore = await this.look();
      // A rest ends on the next beat.
      this.#sweepAtMs = Math.min(this.#sweepAtMs, this.#planSweep(untilBeat(SWEEP_EVERY_MS)));
      if (this.#awaited.length > 0) return OVERDUE_POLL_MS;
      return isMore ? 0 : this.#waitMs();
    } catch (error) {
      this.#forget();
      if (error instanceof FellBehind) return POLL_EVERY_MS;
      throw error;
    }
  }

  /** Runs one turn if there may be work, and returns whether more is waiting. */
  async look(): Promise<boolean> {
    const { clock, onQueued, overdue } = this.deps;
    if (this.#awaited.length > 0) {
      if (overdue?.mustWait(this.#awaited)) return false;
    } else if (this.#isLate()) overdue?.noteResumed();
    else if (!this.#isDue(clock()) && !(await this.#findWork())) return false;
    this.#awaited = [];
    this.#isWoken = false;
    this.#sweepAtMs = this.#planSweep();
    try {
      const turn = await this.#store.turn((input) => this.#decide(input));
      this.#last = turn.routed;
      if (turn.drafts.length > 0) onQueued();
      return turn.isMore;
    } catch (error) {
      if (error instanceof MustWait) return false;
      throw error;
    }
  }

  async #decide(input: RoutingInput): Promise<RoutingOutput> {
    const { isBehind, overdue } = this.deps;
    // The turn may have waited for the database all the while that memory took over.
    if (isBehind?.() === true) throw new FellBehind();
    const routed = await this.#route(input);
    const alerts = overdue?.isRecent ? listOverdue(routed, input, overdue.resumedAtMs) : [];
    if (overdue?.mustWait(alerts)) {
      this.#awaited = alerts;
      throw new MustWait();
    }
    const drafts = joinNoticeDrafts(await writeMessages(routed, input, this.deps));
    return { routed, drafts, isMore: input.isMore };
  }

  #isLate(): boolean {
    return this.#last === null || this.deps.clock() - (this.#last.nextAtMs ?? Infinity) > LATE_MS;
  }

  /** Nearly every sweep changes nothing, and a turn's lock alone would make the database flush its log. */
  async #findWork(): Promise<boolean> {
    const before = this.#last?.state;
    if (!before?.alerts.size || this.deps.clock() < this.#sweepAtMs) return this.#store.hasEvents();
    this.#sweepAtMs = this.#planSweep();
    const input = await this.#store.peek?.();
    if (!input) return true;
    const routed = await this.#route(input);
    if (hasChanges(before, routed) || routed.sends.length + routed.inheritedAcks.length > 0)
      return true;
    this.#last = routed;
    return false;
  }

  /** Polls come on ticks, so the one at the right time may be a little early. */
  #planSweep(inMs = SWEEP_EVERY_MS): number {
    return this.deps.clock() + inMs - POLL_EVERY_MS / 2;
  }

  async #route({ before, atMs, events, config, mayPause }: RoutingInput): Promise<Routed> {
    const { dependencies } = this.deps;
    this.#answers = dependencies?.answers;
    const turn = this.#router.turn(
      before,
      { atMs, news: events },
      { ...config, answers: this.#answers },
    );
    const routed = mayPause ? await finishInSlices(turn) : finish(turn);
    dependencies?.ask([
      ...listDependencyQuestions(routed.state, config, atMs),
      ...listRechecks(routed.state, atMs),
    ]);
    return routed;
  }

  #forget(): void {
    this.#last = null;
    this.#store.forget?.();
  }

  #isDue(nowMs: number): boolean {
    if (this.#last === null || this.#answers !== this.deps.dependencies?.answers) return true;
    return this.#isWoken || nowMs >= (this.#last.nextAtMs ?? Infinity);
  }

  #waitMs(): number {
    const nextAtMs = this.#last?.nextAtMs ?? Infinity;
    return Math.max(1, Math.min(POLL_EVERY_MS, nextAtMs - this.deps.clock()));
  }
}

/** The alerts from before an absence that this turn would report as firing. */
function listOverdue(
  { sends, state }: Routed,
  { before }: RoutingInput,
  resumedAtMs: number,
): AlertFacts[] {
  return sends
    .flatMap(({ items }) => items)
    .flatMap(({ alert: key, step }) => {
      const alert = state.alerts.get(key);
      if (alert?.over !== null || step === 'acknowledged') return [];
      const { facts, openedAtMs } = alert;
      const isKnown = before.alerts.has(key) && openedAtMs < resumedAtMs;
      return isKnown || (facts.failedAtMs ?? Infinity) < resumedAtMs - OLD_OUTAGE_MS ? facts : [];
    });
}

/** Items whose events were pruned are skipped, or they would block all others. */
export async function writeMessages(
  { sends, state }: Routed,
  input: RoutingInput,
  { apiUrl, links, log }: AlertRouterDeps,
): Promise<Draft[]> {
  if (sends.length === 0) return [];
  const { before, config, burns, atMs, readMessages, loadCompletions } = input;
  const items = sends.flatMap((send) => send.items);
  const ids = items.flatMap(({ news, ack = news }) => [news, ack]);
  const stored = await readMessages([...new Set(ids)]);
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
        const ack = stored.get(item.ack ?? item.news) ?? message;
        const { acknowledged } = ack as Pick<IncidentMessage, 'acknowledged'>;
        const by = acknowledged && { acknowledged };
        return { item, message: messageOf(item, { ...message, ...by }, { atMs }) };
      }),
    }))
    .filter(({ alerts }) => alerts.length > 0);
  const all = drafts.flatMap(({ alerts }) => alerts);
  const complete = await loadCompletions(
    all.map(({ message }) => message).filter(isIncident),
    state,
  );
  const link = await loadToolLinks(all, state, input, links);
  const writeFully = ({ item, message }: Notification): AlertMessage => {
    if (isWarning(message)) return { ...message, key: item.knownAs ?? message.key };
    if (!isIncident(message)) return message;
    if (item.alert === message.incident) return asKnown(complete(message), item);
    const alert = state.alerts.get(item.alert) ?? before.alerts.get(item.alert);
    const news = {
      isOver: item.step === 'resolved',
      isRepeat: item.step === 'escalated' || item.step === 'reminder',
      verdict: item.verdict ?? message.verdict,
      life: config.subjects.get(message.monitor.id)?.life ?? 'watched',
      atMs,
      sinceMs: alert?.openedAtMs ?? atMs,
    };
    return writeFlapping(complete(message), news, apiUrl);
  };
  return drafts.map(({ channel, alerts }) => ({
    channel,
    alerts: alerts.map((one) => ({
      item: one.item,
      message: {
        ...link(placeMonitor(writeFully(one), config, one.item.formerName), one),
        ...(one.item.reopens && { reopens: true }),
      },
    })),
  }));
}

/** A storm's turn shares its thread with the decisions about outages. */
async function finishInSlices(turn: Generator<void, Routed>): Promise<Routed> {
  const pause = startSlices();
  for (;;) {
    const next = turn.next();
    if (next.done) return next.value;
    await pause();
  }
}
