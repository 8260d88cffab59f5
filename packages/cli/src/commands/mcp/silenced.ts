/** What holds alerts back, and for which monitors. */
import {
  isSelected,
  MaintenanceResource,
  MonitorResource,
  SilenceResource,
  type Selector,
} from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import { cutList } from './summaries.ts';

export async function readSilenced(api: ApiClient, limit: number): Promise<object> {
  const silences = await api.list('/v1/silences', SilenceResource, { state: 'open' });
  const windows = await api.list('/v1/maintenance', MaintenanceResource);
  const running = windows.filter(({ state }) => state === 'running');
  const all =
    silences.length + running.length === 0 ? [] : await api.list('/v1/monitors', MonitorResource);
  const select = (selector: Selector): object =>
    cutList(
      all.filter((monitor) => isSelected(monitor, selector)).map(({ id }) => id),
      limit,
    );
  const maintenance = running.map(({ id, reason, selector, occurrences }) => {
    return { id, reason, occurrences, monitors: select(selector) };
  });
  return {
    silences: cutList(
      silences.map((one) => ({ ...one, monitors: select(one.match) })),
      limit,
    ),
    maintenance: cutList(maintenance, limit),
  };
}
