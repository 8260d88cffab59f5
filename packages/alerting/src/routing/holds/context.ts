/** What the rules may read during a turn. */
import type { IncidentGroups } from '../grouping/incident-groups.ts';
import type { AlertState, MonitorMemory } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import type { AlertFacts } from '../model/facts.ts';
import type { GroupState } from '../model/message.ts';
import type { Receiver, Suppression } from '../model/receiver.ts';
import type { Causes } from './causes.ts';

/** What is true at one moment of routing. */
export interface RoutingContext {
  readonly atMs: number;
  readonly config: RoutingConfig;
  readonly causes: Causes;
  /** The open incidents, by monitor. */
  readonly incidents: ReadonlyMap<string, AlertFacts>;
  readonly memoryOf: (monitor: string) => MonitorMemory | undefined;
  readonly alerts: ReadonlyMap<string, AlertState>;
  readonly groups: IncidentGroups;
  /** The messages that wait. */
  readonly batches: ReadonlyMap<string, GroupState>;
  /** What holds a whole alert: for this receiver, or else for all who respond. */
  readonly suppressAlert: (alert: AlertState, receiver?: Receiver) => Suppression | null;
  /** Asks only about this receiver, which a later step of an escalation wakes. */
  readonly escalatesTo?: Receiver;
}

export type Now = Pick<RoutingContext, 'config' | 'atMs' | 'escalatesTo'>;
