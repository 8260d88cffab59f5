/**
 * Ids of spans shared between processes. Like the trace id, they are derived from the round, so
 * messages carry no trace context.
 */
import { hash } from 'node:crypto';
import type { Uuid7 } from '@trustmonitor/protocol';

export function roundSpanId(round: Uuid7): string {
  return spanIdOf('round', round);
}

/** The span of one region's job in a round, the same if the job is sent twice. */
export function jobSpanId(round: Uuid7, region: string): string {
  return spanIdOf('job', round, region);
}

/** 16 hex digits, the same for the same parts. */
export function spanIdOf(...parts: readonly string[]): string {
  return hash('sha256', parts.join('\n')).slice(0, 16);
}
