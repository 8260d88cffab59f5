/** All checks of the period, or only the failed or slow ones. */
import { route } from '@trustmonitor/client';
import { CHECKS_CSV, type MonitorPeriod } from '@trustmonitor/protocol';
import { getAll } from '../api/client.ts';
import { usePeriodQuery } from '../api/period.ts';
import { isPreset, type Period } from '../model/period.ts';
import { setQuery, useQuery } from '../navigation.tsx';
import { Choice, Empty, LoadState, Section } from '../parts/basics.tsx';
import { More, useList } from '../parts/more.tsx';
import { Moment } from '../parts/time.tsx';
import { CsvButton } from '../period/csv-button.tsx';
import { CheckList } from './check-list.tsx';

const PAGE_SIZE = 50;
const FILTERS = [
  ['', 'All'],
  ['failed', 'Failed'],
  ['slow', 'Slow'],
] as const;

interface ChecksProps {
  readonly shown: MonitorPeriod;
  readonly period: Period;
  readonly hasRegions: boolean;
}

export function MonitorChecks({ shown, period, hasRegions }: ChecksProps) {
  const { monitor: id, from, checksKeptFrom } = shown;
  const asked = useQuery().get('result');
  const only = asked === 'failed' || asked === 'slow' ? asked : '';
  const result = only === '' ? [] : ([only] as const);
  const path = route('/v1/monitors/{id}/results', { id, ...usePeriodQuery(period), result });
  const list = useList(path, PAGE_SIZE, isPreset(period) ? { everyMs: 30_000 } : {});
  return (
    <Section
      title="Checks"
      aside={
        <div className="actions">
          <Choice
            label="Which checks"
            value={only}
            options={FILTERS}
            onValue={(chosen) => setQuery({ result: chosen })}
          />
          <CsvButton
            name={`${id}-checks`}
            columns={CHECKS_CSV}
            read={() => getAll(path, Infinity)}
          />
        </div>
      }
    >
      {from < checksKeptFrom && (
        <p className="muted">
          Checks before <Moment at={checksKeptFrom} /> are no longer kept. The overview shows their
          rollups.
        </p>
      )}
      <LoadState of={list} />
      {list.data?.length === 0 && <Empty>No {only} checks in this period</Empty>}
      {list.data !== null && list.data.length > 0 && (
        <CheckList checks={list.data} hasRegions={hasRegions} />
      )}
      <More list={list} what="checks" />
    </Section>
  );
}
