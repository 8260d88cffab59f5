/** Incidents, newest first. */
import { route } from '@trustmonitor/client';
import {
  CORRECTION_NAMES,
  INCIDENTS_CSV,
  findMark,
  type IncidentResource,
} from '@trustmonitor/protocol';
import type { ReactNode } from 'react';
import { acknowledge } from '../api/actions.ts';
import { getAll } from '../api/client.ts';
import { usePeriodQuery } from '../api/period.ts';
import { reloadAll } from '../api/resource.ts';
import { shortReason } from '../model/reason.ts';
import { regionShare } from '../model/words.ts';
import { Link, setQuery, useQuery } from '../navigation.tsx';
import { Choice, Empty, LoadState, PageHead } from '../parts/basics.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Icon } from '../parts/icon.tsx';
import { useSettled } from '../parts/settled.ts';
import { Mark } from '../parts/mark.tsx';
import { useNameOf } from '../parts/person.tsx';
import { Moment } from '../parts/time.tsx';
import { CsvButton } from '../period/csv-button.tsx';
import { PeriodControl } from '../period/period-control.tsx';
import { usePeriod } from '../period/use-period.ts';
import { paths } from '../routes.ts';
import { DeclareButton } from '../status-pages/declare-button.tsx';
import { DeclaredList } from '../status-pages/declared-list.tsx';
import { More, useList } from '../parts/more.tsx';
import { MonitorLink } from '../parts/monitor-link.tsx';
import { groupOf, labelAcknowledge, nameGroup, needsAnswer } from '../model/incident-group.ts';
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
  const typed = query.get('q') ?? '';
  const text = useSettled(typed).trim();
  const period = usePeriod(null);
  const filter = {
    ...usePeriodQuery(period),
    q: text || undefined,
    state: shown === 'all' ? undefined : shown,
    monitor: monitor ?? undefined,
    // A search names the monitors that it found, and not their groups.
    grouped: monitor === null && text === '',
  };
  const incidents = useList(route('/v1/incidents', filter), PAGE_SIZE, {
    on: ({ type }) => type.startsWith('incident.'),
    everyMs: 30_000,
  });
  const readAll = () => getAll(route('/v1/incidents', { ...filter, grouped: false }), Infinity);
  const mayMerge = useMay('incidents:write') && filter.grouped && (incidents.data?.length ?? 0) > 1;
  const merging = mayMerge ? query.get('merge') : null;
  return (
    <>
      <PageHead
        title="Incidents"
        lead={
          <p>
            Outages that your checks confirmed, each with its signed record.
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
            {mayMerge && merging === null && (
              <button type="button" onClick={() => setQuery({ merge: 'any' })}>
                Merge incidents
              </button>
            )}
            <CsvButton name="incidents" columns={INCIDENTS_CSV} read={readAll} />
            <DeclareButton />
          </>
        }
      />
      <Filters typed={typed} shown={shown} />
      {monitor === null && <DeclaredList state={filter.state} text={text} period={filter} />}
      <LoadState of={incidents} />
      {incidents.data !== null &&
        (merging === null ? (
          <IncidentList
            incidents={incidents.data}
            isGrouped={filter.grouped}
            text={text}
            isOfPeriod={period !== null}
          />
        ) : (
          <MergeForm incidents={incidents.data} group={merging} />
        ))}
      <More list={incidents} what="incidents" />
    </>
  );
}

function Filters({ typed, shown }: { readonly typed: string; readonly shown: Shown }) {
  return (
    <div className="filters" role="search">
      <label className="search">
        <Icon name="search" />
        <span className="spoken">Search incidents</span>
        <input
          type="search"
          placeholder="Search"
          title="Name, address or reason"
          maxLength={200}
          value={typed}
          onChange={({ target }) => setQuery({ q: target.value })}
        />
      </label>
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
      <PeriodControl period={usePeriod(null)} hasAll />
    </div>
  );
}

function Acknowledge({ incident }: { readonly incident: IncidentResource }) {
  if (!useMay('incidents:write') || !needsAnswer(incident)) return null;
  return (
    <ActionButton className="primary" work={() => acknowledge(incident).then(reloadAll)}>
      {labelAcknowledge(incident)}
    </ActionButton>
  );
}

interface ListProps {
  /** What was searched for. */
  readonly text?: string;
  readonly incidents: readonly IncidentResource[];
  /** Each stands for its group. */
  readonly isGrouped?: boolean;
  readonly hasProofLinks?: boolean;
  readonly isOfPeriod?: boolean;
}

export function IncidentList({
  incidents,
  isGrouped = false,
  hasProofLinks = false,
  isOfPeriod = false,
  text = '',
}: ListProps) {
  const nameOf = useNameOf();
  const answered = ({ acknowledged }: IncidentResource) =>
    acknowledged && (
      <>
        {' '}
        · Acknowledged by <bdi>{nameOf(acknowledged.by)}</bdi>
      </>
    );
  if (incidents.length === 0)
    return (
      <Empty>
        No incidents{text !== '' && ` match “${text}”`}
        {isOfPeriod && ' in this period'}
      </Empty>
    );
  return (
    <ul className="rows">
      {incidents.map((incident) =>
        isGrouped && groupOf(incident) !== null ? (
          <GroupRow key={incident.id} incident={incident} answered={answered(incident)} />
        ) : (
          <li key={incident.id} className="incident-row">
            <Mark tone={toneOf(incident)} label={incident.state} />
            <div className="grow">
              <Link to={paths.incident(incident.id)} className="name">
                <bdi>{incident.monitorName}</bdi>
              </Link>{' '}
              <span className="reason">{shortReason(incident.reason)}</span>
              <p className="muted">
                <Moment at={incident.beganAt} /> ·{' '}
                {regionShare(incident.regionsDown.length, incident.regions.length)}
                {describeMark(incident)}
                {answered(incident)}
              </p>
            </div>
            <span className={`lasting ${incident.planned === true ? '' : incident.state}`}>
              {incident.planned === true
                ? 'maintenance, '
                : incident.state === 'open' && 'open for '}
              <Lasted incident={incident} />
            </span>
            {hasProofLinks ? (
              <Link to={paths.evidence(incident.id)} className="button">
                View evidence
              </Link>
            ) : (
              <Acknowledge incident={incident} />
            )}
          </li>
        ),
      )}
    </ul>
  );
}

function GroupRow({
  incident,
  answered,
}: {
  readonly incident: IncidentResource;
  readonly answered: ReactNode;
}) {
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
          <Moment at={incident.beganAt} />
          {answered}
        </p>
      </div>
      <span className={`lasting ${state}`}>
        {open > 0 ? `${open} of ${size} open` : `all ${size} resolved`}
      </span>
      <Acknowledge incident={incident} />
    </li>
  );
}

function describeMark(incident: IncidentResource): string {
  const mark = findMark(incident);
  return mark === null ? '' : ` · marked as ${CORRECTION_NAMES[mark]}`;
}
