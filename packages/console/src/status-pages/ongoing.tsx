/** The ongoing incidents of one status page, each with its form for an update. */
import type { OngoingIncident } from '@trustmonitor/protocol';
import { useState } from 'react';
import { useResource } from '../api/resource.ts';
import { Link } from '../navigation.tsx';
import { Mark } from '../parts/mark.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { IMPACTS, PHASES } from './labels.ts';
import { PostUpdate } from './post-update.tsx';

/** Of all pages. Declared incidents raise no event, so it also polls. */
export const useOngoing = () =>
  useResource('/v1/public-incidents', {
    everyMs: 30_000,
    on: ({ type }) => type.startsWith('incident.'),
  });

interface Props {
  readonly page: string;
  readonly incidents: readonly OngoingIncident[];
  readonly onPosted: () => void;
}

export function Ongoing({ page, incidents, onPosted }: Props) {
  const mayPost = useMay('incidents:write');
  return (
    <ul className="rows ongoing" aria-label="Ongoing incidents">
      {incidents.map((one) => (
        <Row key={one.id} incident={one} onPosted={onPosted} />
      ))}
      {incidents.length === 0 && (
        <li>
          <p className="grow muted">
            No ongoing incidents.{mayPost && ' To post an update or an announcement, declare one.'}
          </p>
          {mayPost && (
            <Link to={`${paths.declare}?page=${page}`} className="button">
              Declare incident
            </Link>
          )}
        </li>
      )}
    </ul>
  );
}

function Row({
  incident,
  onPosted,
}: Pick<Props, 'onPosted'> & { readonly incident: OngoingIncident }) {
  const {
    id,
    declared,
    title,
    impact,
    phase,
    openedAt,
    beganAt = openedAt,
    outages = 1,
  } = incident;
  const mayPost = useMay('incidents:write');
  const [isPosting, setPosting] = useState(false);
  const close = (): void => {
    setPosting(false);
    onPosted();
  };
  return (
    <li>
      <Mark tone={impact === 'none' ? 'up' : impact} label={IMPACTS[impact]} />
      <div className="grow">
        <Link
          to={declared ? paths.declared(id) : paths[outages > 1 ? 'group' : 'incident'](id)}
          className="name"
        >
          <bdi>{title}</bdi>
        </Link>
        <p className="muted">
          {phase === null ? IMPACTS.none : PHASES[phase]} · since <Moment at={beganAt} />
        </p>
      </div>
      {mayPost && !isPosting && (
        <button type="button" className="primary" onClick={() => setPosting(true)}>
          Post update
        </button>
      )}
      {isPosting && (
        <PostUpdate
          incident={id}
          isDeclared={declared}
          {...(phase === null && { phase })}
          onDone={close}
        />
      )}
    </li>
  );
}
