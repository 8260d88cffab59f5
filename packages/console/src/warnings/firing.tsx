/** The open alerts that page like an outage, and are shown like one. */
import { route } from '@trustmonitor/client';
import type { WarningResource } from '@trustmonitor/protocol';
import { createContext, useContext } from 'react';
import { useFirstPage } from '../api/resource.ts';
import { MAX_COUNTED, cappedCount } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { PAGING, WARNINGS_REFRESH, WarningLine, unacknowledgedFirst } from './list.tsx';

const MAX_LINES = 5;
const NONE: readonly WarningResource[] = [];

/** The shell reads them once, so that its count and the pages agree. */
export const Firing = createContext({ alerts: NONE, hasFailed: false });

export function useReadFiring() {
  const path = route('/v1/warnings', { state: 'open', severity: PAGING, limit: MAX_COUNTED });
  const { data, error } = useFirstPage(useMay('incidents:read') ? path : null, WARNINGS_REFRESH);
  return { alerts: data ?? NONE, hasFailed: error !== null };
}

export function FiringAlerts() {
  const alerts = unacknowledgedFirst(useContext(Firing).alerts);
  if (alerts.length === 0) return null;
  return (
    <section className="open-lines" aria-label="Firing alerts">
      {alerts.slice(0, MAX_LINES).map((alert) => (
        <WarningLine key={alert.id} warning={alert} />
      ))}
      {alerts.length > MAX_LINES && (
        <Link to={paths.warnings} className="more">
          View all {cappedCount(alerts.length)} firing alerts
        </Link>
      )}
    </section>
  );
}
