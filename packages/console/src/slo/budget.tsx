/** How much of an error budget is left, and how fast it is going. */
import type { SliStatus, SloResource } from '@trustmonitor/protocol';
import { describeCoverage } from '../model/coverage.ts';
import { capitalised, duration, percent, plural } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { Figure } from '../parts/figure.tsx';
import { paths } from '../routes.ts';
import { describeBurn, forecast, judgeBudget, percentLeft } from './budget-series.ts';

export function SloList({ slos }: { readonly slos: readonly SloResource[] }) {
  return (
    <ul className="rows slos">
      {slos.map(({ id, name, monitors, level, indicators }) => (
        <li key={id}>
          <div className="grow">
            <Link to={paths.slo(id)} className="name">
              <bdi>{name}</bdi>
            </Link>
            <p className="muted">
              {plural(monitors, 'monitor')} · over {duration(level.windowMs)}
              {level.regions && ` · from ${level.regions.join(', ')}`}
            </p>
          </div>
          {indicators.map((indicator) => (
            <Budget key={indicator.sli} indicator={indicator} windowMs={level.windowMs} />
          ))}
        </li>
      ))}
    </ul>
  );
}

interface BudgetProps {
  readonly indicator: SliStatus;
  readonly windowMs: number;
}

export function Budget({ indicator, windowMs }: BudgetProps) {
  const { sli, target, ratio, budget, alert, from, to } = indicator;
  const [rate, rateBasis] = describeBurn(indicator);
  const outlook = forecast(indicator, windowMs);
  const state = judgeBudget(indicator, windowMs);
  const coverage = describeCoverage(indicator, Date.parse(to) - Date.parse(from));
  const left = percentLeft(Math.max(0, Math.min(1, budget.leftRatio)));
  const [isSpent, isBurning] = [budget.leftRatio <= 0, alert.state === 'burning'];
  const alarm = (text: string, isBad: boolean) =>
    isBad ? <span className="lost">{text}</span> : text;
  return (
    <dl className="figures budget-of">
      {ratio === null ? (
        <Figure name="Budget left" value="–">
          nothing measured yet
        </Figure>
      ) : (
        <Figure name="Budget left" value={alarm(`${left} %`, isSpent)}>
          <div
            className={`budget ${state}`}
            role="meter"
            aria-label={`${sli}: budget left`}
            aria-valuemin={0}
            aria-valuemax={100}
            aria-valuenow={left}
          >
            <span style={{ width: `${left}%` }} />
          </div>
          {budget.leftMs >= 0
            ? `${duration(budget.leftMs)} of ${duration(budget.totalMs)}`
            : `overspent by ${duration(-budget.leftMs)}`}
        </Figure>
      )}
      <Figure name="Burn rate" value={alarm(rate, isBurning)}>
        {rateBasis}
        {isBurning && ' · alert firing'}
      </Figure>
      <Figure
        name="Forecast"
        value={alarm(outlook.words, state === 'burning' && outlook.leftMs < Infinity)}
      >
        {outlook.basis}
      </Figure>
      <Figure name={capitalised(sli)} value={percent(ratio)}>
        target {target} %
        {coverage.length > 0 && <span className="warn"> · {coverage.join(' · ')}</span>}
      </Figure>
    </dl>
  );
}
