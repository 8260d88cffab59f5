/** The entries of status pages that an update on a measured incident appears in. */
import { route } from '@trustmonitor/client';
import { useResource } from '../api/resource.ts';
import { useMay } from '../session.tsx';

export function useEntries(incident: string | null) {
  const mayRead = useMay('pages:read');
  const path = mayRead && incident !== null ? route('/v1/public-incidents', { incident }) : null;
  return useResource(path, {
    everyMs: 15_000,
    on: (event) => 'incident' in event && event.incident === incident,
  });
}
