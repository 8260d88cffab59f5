/** What other parts see of the decision loop. */
import type { Exclusions } from '../rounds/round-members.ts';
import type { Brake } from './plug-ins.ts';
import type { Cycle } from './cycle.ts';
import type { Scheduler } from '../rounds/scheduler.ts';

export interface DecisionLoop {
  readonly cycle: Cycle;
  readonly quarantine: Pick<Exclusions, 'regions'>;
  /** Whether incidents are held back. */
  readonly brake: Brake;
  /** The monitors of the shards that are held. */
  readonly monitors: Pick<Scheduler, 'all' | 'size'>;
  /** Resolves once the first shards are loaded, or none is available. */
  start(): Promise<void>;
  /** Whether the leases are known to be valid. */
  readonly isFresh: boolean;
  /** Number of shards held. */
  readonly held: number;
  readonly heldShards: () => readonly number[];
  readonly shardCount: number;
}
