/** SQL for how long a round's verdict stays valid, shared by rollups and reports. */
import { UPTIME_POLICY } from '@trustmonitor/evidence';

/**
 * Until the next round, for two intervals at most, and never after the monitor was paused or
 * deleted. The arguments are SQL expressions: the round's time, the next round's time, the interval
 * in milliseconds, and the result of `endedAfter`.
 */
export const standsUntil = (at: string, next: string, intervalMs: string, ended: string): string =>
  `least(${next}, ${at} + ${UPTIME_POLICY.holdIntervals} * ${intervalMs} * interval '1 millisecond', ${ended})`;

/** When the monitor was paused or deleted after that revision; null if it was not. */
export const endedAfter = (monitor: string, revision: string): string =>
  `least((select min(p.created_at) from monitor_revision p
           where p.monitor = ${monitor} and p.revision > ${revision}
             and p.definition ->> 'enabled' = 'false'),
         (select m.deleted_at from monitor m where m.id = ${monitor}))`;
