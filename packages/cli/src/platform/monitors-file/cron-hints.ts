/** Hints for heartbeats whose cron expression means other days to other schedulers. */
import { isReadDifferently } from '@trustmonitor/alerting';
import type { LoadedMonitors } from '@trustmonitor/import/monitors-file';
import { completeMonitor } from '@trustmonitor/protocol';

export function listCronHints({ defaults, monitors }: LoadedMonitors['body']): string[] {
  return monitors
    .filter(({ heartbeat }) => isReadDifferently(heartbeat?.cron ?? ''))
    .map((input) => completeMonitor(input, defaults))
    .map(
      ({ id }) =>
        `Hint: ${id} is expected only on days that match both day fields, as in Debian's cron. ` +
        'If your scheduler takes either, write a range for the star, such as 1-31/2.',
    );
}
