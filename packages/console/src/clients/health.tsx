/** The state of some monitors, in one line. */
import type { ShownState } from '@trustmonitor/protocol';
import { plural } from '../model/words.ts';
import { STALE, headlineOf } from '../overview/headline.ts';
import { Mark } from '../parts/mark.tsx';

interface Props {
  readonly counts: ReadonlyMap<ShownState, number>;
  readonly isStale: boolean;
}

export function Health({ counts, isStale }: Props) {
  const total = counts.values().reduce((all, count) => all + count, 0);
  if (total === 0) return <p className="muted">No monitors</p>;
  const { tone, words } = isStale ? STALE : headlineOf(counts);
  return (
    <p>
      <Mark tone={tone} label="" size={14} /> {words} · {plural(total, 'monitor')}
    </p>
  );
}
