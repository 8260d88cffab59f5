/** A card with actions for each ongoing incident. */
import { HOUR_MS, type IncidentResource, type SilenceResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { acknowledge, silence } from '../api/actions.ts';
import { shortReason } from '../model/reason.ts';
import { regionShare, clockOf, plural } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Icon } from '../parts/icon.tsx';
import { Mark } from '../parts/mark.tsx';
import { Since } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { PostUpdate } from '../status-pages/post-update.tsx';

/** More than this suggests one large outage, which the list shows better. */
const MAX_CARDS = 6;

interface OutagesProps {
  readonly incidents: readonly IncidentResource[];
  /** Looks up a monitor's active silence. */
  readonly silenceOf: (monitor: string) => SilenceResource | null;
  readonly onChange: () => void;
}

export function Outages({ incidents, silenceOf, onChange }: OutagesProps) {
  if (incidents.length === 0) return null;
  const ordered = incidents.toSorted(
    (a, b) =>
      Number(a.acknowledged !== null) - Number(b.acknowledged !== null) ||
      b.openedAt.localeCompare(a.openedAt),
  );
  const rest = ordered.length - MAX_CARDS;
  return (
    <section className="outages" aria-label="Ongoing incidents">
      {ordered.slice(0, MAX_CARDS).map((incident) => (
        <Outage
          key={incident.id}
          incident={incident}
          silence={silenceOf(incident.monitor)}
          onChange={onChange}
        />
      ))}
      {rest > 0 && (
        <Link to={`${paths.incidents}?state=open`} className="more-outages">
          View {plural(rest, 'more ongoing incident')}
        </Link>
      )}
    </section>
  );
}

interface OutageProps {
  readonly incident: IncidentResource;
  readonly silence: SilenceResource | null;
  readonly onChange: () => void;
}

function Outage({ incident, silence: silenced, onChange }: OutageProps) {
  const mayWrite = useMay('incidents:write');
  const [isPosting, setPosting] = useState(false);
  const { id, monitor, monitorName, openedAt, regionsDown, regions, acknowledged } = incident;
  return (
    <article className={`outage tone-${incident.verdict}`} aria-label={monitorName}>
      <Mark tone={incident.verdict} size={18} />
      <div className="what">
        <h2>
          <Link to={paths.incident(id)}>
            <bdi>{monitorName}</bdi>
          </Link>
        </h2>
        <p>
          <b>{shortReason(incident.reason)}</b> for <Since at={openedAt} />,{' '}
          {regionShare(regionsDown.length, regions.length)}
          {acknowledged !== null && (
            <span>
              {' '}
              · Acknowledged by <bdi>{acknowledged.by}</bdi>
            </span>
          )}
          {silenced !== null && <span> · Silenced until {clockOf(new Date(silenced.until))}</span>}
        </p>
      </div>
      {mayWrite && (
        <div className="actions">
          {acknowledged === null && (
            <ActionButton className="primary" work={() => acknowledge(incident).then(onChange)}>
              Acknowledge
            </ActionButton>
          )}
          {silenced === null && (
            <ActionButton
              work={() => {
                const until = new Date(Date.now() + HOUR_MS);
                return silence({ monitors: [monitor], words: monitorName }, until, onChange);
              }}
            >
              <Icon name="bellOff" /> Silence for 1 hour
            </ActionButton>
          )}
          <button type="button" aria-expanded={isPosting} onClick={() => setPosting(!isPosting)}>
            Post update
          </button>
        </div>
      )}
      {isPosting && <PostUpdate incident={id} onDone={() => setPosting(false)} />}
    </article>
  );
}
