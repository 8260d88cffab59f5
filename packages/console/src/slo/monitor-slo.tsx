/** A monitor's SLO and its remaining error budget. */
import { route } from '@trustmonitor/client';
import type { SliStatus } from '@trustmonitor/protocol';
import { useFirstPage } from '../api/resource.ts';
import { describeCoverage } from '../model/coverage.ts';
import { capitalised, duration, percent } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { Section } from '../parts/basics.tsx';
import { paths } from '../routes.ts';
import { burnWords } from './budget-series.ts';

export function MonitorSlos({ id }: { readonly id: string }) {
  const { data } = useFirstPage(route('/v1/slos', { monitor: id }), {
    everyMs: 10_000,
    on: ({ type }) => type.startsWith('incident.'),
  });
  if (data === null || data.length === 0) return null;
  return (
    <Section title="SLOs">
      <ul className="rows">
        {data.map((slo) => (
          <li key={slo.id}>
            <div className="grow">
              <Link to={paths.slo(slo.id)} className="name">
                <bdi>{slo.name}</bdi>
              </Link>
              {slo.indicators.map((indicator) => (
                <Budget key={indicator.sli} indicator={indicator} />
              ))}
            </div>
          </li>
        ))}
      </ul>
    </Section>
  );
}

export function Budget({ indicator }: { readonly indicator: SliStatus }) {
  const { sli, target, ratio, budget, alert, measuredMs, unknownMs, from, to } = indicator;
  const burn = burnWords(indicator);
  const coverage = describeCoverage(
    measuredMs,
    measuredMs + unknownMs,
    Date.parse(to) - Date.parse(from),
  );
  const left = Math.max(0, Math.min(1, budget.leftRatio));
  const tone = left <= 0 ? 'budget spent' : left < 0.25 ? 'budget low' : 'budget';
  return (
    <div className="budget-of">
      <p>
        {capitalised(sli)} {percent(ratio)} <span className="muted">(target {target} %)</span>{' '}
        {burn !== null && (
          <span className={alert.state === 'burning' ? 'tag alarming' : 'tag'}>{burn}</span>
        )}
      </p>
      <div
        className={tone}
        role="meter"
        aria-label={`${sli}: budget left`}
        aria-valuemin={0}
        aria-valuemax={100}
        aria-valuenow={Math.round(left * 100)}
      >
        <span style={{ width: `${left * 100}%` }} />
      </div>
      <p className="muted">
        {budget.leftMs >= 0
          ? `${duration(budget.leftMs)} of ${duration(budget.totalMs)} left`
          : `overspent by ${duration(-budget.leftMs)}`}
        {coverage !== null && <span className="warn"> · {coverage}</span>}
      </p>
    </div>
  );
}
