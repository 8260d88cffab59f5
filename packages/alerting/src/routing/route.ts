/**
 * Who is notified of which alert, and when. Pure: time is an argument.
 *
 * An alert, from its beginning to its end:
 *
 *     firing   -- it is resolved -------------------> resolved   `over` is set
 *     resolved -- all its receivers are notified ---> ended      it is forgotten
 *     firing   -- it is acknowledged ---------------> firing     no reminders, no escalation
 *     firing   -- it is worse than acknowledged ----> firing     no longer acknowledged
 *     firing   -- its acknowledgement ends ---------> firing     escalates again from the start
 *     firing   -- it is escalated by hand ----------> firing     the next step is due now
 *
 * Each channel that the tree (or the monitor) names for it is a receiver, with its own status (`receiver.ts`):
 *
 *     pending -- it is due, and not suppressed --------------------> firing
 *     pending -- the alert is resolved ----------------------------> (never notified)
 *     firing  -- an update, a reminder or a step, not suppressed --> firing
 *     firing  -- the alert is resolved, not suppressed ------------> resolved
 *
 * So no receiver gets a recovery without the alert, nothing is sent twice, and a suppressed notification is
 * sent with the current state once the suppression ends. What holds a notification, and in which order: `stages.ts`.
 * When one alert holds another: `covers.ts`. Several alerts in one message: `groups.ts`. Who knows what: `told.ts`.
 *
 * First every firing alert is brought up to date with the settings in force (`settings.ts`). Then
 * events are processed in order, so that a short incident still sends both notifications. Timers come
 * last.
 */
import { LIVES } from '../monitor-lifecycle/life.ts';
import { expireAck } from './acknowledgement.ts';
import { wakesSomebody } from './covers.ts';
import { followComposite, listInheritedAcks } from './group-acks.ts';
import { endLapsedCovers } from './lapsed-covers.ts';
import { dropCalls, withAcks } from './answered-items.ts';
import { withSight } from './observed.ts';
import { planSummaries, withGroup } from './group-news.ts';
import { takeBackRecoveries } from './group-end.ts';
import { nameFormerly } from './limited.ts';
import { IncidentGroups } from './incident-groups.ts';
import { beginAlert, continueAlert } from './apply-event.ts';
import { FlappingAlerts } from './flapping-alerts.ts';
import { CALM, calmAt, stableAt } from './flapping.ts';
import { Causes } from './causes.ts';
import { findFailure, nameDependency, withRegionalCause } from './dependencies.ts';
import { currentChannel, messagesOf, withItem } from './groups.ts';
import { allowForFlapping } from './explained.ts';
import type { RoutingContext } from './suppression.ts';
import { currentFacts, hasNewTeam, newAlert, upToDate } from './settings.ts';
import { runStages, STAGES, suppressAlert } from './stages.ts';
import { listTimers } from './timers.ts';
import { isDone, listResponding, logOf, receiversOf, withReceivers } from './receiver.ts';
import type { RoutingConfig } from './config.ts';
import type {
  AlertFacts,
  AlertState,
  GroupState,
  Item,
  ItemStep,
  Moment,
  MonitorMemory,
  AlertChange,
  Routed,
  RoutingState,
  Send,
  Receiver,
} from './state.ts';
import { restartAfterHandover } from './handover.ts';
import { recallMentions, withMention } from './told.ts';
import { nameStandIn } from './spares.ts';
import { Continuations } from './continuation.ts';

export function route(state: RoutingState, moment: Moment, config: RoutingConfig): Routed {
  const staged = STAGES.reduce((all, { reroute }) => reroute?.(all, state, moment) ?? all, config);
  const turn = new Turn(state, moment.atMs, staged);
  for (const event of moment.news) turn.apply(event);
  turn.passTime();
  return turn.result();
}

/** One routing step in progress. It never mutates the input state. */
class Turn {
  readonly #alerts: Map<string, AlertState>;
  readonly #groups: Map<string, GroupState>;
  readonly #monitors: Map<string, MonitorMemory>;
  /** Each monitor's open incident. An older one may have ended without being notified yet. */
  readonly #incidents = new Map<string, AlertFacts>();
  readonly #causes = new Causes();
  readonly #context: RoutingContext;
  readonly #flapping: FlappingAlerts;
  readonly #incidentGroups: IncidentGroups;
  readonly #continuations: Continuations;
  readonly #timersMs: number[] = [];
  readonly #sends: Send[] = [];
  readonly #ended: AlertState[] = [];
  /** The alerts that have got a new team in this step. */
  readonly #moved = new Set<string>();

  constructor(state: RoutingState, atMs: number, config: RoutingConfig) {
    this.#alerts = new Map(state.alerts);
    this.#incidentGroups = new IncidentGroups(this.#alerts, config);
    this.#groups = new Map(state.groups);
    this.#monitors = new Map(state.monitors);
    this.#context = {
      atMs,
      config,
      causes: this.#causes,
      incidents: this.#incidents,
      memoryOf: (monitor) => this.#monitors.get(monitor),
      alerts: this.#alerts,
      groups: this.#incidentGroups,
      suppressAlert: (alert, receiver) => suppressAlert(alert, this.#context, receiver),
    };
    this.#flapping = new FlappingAlerts({
      context: this.#context,
      alerts: this.#alerts,
      monitors: this.#monitors,
      isWatched: (monitor) => this.#isWatched(monitor),
      open: (facts, receivers, eventId) => {
        this.#put(withReceivers({ ...newAlert(facts, config, atMs), newest: eventId }, receivers));
        this.#notify(facts.key);
      },
      put: (alert) => this.#put(alert),
      queue: (alert, receiver, step, isPagedAgain) =>
        this.#queue(alert, receiver, step, { isPagedAgain }),
    });
    for (const alert of this.#incidentGroups.listWaves().flatMap(recallMentions))
      this.#alerts.set(alert.facts.key, alert);
    for (const [key, alert] of this.#alerts) {
      const now = withSight(upToDate(alert, config, atMs), config, atMs);
      if (now !== alert) this.#alerts.set(key, now);
      if (now !== alert && hasNewTeam(alert.facts, now.facts)) this.#moved.add(key);
      this.#noteIncident(now);
    }
    for (const wave of this.#incidentGroups.listWaves())
      for (const alert of takeBackRecoveries(wave, config))
        this.#alerts.set(alert.facts.key, alert);
    for (const [monitor, memory] of this.#monitors) this.#recall(monitor, memory);
    this.#continuations = new Continuations({
      atMs,
      config,
      alerts: this.#alerts,
      groups: this.#incidentGroups,
      findIncident: (monitor) => this.#incidents.get(monitor)?.key,
      put: (alert) => this.#put(alert),
    });
    // The previous release leaves a warning and its incident as two alerts.
    this.#continuations.passTime();
  }

  /** Paused and deleted monitors neither flap nor recover, but their last incident still explains. */
  #recall(monitor: string, memory: MonitorMemory): void {
    const subject = this.#context.config.subjects.get(monitor);
    if (subject !== undefined && LIVES[subject.life].notifications === 'ended') {
      if (memory.flappingSinceMs !== null) this.#flapping.end(monitor, memory);
      const { changes, recoveredAtMs, incidentEndedAtMs } = memory;
      if (incidentEndedAtMs === undefined) this.#monitors.delete(monitor);
      else if (changes.length > 0 || recoveredAtMs !== null) {
        this.#monitors.set(monitor, { ...CALM, incidentEndedAtMs });
      }
    } else if (memory.recoveredAtMs !== null) {
      const known = subject?.monitor ?? { id: monitor, group: null, labels: {} };
      this.#causes.recovered(known, memory.recoveredAtMs);
    }
  }

  apply({ facts, ...happened }: AlertChange): void {
    // A move ends an acknowledgement, also one that was still waiting to be routed.
    if (happened.step === 'acknowledged' && this.#moved.has(facts.key)) return;
    const current = currentFacts(facts, this.#context.config);
    const known = this.#alerts.get(facts.key);
    // Only the events of rounds have signs.
    const signs =
      known === undefined ? this.#listSigns(current) : (facts.signs ?? known.facts.signs);
    const passedAtMs = facts.passedAtMs ?? known?.facts.passedAtMs;
    const event = {
      ...happened,
      facts: allowForFlapping({ ...current, signs, passedAtMs }, this.#context),
    };
    const changed =
      known === undefined
        ? beginAlert(event, this.#context)
        : continueAlert(known, event, this.#context);
    if (changed === null) return;
    this.#put(changed);
    const alert = this.#continuations.note(changed, event);
    this.#incidentGroups.note(alert, event);
    if (known !== undefined) this.#noteRecovery(known, alert);
    this.#flapping.noteChange(alert, event, known);
    this.#notify(alert.facts.key);
    if (alert.acknowledged?.id !== event.id) return;
    this.#flapping.passOnAck(alert);
    dropCalls(this.#groups, alert.facts.key, this.#context.config);
  }

  /** Dependents that fail together belong together, however long their dependency has been down. */
  #listSigns({ monitor, dependsOn, signs }: AlertFacts): AlertFacts['signs'] {
    const [place] = monitor === null ? [] : this.#causes.listDown({ monitor, dependsOn });
    return place === undefined
      ? signs
      : [...(signs ?? []), { reason: 'dependency', place, failure: '' }];
  }

  /** Applies the effects of elapsed time and external changes. */
  passTime(): void {
    const { atMs, config } = this.#context;
    for (const [key, alert] of this.#alerts) this.#alerts.set(key, expireAck(alert, config, atMs));
    this.#flapping.passTime();
    for (const [key, alert] of this.#alerts)
      this.#alerts.set(key, followComposite(alert, this.#alerts, config));
    this.#incidentGroups.passTime(atMs);
    for (const wave of this.#incidentGroups.listWaves()) {
      const { alerts, timersMs } = endLapsedCovers(wave, this.#context);
      for (const alert of alerts) this.#alerts.set(alert.facts.key, alert);
      for (const ms of timersMs) this.#timersMs.push(ms);
    }
    // How long an incident is suppressed depends on who was notified of the flapping, so those alerts go first.
    const keys = [...this.#alerts.keys()];
    const isNotice = (key: string): boolean => this.#alerts.get(key)?.facts.kind === 'flapping';
    for (const key of keys.filter(isNotice)) this.#notify(key);
    for (const key of keys.filter((one) => !isNotice(one))) this.#notify(key);
    for (const [monitor, memory] of this.#monitors) this.#flapping.restate(monitor, memory);
    this.#describeIncidentGroups();
    const lasting = this.#incidentGroups.listWaves().filter((wave) => !wave.every(isDone));
    this.#summarise(lasting);
    const kept = new Set(lasting.flat().map(({ facts }) => facts.key));
    for (const alert of this.#alerts.values()) {
      if (!isDone(alert) || kept.has(alert.facts.key)) continue;
      this.#alerts.delete(alert.facts.key);
      this.#ended.push(alert);
    }
    for (const [key, group] of this.#groups) this.#flush(key, group);
  }

  result(): Routed {
    const alerts = this.#alerts;
    const state = { alerts, groups: this.#groups, monitors: this.#monitors };
    const inheritedAcks = this.#incidentGroups
      .listWaves()
      .flatMap((wave) => listInheritedAcks(wave, this.#context.config, this.#context.atMs));
    for (const [key, { acknowledged, over }] of alerts)
      if (over === null && acknowledged?.carriedFrom)
        inheritedAcks.push({ key, from: acknowledged.carriedFrom });
    return {
      state,
      sends: this.#sends,
      ended: this.#ended,
      inheritedAcks,
      nextAtMs: this.#nextAtMs(),
    };
  }

  #put(alert: AlertState): void {
    this.#alerts.set(alert.facts.key, alert);
    this.#noteIncident(alert);
  }

  #noteIncident(alert: AlertState): void {
    const { key, kind, monitor, dependsOn } = alert.facts;
    if (monitor === null) return;
    const failure =
      isDown(alert) || alert.continuedAs ? null : findFailure(alert, this.#context.config);
    if (failure !== null && this.#isWatched(monitor.id)) this.#causes.failsInRegions(key, failure);
    else this.#causes.endInRegions(key, monitor.id);
    if (kind !== 'incident') return;
    if (alert.over === null) this.#incidents.set(monitor.id, alert.facts);
    else if (this.#incidents.get(monitor.id)?.key === key) this.#incidents.delete(monitor.id);
    else return;
    if (isDown(alert) && this.#isWatched(monitor.id)) this.#causes.down({ monitor, dependsOn });
    else this.#causes.up(monitor.id);
  }

  #isWatched(monitor: string): boolean {
    const subject = this.#context.config.subjects.get(monitor);
    return subject === undefined || LIVES[subject.life].inhibits;
  }

  /** It is no longer down (resolved or partial); its dependents and symptoms get time to recover. */
  #noteRecovery(before: AlertState, after: AlertState): void {
    const { kind, monitor } = after.facts;
    if (kind !== 'incident' || monitor === null) return;
    const { atMs } = this.#context;
    const remember = (more: Partial<MonitorMemory>) =>
      this.#monitors.set(monitor.id, { ...(this.#monitors.get(monitor.id) ?? CALM), ...more });
    if (before.over === null && after.over !== null) remember({ incidentEndedAtMs: atMs });
    if (!isDown(before) || isDown(after) || !this.#isWatched(monitor.id)) return;
    const isAnswered = (before.acknowledged ?? suppressAlert(before, this.#context)) !== null;
    const wasUnnoticed = !isAnswered && !wakesSomebody(before, this.#context);
    remember({ recoveredAtMs: atMs, wasUnnoticed });
    this.#causes.recovered(monitor, atMs);
  }

  #notify(key: string): void {
    const known = this.#alerts.get(key);
    if (known === undefined) return;
    const alert = restartAfterHandover(withRegionalCause(known, this.#context), this.#context);
    this.#alerts.set(key, alert);
    const receivers = runStages(alert, this.#context).map((decision) => {
      const { receiver, steps, isPagedAgain = false } = decision;
      for (const step of steps) this.#queue(alert, receiver, step, { isPagedAgain });
      return receiver;
    });
    const isSame = receivers.every((receiver, i) => receiver === receiversOf(alert)[i]);
    if (isSame) return;
    const next = withReceivers(alert, receivers);
    this.#alerts.set(key, next);
    // The first notification starts the escalation, which gives the waiting steps their times.
    const [before, after] = [listResponding(alert), listResponding(next)];
    const isStart = !before.some(wasNotified) && after.some(wasNotified);
    if (isStart && !after.every(wasNotified)) this.#notify(key);
  }

  #summarise(waves: readonly (readonly AlertState[])[]): void {
    const planned = waves.flatMap((wave) => planSummaries(wave, this.#context));
    for (const { alert, receiver, atMs } of planned) {
      if (atMs > this.#context.atMs) this.#timersMs.push(atMs);
      else this.#queue(alert, receiver, 'updated', { isSummary: true });
    }
    if (planned.some(({ atMs }) => atMs <= this.#context.atMs)) this.#describeIncidentGroups();
  }

  /** In each step, because a waiting message can outlive the alerts that it counts. Notes whom it tells of which. */
  #describeIncidentGroups(): void {
    for (const [key, group] of this.#groups) {
      const { channel, former } = group;
      const pending = group.pending.map((waiting) => {
        const about = { alert: this.#alerts.get(waiting.alert), channel, former };
        const { config } = this.#context;
        const { item, mentioned = [] } = withGroup(waiting, about, this.#incidentGroups, config);
        for (const peer of former === undefined ? mentioned : [])
          this.#alerts.set(peer.facts.key, withMention(peer, channel));
        return item;
      });
      if (pending.some((item, i) => item !== group.pending[i]))
        this.#groups.set(key, { ...group, pending });
    }
  }

  #queue(
    alert: AlertState,
    receiver: Receiver,
    step: ItemStep,
    { isPagedAgain, ...more }: Pick<Item, 'isSummary'> & { readonly isPagedAgain?: boolean } = {},
  ): void {
    const { atMs } = this.#context;
    const { facts, newest, acknowledged, over } = alert;
    const { isPaging, perGroup } = this.#context.config.channels.get(receiver.channel) ?? {};
    const news =
      step === 'resolved' ? over?.id : step === 'acknowledged' ? acknowledged?.id : newest;
    const item = {
      alert: facts.key,
      step,
      news: news ?? newest,
      ...this.#flapping.describe(facts, step),
      ...(!receiver.isLimited && nameStandIn(facts, this.#context.config)),
      ...(receiver.knownAs && { knownAs: receiver.knownAs }),
      ...(receiver.onlyTo && step === 'updated' && !more.isSummary && { onlyTo: receiver.onlyTo }),
      ...(over === null && nameDependency(alert, receiver.channel, this.#context)),
      ...nameFormerly(alert, receiver),
      ...(isPagedAgain && isPaging && !perGroup && { reopens: true as const }),
      ...more,
    };
    const group = withItem(this.#groups.get(receiver.group), receiver, item, atMs);
    this.#groups.set(receiver.group, facts.source ? { ...group, isInbound: true } : group);
    this.#flapping.noteNotifiedVerdict(
      facts,
      receiver,
      item.verdict ?? (over === null ? facts.verdict : 'up'),
    );
  }

  #flush(key: string, group: GroupState): void {
    const { atMs, config } = this.#context;
    const { readyAtMs, sentAtMs, intervalMs } = group;
    const channel = currentChannel(group, config);
    if (channel === null) this.#groups.delete(key);
    else if (readyAtMs !== null && readyAtMs <= atMs) {
      const pending = withAcks(group.pending, channel, this.#context);
      this.#sends.push(...messagesOf({ ...group, channel, pending }, config));
      this.#groups.set(key, { ...group, sentAtMs: atMs, readyAtMs: null, pending: [] });
    } else if (readyAtMs === null && (sentAtMs ?? 0) + intervalMs <= atMs) {
      this.#groups.delete(key);
    }
  }

  #nextAtMs(): number | null {
    const times = [
      ...this.#timersMs,
      ...[...this.#alerts.values()].map((alert) => this.#incidentGroups.outlastsAt(alert)),
      ...[...this.#groups.values()].map(({ readyAtMs }) => readyAtMs),
      ...[...this.#monitors.values()].map(calmAt),
      ...[...this.#monitors.values()].map(stableAt).filter((ms) => (ms ?? 0) > this.#context.atMs),
      ...[...this.#alerts.values()].flatMap((alert) => listTimers(alert, this.#context.config)),
    ];
    const next = times.reduce((a: number, b) => Math.min(a, b ?? Infinity), Infinity);
    return next === Infinity ? null : next;
  }
}

const wasNotified = (receiver: Receiver): boolean => logOf(receiver).firstNotifiedAtMs !== null;

function isDown({ facts: { verdict }, over }: AlertState): boolean {
  return over === null && verdict === 'down';
}
