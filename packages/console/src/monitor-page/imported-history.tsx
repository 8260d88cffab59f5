/** What another tool measured before the monitor was imported. */
import { route } from '@trustmonitor/client';
import { DAY_MS, type ImportedDay } from '@trustmonitor/protocol';
import { useResource } from '../api/resource.ts';
import type { Cell } from '../model/bars.ts';
import { percent, plural } from '../model/words.ts';
import { Section } from '../parts/basics.tsx';
import { TimeBars } from './time-bars.tsx';

/** Longer histories get several days in a cell. */
const MAX_CELLS = 90;

function uptimeOf(days: readonly ImportedDay[]): number | null {
  const up = days.reduce((sum, day) => sum + day.up, 0);
  const all = days.reduce((sum, day) => sum + day.down, up);
  return all === 0 ? null : up / all;
}

function cellsOf(days: readonly ImportedDay[], fromMs: number, toMs: number): Cell[] {
  const stepMs = Math.ceil((toMs - fromMs) / DAY_MS / MAX_CELLS) * DAY_MS;
  const indexes = days.map(({ day }) => Math.floor((Date.parse(day) - fromMs) / stepMs));
  return Array.from({ length: Math.ceil((toMs - fromMs) / stepMs) }, (_, i) => {
    const uptime = uptimeOf(days.filter((_day, at) => indexes[at] === i));
    const atMs = fromMs + i * stepMs;
    if (uptime === null) return { atMs, state: null, words: 'no data' };
    return {
      atMs,
      state: uptime < 1 ? 'down' : 'up',
      words: `${percent(uptime)} of checks passed`,
    };
  });
}

export function ImportedHistory({ id }: { readonly id: string }) {
  const { data } = useResource(route('/v1/monitors/{id}/imported-history', { id }));
  const [first, last] = [data?.days[0], data?.days.at(-1)];
  if (data === null || first === undefined || last === undefined) return null;
  const { source, days } = data;
  return (
    <Section title="Imported history" aside={`Measured by ${source}, and not signed`}>
      <p>
        {percent(uptimeOf(days))} of checks passed on {plural(days.length, 'day')}, from {first.day}{' '}
        to {last.day}.
      </p>
      <TimeBars
        label="Imported"
        cells={cellsOf(days, Date.parse(first.day), Date.parse(last.day) + DAY_MS)}
      />
    </Section>
  );
}
