/** SLOs and their remaining error budgets. */
import { route } from '@trustmonitor/client';
import type { SliStatus, SloBudgetHistory, SloDetail } from '@trustmonitor/protocol';
import { useMemo } from 'react';
import { useAll, useResource } from '../api/resource.ts';
import { capitalised, duration, percent, plural } from '../model/words.ts';
import { Link } from '../navigation.tsx';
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
import { WarningLine, useOpenWarnings } from '../warnings/list.tsx';
import { budgetSeries, rateWords } from './budget-series.ts';
import { Budget } from './monitor-slo.tsx';
import { ChangeSlo, NewSlo } from './form.tsx';
import { History } from '../changes/history.tsx';
import { MonitorLink } from '../parts/monitor-link.tsx';
import { useMonitorNames } from '../api/overview.ts';
import { shortReason } from '../model/reason.ts';

export function SlosPage() {
  const mayWrite = useMay('monitors:write');
  const slos = useAll('/v1/slos', 1_000, { everyMs: 30_000 });
  return (
    <>
      <PageHead title="SLOs" lead="Uptime and latency targets, and remaining error budget." />
      <LoadState of={slos} />
      {slos.data?.length === 0 && <Empty>No SLOs yet. Create one below.</Empty>}
      <ul className="region-cards wide">
        {slos.data?.map((slo) => (
          <li key={slo.id} className="card">
            <h2>
              <Link to={paths.slo(slo.id)}>
                <bdi>{slo.name}</bdi>
              </Link>
            </h2>
            <p className="muted">
              {plural(slo.monitors, 'monitor')} · over {duration(slo.level.windowMs)}
              {slo.level.regions && ` · from ${slo.level.regions.join(', ')}`}
            </p>
            {slo.indicators.map((indicator) => (
              <Budget key={indicator.sli} indicator={indicator} />
            ))}
          </li>
        ))}
      </ul>
      {mayWrite && <NewSlo onCreated={slos.reload} />}
    </>
  );
}

export function SloPage({ id }: { readonly id: string }) {
  const mayWrite = useMay('monitors:write');
  const slo = useResource(route('/v1/slos/{id}', { id }), { everyMs: 30_000 });
  const past = useResource(route('/v1/slos/{id}/budget', { id }), { everyMs: 30_000 });
  const burns = useOpenWarnings({ slo: id });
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
            <WarningLine key={burn.id} warning={burn} />
          ))}
        </section>
      )}
      {indicators.map((indicator) => (
        <Section key={indicator.sli} title={`${capitalised(indicator.sli)} error budget`}>
          <Budget indicator={indicator} />
          <LoadState of={past} />
          {past.data !== null && indicator.ratio !== null && (
            <BudgetChart name={name} past={past.data} sli={indicator.sli} />
          )}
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
  readonly name: string;
  readonly past: SloBudgetHistory;
  readonly sli: SliStatus['sli'];
}

function BudgetChart({ name, past, sli }: BudgetChartProps) {
  const series = useMemo(() => budgetSeries(past, sli), [past, sli]);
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
  const nameOf = useMonitorNames();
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
      {burn.map(({ pair, longMs, shortMs, longRate, shortRate, firing }) => (
        <tr key={pair}>
          <th scope="row">{pair.replace('x', '×')}</th>
          <td>
            {rateWords(longRate)} <span className="muted">in {duration(longMs)}</span>
          </td>
          <td>
            {rateWords(shortRate)} <span className="muted">in {duration(shortMs)}</span>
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
