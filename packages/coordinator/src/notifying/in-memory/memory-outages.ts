/** Which outage each monitor has while PostgreSQL cannot be written: a stored incident, or one that only memory knows. */
import type { AlertChange, AlertFacts } from '@trustmonitor/alerting';
import type { AlertState } from '@trustmonitor/alerting/routing';
import { isIncident } from '../../messages/kinds/incident.ts';
import { writeUnrecordedKey } from '../../messages/kinds/notice.ts';
import type { AlertMessage } from '../../messages/story.ts';
import type { Change } from './news.ts';
import type { Snapshot } from './snapshot.ts';

/** An incident or an unrecorded outage that lasts, by all events so far. */
export interface Outage {
  readonly facts: AlertFacts;
  readonly message: AlertMessage | undefined;
}

/** An event for the router, before it has an id. */
export interface NewEvent extends Pick<AlertChange, 'step' | 'facts'> {
  readonly message: AlertMessage;
}

export class MemoryOutages {
  readonly #findMessage: (event: number) => AlertMessage | undefined;
  /** By monitor: its outage, and its latest change. */
  readonly #outages = new Map<string, Outage>();
  readonly #changes = new Map<string, Change>();
  /** The keys of the alerts that have no incident. */
  readonly #unrecorded = new Set<string>();
  /** The snapshot whose incidents are noted as outages. */
  #noted: Snapshot | null = null;

  constructor(findMessage: (event: number) => AlertMessage | undefined) {
    this.#findMessage = findMessage;
  }

  get changes(): Iterable<Change> {
    return this.#changes.values();
  }

  isUnrecorded(key: string): boolean {
    return this.#unrecorded.has(key);
  }

  find(monitor: string): Outage | undefined {
    return this.#outages.get(monitor);
  }

  /** The unrecorded outages that last, by monitor. */
  listUnrecorded(): [string, Outage][] {
    return [...this.#outages].filter(([, { facts }]) => this.isUnrecorded(facts.key));
  }

  /** Whether memory has had a change of the monitor, and its outage is not this alert. */
  hasMovedOn(monitor: string, key: string): boolean {
    return this.#changes.has(monitor) && this.#outages.get(monitor)?.facts.key !== key;
  }

  forget(monitor: string): void {
    this.#outages.delete(monitor);
    this.#changes.delete(monitor);
  }

  /** False for a change that is no newer than the monitor's last. */
  noteChange(change: Change): boolean {
    const { monitor, at } = change.message;
    if (at <= (this.#changes.get(monitor.id)?.message.at ?? '')) return false;
    this.#changes.set(monitor.id, change);
    return true;
  }

  /**
   * The event that a change causes, if any. A change belongs to the outage that its monitor has here, whatever id its
   * coordinator gave it. `routesStored`: whether memory routes the stored alerts too.
   */
  toEvent({ isOver, facts, message }: Change, routesStored: boolean): NewEvent | null {
    const known = this.#outages.get(message.monitor.id);
    const sentAs = writeUnrecordedKey(message.monitor.id);
    if (known === undefined) {
      if (isOver) return null;
      this.#unrecorded.add(facts.key);
      return { step: 'opened', facts: { ...facts, sentAs }, message };
    }
    const { key, verdict } = known.facts;
    if (!isOver && verdict === facts.verdict) return null;
    const isEarlier = message.at < (known.message?.since ?? '');
    if (!this.isUnrecorded(key) && (!routesStored || isEarlier)) return null;
    const first =
      known.message !== undefined && isIncident(known.message) ? known.message : message;
    const { incident, since, links, verify, reason, failureClass } = first;
    const end = { reason, failureClass, endUnrecorded: true as const };
    const same = { incident, since, links, verify, ...(isOver && end) };
    return {
      step: isOver ? 'resolved' : 'updated',
      facts: { ...facts, key, ...(this.isUnrecorded(key) && { sentAs }) },
      message: { ...message, ...same },
    };
  }

  /** Replaces the stored incidents with those of this snapshot. */
  noteStored(snapshot: Snapshot): void {
    if (this.#noted === snapshot) return;
    this.#noted = snapshot;
    const { state, events } = snapshot;
    for (const [monitor, { facts }] of this.#outages)
      if (!this.isUnrecorded(facts.key)) this.#outages.delete(monitor);
    for (const alert of state.alerts.values()) this.noteAlert(alert);
    for (const event of events) this.noteEvent(event);
  }

  noteAlert({ facts, newest, over, recoveredAtMs }: AlertState): void {
    if (over === null && recoveredAtMs === undefined)
      this.noteEvent({ id: newest, step: 'opened', facts });
  }

  noteEvent({ id, step, facts }: AlertChange): void {
    const { kind, monitor, key } = facts;
    if (kind !== 'incident' || monitor === null || step === 'acknowledged') return;
    const known = this.#outages.get(monitor.id)?.facts.key ?? key;
    // Only a change from memory can end an unrecorded outage, so it keeps its place.
    if (known !== key && (step === 'resolved' || this.isUnrecorded(known))) return;
    const message = this.#findMessage(id);
    if (step === 'resolved') this.#outages.delete(monitor.id);
    else this.#outages.set(monitor.id, { facts, message });
  }
}
