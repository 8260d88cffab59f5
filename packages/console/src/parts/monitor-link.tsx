import { route } from '@trustmonitor/client';
import { useResource } from '../api/resource.ts';
import { Link } from '../navigation.tsx';
import { paths } from '../routes.ts';

/** A link that reads as the monitor's name. A deleted monitor has only its id. */
export function MonitorLink({ id }: { readonly id: string }) {
  const { data, error } = useResource(route('/v1/monitors/{id}', { id }));
  if (data === null && error === null) return '…';
  return (
    <Link to={paths.monitor(id)}>
      <bdi>{data?.name ?? id}</bdi>
    </Link>
  );
}
