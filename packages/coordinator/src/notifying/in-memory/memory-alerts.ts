/** The alerts in memory, for the list, the verbs and the links in messages. Answers wait in `Unstored`. */
import type { AlertState } from '@trustmonitor/alerting/routing';
import { parseTimestamp } from '@trustmonitor/protocol';
import { newRoundId } from '../../core/rounds/round-id.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import { reachOf, type Memberships } from '../../platform/teams/index.ts';
import {
  isOpen,
  readAck,
  readScope,
  withoutRepeats,
  type Alert,
  type AlertRouting,
  type AlertStore,
  type Answer,
} from '../alerts/alert.ts';
import { findAlertId } from '../alerts/kinds.ts';
import { keepWithin } from '../alerts/rights.ts';
import type { KeyedDelivery } from '../../recipients/channels/deliveries-table.ts';
import type { AlertsInMemory, LinkedMessage } from '../delivery/ack-link.ts';
import { withRoutedPeers } from '../delivery/told-alerts.ts';
import { isIncident } from '../../messages/kinds/incident.ts';
import type { AlertMessage } from '../../messages/story.ts';
import type { Person } from '../../recipients/on-call/people.ts';
import type { ListedWarning } from '../../alerting/warnings/warnings-table.ts';
import type { Episode } from './episode.ts';
import { toAlertAck, type Ack } from './news.ts';
import { recallAddressee, recallReach } from './rights.ts';
import type { Snapshot } from './snapshot.ts';
import type { Unstored } from './unstored.ts';
import { recallWarnings } from './warnings.ts';

interface Deps {
  readonly snapshot: () => Snapshot;
  readonly catchUp: () => Promise<void>;
  /** The current one, or else the last, whose outages may still wait for their incidents. */
  readonly episode: () => Episode | null;
  readonly isInMemory: () => boolean;
  readonly isWritable: () => boolean;
  readonly unstored: Unstored;
  readonly publish: (acks: readonly Ack[]) => void;
  readonly clock: Clock;
}

export class MemoryAlerts implements AlertsInMemory {
  readonly #deps: Deps;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Also while it lacks an answer, which its page must show. */
  get isDatabaseAway(): boolean {
    const { isWritable, unstored } = this.#deps;
    return (
      !isWritable() ||
      !unstored.warnings.isEmpty ||
      [...unstored.acks.values()].some(({ of }) => of.kind !== 'outage')
    );
  }

  /** Whether outages may be open that the database does not have. */
  get isRouting(): boolean {
    return this.#deps.isInMemory();
  }

  /** Waits until it has what is committed. Throws `postgres.unavailable`. */
  catchUp(): Promise<void> {
    return this.#deps.catchUp();
  }

  find(...[by, names]: Parameters<AlertStore['find']>): Promise<Alert[]> {
    const wanted = new Set(names);
    if (by === 'key' || wanted.size === 0) return Promise.resolve(this.#read(wanted));
    const matches = (one: Alert): boolean => {
      if (by === 'id') return wanted.has(one.id);
      const { kind, monitor } = one.facts;
      const name = by === 'group' ? one.state?.member?.group : kind === 'incident' && monitor?.id;
      return isOpen(one) && wanted.has(name || '');
    };
    return Promise.resolve(this.#follow(this.#readAll().filter(matches)));
  }

  /** After an episode, the incidents that continue its outages stand for them. */
  list(): Promise<Alert[]> {
    return Promise.resolve(this.#readAll().filter((one) => this.isRouting || !one.isUnrecorded));
  }

  listDeliveries(): Promise<KeyedDelivery[]> {
    const { snapshot, episode } = this.#deps;
    const all = [...snapshot().queued, ...(episode()?.outbox.pages.values() ?? [])];
    const latest = new Map(all.map((one) => [one.id, one]));
    return Promise.resolve(
      [...latest.values()].map(({ channel, keys, deliveredAtMs, ...sent }) => {
        const unsent = 'waiting' in sent && sent.waiting === null ? 'given_up' : 'pending';
        const endedAt = deliveredAtMs === null ? null : new Date(deliveredAtMs);
        const state = endedAt === null ? unsent : 'delivered';
        return { channel, keys, state, endedAt, attempts: 1, lastError: null };
      }),
    );
  }

  /** Only the timeline has them. */
  readStarts(): Promise<Map<string, number>> {
    return Promise.resolve(new Map<string, number>());
  }

  readMemberships(): Promise<Memberships> {
    return Promise.resolve(this.#deps.snapshot().memberships);
  }

  readRouting(_alerts: readonly Alert[], atMs: number): Promise<AlertRouting> {
    const { routing, subjects } = this.#deps.snapshot();
    const alerts = [...subjects.values()].map((subject) => subject.alerts);
    const config = this.#deps.episode()?.store.configAt(atMs) ?? {
      ...routing.configAt(atMs, { alerts }),
      subjects,
    };
    return Promise.resolve({ config, people: routing.people, channels: routing.channels });
  }

  async change(...[alerts, answer, decide]: Parameters<AlertStore['change']>): Promise<void> {
    const routing = await this.readRouting(alerts, answer.atMs);
    const ids = new Set(alerts.map(({ id }) => id));
    const now = this.#read(alerts.map(({ facts }) => facts.key));
    const open = now.filter((one) => isOpen(one) && ids.has(one.id));
    this.#deps.publish(decide(open, routing).map((alert) => writeNews(alert, answer)));
  }

  async findMessage(id: string, visitor?: Person['token']): Promise<LinkedMessage | null> {
    const snapshot = this.#deps.snapshot();
    const sent =
      this.#deps.episode()?.outbox.pages.get(id) ?? snapshot.queued.find((one) => one.id === id);
    const addressee = sent && recallAddressee(snapshot, sent.channel);
    if (!sent || !addressee) return null;
    const all = await withRoutedPeers(this, this.#follow(this.#read(sent.keys)), sent.channel);
    const isClient = addressee.stored.definition.only !== undefined;
    const own = isClient ? null : recallReach(snapshot, sent.channel, 'incidents:write');
    const reach = addressee.person === null && visitor ? reachOf(visitor, 'incidents:write') : own;
    const alerts = reach === null ? [] : await keepWithin(this, all, reach);
    return { addressee, atMs: sent.atMs, alerts };
  }

  findWarning(id: string): ListedWarning | undefined {
    return recallWarnings(this.#deps).find((one) => one.id === id);
  }

  /** A regional outage leads to the incident that has taken its place. */
  #follow(alerts: readonly Alert[]): Alert[] {
    return this.#read(alerts.map(({ state, facts }) => state?.continuedAs ?? facts.key));
  }

  #readAll(): Alert[] {
    const { snapshot, episode } = this.#deps;
    return this.#read([...snapshot().state.alerts.keys(), ...(episode()?.store.alertKeys ?? [])]);
  }

  #read(keys: Iterable<string>): Alert[] {
    const states = [...new Set(keys)].flatMap((key) => this.#findState(key) ?? []);
    return withoutRepeats(states.flatMap((state) => this.#toAlert(state) ?? []));
  }

  #isUnrecorded(key: string): boolean {
    return this.#deps.episode()?.store.isUnrecorded(key) === true;
  }

  /** A message about flapping stands for its monitor's outage. */
  #findState(key: string): AlertState | undefined {
    const { episode, snapshot } = this.#deps;
    const store = this.isRouting || this.#isUnrecorded(key) ? episode()?.store : undefined;
    const alert =
      store?.findAlert(key) ?? snapshot().state.alerts.get(key) ?? snapshot().ended.get(key);
    if (alert?.facts.kind !== 'flapping') return alert;
    const outage = store?.findOutage(alert.facts.monitor?.id ?? '');
    return outage && this.#findState(outage.facts.key);
  }

  #findEvent(id: number): AlertMessage | undefined {
    return this.#deps.snapshot().messages.get(id) ?? this.#deps.episode()?.store.findMessage(id);
  }

  #toAlert(state: AlertState): Alert | undefined {
    const { facts, newest, acknowledged, over, recoveredAtMs } = state;
    const message = this.#findEvent(newest);
    const id = message && findAlertId(message);
    if (message === undefined || id === undefined) return undefined;
    const own = this.#deps.unstored.acks.get(facts.key);
    const isRouted = acknowledged !== null && acknowledged.carriedFrom === undefined;
    const routed = isRouted ? readAck(this.#findEvent(acknowledged.id)) : null;
    const ack = own ? toAlertAck(own) : routed;
    const hasEnded = ack?.until !== undefined && parseTimestamp(ack.until) <= this.#deps.clock();
    return {
      id,
      facts,
      message,
      state,
      ack: hasEnded || own?.act !== undefined ? null : ack,
      isAckInherited: (own ?? acknowledged)?.isInherited === true,
      ackEvent: 0,
      resolvedAtMs: over?.atMs ?? recoveredAtMs ?? null,
      isUnrecorded: this.#isUnrecorded(facts.key),
    };
  }
}

function writeNews({ id, facts, message, state, ack, isUnrecorded }: Alert, answer: Answer): Ack {
  const { act, actor, atMs } = answer;
  const of: Ack['of'] =
    isUnrecorded && facts.monitor && state
      ? { kind: 'outage', monitor: facts.monitor.id, openedAtMs: state.openedAtMs }
      : { kind: isIncident(message) ? 'incident' : 'warning', id };
  const { name = actor.name, note = null, until } = ack ?? {};
  const news = {
    id: newRoundId(atMs),
    key: facts.key,
    of,
    actor,
    name,
    note,
    atMs,
    ...readScope({ facts }, answer),
  };
  if (act !== 'acknowledged') return { ...news, type: 'ack', act, untilMs: atMs };
  return { ...news, type: 'ack', untilMs: until === undefined ? null : parseTimestamp(until) };
}
