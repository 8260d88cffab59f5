/** What people do about alerts of any kind, in either store. Callers check the actor's rights. */
import { findAckTimeoutMs, type InheritedAck } from '@trustmonitor/alerting';
import { escalate as passOn, isFiring, listResponders } from '@trustmonitor/alerting/routing';
import { formatTimestamp } from '@trustmonitor/protocol';
import { SYSTEM } from '../../platform/store/audit.ts';
import { isWaiting, type Alert, type AlertStore, type Answer } from './alert.ts';

type Request = Omit<Answer, 'act'>;

interface AckRequest extends Request {
  readonly note: string | null;
  /** Default: the `ackTimeout` of each alert's routes. Null never expires. */
  readonly forMs?: number | null | undefined;
}

/** Stops reminders and escalation. Only a request with `forMs` replaces an acknowledgement. */
export function acknowledge(
  store: AlertStore,
  alerts: readonly Alert[],
  { note, forMs, ...request }: AckRequest,
): Promise<void> {
  const { actor, atMs } = request;
  return store.change(alerts, { ...request, act: 'acknowledged' }, (open, { config, people }) => {
    const name = people.find(({ token }) => token.name === actor.name)?.name;
    const ack = { by: actor.name, ...(name && { name }), note, at: formatTimestamp(atMs) };
    return (forMs === undefined ? open.filter(isWaiting) : open).map((alert) => {
      const lastsMs = forMs === undefined ? findAckTimeoutMs(alert.facts, config.tree) : forMs;
      const end = lastsMs !== null && { until: formatTimestamp(atMs + lastsMs) };
      return { ...alert, ack: { ...ack, ...end } };
    });
  });
}

/** Records those that the router has asked for. It asks again until their events arrive. */
export async function inheritAcks(
  store: AlertStore,
  all: readonly InheritedAck[],
  atMs: number,
): Promise<void> {
  for (const [from, heirs] of Map.groupBy(all, (one) => one.from)) {
    const ack = (await store.find('key', [from]))[0]?.ack;
    if (!ack) continue;
    const keys = heirs.map(({ key }) => key);
    const actor = { ...SYSTEM, name: ack.by };
    await store.change(
      await store.find('key', keys),
      { act: 'acknowledged', actor, atMs, isForGroup: true, untold: new Set(keys) },
      (open) =>
        open
          .filter(isWaiting)
          .map((one) => ({ ...one, ack: { ...ack, at: formatTimestamp(atMs) } })),
    );
  }
}

/** The escalation starts again. With `of`, only that actor's acknowledgements end. */
export function unacknowledge(
  store: AlertStore,
  alerts: readonly Alert[],
  { of, ...request }: Request & { readonly of?: string },
): Promise<void> {
  return store.change(alerts, { ...request, act: 'unacknowledged' }, (open) =>
    open
      .filter(({ ack }) => ack !== null && (of === undefined || ack.by === of))
      .map((alert) => ({ ...alert, ack: null })),
  );
}

export interface Escalation {
  /** Only `escalated` has changed anything. `not_routed`: it opened a moment ago. */
  readonly outcome: 'escalated' | 'already_escalated' | 'last_step' | 'resolved' | 'not_routed';
  /** Those of the step that is paged now. */
  readonly channels: readonly string[];
}

/**
 * Pages the next step now, and ends an acknowledgement. `channel` is that of the page which this answers, so that a
 * late or repeated answer passes over nobody else.
 */
export async function escalate(
  store: AlertStore,
  alerts: readonly Alert[],
  { channel, ...request }: Request & { readonly channel?: string },
): Promise<Escalation> {
  const channels = new Set<string>();
  const outcomes: Escalation['outcome'][] = [];
  await store.change(listPaged(alerts), { ...request, act: 'escalated' }, (open, { config }) =>
    open.flatMap((alert) => {
      const asked = { atMs: request.atMs, news: alert.ackEvent, channel };
      const result = alert.state && passOn(alert.state, asked, config);
      outcomes.push(result?.outcome ?? 'not_routed');
      if (result?.outcome !== 'escalated') return [];
      for (const one of result.channels) channels.add(one);
      return { ...alert, state: result.alert, ack: null };
    }),
  );
  const outcome = channels.size > 0 ? 'escalated' : (outcomes[0] ?? 'resolved');
  return { outcome, channels: [...channels] };
}

/** A member that is held, as by its dependency, is still at the first step, and has no say in what comes next. */
export function listPaged(alerts: readonly Alert[]): readonly Alert[] {
  const paged = alerts.filter(
    ({ state }) => state?.over === null && listResponders(state).some(isFiring),
  );
  if (paged.length === 0) return alerts;
  return [...new Set([...paged, ...alerts.filter(escalatesPastCover)])];
}

/** Its dependency has no escalation, and so holds only its first step. */
function escalatesPastCover({ state }: Alert): boolean {
  const holds = new Set(listResponders(state).map((one) => one.hold?.kind));
  return state?.over === null && holds.has('inhibition') && holds.has('escalation');
}
