/** How the period differs from the usual, and the checks that show it. */
import { route } from '@trustmonitor/client';
import { MINUTE_MS, type MonitorPeriod } from '@trustmonitor/protocol';
import { useFirstPage, useLastSeen } from '../api/resource.ts';
import { describePeriod, linkPeriod, type FixedPeriod, type Period } from '../model/period.ts';
import { serverNow } from '../model/server-time.ts';
import { capitalised } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { ErrorMessage } from '../parts/basics.tsx';
import { setPeriod } from '../period/use-period.ts';
import { paths } from '../routes.ts';
import { CheckList } from './check-list.tsx';

const MAX_SHOWN = 5;

interface ExplanationProps {
  readonly shown: MonitorPeriod;
  readonly period: Period;
  readonly hasRegions: boolean;
}

/** The minutes that stand out, if they are much less than the period. */
function findSpell({ from, to, explanation }: MonitorPeriod): FixedPeriod | null {
  const { firstAt, lastAt } = explanation;
  if (firstAt === null || lastAt === null) return null;
  const minuteOf = (at: string): number => Math.floor(Date.parse(at) / MINUTE_MS) * MINUTE_MS;
  const [fromMs, toMs] = [minuteOf(firstAt) - MINUTE_MS, minuteOf(lastAt) + 2 * MINUTE_MS];
  return toMs - fromMs < (Date.parse(to) - Date.parse(from)) / 2 ? { fromMs, toMs } : null;
}

export function Explanation({ shown, period, hasRegions }: ExplanationProps) {
  const { monitor: id, from, to, checksKeptFrom, explanation } = shown;
  const { standsOut, headline, detail, lastAt } = explanation;
  const hasChecks = from < to && to > checksKeptFrom;
  const path = route('/v1/monitors/{id}/results', {
    id,
    from,
    to: lastAt === null ? to : new Date(Date.parse(lastAt) + 1).toISOString(),
    result: standsOut ? ['failed', 'slow'] : [],
    limit: MAX_SHOWN,
  });
  const read = useFirstPage(hasChecks ? path : null, { isCached: false });
  const checks = useLastSeen(read)?.filter(({ at }) => at >= from && at < to) ?? [];
  const spell = findSpell(shown);
  return (
    <section className="section" aria-label="Explanation">
      <div className="section-head">
        <h2>{capitalised(describePeriod(period, serverNow()))}</h2>
        <div className="actions">
          {spell !== null && (
            <button type="button" onClick={() => setPeriod(spell)}>
              Zoom in
            </button>
          )}
          {hasChecks && (
            <Link className="button" to={linkPeriod(paths.monitor(id), period, { tab: 'checks' })}>
              All checks
            </Link>
          )}
        </div>
      </div>
      <p className={standsOut ? 'explanation stands-out' : 'explanation'}>
        <b>{headline}</b> <bdi>{detail}</bdi>
      </p>
      <ErrorMessage error={read.error} retry={read.reload} />
      {checks.length > 0 && <CheckList checks={checks} hasRegions={hasRegions} />}
    </section>
  );
}
