/** The uptime of many monitors in a calendar month. */
import { route } from '@trustmonitor/client';
import { formatTimestamp, TrustMonitorError, UptimeOverview } from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import { cutList } from './summaries.ts';

const findMonthStart = (date: Date, monthsLater: number): string =>
  formatTimestamp(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + monthsLater));

export async function readMonthlyUptime(
  api: ApiClient,
  { month, search }: { readonly month?: string; readonly search?: string },
  limit: number,
): Promise<object> {
  const start = new Date(month ?? findMonthStart(new Date(), -1));
  if (start.getTime() > Date.now())
    throw new TrustMonitorError('input.invalid', 'that month has not begun', { where: 'month' });
  const query = { from: findMonthStart(start, 0), to: findMonthStart(start, 1), q: search };
  const { from, to, total, data } = await api.get(route('/v1/uptime', query), UptimeOverview);
  const entries = data
    .map(
      ({
        monitor,
        name,
        group,
        uptime,
        downMs,
        measuredMs,
        expectedMs,
        unmeasuredMs,
        correctedMs,
      }) => {
        return {
          monitor,
          name,
          group,
          uptime,
          downMs,
          measuredMs,
          expectedMs,
          unmeasuredMs,
          correctedMs,
        };
      },
    )
    // Those without a measurement come last.
    .toSorted((a, b) => (a.uptime ?? 2) - (b.uptime ?? 2));
  return { from, to, total, ...cutList(entries, limit) };
}
