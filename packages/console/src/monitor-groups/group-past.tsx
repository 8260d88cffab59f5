/** A group's incidents in the page's period, and who is notified of the next. */
import { route } from '@trustmonitor/client';
import { INCIDENTS_CSV, type MonitorUptime } from '@trustmonitor/protocol';
import { useState } from 'react';
import { getAll } from '../api/client.ts';
import { INCIDENTS_REFRESH } from '../api/overview.ts';
import { usePeriodQuery } from '../api/period.ts';
import { IncidentList } from '../incidents/incidents.tsx';
import type { Period } from '../model/period.ts';
import { LoadState, Section } from '../parts/basics.tsx';
import { More, useList } from '../parts/more.tsx';
import { CsvButton } from '../period/csv-button.tsx';
import { PagedBox } from '../recipients/preview.tsx';

const PAGE_SIZE = 10;

interface IncidentsProps {
  readonly group: string;
  readonly period: Period;
}

export function GroupIncidents({ group, period }: IncidentsProps) {
  const path = route('/v1/incidents', { group, ...usePeriodQuery(period) });
  const list = useList(path, PAGE_SIZE, INCIDENTS_REFRESH);
  return (
    <Section
      title="Incidents"
      aside={
        <CsvButton name="incidents" columns={INCIDENTS_CSV} read={() => getAll(path, Infinity)} />
      }
    >
      <LoadState of={list} />
      {list.data !== null && <IncidentList incidents={list.data} isOfPeriod />}
      <More list={list} what="incidents" />
    </Section>
  );
}

/** Rules can tell members apart, so the router is asked about one at a time. */
export function GroupNotified({ members }: { readonly members: readonly MonitorUptime[] }) {
  const [chosen, setChosen] = useState('');
  const shown = members.find(({ monitor }) => monitor === chosen) ?? members[0];
  if (shown === undefined) return null;
  return (
    <Section
      title="Who is notified"
      aside={
        members.length > 1 && (
          <select
            aria-label="Monitor whose outage is routed"
            value={shown.monitor}
            onChange={({ target }) => setChosen(target.value)}
          >
            {members.map(({ monitor, name }) => (
              <option key={monitor} value={monitor}>
                {name}
              </option>
            ))}
          </select>
        )
      }
    >
      <PagedBox
        event={
          <>
            An outage of <bdi>{shown.name}</bdi> now
          </>
        }
        question={{ monitor: shown.monitor }}
      />
    </Section>
  );
}
