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
import { groupOf, nameGroup } from '../model/incident-group.ts';
import { useMay } from '../session.tsx';
import { MergeForm } from './merge.tsx';
import { Lasted, toneOf } from './outage.tsx';

const PAGE_SIZE = 100;

type Shown = 'all' | 'open' | 'resolved';

export function IncidentsPage() {
  const query = useQuery();
  const asked = query.get('state');
  const shown: Shown = asked === 'open' || asked === 'resolved' ? asked : 'all';
  const monitor = query.get('monitor');
  const filter = {
    state: shown === 'all' ? undefined : shown,
    monitor: monitor ?? undefined,
    grouped: monitor === null,
  };
  const incidents = useList(route('/v1/incidents', filter), PAGE_SIZE, {
    on: ({ type }) => type.startsWith('incident.'),
    everyMs: 30_000,
  });
  const mayMerge =
    useMay('incidents:write') && monitor === null && (incidents.data?.length ?? 0) > 1;
  const merging = mayMerge ? query.get('merge') : null;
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
            {mayMerge && merging === null && (
              <button type="button" onClick={() => setQuery({ merge: 'any' })}>
                Merge incidents
              </button>
            )}
            <DeclareButton />
          </>
        }
      />
      {monitor === null && shown !== 'resolved' && <FiringAlerts />}
      {monitor === null && <DeclaredList state={filter.state} />}
      <LoadState of={incidents} />
      {incidents.data !== null &&
        (merging === null ? (
          <IncidentList incidents={incidents.data} isGrouped={filter.grouped} />
        ) : (
          <MergeForm incidents={incidents.data} group={merging} />
        ))}
      <More list={incidents} what="incidents" />
    </>
  );
}

interface ListProps {
  readonly incidents: readonly IncidentResource[];
  /** Each stands for its group. */
  readonly isGrouped?: boolean;
  readonly hasProofLinks?: boolean;
}

export function IncidentList({ incidents, isGrouped = false, hasProofLinks = false }: ListProps) {
  const nameOf = useNameOf();
  if (incidents.length === 0) return <Empty>No incidents</Empty>;
  return (
    <ul className="rows">
      {incidents.map((incident) =>
        isGrouped && groupOf(incident) !== null ? (
          <GroupRow key={incident.id} incident={incident} />
        ) : (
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
              {incident.planned === true
                ? 'maintenance, '
                : incident.state === 'open' && 'open for '}
              <Lasted incident={incident} />
            </span>
            {hasProofLinks && (
              <Link to={paths.evidence(incident.id)} className="button">
                View proof
              </Link>
            )}
          </li>
        ),
      )}
    </ul>
  );
}

function GroupRow({ incident }: { readonly incident: IncidentResource }) {
  const { size = 1, open = 0 } = incident.group ?? {};
  const state = open > 0 ? 'open' : 'resolved';
  return (
    <li className="incident-row">
      <Mark tone={open > 0 ? incident.kind : 'up'} label={state} />
      <div className="grow">
        <Link to={paths.group(incident.id)} className="name">
          <bdi>{nameGroup(incident)}</bdi>
        </Link>{' '}
        <span className="reason">{shortReason(incident.reason)}</span>
        <p className="muted">
          <Moment at={outageStart(incident)} />
        </p>
      </div>
      <span className={`lasting ${state}`}>
        {open > 0 ? `${open} of ${size} open` : `all ${size} resolved`}
      </span>
    </li>
  );
}
