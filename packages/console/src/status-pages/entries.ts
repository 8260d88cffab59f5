/** The entries of status pages that show the group of a measured incident, and the clients that it affects. */
import { route } from '@trustmonitor/client';
import { useResource } from '../api/resource.ts';
import { useMay } from '../session.tsx';

export function useEntries(incident: string | null) {
  const mayRead = useMay('pages:read');
  const path =
    mayRead && incident !== null ? route('/v1/public-incidents', { incident, group: true }) : null;
  return useResource(path, {
    everyMs: 15_000,
    on: (event) => 'incident' in event && event.incident === incident,
  });
}
