/** Why a monitor is down. */
import { route } from '@trustmonitor/client';
import { useResource } from '../api/resource.ts';
import { shortReason } from '../model/reason.ts';
import { Link } from '../navigation.tsx';
import { Since } from '../parts/time.tsx';
import { paths } from '../routes.ts';

export function OutageReason({ incident: id }: { readonly incident: string }) {
  const { data } = useResource(route('/v1/incidents/{id}', { id }), {
    on: ({ type }) => type.startsWith('incident.'),
  });
  return (
    <p className={`outcome outage-reason tone-${data?.verdict ?? 'down'}`}>
      {data !== null && (
        <>
          <b>{shortReason(data.reason)}</b> for <Since at={data.openedAt} /> ·{' '}
        </>
      )}
      <Link to={paths.incident(id)}>Ongoing incident</Link>
    </p>
  );
}
