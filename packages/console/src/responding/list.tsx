/** The one list of alerts: what it is, who knows, what happens next, and one button. */
import { route } from '@trustmonitor/client';
import { ALERTS_CSV, CORRECTION_NAMES, type AlertResource } from '@trustmonitor/protocol';
import type { ReactNode } from 'react';
import { endSilence, unacknowledge } from '../api/actions.ts';
import { ALERTS_REFRESH } from '../api/alerts.ts';
import { getAll } from '../api/client.ts';
import { usePeriodQuery } from '../api/period.ts';
import { reloadAll } from '../api/resource.ts';
import { describeReason, isOngoing, isUrgent } from '../model/alert.ts';
import { capitalised, lasted } from '../model/words.ts';
import { Link, useQuery } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Empty, LoadState, PageHead } from '../parts/basics.tsx';
import { More, useList } from '../parts/more.tsx';
import { Moment, Since } from '../parts/time.tsx';
import { CsvButton } from '../period/csv-button.tsx';
import { PeriodControl } from '../period/period-control.tsx';
import { usePeriod } from '../period/use-period.ts';
import { paths } from '../routes.ts';
import { AcknowledgeButton, findPage, WhatIsNext, WhoKnows, type AlertProps } from './parts.tsx';

const PAGE_SIZE = 100;
const MAX_COVERED = 3;
const SECTIONS = ['Unacknowledged', 'Somebody knows', 'Can wait', 'Resolved'] as const;

function findSection({ state, needsAnswer, held }: AlertResource): (typeof SECTIONS)[number] {
  if (state === 'resolved') return 'Resolved';
  if (needsAnswer) return 'Unacknowledged';
  return state === 'acknowledged' || held !== null ? 'Somebody knows' : 'Can wait';
}

function writeHeadline(alerts: readonly AlertResource[], hasMore: boolean): string {
  const count = alerts.filter(({ needsAnswer }) => needsAnswer).length;
  const last = alerts.at(-1);
  if (hasMore && last !== undefined && isUrgent(last))
    return count === 0 ? 'Alerts' : `${count} or more alerts need an answer`;
  return count > 1 ? `${count} alerts need an answer` : `${count || 'No'} alert needs an answer`;
}

/** Explains why the navigation counts more than the headline. */
function describeOngoing(alerts: readonly AlertResource[]): string | null {
  const ongoing = alerts.filter(isOngoing);
  const calm = ongoing.filter(({ needsAnswer }) => !needsAnswer).length;
  if (calm === 0) return null;
  return `Of ${ongoing.length} ongoing, ${calm} ${calm === 1 ? 'needs' : 'need'} no answer now.`;
}

interface Filter {
  readonly monitor?: string | undefined;
  readonly source?: string | undefined;
  readonly from?: string;
  readonly to?: string;
}

function useFilter() {
  const query = useQuery();
  const filter = {
    monitor: query.get('monitor') ?? undefined,
    source: query.get('source') ?? undefined,
  };
  const only = filter.monitor ?? filter.source;
  const lead = only && (
    <p>
      Only those of {only}; <Link to={paths.alerts}>show all</Link>.
    </p>
  );
  return { filter, lead };
}

interface ListProps {
  readonly mayWrite: boolean;
}

export function OpenAlertList({ mayWrite }: ListProps) {
  const { filter, lead } = useFilter();
  const list = useList(
    route('/v1/alerts', { state: 'open', ...filter }),
    PAGE_SIZE,
    ALERTS_REFRESH,
  );
  const headline =
    list.data === null || list.error !== null ? 'Alerts' : writeHeadline(list.data, list.hasMore);
  const ongoing = list.hasMore ? null : describeOngoing(list.data ?? []);
  return (
    <>
      <PageHead title={headline} lead={lead || (ongoing && <p>{ongoing}</p>)} />
      <LoadState of={list} />
      {list.data?.length === 0 && <Empty>No open alerts</Empty>}
      <Sections alerts={list.data ?? []} mayWrite={mayWrite} />
      <More list={list} what="alerts" />
    </>
  );
}

export function PastAlertList() {
  const { filter, lead } = useFilter();
  const period = usePeriod(null);
  return (
    <>
      <PageHead title="Past alerts" lead={lead} />
      <PastAlerts filter={{ ...filter, ...usePeriodQuery(period) }}>
        <PeriodControl period={period} hasAll />
      </PastAlerts>
    </>
  );
}

interface PastProps {
  readonly filter: Filter;
  /** The controls of the filter. */
  readonly children?: ReactNode;
}

export function PastAlerts({ filter, children }: PastProps) {
  const path = route('/v1/alerts', { state: 'resolved', ...filter });
  const list = useList(path, PAGE_SIZE, { everyMs: 60_000 });
  return (
    <>
      <div className="filters">
        {children}
        <CsvButton name="alerts" columns={ALERTS_CSV} read={() => getAll(path, Infinity)} />
      </div>
      <LoadState of={list} />
      {list.data?.length === 0 && (
        <Empty>No resolved alerts{filter.from !== undefined && ' in this period'}</Empty>
      )}
      <Sections alerts={list.data ?? []} mayWrite={false} />
      <More list={list} what="alerts" />
    </>
  );
}

function Sections({ alerts, mayWrite }: ListProps & { readonly alerts: readonly AlertResource[] }) {
  return SECTIONS.map((title) => {
    const own = alerts.filter((one) => findSection(one) === title);
    return (
      own.length > 0 && (
        <section key={title} className="alert-rows" aria-label={title}>
          <h2>{title}</h2>
          <div>
            {own.map((alert) => (
              <Row key={alert.id} alert={alert} mayWrite={mayWrite} />
            ))}
          </div>
        </section>
      )
    );
  });
}

function Row({ alert, mayWrite }: AlertProps & ListProps) {
  const { severity, title, target, group, since, resolvedAt, markedAs } = alert;
  const about = [target?.replace(/^https?:\/\/|\/$/g, ''), group, describeReason(alert)].filter(
    Boolean,
  );
  return (
    <article className={isUrgent(alert) ? 'tone-down' : 'tone-degraded'} aria-label={title}>
      <p className="severity">{capitalised(severity)}</p>
      <div>
        <h3>
          <Link to={findPage(alert)}>
            <bdi>{title}</bdi>
          </Link>{' '}
          {markedAs && <span className="tag">{capitalised(CORRECTION_NAMES[markedAs])}</span>}
        </h3>
        <p className="muted">
          {about.map((words, i) => (
            <span key={i}>
              <bdi>{words}</bdi> ·{' '}
            </span>
          ))}
          for{' '}
          {resolvedAt === null ? (
            <Since at={since} />
          ) : (
            lasted(alert.outageMs ?? Date.parse(resolvedAt) - Date.parse(since))
          )}
        </p>
      </div>
      <div>
        <p>
          <WhoKnows alert={alert} />
        </p>
        <p className="muted">
          {resolvedAt === null ? (
            <WhatIsNext alert={alert} />
          ) : (
            <>
              Resolved <Moment at={resolvedAt} />
            </>
          )}
        </p>
        <Covers alert={alert} />
      </div>
      {resolvedAt === null && mayWrite && (
        <div className="act">
          <Action alert={alert} />
        </div>
      )}
    </article>
  );
}

function Covers({ alert: { covers } }: AlertProps) {
  if (covers.count === 0) return null;
  return (
    <p className="muted">
      Also covers{' '}
      {covers.first.slice(0, MAX_COVERED).map(({ id, name }, i) => (
        <span key={id}>
          {i > 0 && (i === covers.count - 1 ? ' and ' : ', ')}
          <Link to={paths.alert(id)}>
            <bdi>{name}</bdi>
          </Link>
        </span>
      ))}
      {covers.count > MAX_COVERED && ` and ${covers.count - MAX_COVERED} more`}
    </p>
  );
}

function Action({ alert }: AlertProps) {
  const { state, held } = alert;
  if (state === 'acknowledged')
    return (
      <ActionButton work={() => unacknowledge(alert).then(reloadAll)}>Unacknowledge</ActionButton>
    );
  const id = held?.kind === 'silence' ? held.by : null;
  if (id === null) return <AcknowledgeButton alert={alert} />;
  return <ActionButton work={() => endSilence({ id }, reloadAll)}>End silence</ActionButton>;
}
