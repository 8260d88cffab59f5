/** A monitor's latest incidents, one line each. */
import { route } from '@trustmonitor/client';
import {
  outageLength,
  outageStart,
  CORRECTION_NAMES,
  findMark,
  type IncidentResource,
} from '@trustmonitor/protocol';
import { useFirstPage } from '../api/resource.ts';
import { useNow } from '../model/now.ts';
import { shortReason } from '../model/reason.ts';
import { clockOf, lasted, regionShare } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { Loading, Section } from '../parts/basics.tsx';
import { Mark } from '../parts/mark.tsx';
import { paths } from '../routes.ts';

/** The chart marks more of them than the list shows. */
const MAX_READ = 100;
const MAX_LISTED = 5;

/** Newest first. Null until loaded. */
export function useIncidents(id: string): readonly IncidentResource[] | null {
  return useFirstPage(route('/v1/incidents', { limit: MAX_READ, monitor: id }), {
    everyMs: 30_000,
    on: (event) => event.type.startsWith('incident.') && 'monitor' in event && event.monitor === id,
  }).data;
}

export interface IncidentsProps {
  readonly id: string;
  readonly incidents: readonly IncidentResource[] | null;
}

export function LatestIncidents({ id, incidents }: IncidentsProps) {
  const all = `${paths.incidents}?monitor=${encodeURIComponent(id)}`;
  return (
    <Section
      title="Incidents"
      aside={incidents?.length === 0 ? 'None so far' : <Link to={all}>View all</Link>}
    >
      {incidents === null ? (
        <Loading />
      ) : (
        <ul className="latest-incidents">
          {incidents.slice(0, MAX_LISTED).map((incident) => (
            <Row key={incident.id} incident={incident} />
          ))}
        </ul>
      )}
    </Section>
  );
}

function Row({ incident }: { readonly incident: IncidentResource }) {
  const { id, state, kind, planned, reason, regionsDown, regions } = incident;
  const nowMs = useNow(state === 'open' ? 1_000 : 60_000);
  const mark = findMark(incident);
  const tone = planned === true || mark !== null ? 'maintenance' : kind;
  return (
    <li className={`tone-${tone}`}>
      <Mark tone={tone} size={14} />
      <Link to={paths.incident(id)} className="name">
        <bdi>{planned === true ? 'Maintenance' : shortReason(reason)}</bdi>
        {mark !== null && ` (${CORRECTION_NAMES[mark]})`}
      </Link>
      <time dateTime={outageStart(incident)}>{clockOf(new Date(outageStart(incident)))}</time>
      <span className="muted wide-only">{regionShare(regionsDown.length, regions.length)}</span>
      <span className={planned === true ? 'lasting' : `lasting ${state}`}>
        {lasted(outageLength(incident, nowMs))}
        {state === 'open' && ' so far'}
      </span>
      <Link to={paths.evidence(id)}>Evidence</Link>
    </li>
  );
}
