/** What goes into a turn, and what comes out. */
import type { AlertState, MonitorMemory } from './alert.ts';
import type { GroupState, Send } from './message.ts';

/** The alert `key` is to be acknowledged as `from` is. */
export interface InheritedAck {
  readonly key: string;
  readonly from: string;
}

export interface RoutingState {
  /** Open alerts, and ended ones whose end is not notified yet. */
  readonly alerts: ReadonlyMap<string, AlertState>;
  readonly groups: ReadonlyMap<string, GroupState>;
  readonly monitors: ReadonlyMap<string, MonitorMemory>;
}

export const NO_ALERTS: RoutingState = {
  alerts: new Map(),
  groups: new Map(),
  monitors: new Map(),
};

export interface Routed {
  readonly state: RoutingState;
  readonly sends: readonly Send[];
  /** The final state of alerts that need no more notifications. */
  readonly ended: readonly AlertState[];
  /** The store records these like any acknowledgement. They are repeated until their events arrive. */
  readonly inheritedAcks: readonly InheritedAck[];
  /** The next timer, if any. */
  readonly nextAtMs: number | null;
}
