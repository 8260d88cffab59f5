/** The duration of each journey step in the latest checks, by phase. */
import { route } from '@trustmonitor/client';
import type { RoundDetail, RoundResource } from '@trustmonitor/protocol';
import { useMemo } from 'react';
import { get } from '../api/client.ts';
import { useLastSeen, useRead } from '../api/resource.ts';
import { stepTimes, type StepColumn } from './step-times.ts';
import { latency } from '../model/words.ts';
import { Empty, Section } from '../parts/basics.tsx';
import { PHASES } from '../parts/phases.tsx';

/** Closed rounds are immutable, so they can be cached. */
const known = new Map<string, RoundDetail>();
const MAX_KNOWN = 200;

async function readRounds(ids: readonly string[], signal: AbortSignal): Promise<RoundDetail[]> {
  return Promise.all(
    ids.map(async (id) => {
      const round = known.get(id) ?? (await get(route('/v1/rounds/{id}', { id }), signal));
      if (known.size >= MAX_KNOWN) known.clear();
      known.set(id, round);
      return round;
    }),
  );
}

const MAX_ROUNDS = 20;

interface StepsProps {
  readonly recent: readonly RoundResource[];
  readonly isLoading: boolean;
}

export function MonitorSteps({ recent, isLoading }: StepsProps) {
  const ids = recent.slice(0, MAX_ROUNDS).map(({ id }) => id);
  const key = ids.length === 0 ? null : `steps ${ids.join()}`;
  const data = useLastSeen(useRead(key, (signal) => readRounds(ids, signal)));
  const isRead = !isLoading && (key === null || data !== null);
  const { rows, longestUs } = useMemo(() => stepTimes(data ?? []), [data]);
  return (
    <Section title="Steps" aside="time of each in the latest checks">
      {rows.length === 0 ? (
        <Empty>{isRead ? 'Waiting for the first check.' : 'Loading…'}</Empty>
      ) : (
        <ul className="step-times">
          {rows.map(({ name, columns }) => (
            <li key={name}>
              <span className="step-name">{name}</span>
              <div className="columns-of-time" role="img" aria-label={spoken(name, columns)}>
                {columns.map((column) => (
                  <Column key={column.round} column={column} longestUs={longestUs} />
                ))}
              </div>
              <span className="figure">{latency(newestOf(columns)?.phases?.totalUs ?? null)}</span>
            </li>
          ))}
        </ul>
      )}
    </Section>
  );
}

const newestOf = (columns: readonly StepColumn[]): StepColumn | undefined =>
  columns.findLast(({ phases }) => phases !== null);

function spoken(name: string, columns: readonly StepColumn[]): string {
  const failed = columns.filter(({ outcome }) => outcome === 'down').length;
  return `${name}: failed in ${failed} of ${columns.length} checks`;
}

interface ColumnProps {
  readonly column: StepColumn;
  readonly longestUs: number;
}

function Column({ column: { at, outcome, phases }, longestUs }: ColumnProps) {
  const time = new Date(at).toLocaleString('en-GB');
  if (phases === null) return <span className="no-step" title={`${time}: not run`} />;
  return (
    <span
      className={outcome === 'down' ? 'failed' : ''}
      title={`${time}: ${latency(phases.totalUs)}${outcome === 'down' ? ', failed' : ''}`}
      style={{ height: `${Math.max(4, (phases.totalUs / longestUs) * 100)}%` }}
    >
      {PHASES.map(([phase, name]) => {
        const us = phases[phase];
        return us === null ? null : (
          <i key={phase} className={`phase-${name}`} style={{ flexGrow: us }} />
        );
      })}
    </span>
  );
}
