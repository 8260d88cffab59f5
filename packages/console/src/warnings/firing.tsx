/** The open alerts that page like an outage, and are shown like one. */
import { route } from '@trustmonitor/client';
import type { WarningResource } from '@trustmonitor/protocol';
import { createContext, useContext } from 'react';
import { reloadAll, useFirstPage } from '../api/resource.ts';
import { MAX_COUNTED, cappedCount } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { Mark } from '../parts/mark.tsx';
import { Since } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import {
  AcknowledgeWarning,
  PAGING,
  WARNINGS_REFRESH,
  describeWarning,
  unacknowledgedFirst,
} from './list.tsx';

const MAX_CARDS = 4;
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
    <section className="outages" aria-label="Firing alerts">
      {alerts.slice(0, MAX_CARDS).map((alert) => (
        <article key={alert.id} className="outage tone-down">
          <Mark tone="down" size={18} label="firing" />
          <div className="what">
            <h2>
              <Link to={paths.warning(alert.id)}>
                <bdi>{alert.summary}</bdi>
              </Link>
            </h2>
            <p>
              <bdi>{describeWarning(alert)}</bdi> · for <Since at={alert.openedAt} />
              {alert.acknowledged !== null && (
                <>
                  {' '}
                  · Acknowledged by <bdi>{alert.acknowledged.by}</bdi>
                </>
              )}
            </p>
          </div>
          {alert.acknowledged === null && (
            <div className="actions">
              <AcknowledgeWarning warning={alert} onChange={reloadAll} />
            </div>
          )}
        </article>
      ))}
      {alerts.length > MAX_CARDS && (
        <Link to={paths.warnings} className="more-outages">
          View all {cappedCount(alerts.length)} firing alerts
        </Link>
      )}
    </section>
  );
}
