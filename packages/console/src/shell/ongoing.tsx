/** How many incidents and alerts page now, on every page. */
import { useContext } from 'react';
import { INCIDENTS_REFRESH, OPEN_GROUPS } from '../api/overview.ts';
import { useFirstPage } from '../api/resource.ts';
import { cappedCount } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { Firing } from '../warnings/firing.tsx';

export function useOngoingCount(): number {
  const { data } = useFirstPage(useMay('incidents:read') ? OPEN_GROUPS : null, INCIDENTS_REFRESH);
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
