/** Warnings, newest first, and the page of one. */
import { route } from '@trustmonitor/client';
import type { WarningResource } from '@trustmonitor/protocol';
import { reloadAll, useResource } from '../api/resource.ts';
import { plural } from '../model/words.ts';
import { Link, setQuery, useQuery } from '../navigation.tsx';
import { Choice, Empty, Facts, LoadState, PageState, PageHead, Section } from '../parts/basics.tsx';
import { Person } from '../parts/person.tsx';
import { SilenceButton } from '../parts/silence-button.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { Notified } from '../parts/notified.tsx';
import { AckControls, AckUntil } from '../parts/acknowledgement.tsx';
import { EscalateButton } from '../parts/escalate.tsx';
import { More, useList } from '../parts/more.tsx';
import { Domains } from './domains.tsx';
import { useMonitorNames } from '../api/overview.ts';
import { AcknowledgeWarning, WARNINGS_REFRESH, WarningList, describeWarning } from './list.tsx';
import { InboundActions, listInboundFacts } from './inbound.tsx';

const PAGE_SIZE = 100;

export function WarningsPage() {
  const query = useQuery();
  const mayReadDomains = useMay('monitors:read');
  const asked = query.get('state');
  const state = asked === 'all' || asked === 'resolved' ? asked : 'open';
  const monitor = query.get('monitor');
  const source = query.get('source');
  const only = monitor ?? source;
  const filter = {
    state: state === 'all' ? undefined : state,
    monitor: monitor ?? undefined,
    source: source ?? undefined,
  } as const;
  const warnings = useList(route('/v1/warnings', filter), PAGE_SIZE, WARNINGS_REFRESH);
  return (
    <>
      <PageHead
        title={only === null ? 'Alerts and warnings' : `Alerts and warnings of ${only}`}
        lead={
          <p>Problems that are not outages, and alerts from other tools. They cost no uptime.</p>
        }
        actions={
          <Choice
            label="Which warnings"
            value={state}
            options={[
              ['open', 'Open'],
              ['resolved', 'Resolved'],
              ['all', 'All'],
            ]}
            onValue={(chosen) => setQuery({ state: chosen === 'open' ? null : chosen })}
          />
        }
      />
      <LoadState of={warnings} />
      {warnings.data?.length === 0 && (
        <Empty>{state === 'all' ? 'No warnings' : `No ${state} warnings`}</Empty>
      )}
      {warnings.data !== null && <WarningList warnings={warnings.data} onChange={reloadAll} />}
      <More list={warnings} what="warnings" />
      {mayReadDomains && only === null && <Domains />}
    </>
  );
}

export function WarningPage({ id }: { readonly id: string }) {
  const path = route('/v1/warnings/{id}', { id });
  const resource = useResource(path, WARNINGS_REFRESH);
  const mayWrite = useMay('incidents:write');
  const { data: warning } = resource;
  if (warning === null) return <PageState of={resource} />;
  const { monitors } = warning;
  const subject = { monitors, words: plural(monitors.length, 'monitor') };
  return (
    <>
      <PageHead
        over={<Link to={paths.warnings}>Alerts and warnings</Link>}
        title={<bdi>{warning.summary}</bdi>}
        lead={
          <p>
            <bdi>{describeWarning(warning)}</bdi> ·{' '}
            {warning.resolvedAt === null ? 'since' : 'resolved'}{' '}
            <Moment at={warning.resolvedAt ?? warning.openedAt} />
          </p>
        }
        actions={
          <>
            <AcknowledgeWarning warning={warning} onChange={reloadAll} />
            {mayWrite && <EscalateButton kind="warnings" alert={warning} onChange={reloadAll} />}
            {mayWrite && <AckControls kind="warnings" alert={warning} onChange={reloadAll} />}
            {mayWrite && <InboundActions warning={warning} onChange={reloadAll} />}
            {mayWrite && warning.state === 'open' && !warning.inbound && (
              <SilenceButton className="" subject={subject} onChange={reloadAll}>
                Silence {subject.words}
              </SilenceButton>
            )}
          </>
        }
      />
      <Section title="Details">
        <Details warning={warning} />
      </Section>
      <Section title="Notifications">
        <Notified alerts={warning.alerts} />
      </Section>
    </>
  );
}

function Details({ warning }: { readonly warning: WarningResource }) {
  const { advice, monitors, monitorCount, regions, acknowledged, resolvedAt } = warning;
  const nameOf = useMonitorNames();
  const links = monitors.map((id, i) => (
    <span key={id}>
      {i > 0 && ', '}
      <Link to={paths.monitor(id)}>{nameOf(id)}</Link>
    </span>
  ));
  const more = monitorCount > monitors.length && ` and ${monitorCount - monitors.length} more`;
  return (
    <Facts
      facts={[
        advice !== null && { name: 'What to do', value: advice },
        ...listInboundFacts(warning),
        !warning.inbound && { name: 'Kind', value: warning.kind },
        warning.slo !== undefined && {
          name: 'SLO',
          value: <Link to={paths.slo(warning.slo)}>View error budget</Link>,
        },
        !warning.inbound && { name: 'Monitors', value: [links, more] },
        regions.length > 0 && { name: 'Regions', value: regions.join(', ') },
        { name: 'Opened', value: <Moment at={warning.openedAt} /> },
        acknowledged !== null && {
          name: 'Acknowledged',
          value: (
            <>
              <Moment at={acknowledged.at} /> by <Person actor={acknowledged.by} />
              <AckUntil alert={warning} />
              {acknowledged.note !== null && <bdi> · {acknowledged.note}</bdi>}
            </>
          ),
        },
        resolvedAt !== null && {
          name: 'Resolved',
          value: (
            <>
              <Moment at={resolvedAt} /> · <bdi>{warning.resolution}</bdi>
            </>
          ),
        },
      ]}
    />
  );
}
