/** A monitor's recent uptime, as lines of `monitors show`. */
import { route } from '@trustmonitor/client';
import { formatSpan, Uptime } from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Fact } from '@trustmonitor/cli-base/output/table';
import { percent } from '@trustmonitor/cli-base/output/words';

const PERIODS = [
  { window: '24h', words: '24 hours' },
  { window: '30d', words: '30 days' },
] as const;

export function readUptime(api: ApiClient, id: string): Promise<Fact[]> {
  return Promise.all(
    PERIODS.map(async ({ window, words }, i) => {
      const { quorum } = await api.get(route('/v1/monitors/{id}/uptime', { id, window }), Uptime);
      const text =
        quorum === null || quorum.uptime === null
          ? `not measured in the last ${words}`
          : `${percent(quorum.uptime)} in the last ${words} (${formatSpan(quorum.measuredMs)} measured)`;
      return { name: i === 0 ? 'Uptime' : '', text };
    }),
  );
}
