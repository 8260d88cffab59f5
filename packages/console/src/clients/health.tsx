/** The state of some monitors, in one line. */
import type { MonitorUptime } from '@trustmonitor/protocol';
import { countStates } from '../model/monitor-filter-and-sort.ts';
import { plural } from '../model/words.ts';
import { STALE, headlineOf } from '../overview/headline.ts';
import { Mark } from '../parts/mark.tsx';

interface Props {
  readonly members: readonly MonitorUptime[];
  readonly isStale: boolean;
}

export function Health({ members, isStale }: Props) {
  if (members.length === 0) return <p className="muted">No monitors</p>;
  const { tone, words } = isStale ? STALE : headlineOf(countStates(members));
  return (
    <p>
      <Mark tone={tone} label="" size={14} /> {words} · {plural(members.length, 'monitor')}
    </p>
  );
}
