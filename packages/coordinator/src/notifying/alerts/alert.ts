/**
 * An alert is what people answer. Whatever raised it (`kinds.ts`), it has one life:
 *
 *     firing ------- it is acknowledged --------------------------------------> acknowledged
 *     acknowledged - that expires or is taken back; it is escalated, or worse -> firing
 *     either ------- what raised it reports the end --------------------------> resolved
 *
 * The verbs (`verbs.ts`) and the list (`list.ts`) work on an `AlertStore`: PostgreSQL, or memory while that is away.
 */
import type { AckScope, AlertFacts, RoutingConfig, Severity } from '@trustmonitor/alerting';
import type { AlertState } from '@trustmonitor/alerting/routing';
import type { Timestamp, Uuid7 } from '@trustmonitor/protocol';
import type { Actor } from '../../platform/store/audit.ts';
import type { Memberships, Reach } from '../../platform/teams/index.ts';
import type { KeyedDelivery } from '../../recipients/channels/deliveries-table.ts';
import type { Acknowledgement } from '../../messages/kind.ts';
import type { AlertMessage } from '../../messages/story.ts';
import type { Person } from '../../recipients/on-call/people.ts';
import type { StoredChannel } from '../../platform/store/channels.ts';

export interface Alert {
  /** That of its incident, warning or notice. */
  readonly id: Uuid7;
  readonly facts: AlertFacts;
  /** The one that last opened or updated it. */
  readonly message: AlertMessage;
  /** Null until the router has had it, and once a later alert has its key. */
  readonly state: AlertState | null;
  /** The one in force, or the one with which it was resolved. */
  readonly ack: AlertAck | null;
  /** That acknowledgement was made for its group, by somebody who had not been told of this alert. */
  readonly isAckInherited?: boolean;
  /** The stored event of its latest acknowledgement, routed or not; 0 without one. */
  readonly ackEvent: number;
  readonly resolvedAtMs: number | null;
  /** An outage that has no incident yet. */
  readonly isUnrecorded?: boolean;
}

export interface AlertAck extends Acknowledgement {
  readonly at: Timestamp;
}

/** What a person does about an alert. */
export interface Answer {
  readonly act: 'acknowledged' | 'unacknowledged' | 'escalated';
  readonly actor: Actor;
  readonly atMs: number;
  /** Outages that join its group may inherit the acknowledgement. */
  readonly isForGroup?: boolean | undefined;
  /** The keys of the alerts that its author has not been told of. They only inherit it from the others. */
  readonly untold?: ReadonlySet<string> | undefined;
}

export const readScope = (
  { facts }: Pick<Alert, 'facts'>,
  { isForGroup = false, untold }: Answer,
): AckScope => ({ isForGroup, ...(untold?.has(facts.key) && { isInherited: true }) });

export interface AlertRouting {
  readonly config: RoutingConfig;
  readonly people: readonly Person[];
  readonly channels: readonly StoredChannel[];
}

export interface AlertQuery {
  readonly state: 'open' | 'resolved';
  readonly reach: Reach;
  readonly severity?: readonly Severity[] | undefined;
  readonly monitor?: string | undefined;
  readonly source?: string | undefined;
  readonly slo?: string | undefined;
  /** The range of the times at which they began. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  /** The place of the previous page's last line: see `list.ts`. */
  readonly before: string | null;
  readonly limit: number;
}

export interface AlertStore {
  /** A key names its latest alert, a group its open members, and a monitor its open incident. What is unknown is left out. */
  find(by: 'id' | 'key' | 'group' | 'monitor', names: readonly string[]): Promise<Alert[]>;
  /** At least those that the page needs, in any order. */
  list(query: AlertQuery): Promise<Alert[]>;
  /** Oldest first. */
  listDeliveries(alerts: readonly Alert[]): Promise<KeyedDelivery[]>;
  /** By id: when the outages of these incidents began, as every other page says it. */
  readStarts(alerts: readonly Alert[], atMs: number): Promise<Map<Uuid7, number>>;
  readMemberships(): Promise<Memberships>;
  readRouting(alerts: readonly Alert[], atMs: number): Promise<AlertRouting>;
  /** `decide` gets those that are still open, as they are now. It returns those that change, as they are afterwards. */
  change(
    alerts: readonly Alert[],
    answer: Answer,
    decide: (open: readonly Alert[], routing: AlertRouting) => Alert[],
  ): Promise<void>;
}

export const isOpen = ({ resolvedAtMs }: Alert): boolean => resolvedAtMs === null;

export const isWaiting = (alert: Alert): boolean => isOpen(alert) && alert.ack === null;

/** A pager may know an incident by another key: that of the regional outage or the notice that it continues, or of its group. */
export function listKeys({ facts, state }: Alert): string[] {
  const known = (state?.receivers ?? []).flatMap(({ knownAs }) => knownAs ?? []);
  return [...new Set([facts.key, state?.continues ?? [], known].flat())];
}

/** From the message of an `acknowledged` event. */
export function readAck(message: AlertMessage | undefined): AlertAck | null {
  const { acknowledged } = (message ?? {}) as { acknowledged?: Acknowledgement };
  return message && acknowledged ? { ...acknowledged, at: message.at } : null;
}

/** The alerts, and then the other open members of their groups. */
export async function withPeers(store: AlertStore, alerts: readonly Alert[]): Promise<Alert[]> {
  const groups = new Set(alerts.flatMap(({ state }) => state?.member?.group ?? []));
  return withoutRepeats([...alerts, ...(await store.find('group', [...groups]))]);
}

/** The open incidents of the monitors of these incidents. */
export function findPresentOutages(store: AlertStore, alerts: readonly Alert[]): Promise<Alert[]> {
  const ids = alerts.flatMap(({ facts }) => (facts.kind === 'incident' && facts.monitor?.id) || []);
  return store.find('monitor', [...new Set(ids)]);
}

export const withoutRepeats = <One extends Alert>(alerts: readonly One[]): One[] => [
  ...new Map(alerts.map((one) => [one.id, one])).values(),
];
