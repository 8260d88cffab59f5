/** What the router needs of the place where alerts are kept: PostgreSQL, or memory while that cannot be written. */
import type { AlertChange, RoutingConfig } from '@trustmonitor/alerting';
import type { Routed, RoutingState } from '@trustmonitor/alerting/routing';
import type { IncidentMessage } from '../../messages/kinds/incident.ts';
import type { AlertMessage } from '../../messages/story.ts';
import type { OpenBurns } from '../../alerting/slo/open-burns.ts';
import type { Draft } from '../delivery/enqueue.ts';
import type { TraceQuestion } from './problem-traces.ts';

export interface RoutingStore {
  hasEvents(): Promise<boolean>;
  /** Keeps the new state together with its messages, or nothing if it rejects. */
  turn(decide: (input: RoutingInput) => Promise<RoutingOutput>): Promise<RoutingOutput>;
  /** What a turn would be given, read without a lock. Null if a turn is needed anyway, as when events wait. */
  peek?(): Promise<RoutingInput | null>;
  /** Drops what it has cached. */
  forget?(): void;
}

export interface RoutingInput {
  readonly atMs: number;
  readonly before: RoutingState;
  readonly events: readonly AlertChange[];
  /** Whether further events wait. */
  readonly isMore: boolean;
  /** Whether other work may run during the turn. That would change the state of a store in memory. */
  readonly mayPause?: true;
  readonly config: RoutingConfig;
  readonly burns: OpenBurns | undefined;
  /** By the id of their event. */
  readonly readMessages: (ids: readonly number[]) => Promise<ReadonlyMap<number, AlertMessage>>;
  /** Returns a function that adds what has become known since these were written. */
  readonly loadCompletions: (
    messages: readonly IncidentMessage[],
    state: RoutingState,
  ) => Promise<(message: IncidentMessage) => IncidentMessage>;
  /** Trace ids by alert. Memory has no earlier checks to search. */
  readonly findTraces?: (
    questions: ReadonlyMap<string, TraceQuestion>,
  ) => Promise<ReadonlyMap<string, string>>;
}

export interface RoutingOutput {
  readonly routed: Routed;
  readonly drafts: readonly Draft[];
  readonly isMore: boolean;
}
