/** Incidents, newest first. */
import { route } from '@trustmonitor/client';
import { outageStart, type IncidentResource } from '@trustmonitor/protocol';
import { shortReason } from '../model/reason.ts';
import { regionShare } from '../model/words.ts';
import { Link, setQuery, useQuery } from '../navigation.tsx';
import { Choice, Empty, LoadState, PageHead } from '../parts/basics.tsx';
import { Mark } from '../parts/mark.tsx';
import { useNameOf } from '../parts/person.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { DeclareButton, DeclaredList } from '../status-pages/declared-list.tsx';
import { More, useList } from '../parts/more.tsx';
import { MonitorLink } from '../parts/monitor-link.tsx';
import { FiringAlerts } from '../warnings/firing.tsx';
import { Lasted, toneOf } from './outage.tsx';

const PAGE_SIZE = 100;

type Shown = 'all' | 'open' | 'resolved';

export function IncidentsPage() {
  const query = useQuery();
  const asked = query.get('state');
  const shown: Shown = asked === 'open' || asked === 'resolved' ? asked : 'all';
  const monitor = query.get('monitor');
  const filter = { state: shown === 'all' ? undefined : shown, monitor: monitor ?? undefined };
  const incidents = useList(route('/v1/incidents', filter), PAGE_SIZE, {
    on: ({ type }) => type.startsWith('incident.'),
    everyMs: 30_000,
  });
  return (
    <>
      <PageHead
        title="Incidents"
        lead={
          <p>
            Outages that your checks confirmed, and alerts that are firing.
            {monitor !== null && (
              <>
                {' '}
                Of <MonitorLink id={monitor} /> alone; <Link to={paths.incidents}>show all</Link>.
              </>
            )}
          </p>
        }
        actions={
          <>
            <Choice
              label="Which incidents"
              value={shown}
              options={[
                ['all', 'All'],
                ['open', 'Open'],
                ['resolved', 'Resolved'],
              ]}
              onValue={(chosen) => setQuery({ state: chosen === 'all' ? null : chosen })}
            />
            <DeclareButton />
          </>
        }
      />
      {monitor === null && shown !== 'resolved' && <FiringAlerts />}
      {monitor === null && <DeclaredList state={filter.state} />}
      <LoadState of={incidents} />
      {incidents.data !== null && <IncidentList incidents={incidents.data} />}
      <More list={incidents} what="incidents" />
    </>
  );
}

interface ListProps {
  readonly incidents: readonly IncidentResource[];
  readonly hasProofLinks?: boolean;
}

export function IncidentList({ incidents, hasProofLinks = false }: ListProps) {
  const nameOf = useNameOf();
  if (incidents.length === 0) return <Empty>No incidents</Empty>;
  return (
    <ul className="rows">
      {incidents.map((incident) => (
        <li key={incident.id} className="incident-row">
          <Mark tone={toneOf(incident)} label={incident.state} />
          <div className="grow">
            <Link to={paths.incident(incident.id)} className="name">
              <bdi>{incident.monitorName}</bdi>
            </Link>{' '}
            <span className="reason">{shortReason(incident.reason)}</span>
            <p className="muted">
              <Moment at={outageStart(incident)} /> ·{' '}
              {regionShare(incident.regionsDown.length, incident.regions.length)}
              {incident.acknowledged !== null && (
                <>
                  {' '}
                  · Acknowledged by <bdi>{nameOf(incident.acknowledged.by)}</bdi>
                </>
              )}
            </p>
          </div>
          <span className={`lasting ${incident.planned === true ? '' : incident.state}`}>
            {incident.planned === true ? 'maintenance, ' : incident.state === 'open' && 'open for '}
            <Lasted incident={incident} />
          </span>
          {hasProofLinks && (
            <Link to={paths.evidence(incident.id)} className="button">
              View proof
            </Link>
          )}
        </li>
      ))}
    </ul>
  );
}
