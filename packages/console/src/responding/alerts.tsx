/** The pages of open and of past alerts. */
import { useQuery } from '../navigation.tsx';
import { useMay } from '../session.tsx';
import { Domains } from './domains.tsx';
import { OpenAlertList, PastAlertList } from './list.tsx';

export function AlertsPage() {
  const query = useQuery();
  const hasDomains = useMay('monitors:read') && query.size === 0;
  const mayWrite = useMay('incidents:write');
  return (
    <>
      <OpenAlertList mayWrite={mayWrite} />
      {hasDomains && <Domains />}
    </>
  );
}

export const PastAlertsPage = PastAlertList;
