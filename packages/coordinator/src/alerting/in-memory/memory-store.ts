/**
 * The router's store while PostgreSQL cannot be written. It begins with the last stored state, and takes its events
 * from the loop in memory and from acknowledgements. An outage that has no incident is an alert like any other here.
 */
import {
  CALM,
  FIRST_MEMORY_EVENT,
  type AlertChange,
  type AlertFacts,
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
import type { Carried } from '../messages/carried-table.ts';
import { warningFacts } from '../messages/facts.ts';
import { isIncident } from '../messages/kinds/incident.ts';
import { warningMessage } from '../messages/kinds/warning.ts';
import type { AlertMessage } from '../messages/story.ts';
import type { Draft, RoutingInput, RoutingOutput, RoutingStore } from '../routing/store.ts';
import type { Handover } from './hand-over.ts';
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

/** An incident or an unrecorded outage that lasts, by all events so far. */
export interface Outage {
  readonly facts: AlertFacts;
  readonly message: AlertMessage | undefined;
}

export class MemoryStore implements RoutingStore {
  readonly #deps: Deps;
  #state = NO_ALERTS;
  /** The stored state that it began with. Null while it has only unrecorded outages. */
  #base: RoutingState | null = null;
  /** The stored alerts, while another coordinator routes them over PostgreSQL. */
  #aside: RoutingState['alerts'] | null = null;
  /** The snapshot whose incidents are noted as outages. */
  #noted: Snapshot | null = null;
  #events: AlertChange[] = [];
  #nextEvent = FIRST_MEMORY_EVENT;
  #isFlushing = false;
  /** Not every answer is an event. */
  #isAnswered = false;
  #inheritedAcks: readonly InheritedAck[] = [];
  readonly #messages = new Map<number, AlertMessage>();
  /** Also those that were left to another coordinator. */
  readonly #ended = new Map<string, AlertState>();
  readonly #unrecorded = new Set<string>();
  /** By monitor: its latest change, its outage, and its settings. */
  readonly #changes = new Map<string, Change>();
  readonly #outages = new Map<string, Outage>();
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
    return this.#changes.values();
  }

  isUnrecorded(key: string): boolean {
    return this.#unrecorded.has(key);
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
    return this.#outages.get(monitor);
  }

  /** Whether the router has had it. */
  hasRouted({ key, id }: Ack): boolean {
    return this.#acks.get(key)?.id === id && !this.#events.some(({ facts }) => facts.key === key);
  }

  /** Goes on with the stored alerts, and with the stored events that no router has taken. Call it at each tick. */
  takeStoredAlerts(): void {
    this.#noteStoredOutages();
    const { state, events, messages } = this.#deps.snapshot();
    const isNew = this.#base === null || this.#aside !== null;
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
      for (const [, alert] of alerts) this.#noteAlert(alert);
      this.#base ??= state;
      this.#aside = null;
    }
    for (const event of unseen) if (!this.#isOvertaken(event)) this.#queue(event);
    if (isNew) for (const change of this.#changes.values()) if (change.isOver) this.#apply(change);
  }

  /** An incident that is first read after memory has routed its outage. The handover joins the two. */
  #isOvertaken({ facts: { kind, monitor, key } }: AlertChange): boolean {
    if (kind !== 'incident' || monitor === null || this.findAlert(key) !== undefined) return false;
    return this.#changes.has(monitor.id) && this.#outages.get(monitor.id)?.facts.key !== key;
  }

  /** Another coordinator routes them again. */
  leaveStoredAlerts(): void {
    this.#noteStoredOutages();
    if (this.#base === null || this.#aside !== null) return;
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
    for (const [monitor, { facts }] of this.#outages) {
      const alert = alerts.get(facts.key);
      if (alert === undefined || !this.isUnrecorded(facts.key) || isChecked(monitor)) continue;
      alerts.delete(facts.key);
      this.#outages.delete(monitor);
      this.#changes.delete(monitor);
      this.#ended.set(facts.key, alert);
      // Its dependants wait as after a recovery, by when the database has both outages.
      if (facts.verdict === 'down')
        monitors.set(monitor, { ...(monitors.get(monitor) ?? CALM), recoveredAtMs });
    }
    this.#state = { ...this.#state, alerts, monitors };
  }

  /** Ignores one that is no newer than the monitor's last. */
  addChange(change: Change): void {
    const { monitor, at } = change.message;
    if (at <= (this.#changes.get(monitor.id)?.message.at ?? '')) return;
    this.#changes.set(monitor.id, change);
    this.#apply(change);
  }

  /** Ignores one that it has had. While a router can write, that one gets it through the database. */
  addWarning(news: WarningStep, apiUrl: string): void {
    const { id, step, monitor, atMs } = news;
    if (this.#base === null || this.#aside !== null || this.#warningSteps.has(id)) return;
    const warning = readWarning(news);
    const facts = warningFacts(monitor, warning);
    if (step === 'resolved' && !this.#state.alerts.has(facts.key)) return;
    this.#warningSteps.add(id);
    this.#subjects.set(monitor.id, this.#toSubject(facts));
    this.#add(step, facts, warningMessage(step, warning, { monitor, atMs, apiUrl }));
  }

  /** Ignores one that it has had, or whose alert it does not route. */
  addAck(ack: Ack): void {
    const { key, act, atMs, isForGroup = false, isInherited } = ack;
    const alert = this.#escalated.get(key) ?? this.#state.alerts.get(key);
    const latest = alert && this.#messages.get(alert.newest);
    if (!alert || !latest || atMs <= (this.#acks.get(key)?.atMs ?? 0)) return;
    this.#acks.set(key, ack);
    this.#isAnswered = true;
    if (act === undefined) {
      const raised = { facts: alert.facts, message: latest };
      const { step, facts, message } = writeAckEvent(raised, toAlertAck(ack), {
        isForGroup,
        isInherited,
      });
      this.#add(step, facts, message);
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
    const base = this.#base ?? NO_ALERTS;
    // A monitor's recovery comes before its next outage.
    const all = [
      ...this.#ended.values(),
      ...(this.#aside?.values() ?? []),
      ...this.#state.alerts.values(),
    ];
    const alerts = all.flatMap((state): Carried[] => {
      const { key, monitor } = state.facts;
      const stored = base.alerts.get(key);
      const knownAck = stored?.acknowledged?.id ?? null;
      if (!this.isUnrecorded(key))
        return state === stored ? [] : [{ state, knownAck, monitor: null }];
      return monitor !== null ? [{ state, knownAck, monitor: monitor.id }] : [];
    });
    return {
      alerts,
      monitors: new Map(
        [...this.#state.monitors].filter(([id, one]) => one !== base.monitors.get(id)),
      ),
      groups: base.groups,
      messages: this.#messages,
    };
  }

  #keep({ state, ended, inheritedAcks }: Routed, routedEvents: number): void {
    this.#inheritedAcks = inheritedAcks;
    this.#state = state;
    this.#events.splice(0, routedEvents);
    this.#isFlushing = false;
    this.#isAnswered = false;
    for (const alert of ended) this.#ended.set(alert.facts.key, alert);
  }

  /** A change belongs to the outage that its monitor has here, whatever id its coordinator gave it. */
  #apply({ isOver, facts, message }: Change): void {
    const known = this.#outages.get(message.monitor.id);
    this.#subjects.set(message.monitor.id, this.#toSubject(facts));
    if (known === undefined) {
      if (isOver) return;
      this.#unrecorded.add(facts.key);
      this.#add('opened', facts, message);
      return;
    }
    const { key, verdict } = known.facts;
    if (!isOver && verdict === facts.verdict) return;
    if (!this.isUnrecorded(key)) {
      const isRoutedElsewhere = this.#base === null || this.#aside !== null;
      if (isRoutedElsewhere || message.at < (known.message?.since ?? '')) return;
    }
    const first =
      known.message !== undefined && isIncident(known.message) ? known.message : message;
    const { incident, since, links, verify, reason, failureClass } = first;
    const end = { reason, failureClass, endUnrecorded: true as const };
    const same = { incident, since, links, verify, ...(isOver && end) };
    this.#add(isOver ? 'resolved' : 'updated', { ...facts, key }, { ...message, ...same });
  }

  #add(step: AlertChange['step'], facts: AlertFacts, message: AlertMessage): void {
    const id = this.#nextEvent++;
    this.#messages.set(id, message);
    this.#queue({ id, step, facts });
  }

  #queue(event: AlertChange): void {
    this.#events.push(event);
    this.#noteEvent(event);
  }

  /** Until the stored alerts are routed here, they go on changing in the database. */
  #noteStoredOutages(): void {
    if (this.#base !== null || this.#noted === this.#deps.snapshot()) return;
    this.#noted = this.#deps.snapshot();
    const { state, events } = this.#noted;
    for (const [monitor, { facts }] of this.#outages)
      if (!this.isUnrecorded(facts.key)) this.#outages.delete(monitor);
    for (const alert of state.alerts.values()) this.#noteAlert(alert);
    for (const event of events) this.#noteEvent(event);
  }

  #noteAlert({ facts, newest, over, recoveredAtMs }: AlertState): void {
    if (over === null && recoveredAtMs === undefined)
      this.#noteEvent({ id: newest, step: 'opened', facts });
  }

  #noteEvent({ id, step, facts }: AlertChange): void {
    const { kind, monitor, key } = facts;
    if (kind !== 'incident' || monitor === null || step === 'acknowledged') return;
    const known = this.#outages.get(monitor.id)?.facts.key ?? key;
    // Only a change from memory can end an unrecorded outage, so it keeps its place.
    if (known !== key && (step === 'resolved' || this.isUnrecorded(known))) return;
    const message = this.#messages.get(id) ?? this.#deps.snapshot().messages.get(id);
    if (step === 'resolved') this.#outages.delete(monitor.id);
    else this.#outages.set(monitor.id, { facts, message });
  }

  #toSubject({ monitor, dependsOn, settleMs, alerts }: AlertFacts): Subject {
    const teams = this.#deps.snapshot().memberships.get(monitor?.id ?? '') ?? [];
    return {
      revision: '',
      life: 'watched',
      monitor: monitor && { ...monitor, teams },
      dependsOn,
      settleMs,
      alerts,
    };
  }

  configAt(atMs: number): RoutingConfig {
    const { routing, conditions, subjects: stored } = this.#deps.snapshot();
    const subjects = new Map([...this.#subjects, ...stored]);
    const alerts = [...subjects.values()].map((subject) => subject.alerts);
    const ackEndsMs = new Map(conditions.ackEndsMs);
    for (const [key, { untilMs }] of this.#acks) {
      if (untilMs === null) ackEndsMs.delete(key);
      else ackEndsMs.set(key, untilMs);
    }
    const config = routing.configAt(atMs, { alerts, failing: this.#deps.listFailing() });
    // An event since then has newer regions than the database had.
    const regionsDown = new Map(
      [...conditions.regionsDown].filter(
        ([key]) => (this.findAlert(key)?.newest ?? 0) < FIRST_MEMORY_EVENT,
      ),
    );
    for (const { step, facts } of this.#events)
      if (step === 'updated') regionsDown.delete(facts.key);
    const { burns, failing, excused } = conditions;
    return { ...config, ...burns, failing, excused, subjects, ackEndsMs, regionsDown };
  }
}

function withDueGroups(state: RoutingState, atMs: number): RoutingState {
  const groups = [...state.groups].map(
    ([key, group]) =>
      [key, group.readyAtMs === null ? group : { ...group, readyAtMs: atMs }] as const,
  );
  return { ...state, groups: new Map(groups) };
}
