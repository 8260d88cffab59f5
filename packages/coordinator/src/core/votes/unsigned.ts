/**
 * Results that agents send in a keepalive while nothing can be stored. The broker authenticates them. A signed batch
 * would need the agent's disk, and would wait for a receipt that only a commit allows. They vote, but are no evidence.
 */
import type { Keepalive, Result } from '@trustmonitor/protocol';

export interface UnsignedResult {
  readonly result: Result;
  readonly arrivedAtMs: number;
}

/** `region` is where the key ring lets the agent vote. */
export function readUnsigned(
  { agent, unrecordedResults = [] }: Keepalive,
  region: string,
  arrivedAtMs: number,
): UnsignedResult[] {
  return unrecordedResults
    .filter((one) => one.agent === agent && one.region === region)
    .map((result) => ({ result, arrivedAtMs }));
}
