/** Findings about this command's connection to the API. Pure. */
import type { SystemResource } from '@trustmonitor/protocol';
import { CLOCK_WARN_MS, apart, ok, warn, type Finding } from '@trustmonitor/protocol/diagnosis';

interface Connection {
  readonly system: SystemResource;
  /** The version of this CLI. */
  readonly version: string;
  readonly url: string;
  /** The response time of `/v1/system`. */
  readonly tookMs: number;
  /** The local time halfway through that request. */
  readonly nowMs: number;
}

export function examineConnection(seen: Connection): Finding[] {
  return [apiFinding(seen), versionFinding(seen), clockFinding(seen)];
}

function apiFinding({ url, tookMs, system }: Connection): Finding {
  return ok('api', `${url} answers for the network ${system.network} in ${Math.round(tookMs)}ms`);
}

function versionFinding({ version, system: { coordinator } }: Connection): Finding {
  const seen = `coordinator ${coordinator.version} on Node ${coordinator.node}, this command ${version}`;
  return coordinator.version === version
    ? ok('versions', seen)
    : warn('versions', seen, 'upgrade the older of the two');
}

function clockFinding({ system, nowMs }: Connection): Finding {
  const aheadMs = Date.parse(system.at) - nowMs;
  const seen = `the coordinator's is ${apart(aheadMs)} this machine's`;
  return Math.abs(aheadMs) <= CLOCK_WARN_MS
    ? ok('clock', seen)
    : warn('clock', seen, 'sync both with NTP: relative times shown here are off by as much');
}
