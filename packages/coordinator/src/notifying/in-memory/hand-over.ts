/** Stores the state of the router in memory, for the router over PostgreSQL to go on from (`routing/take-up.ts`). */
import { isDeepStrictEqual } from 'node:util';
import { dropPending, FIRST_MEMORY_EVENT, type MonitorMemory } from '@trustmonitor/alerting';
import {
  withStoredEvents,
  type AlertState,
  type RoutingState,
} from '@trustmonitor/alerting/routing';
import type { Queryable } from '../../platform/store/database.ts';
import {
  lockAlertTurn,
  raiseAlertTurn,
  selectRoutingState,
  writeChanges,
} from '../../messages/alerts-table.ts';
import { insertCarried, type Carried } from '../../messages/carried-table.ts';
import type { AlertMessage } from '../../messages/story.ts';
import { insertRoutedEvent } from './unstored-table.ts';

export interface Handover {
  readonly alerts: readonly Carried[];
  /** Those that have changed. */
  readonly monitors: RoutingState['monitors'];
  /** The stored groups that memory began with. It has sent what waited in them. */
  readonly groups: RoutingState['groups'];
  readonly messages: ReadonlyMap<number, AlertMessage>;
}

/** What memory has changed since the stored state `base`. A monitor's ended alerts come before its next one. */
export function findChanges(
  base: RoutingState,
  memory: {
    readonly alerts: readonly AlertState[];
    readonly monitors: RoutingState['monitors'];
    readonly isUnrecorded: (key: string) => boolean;
  },
): Omit<Handover, 'messages'> {
  const alerts = memory.alerts.flatMap((state): Carried[] => {
    const { key, monitor } = state.facts;
    const stored = base.alerts.get(key);
    const knownAck = stored?.acknowledged?.id ?? null;
    if (!memory.isUnrecorded(key))
      return state === stored ? [] : [{ state, knownAck, monitor: null }];
    return monitor !== null ? [{ state, knownAck, monitor: monitor.id }] : [];
  });
  return {
    alerts,
    monitors: new Map([...memory.monitors].filter(([id, one]) => one !== base.monitors.get(id))),
    groups: base.groups,
  };
}

export async function storeHandover(tx: Queryable, handover: Handover): Promise<void> {
  await lockAlertTurn(tx);
  const stored = await selectRoutingState(tx);
  const alerts = new Map(stored.alerts);
  // Flapping has no events of its own to begin with, so its alert needs a stored message.
  for (const { state } of handover.alerts) {
    const { facts, newest, over } = state;
    const message = handover.messages.get(newest);
    if (facts.kind !== 'flapping' || over !== null || alerts.has(facts.key) || !message) continue;
    alerts.set(facts.key, withStoredEvents(state, await insertRoutedEvent(tx, facts, message)));
  }
  const state = { alerts, ...mergeHandover(stored, handover) };
  await writeChanges(tx, stored, { state, ended: [] });
  await insertCarried(tx, handover.alerts);
  await raiseAlertTurn(tx);
}

type Kept = Pick<RoutingState, 'groups' | 'monitors'>;

/** The batches and monitors that the router over PostgreSQL goes on from. */
export const mergeHandover = (stored: Kept, handover: Kept): Kept => ({
  groups: withoutSent(stored, handover),
  monitors: mergeMonitors(stored, handover),
});

function withoutSent(stored: Kept, handover: Kept): RoutingState['groups'] {
  const groups = new Map(stored.groups);
  for (const [key, group] of stored.groups) {
    const sent = handover.groups.get(key)?.pending ?? [];
    groups.set(
      key,
      dropPending(group, (item, place) => isDeepStrictEqual(item, sent[place])),
    );
  }
  return groups;
}

function mergeMonitors(stored: Kept, handover: Kept): Map<string, MonitorMemory> {
  const monitors = new Map(stored.monitors);
  for (const [id, memory] of handover.monitors) {
    const known = stored.monitors.get(id);
    // Its stored alert ends only with this memory.
    if ((known?.flappingSinceMs ?? null) !== null && memory.flappingSinceMs === null) continue;
    const isStored = (memory.lastTurn ?? 0) < FIRST_MEMORY_EVENT;
    monitors.set(id, {
      ...memory,
      lastTurn: isStored ? memory.lastTurn : (known?.lastTurn ?? null),
    });
  }
  return monitors;
}
