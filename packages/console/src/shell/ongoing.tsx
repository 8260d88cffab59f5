/** How many incidents and alerts page now, on every page. */
import { route } from '@trustmonitor/client';
import { useContext } from 'react';
import { INCIDENTS_REFRESH } from '../api/overview.ts';
import { useFirstPage } from '../api/resource.ts';
import { MAX_COUNTED, cappedCount } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { Firing } from '../warnings/firing.tsx';

export function useOngoingCount(): number {
  const path = route('/v1/incidents', { state: 'open', limit: MAX_COUNTED });
  const { data } = useFirstPage(useMay('incidents:read') ? path : null, INCIDENTS_REFRESH);
  const outages = data?.filter(({ planned }) => planned !== true) ?? [];
  return outages.length + useContext(Firing).alerts.length;
}

/** For a phone, whose navigation is folded away. */
export function OngoingLink({ count }: { readonly count: number }) {
  if (count === 0) return null;
  return (
    <Link to={`${paths.incidents}?state=open`} className="ongoing">
      {cappedCount(count)} ongoing
    </Link>
  );
}
