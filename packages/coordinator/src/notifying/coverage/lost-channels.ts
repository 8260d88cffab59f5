/** Names the shared channels that a change leaves without any outage. That may be meant, so it is no gap. */
import { listSome } from '../../platform/runtime/text.ts';
import type { RoutedMonitor } from './coverage-table.ts';
import type { Settings } from './settings.ts';
import { listNotified } from './survey.ts';

interface Setup {
  readonly settings: Settings;
  readonly monitors: readonly RoutedMonitor[];
}

export async function noteLostChannels(was: Setup, is: Setup, nowMs: number): Promise<string[]> {
  // Without a running monitor, no channel gets anything.
  if (!is.monitors.some(({ enabled }) => enabled)) return [];
  const before = await listNotified(was.settings, was.monitors, nowMs);
  const after = await listNotified(is.settings, is.monitors, nowMs);
  const lost = is.settings.known.channels
    .map(({ id }) => id)
    .filter((id) => before.has(id) && !after.has(id));
  if (lost.length === 0) return [];
  const [verb, them] = lost.length === 1 ? ['gets', 'it'] : ['get', 'them'];
  return [
    `${listSome(lost, lost.length)} no longer ${verb} outages. To keep that, name ${them} in the routing's \`notify\`, or in a monitor's \`alerts\`.`,
  ];
}
