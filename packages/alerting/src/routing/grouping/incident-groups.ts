/**
 * The incident groups during one turn. A group is only what its members' states say, so it goes wherever
 * they go: over a restart, into memory and back.
 *
 *     alone  -- it opens, or another does, and `relate` gives a reason --> member
 *     any    -- it and its composite are both down ---------------------> member   of the composite's group
 *     member -- it is resolved -----------------------------------------> member   kept until its wave has recovered
 *     member -- it is open for `settleMs` after the fault has ended ----> member   of the next wave, which pages again
 *     member -- a person splits it off ---------------------------------> apart    only a person merges it again
 *
 * The fault has ended when the members that others depend on have recovered, or else its composites. Without
 * either, half of its monitors must have. The members of one wave are each other's peers: see `holds/deduplicate.ts`.
 */
import { isMemberOf, listTraits, listWantedTraits, TraitIndex } from '@trustmonitor/protocol';
import {
  CLOSE_IN_TIME_MS,
  relate,
  SPREADS_WITHIN_MS,
  type Outage,
  type Relation,
} from '../../incident-groups/relate.ts';
import { escalationStart, listPages } from '../escalation/clock.ts';
import { isDone, listResponders, type AlertState, type Membership } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import type { AlertChange, AlertFacts } from '../model/facts.ts';
import { flappingKey, isOutage, isRegionalOutage, readRecordId } from '../model/kinds.ts';
import { Index, OutageIndex } from './outage-index.ts';
import { pageAgain } from './regroup.ts';

export const isOpen = ({ over, recoveredAtMs, continuedAs }: AlertState): boolean =>
  over === null && recoveredAtMs === undefined && continuedAs === undefined;

type About = Pick<AlertFacts, 'monitor'>;

/** Whether the first is about a member of the composite that the second is about. */
export function isPartOf({ monitor }: About, whole: About, { subjects }: RoutingConfig): boolean {
  if (monitor === null || whole.monitor === null) return false;
  const rule = subjects.get(whole.monitor.id)?.rule;
  if (!rule || subjects.get(monitor.id)?.rule) return false;
  return isMemberOf({ ...whole.monitor, rule }, monitor);
}

export const listOwnTraits = ({ monitor }: About): string[] => (monitor ? listTraits(monitor) : []);

/** Each member of the composite that it is about has one of these traits. */
export const listMemberTraits = ({ monitor }: About, { subjects }: RoutingConfig): string[] =>
  listWantedTraits([subjects.get(monitor?.id ?? '')?.rule?.members ?? []].flat());

/** Members that share a group only through their composite may have different faults. */
export function areStrangers(peer: AlertState, alert: AlertState, config: RoutingConfig): boolean {
  if (peer.member?.reason !== 'member' && alert.member?.reason !== 'member') return false;
  const laterMs = alert.openedAtMs - peer.openedAtMs;
  if (isPartOf(alert.facts, peer.facts, config)) return laterMs > SPREADS_WITHIN_MS;
  const [own, theirs] = [alert, peer].map((one) => asOutage({ ...one, member: undefined }));
  return !own || !theirs || relate(own, theirs) === null;
}

interface Related {
  readonly other: AlertState;
  readonly relation: Relation;
}

export class IncidentGroups {
  readonly #alerts: Map<string, AlertState>;
  readonly #config: RoutingConfig;
  readonly #waves = new Index();
  /** Built when the first incident opens. */
  #outages: OutageIndex | undefined;
  /** The keys of all alerts. Built when a composite first looks for its members. */
  #byMonitor: TraitIndex<string> | undefined;
  readonly #faultEnds = new Map<string, number | null>();

  /** Reads and changes `alerts`. */
  constructor(alerts: Map<string, AlertState>, config: RoutingConfig) {
    this.#alerts = alerts;
    this.#config = config;
    for (const [key, { member }] of alerts) if (member) this.#waves.add(nameWave(member), key);
  }

  /** Call after each event of an alert. */
  note(alert: AlertState, { step, mergedInto: group }: AlertChange): void {
    this.#byMonitor?.add(alert.facts.key, listOwnTraits(alert.facts));
    if (alert.member) this.#faultEnds.delete(nameWave(alert.member));
    // An incident may have taken over the place of a regional outage, which itself begins as an update.
    if (alert.member) this.#waves.add(nameWave(alert.member), alert.facts.key);
    const begins = step === 'opened' || (step === 'updated' && isRegionalOutage(alert.facts));
    if (!begins || !isOutage(alert.facts) || alert.continuedAs !== undefined) return;
    if (alert.member === undefined) {
      if (group === undefined) this.#assign(alert);
      else
        this.#put(alert, {
          group,
          reason: 'merged',
          place: null,
          sinceMs: alert.openedAtMs,
          wave: 0,
        });
    }
    this.#outages?.add(alert.facts);
    this.gather(this.#alerts.get(alert.facts.key) ?? alert);
  }

  leave({ facts, member }: AlertState): void {
    if (member) this.#waves.get(nameWave(member))?.delete(facts.key);
  }

  findPeer(alert: AlertState, isMeant: (peer: AlertState) => boolean): AlertState | undefined {
    if (!alert.member) return undefined;
    for (const key of this.#waves.get(nameWave(alert.member)) ?? []) {
      const peer = this.#alerts.get(key);
      if (peer !== undefined && key !== alert.facts.key && isMeant(peer)) return peer;
    }
    return undefined;
  }

  /** The alert and its peers. */
  listWave(alert: AlertState): AlertState[] {
    return this.#list(alert.member ? this.#waves.get(nameWave(alert.member)) : [alert.facts.key]);
  }

  /** The members of its group that are not its peers, because they or it have outlasted a fault. */
  listOtherWaves({ member }: AlertState): AlertState[] {
    if (!member) return [];
    return [...this.#waves]
      .filter(([name]) => name.startsWith(`${member.group} `) && name !== nameWave(member))
      .flatMap(([, keys]) => this.#list(keys));
  }

  listWaves(): AlertState[][] {
    return [...this.#waves.values()].map((keys) => this.#list(keys));
  }

  /** Those in which some receiver still awaits a message. */
  listLastingWaves(): AlertState[][] {
    return this.listWaves().filter((wave) => !wave.every(isDone));
  }

  /** Null while the fault lasts. */
  faultEndedAt(alert: AlertState): number | null {
    if (!alert.member) return null;
    const wave = nameWave(alert.member);
    if (!this.#faultEnds.has(wave)) this.#faultEnds.set(wave, findFaultEnd(this.listWave(alert)));
    return this.#faultEnds.get(wave) ?? null;
  }

  outlastsAt(alert: AlertState): number | null {
    const endedAtMs = isOpen(alert) ? this.faultEndedAt(alert) : null;
    return endedAtMs === null ? null : endedAtMs + this.settleMs(alert);
  }

  /** The time that it needs to recover. A composite must wait for its members. */
  settleMs(alert: AlertState): number {
    const all = this.#isComposite(alert) ? this.listWave(alert) : [alert];
    return all.reduce((ms, { facts }) => Math.max(ms, facts.settleMs), 0);
  }

  #isComposite({ facts: { kind, monitor } }: AlertState): boolean {
    return kind === 'incident' && Boolean(this.#config.subjects.get(monitor?.id ?? '')?.rule);
  }

  /** Brings the members' outages into their composite's group. A new composite joins the fault that took it down. */
  gather(composite: AlertState): void {
    if (!this.#isComposite(composite) || !isOpen(composite) || composite.member === null) return;
    this.#byMonitor ??= TraitIndex.of(this.#alerts, ({ facts }) => listOwnTraits(facts));
    const parts = this.#list(this.#byMonitor.find(listMemberTraits(composite.facts, this.#config)))
      .filter((one) => one.facts.kind === 'incident' && isOpen(one) && one.member !== null)
      .filter(({ facts }) => isPartOf(facts, composite.facts, this.#config))
      .toSorted((a, b) => b.openedAtMs - a.openedAtMs);
    const [last] = parts;
    if (last === undefined) return;
    const isCause =
      this.#canBeJoined(last) && composite.openedAtMs - last.openedAtMs <= CLOSE_IN_TIME_MS;
    const place = findPlace(!composite.member && isCause ? last : composite);
    if (!composite.member) this.#put(composite, { ...place, reason: 'composite', place: null });
    if (this.faultEndedAt(composite) !== null) return;
    const member = { ...place, reason: 'member', place: null } as const;
    const keys = new Set(parts.map(({ facts }) => facts.key));
    for (const part of parts) {
      const isBound = isPlaced(part) || part.member?.reason === 'cause';
      if (isBound || (part.member && nameWave(part.member) === nameWave(member))) continue;
      // It may share a fault with others, or be a member of two composites that are down.
      if (!this.findPeer(part, (one) => isOpen(one) && !keys.has(one.facts.key)))
        this.#put(part, member);
    }
  }

  /** Lets the members page that have outlasted their fault. */
  startNextWaves(atMs: number): void {
    for (const alert of this.listWaves().flat().filter(isOpen)) {
      const faultEndedAtMs = this.faultEndedAt(alert);
      if (faultEndedAtMs !== null && alert.member && alert.member.faultEndedAtMs === undefined)
        this.#put(alert, { ...alert.member, faultEndedAtMs });
    }
    const due = this.listWaves()
      .flat()
      .filter((one) => (this.outlastsAt(one) ?? Infinity) <= atMs);
    for (const alert of due) {
      if (!alert.member) continue;
      const { group, reason, place, sinceMs, wave } = alert.member;
      const next = { group, reason, place, sinceMs, wave: wave + 1 };
      // It would outlast a wave that has recovered at once, and page twice.
      while (this.faultEndedAt({ ...alert, member: next }) !== null) next.wave += 1;
      const { isOfComposite, isInherited, atMs: answeredAtMs = 0 } = alert.acknowledged ?? {};
      // A person who acknowledged after the fault had ended knew that this member was still down.
      const isKnown = !isInherited && answeredAtMs > (this.faultEndedAt(alert) ?? Infinity);
      this.#put(isOfComposite || isKnown ? alert : pageAgain(alert, atMs), next);
    }
  }

  /** An outage joins one group. Only as the cause of others does it bring groups together. */
  #assign(alert: AlertState): void {
    const outages = (this.#outages ??= new OutageIndex(this.#alerts.values()));
    const dependents = [...this.#relateTo(alert, outages.listDependents(alert.facts))].filter(
      ({ relation, other }) => relation.reason === 'cause' && !isPlaced(other),
    );
    const first = this.#findClosest(alert, outages) ?? dependents[0];
    if (first === undefined) return;
    const { other, relation } = first;
    const place = findPlace(other);
    const isDependent =
      relation.reason === 'dependency' && relation.place === other.facts.monitor?.id;
    const isFirst = other.member?.reason === 'member' && other.openedAtMs === place.sinceMs;
    if (!other.member || isFirst || (isDependent && !isPlaced(other)))
      this.#put(other, { ...other.member, ...place, ...(isDependent ? CAUSE : relation) });
    for (const { other: dependent } of dependents) this.#adopt(dependent.facts.key, alert, place);
    const member = { ...place, ...(dependents.length > 0 && !isDependent ? CAUSE : relation) };
    this.#put(alert, member);
    if (!isDependent) this.#joinEscalation({ ...alert, member }, member);
  }

  #findClosest(alert: AlertState, outages: OutageIndex): Related | undefined {
    for (const one of this.#relateTo(alert, outages.listDependencies(alert.facts)))
      if (one.relation.reason === 'dependency') return one;
    const [alike] = this.#relateTo(alert, outages.listAlike(alert.facts));
    return alike;
  }

  *#relateTo(alert: AlertState, keys: Iterable<string>): Generator<Related> {
    const own = asOutage(alert);
    const outage = own && { ...own, isFlapping: this.#alerts.has(flappingKey(own.monitor.id)) };
    for (const key of keys) {
      const other = this.#alerts.get(key);
      if (other === undefined || !this.#canBeJoined(other)) continue;
      if (isPartOf(other.facts, alert.facts, this.#config)) continue;
      const earlier = asOutage(other);
      const relation = outage && earlier && relate(outage, earlier);
      if (relation !== null) yield { other, relation };
    }
  }

  #canBeJoined(alert: AlertState): boolean {
    if (!isOpen(alert) || alert.member === null) return false;
    return (alert.member?.wave ?? 0) === 0 && this.faultEndedAt(alert) === null;
  }

  /** A dependent that failed before its cause brings its peers along. */
  #adopt(key: string, cause: AlertState, place: Omit<Membership, keyof Relation>): void {
    const dependent = this.#alerts.get(key);
    if (dependent === undefined) return;
    const moved = dependent.member?.group === place.group ? [dependent] : this.listWave(dependent);
    const relation = { reason: 'dependency', place: cause.facts.monitor?.id ?? null } as const;
    for (const one of moved) {
      this.#put(one, { ...relation, ...one.member, ...place, ...(one === dependent && relation) });
    }
  }

  /** Members with the same steps take them at the same times. Any other keeps its own. */
  #joinEscalation(alert: AlertState, member: Membership): void {
    const steps = nameSteps(alert);
    const twin = this.findPeer(
      alert,
      (peer) => isOpen(peer) && !peer.acknowledged && !peer.pause && nameSteps(peer) === steps,
    );
    const [first] = listResponders(twin);
    if (twin === undefined || first === undefined) return;
    const escalatesFromMs = escalationStart(twin, first) ?? undefined;
    this.#put({ ...alert, escalated: twin.escalated }, { ...member, escalatesFromMs });
  }

  #put(alert: AlertState, member: Membership): void {
    const { key } = alert.facts;
    const [from, to] = [alert.member && nameWave(alert.member), nameWave(member)];
    if (from && from !== to) this.#waves.get(from)?.delete(key);
    this.#waves.add(to, key);
    this.#alerts.set(key, { ...alert, member });
  }

  #list(keys: Iterable<string> = []): AlertState[] {
    return [...keys].flatMap((key) => this.#alerts.get(key) ?? []);
  }
}

const CAUSE: Relation = { reason: 'cause', place: null };

/** Its group, or the one that it would found. */
function findPlace({ member, facts, openedAtMs }: AlertState): Omit<Membership, keyof Relation> {
  const { group = readRecordId(facts.key), sinceMs = openedAtMs, wave = 0 } = member ?? {};
  return {
    group,
    sinceMs,
    wave,
    failedAtMs: Math.min(sinceMs, (member ?? facts).failedAtMs ?? sinceMs),
  };
}

const nameWave = ({ group, wave }: Membership): string => `${group} ${wave}`;
const nameSteps = (alert: AlertState): string =>
  JSON.stringify(
    listResponders(alert).map((one) => [one.channel, listPages(one).map(({ afterMs }) => afterMs)]),
  );

/** Whether it has a cause already, or a person has chosen its group. */
const isPlaced = ({ member }: AlertState): boolean =>
  member?.reason === 'dependency' || member?.reason === 'merged';

/** A member counts from its group's first outage, or a trickle of failures would keep a group open to all. */
function asOutage(alert: AlertState): Outage | null {
  const { monitor, dependsOn, signs = [], settleMs, passedAtMs } = alert.facts;
  const { sinceMs: openedAtMs, failedAtMs } = findPlace(alert);
  const times = { settleMs, openedAtMs, failedAtMs, passedAtMs };
  return (
    monitor && { monitor, dependsOn, signs, ...times, isAcknowledged: alert.acknowledged !== null }
  );
}

/** When each monitor recovered from the last of these outages. Infinity while it is down. */
function listMonitorEnds(outages: readonly AlertState[]): number[] {
  const endsMs = new Map<string, number>();
  for (const { facts, over, recoveredAtMs } of outages) {
    const id = facts.monitor?.id ?? facts.key;
    endsMs.set(id, Math.max(endsMs.get(id) ?? 0, over?.atMs ?? recoveredAtMs ?? Infinity));
  }
  return [...endsMs.values()];
}

function findFaultEnd(wave: readonly AlertState[]): number | null {
  const lead = wave.some(({ member }) => member?.reason === 'cause') ? 'cause' : 'composite';
  const causes = wave.filter(
    (one) => one.member?.reason === lead && (lead === 'cause' || listResponders(one).length > 0),
  );
  const all = listMonitorEnds(causes.length > 0 ? causes : wave);
  const ends = all.filter((ms) => ms < Infinity);
  const needed = causes.length > 0 ? all.length : Math.max(1, all.length / 2);
  if (ends.length >= needed) return ends.reduce((a, b) => Math.max(a, b));
  return wave.flatMap(({ member }) => member?.faultEndedAtMs ?? [])[0] ?? null;
}
