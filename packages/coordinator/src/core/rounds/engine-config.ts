/** What the quorum engine needs to know of a monitor. */
import {
  checkKindOf,
  decodeType,
  isCheckedByRegions,
  takesExtraChecks,
  warningLimitMs,
  type Monitor,
} from '@trustmonitor/protocol';
import type { EngineConfig } from '@trustmonitor/quorum';

/** How long a finished job may take to come back: linger, network, verification. */
const SETTLE_MS = 1_000;

/** Long enough for regions 100 ms further away to get their votes into the record. */
const LINGER_MS = 400;

/** Extra checks in an interval after a brief failure, to find out whether many requests fail. */
const LOOKS_PER_INTERVAL = 6;
const SHORTEST_LOOK_MS = 1_000;

export function buildEngineConfig(monitor: Monitor): EngineConfig {
  const { spacingMs } = checkKindOf(monitor.check);
  const looks = takesExtraChecks(monitor.check) && warningLimitMs(monitor, 'intermittent') !== null;
  const lookMs = Math.max(SHORTEST_LOOK_MS, Math.floor(monitor.intervalMs / LOOKS_PER_INTERVAL));
  return {
    policy: monitor.policy,
    mode: monitor.mode,
    jobMs: monitor.check.timeoutMs,
    settleMs: SETTLE_MS,
    lingerMs: LINGER_MS,
    overlaps: takesExtraChecks(monitor.check),
    ...(spacingMs !== undefined && { spacingMs }),
    ...(isCheckedByRegions(monitor) && { followsRegions: true }),
    ...(decodeType(monitor.check) === 'composite' && { isDerived: true }),
    ...(looks && { lookMs }),
  };
}
