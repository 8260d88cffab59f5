/** A banner on every page while the monitoring itself has a problem. */
import { route } from '@trustmonitor/client';
import type { HealthResource, NoticeResource } from '@trustmonitor/protocol';
import { useState } from 'react';
import { useFirstPage, useRead } from '../api/resource.ts';
import { served } from '../base.ts';
import { useIsLimited } from '../session.tsx';
import { Link } from '../navigation.tsx';
import { paths } from '../routes.ts';
import { withLocalTimes } from '../model/words.ts';

const REFRESH = { everyMs: 15_000 };
/** Other notices are shown with their regions and channels. */
const SHOWN: ReadonlySet<string> = new Set(['resource.exhausted', 'rounds.overdue']);
const DISMISSED_KEY = 'trustmonitor.dismissed-notices';

/** A 503 has the same body, and neither needs the database. A proxy may answer with another. */
async function readHealth(signal: AbortSignal): Promise<Partial<HealthResource>> {
  return (await (await fetch(served('/readyz'), { signal })).json()) as Partial<HealthResource>;
}

export function OwnProblems() {
  const health = useRead('/readyz', readHealth, REFRESH).data;
  const path = useIsLimited() ? null : route('/v1/notices', { state: 'open' });
  const notices = useFirstPage(path, REFRESH).data ?? [];
  const blind = health?.checks?.find(({ name, ok }) => name === 'watching' && !ok);
  const shown = notices.filter(({ topic }) => SHOWN.has(topic));
  return (
    <>
      {(blind !== undefined || shown.length > 0) && (
        <div className="fault own-problems" role="alert">
          {blind !== undefined && (
            <p>
              <strong>
                {blind.detail.includes('not recorded') ? 'Not recording' : 'Not watching'}:
              </strong>{' '}
              {withLocalTimes(blind.detail)}.
            </p>
          )}
          {shown.map((notice) => (
            <Problem key={notice.id} notice={notice} />
          ))}
        </div>
      )}
      {health?.checks?.some(({ name, ok }) => name === 'database' && !ok) && (
        <div className="fault own-problems">
          <p>
            <strong>The database is unavailable.</strong> You can still{' '}
            <Link to={paths.alerts}>see and answer alerts</Link>.
          </p>
        </div>
      )}
      <Forecasts notices={notices.filter(({ topic }) => topic === 'disk.filling')} />
    </>
  );
}

/** Nothing fails yet, so these can be dismissed. A worse forecast is another notice. */
function Forecasts({ notices }: { readonly notices: readonly NoticeResource[] }) {
  const [dismissed, setDismissed] = useState(
    () => window.localStorage.getItem(DISMISSED_KEY) ?? '',
  );
  const shown = notices.filter(({ id }) => !dismissed.includes(id));
  if (shown.length === 0) return null;
  const dismiss = (): void => {
    const ids = notices.map(({ id }) => id).join();
    setDismissed(ids);
    window.localStorage.setItem(DISMISSED_KEY, ids);
  };
  return (
    <div className="fault own-problems forecast" role="status">
      {shown.map((notice) => (
        <Problem key={notice.id} notice={notice} />
      ))}
      <button type="button" onClick={dismiss}>
        Dismiss
      </button>
    </div>
  );
}

function Problem({ notice: { topic, detail } }: { readonly notice: NoticeResource }) {
  return (
    <p>
      {withLocalTimes(detail)}. <a href={served(`/runbooks/${topic}.md`)}>What to do</a>
    </p>
  );
}
