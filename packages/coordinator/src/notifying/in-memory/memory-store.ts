/**
 * The router's store while PostgreSQL cannot be written. It begins with the last stored state, and takes its events
 * from the loop in memory and from acknowledgements. An outage that has no incident is an alert like any other here.
 */
import {
  CALM,
  FIRST_MEMORY_EVENT,
  type AlertChange,
  type InheritedAck,
  type RoutingConfig,
  type Subject,
} from '@trustmonitor/alerting';
import {
  escalate,
  NO_ALERTS,
  type AlertState,
  type Routed,
  type RoutingState,
} from '@trustmonitor/alerting/routing';
import type { Clock } from '../../platform/runtime/clock.ts';
import { warningFacts } from '../../messages/facts.ts';
import { warningMessage } from '../../messages/kinds/warning.ts';
import type { AlertMessage } from '../../messages/story.ts';
import type { Draft } from '../delivery/enqueue.ts';
import type { RoutingInput, RoutingOutput, RoutingStore } from '../routing/store.ts';
import { findChanges, type Handover } from './hand-over.ts';
import { buildConfig, toSubject } from './memory-config.ts';
import { MemoryOutages, type NewEvent, type Outage } from './memory-outages.ts';
import { toAlertAck, type Ack, type Change, type WarningStep } from './news.ts';
import type { Snapshot } from './snapshot.ts';
import { readWarning } from './unstored-warnings.ts';
import { writeAckEvent } from '../alerts/kinds.ts';

interface Deps {
  readonly snapshot: () => Snapshot;
  readonly clock: Clock;
  /** The channels whose messages do not arrive. */
  readonly listFailing: () => readonly string[];
  readonly isUnknown?: (monitor: string) => boolean | undefined;
  readonly onDrafts: (drafts: readonly Draft[], config: RoutingConfig) => void;
}

export class MemoryStore implements RoutingStore {
  readonly #deps: Deps;
  #state = NO_ALERTS;
  /** The stored state that it began with. Null while it has only unrecorded outages. */
  #base: RoutingState | null = null;
  /** The stored alerts, while another coordinator routes them over PostgreSQL. */
  #aside: RoutingState['alerts'] | null = null;
  #events: AlertChange[] = [];
  #nextEvent = FIRST_MEMORY_EVENT;
  #isFlushing = false;
  /** Not every answer is an event. */
  #isAnswered = false;
  #inheritedAcks: readonly InheritedAck[] = [];
  readonly #messages = new Map<number, AlertMessage>();
  /** Also those that were left to another coordinator. */
  readonly #ended = new Map<string, AlertState>();
  readonly #outages = new MemoryOutages(
    (id) => this.#messages.get(id) ?? this.#deps.snapshot().messages.get(id),
  );
  /** By monitor. */
  readonly #subjects = new Map<string, Subject>();
  readonly #warningSteps = new Set<string>();
  /** By alert. */
  readonly #acks = new Map<string, Ack>();
  /** Those that were escalated since the last turn. */
  readonly #escalated = new Map<string, AlertState>();

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#noteStoredOutages();
  }

  get hasStoredAlerts(): boolean {
    return this.#base !== null;
  }

  get changes(): Iterable<Change> {
    return this.#outages.changes;
  }

  isUnrecorded(key: string): boolean {
    return this.#outages.isUnrecorded(key);
  }

  findAlert(key: string): AlertState | undefined {
    return this.#escalated.get(key) ?? this.#state.alerts.get(key) ?? this.#ended.get(key);
  }

  get alertKeys(): Iterable<string> {
    return [...this.#ended.keys(), ...this.#state.alerts.keys()];
  }

  /** Those that the last turn asked for, once. */
  takeInheritedAcks(): readonly InheritedAck[] {
    const asked = this.#inheritedAcks;
    this.#inheritedAcks = [];
    return asked;
  }

  findMessage(event: number): AlertMessage | undefined {
    return this.#messages.get(event);
  }

  findOutage(monitor: string): Outage | undefined {
    return this.#outages.find(monitor);
  }

  /** Whether the router has had it. */
  hasRouted({ key, id }: Ack): boolean {
    return this.#acks.get(key)?.id === id && !this.#events.some(({ facts }) => facts.key === key);
  }

  /** Goes on with the stored alerts, and with the stored events that no router has taken. Call it at each tick. */
  takeStoredAlerts(): void {
    this.#noteStoredOutages();
    const { state, events, messages } = this.#deps.snapshot();
    const isNew = !this.#routesStored;
    const unseen = events.filter(({ id }) => !this.#messages.has(id));
    if (!isNew && unseen.length === 0) return;
    for (const [id, message] of messages) this.#messages.set(id, message);
    if (isNew) {
      const { groups, monitors } = this.#base === null ? state : NO_ALERTS;
      const alerts =
        this.#aside ?? [...state.alerts].filter(([, one]) => one.recoveredAtMs === undefined);
      this.#state = {
        alerts: new Map([...alerts, ...this.#state.alerts]),
        groups: new Map([...groups, ...this.#state.groups]),
        monitors: new Map([...monitors, ...this.#state.monitors]),
      };
      for (const [, alert] of alerts) this.#outages.noteAlert(alert);
      this.#base ??= state;
      this.#aside = null;
    }
    for (const event of unseen) if (!this.#isOvertaken(event)) this.#queue(event);
    if (isNew) for (const change of this.changes) if (change.isOver) this.#apply(change);
  }

  /** An incident that is first read after memory has routed its outage. The handover joins the two. */
  #isOvertaken({ facts: { kind, monitor, key } }: AlertChange): boolean {
    if (kind !== 'incident' || monitor === null || this.findAlert(key) !== undefined) return false;
    return this.#outages.hasMovedOn(monitor.id, key);
  }

  /** Another coordinator routes them again. */
  leaveStoredAlerts(): void {
    this.#noteStoredOutages();
    if (!this.#routesStored) return;
    const all = [...this.#state.alerts];
    this.#aside = new Map(all.filter(([key]) => !this.isUnrecorded(key)));
    this.#state = {
      ...this.#state,
      alerts: new Map(all.filter(([key]) => this.isUnrecorded(key))),
    };
    this.#events = this.#events.filter(({ facts }) => this.isUnrecorded(facts.key));
  }

  /** Stops routing the unrecorded outages whose end nobody would report here. They are still handed over. */
  leaveOutages(isChecked: (monitor: string) => boolean): void {
    const [alerts, monitors] = [new Map(this.#state.alerts), new Map(this.#state.monitors)];
    const recoveredAtMs = this.#deps.clock();
    for (const [monitor, { facts }] of this.#outages.listUnrecorded()) {
      const alert = alerts.get(facts.key);
      if (alert === undefined || isChecked(monitor)) continue;
      alerts.delete(facts.key);
      this.#outages.forget(monitor);
      this.#ended.set(facts.key, alert);
      // Its dependants wait as after a recovery, by when the database has both outages.
      if (facts.verdict === 'down')
        monitors.set(monitor, { ...(monitors.get(monitor) ?? CALM), recoveredAtMs });
    }
    this.#state = { ...this.#state, alerts, monitors };
  }

  /** Ignores a change that is no newer than the monitor's last. */
  addChange(change: Change): void {
    if (this.#outages.noteChange(change)) this.#apply(change);
  }

  /** Ignores a duplicate warning event. While a router can write, that router gets the event through the database. */
  addWarning(news: WarningStep, apiUrl: string): void {
    const { id, step, monitor, atMs } = news;
    if (!this.#routesStored || this.#warningSteps.has(id)) return;
    const warning = readWarning(news);
    const facts = warningFacts(monitor, warning);
    if (step === 'resolved' && !this.#state.alerts.has(facts.key)) return;
    this.#warningSteps.add(id);
    this.#subjects.set(monitor.id, toSubject(facts, this.#deps.snapshot()));
    this.#add({ step, facts, message: warningMessage(step, warning, { monitor, atMs, apiUrl }) });
  }

  /** Ignores a duplicate acknowledgement, and one whose alert is not routed here. */
  addAck(ack: Ack): void {
    const { key, act, atMs, isForGroup = false, isInherited } = ack;
    const alert = this.#escalated.get(key) ?? this.#state.alerts.get(key);
    const latest = alert && this.#messages.get(alert.newest);
    if (!alert || !latest || atMs <= (this.#acks.get(key)?.atMs ?? 0)) return;
    this.#acks.set(key, ack);
    this.#isAnswered = true;
    if (act === undefined) {
      const raised = { facts: alert.facts, message: latest };
      this.#add(writeAckEvent(raised, toAlertAck(ack), { isForGroup, isInherited }));
    } else if (act === 'escalated') {
      const result = escalate(alert, { atMs, news: 0 }, this.configAt(atMs));
      if (result.outcome !== 'escalated') return;
      // An acknowledgement that waits to be routed ends too.
      this.#events = this.#events.filter(
        (one) => one.step !== 'acknowledged' || one.facts.key !== key,
      );
      this.#escalated.set(key, result.alert);
    }
  }

  /** The next turn sends what waits for its group. */
  flush(): void {
    this.#isFlushing = true;
  }

  hasEvents(): Promise<boolean> {
    return Promise.resolve(this.#events.length > 0 || this.#isFlushing || this.#isAnswered);
  }

  async turn(decide: (input: RoutingInput) => Promise<RoutingOutput>): Promise<RoutingOutput> {
    const { snapshot, clock, onDrafts } = this.#deps;
    const alerts = [...this.#state.alerts].map(
      ([key, one]) => [key, this.#escalated.get(key) ?? one] as const,
    );
    this.#state = { ...this.#state, alerts: new Map(alerts) };
    this.#escalated.clear();
    const [atMs, events] = [clock(), [...this.#events]];
    const config = this.configAt(atMs);
    const output = await decide({
      atMs,
      before: this.#isFlushing ? withDueGroups(this.#state, atMs) : this.#state,
      events,
      isMore: false,
      config: {
        ...config,
        unknown: this.#listUnknown(),
        failingChannels: this.#deps.listFailing(),
      },
      burns: snapshot().conditions.burns,
      readMessages: () => Promise.resolve(this.#messages),
      loadCompletions: () => Promise.resolve((message) => message),
    });
    this.#keep(output.routed, events.length);
    onDrafts(output.drafts, config);
    return output;
  }

  #listUnknown(): Set<string> {
    return new Set(
      [...this.#state.alerts.values()].flatMap(({ facts: { monitor }, sight }) =>
        monitor && (this.#deps.isUnknown?.(monitor.id) ?? sight?.isLost) ? monitor.id : [],
      ),
    );
  }

  /** What PostgreSQL must learn before its router goes on. */
  handOver(): Handover {
    const changes = findChanges(this.#base ?? NO_ALERTS, {
      alerts: [
        ...this.#ended.values(),
        ...(this.#aside?.values() ?? []),
        ...this.#state.alerts.values(),
      ],
      monitors: this.#state.monitors,
      isUnrecorded: (key) => this.isUnrecorded(key),
    });
    return { ...changes, messages: this.#messages };
  }

  #keep({ state, ended, inheritedAcks }: Routed, routedEvents: number): void {
    this.#inheritedAcks = inheritedAcks;
    this.#state = state;
    this.#events.splice(0, routedEvents);
    this.#isFlushing = false;
    this.#isAnswered = false;
    for (const alert of ended) this.#ended.set(alert.facts.key, alert);
  }

  #apply(change: Change): void {
    this.#subjects.set(change.message.monitor.id, toSubject(change.facts, this.#deps.snapshot()));
    const event = this.#outages.toEvent(change, this.#routesStored);
    if (event !== null) this.#add(event);
  }

  /** Whether memory routes the stored alerts too. */
  get #routesStored(): boolean {
    return this.#base !== null && this.#aside === null;
  }

  #add({ step, facts, message }: NewEvent): void {
    const id = this.#nextEvent++;
    this.#messages.set(id, message);
    this.#queue({ id, step, facts });
  }

  #queue(event: AlertChange): void {
    this.#events.push(event);
    this.#outages.noteEvent(event);
  }

  /** Until the stored alerts are routed here, they go on changing in the database. */
  #noteStoredOutages(): void {
    if (this.#base === null) this.#outages.noteStored(this.#deps.snapshot());
  }

  configAt(atMs: number): RoutingConfig {
    const since = {
      subjects: this.#subjects,
      acks: this.#acks,
      events: this.#events,
      failingChannels: this.#deps.listFailing(),
      findAlert: (key: string) => this.findAlert(key),
    };
    return buildConfig(this.#deps.snapshot(), since, atMs);
  }
}

function withDueGroups(state: RoutingState, atMs: number): RoutingState {
  const groups = [...state.groups].map(
    ([key, group]) =>
      [key, group.readyAtMs === null ? group : { ...group, readyAtMs: atMs }] as const,
  );
  return { ...state, groups: new Map(groups) };
}
