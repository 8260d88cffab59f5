/** A run as plain data: parties, target behaviour and faults. */
import type { MonitorInput } from '@trustmonitor/protocol';
import type { RegionNoise } from '../model/region.ts';
import type { LinkQuality } from '../model/network.ts';
import type { Spell } from '../model/target.ts';
import type { Fault } from './faults.ts';

export interface PlannedMonitor {
  readonly input: MonitorInput;
  /** Times in milliseconds after the run begins. */
  readonly spells: readonly Spell[];
  /** Whether the target times out while down, instead of refusing connections. */
  readonly isSilentWhenDown: boolean;
  /** A fixed response time; by default a few milliseconds. */
  readonly answerMs?: number;
}

export interface Plan {
  /** Each is a separate voting group. */
  readonly regions: number;
  /** From each region to the broker and to the targets; by default none. */
  readonly roundTripsMs?: readonly number[];
  readonly agentsPerRegion: number;
  readonly coordinators: number;
  readonly monitors: readonly PlannedMonitor[];
  readonly linkQuality: LinkQuality;
  readonly noise: RegionNoise;
  readonly faults: readonly Fault[];
  /** When one more shard is added, in milliseconds after the run begins. */
  readonly splitsAtMs?: readonly number[];
  readonly durationMs: number;
  /** Whether the end is long enough after the last fault for everything to be steady. */
  readonly endsSteady: boolean;
  /** Whether nothing goes wrong but the targets: then the detection bound holds. */
  readonly isHealthy: boolean;
  /** Whether nothing goes wrong but the targets and one agent's own network: then I13 and I14 hold. */
  readonly judgesRegions?: boolean;
}
