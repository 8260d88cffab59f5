/** The part of the pacer's knowledge that is stored. */
import type { Limit } from './limit.ts';
import type { PacedMonitor } from './paced-monitor.ts';
import type { Surroundings } from './server.ts';

/** What is stored of a monitor whose server has a limit, or gets fewer requests than it needs. */
export interface LimitedMonitor {
  readonly monitor: string;
  /** Its host and port, and the server that they lead to. */
  readonly name: string;
  readonly server: string;
  /** Of one check; null until one has passed. */
  readonly requests: number | null;
  readonly limit: Limit | null;
  /** Requests a second that its schedule needs, and that its server gets from all coordinators: null for any number. */
  readonly need: number;
  readonly perSecond: number | null;
  /** How long a round may wait if all monitors of the server ask every region. */
  readonly longestWaitMs: number;
}

/** Null if nothing slows the monitor's server. */
export function describeLimited(
  { id: monitor, name, server, requests, need, regions }: PacedMonitor,
  { limits, ceiling, share }: Surroundings,
  nowMs: number,
): LimitedMonitor | null {
  if (server === null || server.monitors < 2) return null;
  const limit = limits.get(server.key) ?? null;
  if (limit === null && server.need / share() <= ceiling) return null;
  const own = server.readRate(nowMs);
  const perSecond = own === Infinity ? null : own / share();
  const longestWaitMs = Math.ceil((server.monitors * server.mostRequests * regions) / own) * 1_000;
  return { monitor, name, server: server.key, requests, limit, need, perSecond, longestWaitMs };
}
