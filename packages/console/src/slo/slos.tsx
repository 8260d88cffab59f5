/** SLOs and their remaining error budgets. */
import { route } from '@trustmonitor/client';
import type { SliStatus, SloDetail, SloResource } from '@trustmonitor/protocol';
import { useMemo } from 'react';
import { useAll, useResource } from '../api/resource.ts';
import { capitalised, duration, percent, plural, roughly } from '../model/words.ts';
import { Link, setQuery, useQuery } from '../navigation.tsx';
import {
  Empty,
  ErrorMessage,
  LoadState,
  PageState,
  PageHead,
  Section,
  Table,
  scrollable,
} from '../parts/basics.tsx';
import { Chart } from '../parts/chart.tsx';
import { Mark } from '../parts/mark.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { BUDGET_STATES, budgetSeries, judgeBudget, rateWords } from './budget-series.ts';
import { Budget, SloList } from './budget.tsx';
import { ChangeSlo, NewSlo } from './form.tsx';
import { History } from '../changes/history.tsx';
import { MonitorLink } from '../parts/monitor-link.tsx';
import { useNamesOf } from '../api/monitor-lookup.ts';
import { shortReason } from '../model/reason.ts';
import { useOpenAlerts } from '../api/alerts.ts';
import { AlertLine } from '../responding/line.tsx';

interface Ranked {
  readonly slo: SloResource;
  readonly indicator: SliStatus;
}

const rank = ({ slo, indicator }: Ranked): number =>
  BUDGET_STATES.indexOf(judgeBudget(indicator, slo.level.windowMs));

const byUrgency = (a: Ranked, b: Ranked): number =>
  rank(a) - rank(b) || a.indicator.budget.leftRatio - b.indicator.budget.leftRatio;

export function SlosPage() {
  const mayWrite = useMay('monitors:write');
  const isCreating = useQuery().has('new') && mayWrite;
  const slos = useAll('/v1/slos', 1_000, { everyMs: 30_000 });
  const ranked = (slos.data ?? [])
    .flatMap((slo) => slo.indicators.map((indicator) => ({ slo, indicator })))
    .toSorted(byUrgency);
  const worst = ranked.find(({ indicator }) => indicator.ratio !== null);
  const close = (): void => {
    setQuery({ new: null });
    slos.reload();
  };
  return (
    <>
      <PageHead
        title="SLOs"
        lead="A burn rate of 1× spends the error budget in exactly one window."
        actions={
          mayWrite &&
          !isCreating && (
            <Link to={paths.newSlo} className="button primary">
              Add SLO
            </Link>
          )
        }
      />
      {isCreating && <NewSlo onClose={close} />}
      <LoadState of={slos} />
      {slos.data?.length === 0 && !isCreating && (
        <Empty>
          No SLOs yet. A target of 99.9 % over 30 days gives you a budget of 43 minutes of downtime.
        </Empty>
      )}
      {ranked.length > 0 && (
        <Section title="Error budgets" aside="most urgent first">
          <SloList slos={[...new Set(ranked.map(({ slo }) => slo))]} />
        </Section>
      )}
      {worst !== undefined && (
        <Section title={`Budget of ${worst.slo.name}`} aside={worst.indicator.sli}>
          <BudgetChart slo={worst.slo} sli={worst.indicator.sli} />
        </Section>
      )}
    </>
  );
}

export function SloPage({ id }: { readonly id: string }) {
  const mayWrite = useMay('monitors:write');
  const slo = useResource(route('/v1/slos/{id}', { id }), { everyMs: 30_000 });
  const burns = useOpenAlerts(useMay('incidents:read'), { slo: id }).alerts;
  if (slo.data === null) return <PageState of={slo} />;
  const { name, monitor, indicators, spending, level } = slo.data;
  return (
    <>
      <ErrorMessage error={slo.error} retry={slo.reload} />
      <PageHead
        over={<Link to={paths.slos}>SLOs</Link>}
        title={name}
        lead={
          <p>
            {monitor === null ? plural(slo.data.monitors, 'monitor') : <MonitorLink id={monitor} />}{' '}
            · over {duration(level.windowMs)}
            {level.regions && ` · from ${level.regions.join(', ')}`}
          </p>
        }
      />
      {burns.length > 0 && (
        <section className="open-lines" aria-label="Firing alerts">
          {burns.map((burn) => (
            <AlertLine key={burn.id} alert={burn} />
          ))}
        </section>
      )}
      {indicators.map((indicator) => (
        <Section key={indicator.sli} title={`${capitalised(indicator.sli)} error budget`}>
          <Budget indicator={indicator} windowMs={level.windowMs} />
          {indicator.ratio !== null && <BudgetChart slo={{ id, name }} sli={indicator.sli} />}
          <Burns indicator={indicator} />
        </Section>
      ))}
      <Spending spending={spending} />
      {mayWrite && <ChangeSlo slo={slo.data} reload={slo.reload} />}
      {monitor === null && (
        <History
          path={route('/v1/slos/{id}', { id })}
          mayRestore={mayWrite && slo.data.owner === null}
          version={slo.data}
          onRestored={slo.reload}
        />
      )}
    </>
  );
}

interface BudgetChartProps {
  readonly slo: Pick<SloDetail, 'id' | 'name'>;
  readonly sli: SliStatus['sli'];
}

function BudgetChart({ slo: { id, name }, sli }: BudgetChartProps) {
  const past = useResource(route('/v1/slos/{id}/budget', { id }), { everyMs: 30_000 });
  const series = useMemo(() => past.data && budgetSeries(past.data, sli), [past.data, sli]);
  if (series === null) return <LoadState of={past} />;
  return (
    <Chart
      series={series}
      title={`${name} ${sli} budget`}
      unit="%"
      label={`The ${sli} budget left over time; the meter has the present figure`}
    />
  );
}

function Spending({ spending }: Pick<SloDetail, 'spending'>) {
  const nameOf = useNamesOf(spending.incidents.map(({ monitor }) => monitor));
  return (
    <Section title="Incidents that used the budget">
      {spending.incidents.length === 0 && spending.besideMs === 0 ? (
        <p className="muted">None</p>
      ) : (
        <ul className="rows">
          {spending.incidents.map((one) => (
            <li key={one.incident}>
              <div className="grow">
                <Link to={paths.incident(one.incident)}>{nameOf(one.monitor)}</Link>{' '}
                {shortReason(one.reason)}
                <p className="muted">
                  <Moment at={one.from} />
                </p>
              </div>
              <span>
                {duration(one.spentMs)} ({percent(one.spentRatio)})
              </span>
            </li>
          ))}
          {spending.besideMs > 0 && (
            <li>
              <span className="grow">Unconfirmed failures, without an incident</span>
              <span>{duration(spending.besideMs)}</span>
            </li>
          )}
        </ul>
      )}
    </Section>
  );
}

function Burns({ indicator: { burn } }: { readonly indicator: SliStatus }) {
  return (
    <Table
      frame={scrollable('Burn rates')}
      columns={['Limit', 'Long window', 'Short window', 'Alert']}
    >
      {burn.map(({ pair, longMs, shortMs, longRate, shortRate, shortMeasuredMs, firing }) => (
        <tr key={pair}>
          <th scope="row">{pair.replace('x', '×')}</th>
          <td>
            {rateWords(longRate)} <span className="muted">in {duration(longMs)}</span>
          </td>
          <td>
            {rateWords(shortRate)}{' '}
            <span className="muted">
              {shortMeasuredMs === undefined
                ? `in ${duration(shortMs)}`
                : `in the ${roughly(shortMeasuredMs)} measured of ${duration(shortMs)}`}
            </span>
          </td>
          <td>
            {firing ? (
              <>
                <Mark tone="down" label="" size={13} /> burning
              </>
            ) : (
              'quiet'
            )}
          </td>
        </tr>
      ))}
    </Table>
  );
}
