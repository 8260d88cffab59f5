/** Finds and acknowledges alerts without the database, for the links in messages and for the API. */
import {
  findAckTimeoutMs,
  receiversOf,
  type AlertState,
  type InheritedAck,
} from '@trustmonitor/alerting';
import { formatTimestamp, TrustMonitorError, type FiringAlert } from '@trustmonitor/protocol';
import { newRoundId } from '../../core/rounds/round-id.ts';
import type { IncidentNote } from '../../platform/store/incident-notes-table.ts';
import type { AckRequest } from '../incidents/notes.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import { SYSTEM, type Actor } from '../../platform/store/audit.ts';
import type { Reach } from '../../platform/teams/index.ts';
import type { AlertsInMemory, LinkedMessage } from '../delivery/ack-link.ts';
import type { ToldAlert } from '../delivery/told-alerts.ts';
import { findWarningPage } from '../messages/as-warning.ts';
import { isIncident, type IncidentMessage } from '../messages/kinds/incident.ts';
import { hasWarning } from '../messages/kinds/warning.ts';
import { pagesOf } from '../messages/links.ts';
import { buildStory, type AlertMessage } from '../messages/story.ts';
import type { Person } from '../on-call/people.ts';
import type { ListedWarning } from '../warnings/warnings-table.ts';
import type { Episode } from './episode.ts';
import type { Ack } from './news.ts';
import { holdsFor, isWithin, mayAnswer, recallAddressee } from './rights.ts';
import type { Snapshot } from './snapshot.ts';
import type { Unstored } from './unstored.ts';
import { recallWarnings } from './warnings.ts';
import { grouped } from '../../platform/runtime/grouped.ts';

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
  readonly apiUrl: string;
}

export class MemoryAcks implements AlertsInMemory {
  readonly #deps: Deps;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Also while it lacks an acknowledgement, which its page must show. */
  get isDatabaseAway(): boolean {
    const { isWritable, unstored } = this.#deps;
    return (
      !isWritable() ||
      !unstored.warnings.isEmpty ||
      [...unstored.acks.values()].some(({ of }) => of.kind !== 'outage')
    );
  }

  catchUp(): Promise<void> {
    return this.#deps.catchUp();
  }

  /** Undefined unless it knows that incident or warning. */
  isWithin(id: string, reach: Reach): boolean | undefined {
    const alert = this.#findAlert(id) ?? this.#findAlert(this.#findWarning(id)?.alertKey ?? '');
    return alert && isWithin(reach, alert.facts, this.#deps.snapshot());
  }

  /** Newest first. */
  listFiring(reach: Reach): FiringAlert[] {
    const { episode, isInMemory } = this.#deps;
    const snapshot = this.#deps.snapshot();
    const keys = [
      ...snapshot.state.alerts.keys(),
      ...((isInMemory() ? episode()?.store.alertKeys : null) ?? []),
    ];
    return [...new Set(keys.flatMap((key) => this.#findAlert(key) ?? []))]
      .filter(({ over, recoveredAtMs }) => over === null && recoveredAtMs === undefined)
      .filter(({ facts }) => isWithin(reach, facts, snapshot))
      .flatMap((alert) =>
        this.#show(alert).map(({ kind, id, message: { summary, since }, acknowledgerName }) => {
          const monitor = alert.facts.monitor?.id ?? null;
          return { kind, id, monitor, summary, since, acknowledgedBy: acknowledgerName };
        }),
      )
      .toSorted((a, b) => (a.id < b.id ? 1 : -1));
  }

  findMessage(id: string, visitor?: Person['token']): LinkedMessage | null {
    const snapshot = this.#deps.snapshot();
    const sent =
      this.#deps.episode()?.outbox.pages.get(id) ?? snapshot.queued.find((one) => one.id === id);
    const addressee = sent && recallAddressee(snapshot, sent.channel);
    if (!sent || !addressee) return null;
    const token = addressee.person?.token ?? visitor;
    const named = [...new Set(sent.keys)].flatMap((key) => this.#findAlert(key) ?? []);
    const peers = this.#listPeers(named).filter((one) =>
      receiversOf(one).some(({ channel }) => channel === sent.channel),
    );
    const alerts = [...named, ...peers].filter(({ facts }) =>
      token === undefined
        ? mayAnswer(sent.channel, facts, snapshot)
        : holdsFor(token, 'incidents:write', facts, snapshot),
    );
    return { addressee, atMs: sent.atMs, alerts: alerts.flatMap((alert) => this.#show(alert)) };
  }

  /** Throws `postgres.unavailable` for an alert that it does not know. */
  acknowledge(alerts: readonly ToldAlert[], actor: Actor): void {
    const { publish, clock } = this.#deps;
    const write = this.#prepare({ actor, note: null, atMs: clock() });
    publish(
      alerts.map(({ kind, id, message }) => {
        const [key = ''] = kind === 'incident' ? [id] : buildStory(message).keys;
        return { ...write(key, { kind, id }), isForGroup: kind === 'incident' };
      }),
    );
  }

  /** As `acknowledge` in `incidents/notes.ts`. The note gets another id when it is stored. */
  acknowledgeIncident({ id: incident, ...request }: AckRequest, group?: Reach): IncidentNote {
    const known = request.forMs === undefined ? this.#deps.unstored.acks.get(incident) : undefined;
    const prepare = this.#prepare(request);
    const write = (key: string): Ack => ({
      ...prepare(key, { kind: 'incident', id: key }),
      isForGroup: group !== undefined,
    });
    const ack = known ?? write(incident);
    const peers = this.#listPeers([this.#findAlert(incident) ?? []].flat())
      .filter(({ facts }) => group !== undefined && isWithin(group, facts, this.#deps.snapshot()))
      .filter(({ acknowledged }) => acknowledged === null || request.forMs !== undefined);
    this.#deps.publish([ack, ...peers.map(({ facts }) => write(facts.key))]);
    const { id, actor, note, atMs, untilMs } = ack;
    const until = untilMs === null ? null : new Date(untilMs);
    return {
      id,
      incident,
      kind: 'ack',
      actor: actor.name,
      at: new Date(atMs),
      note,
      isPublic: false,
      until,
    };
  }

  /** As `acknowledgeWarnings`. */
  acknowledgeWarning({ id, ...request }: AckRequest): ListedWarning {
    const { unstored, publish } = this.#deps;
    const warning = this.#findWarning(id);
    if (warning === undefined) throw unknownAlert(id);
    const { alertKey: key, resolvedAt, acknowledged } = warning;
    const isReplacing = request.forMs !== undefined;
    const known = isReplacing ? undefined : unstored.acks.get(key);
    const stands = !isReplacing && !known && acknowledged && this.#findAlert(key)?.acknowledged;
    if (resolvedAt !== null || stands) return warning;
    const ack = known ?? this.#prepare(request)(key, { kind: 'warning', id });
    publish([ack]);
    const until = ack.untilMs !== null && { until: formatTimestamp(ack.untilMs) };
    return {
      ...warning,
      acknowledged: { by: ack.actor.name, at: formatTimestamp(ack.atMs), note: ack.note, ...until },
    };
  }

  #findWarning(id: string): ListedWarning | undefined {
    return recallWarnings(this.#deps).find((one) => one.id === id);
  }

  /** As `inheritAcks` in `incidents/notes.ts`. */
  inherit(all: readonly InheritedAck[]): void {
    const { unstored, snapshot, clock, publish } = this.#deps;
    const waiting = all.filter(({ key }) => !unstored.acks.has(key) && this.#findAlert(key));
    for (const [from, heirs] of grouped(waiting, (one) => one.from)) {
      const name = this.#findAlert(from)?.acknowledged?.by;
      if (name === undefined) continue;
      const stored = { note: null, untilMs: snapshot().conditions.ackEndsMs.get(from) ?? null };
      const { note, untilMs } = unstored.acks.get(from) ?? stored;
      const write = this.#prepare({ actor: { ...SYSTEM, name }, note, atMs: clock() });
      publish(
        heirs.map(({ key }) => ({
          ...write(key, { kind: 'incident', id: key }),
          untilMs,
          isForGroup: true,
        })),
      );
    }
  }

  /** The other open members of their incident groups. */
  #listPeers(alerts: readonly AlertState[]): AlertState[] {
    const { snapshot, episode } = this.#deps;
    const groups = new Set(alerts.flatMap(({ member }) => member?.group ?? []));
    if (groups.size === 0) return [];
    const keys = [...snapshot().state.alerts.keys(), ...(episode()?.store.alertKeys ?? [])];
    return [...new Set(keys.flatMap((key) => this.#findAlert(key) ?? []))].filter(
      (one) => one.over === null && groups.has(one.member?.group ?? '') && !alerts.includes(one),
    );
  }

  #prepare({
    actor,
    note,
    atMs,
    forMs,
  }: Omit<AckRequest, 'id'>): (key: string, stored: Ack['of']) => Ack {
    const { routing } = this.#deps.snapshot();
    const { tree } = routing.configAt(atMs);
    const name = routing.people.find(({ token }) => token.name === actor.name)?.name ?? actor.name;
    return (key, stored) => {
      const alert = this.#findAlert(key);
      if (alert === undefined) throw unknownAlert(key);
      const { facts, openedAtMs } = alert;
      const monitor = this.isUnrecorded(key) ? facts.monitor?.id : undefined;
      const of: Ack['of'] =
        monitor === undefined ? stored : { kind: 'outage', monitor, openedAtMs };
      const lastsMs = forMs ?? findAckTimeoutMs(facts, tree);
      const untilMs = lastsMs === null ? null : atMs + lastsMs;
      return { type: 'ack', id: newRoundId(atMs), key, of, actor, name, note, atMs, untilMs };
    };
  }

  /** Whether it is the id of an outage that had no incident. */
  isUnrecorded(key: string): boolean {
    return this.#deps.episode()?.store.isUnrecorded(key) === true;
  }

  /** A message about flapping stands for its monitor's outage. */
  #findAlert(key: string): AlertState | undefined {
    const { episode, isInMemory, snapshot } = this.#deps;
    const store = isInMemory() || this.isUnrecorded(key) ? episode()?.store : undefined;
    const alert = store?.findAlert(key) ?? snapshot().state.alerts.get(key);
    if (alert?.facts.kind !== 'flapping') return alert;
    const outage = store?.findOutage(alert.facts.monitor?.id ?? '');
    return outage && this.#findAlert(outage.facts.key);
  }

  #findEvent(id: number): AlertMessage | undefined {
    return this.#deps.snapshot().messages.get(id) ?? this.#deps.episode()?.store.findMessage(id);
  }

  #show({ facts: { key }, newest, acknowledged, over }: AlertState): ToldAlert[] {
    const message = this.#findEvent(newest);
    if (message === undefined) return [];
    const own = this.#deps.unstored.acks.get(key);
    const routed =
      acknowledged &&
      (this.#findEvent(acknowledged.id) as Pick<IncidentMessage, 'acknowledged'> | undefined);
    const by =
      own?.actor.name ??
      (acknowledged && (acknowledged.by ?? routed?.acknowledged?.by ?? 'a responder'));
    const state = {
      message,
      isResolved: over !== null,
      acknowledgedBy: by,
      acknowledgerName: own?.name ?? routed?.acknowledged?.name ?? by,
    };
    if (hasWarning(message))
      return [{ ...state, kind: 'warning', id: message.warning, url: findWarningPage(message) }];
    if (!isIncident(message)) return [];
    const url = this.isUnrecorded(key)
      ? pagesOf(this.#deps.apiUrl).overview
      : message.links.incident;
    return [
      {
        ...state,
        kind: 'incident',
        id: message.incident,
        url,
        isUnrecorded: this.isUnrecorded(key),
      },
    ];
  }
}

const unknownAlert = (id: string): TrustMonitorError =>
  new TrustMonitorError(
    'postgres.unavailable',
    `the database is unavailable, and ${id} is no alert that was open`,
    {
      hint: 'Use the link in its latest message, or try again when the database is back.',
    },
  );
