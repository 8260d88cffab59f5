/** The page of one alert, with the details of its warning if it has one. */
import { route } from '@trustmonitor/client';
import type { WarningResource } from '@trustmonitor/protocol';
import { reloadAll, useResource } from '../api/resource.ts';
import { plural, withLocalTimes } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { Facts, PageState, PageHead, Section } from '../parts/basics.tsx';
import { Person } from '../parts/person.tsx';
import { SilenceButton } from '../parts/silence-button.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { Notified } from '../parts/notified.tsx';
import { AckControls, AckUntil } from '../parts/acknowledgement.tsx';
import { EscalateButton } from '../parts/escalate.tsx';
import { useNamesOf } from '../api/monitor-lookup.ts';
import { InboundActions, listInboundFacts } from './inbound.tsx';
import { ALERTS_REFRESH } from '../api/alerts.ts';
import { AcknowledgeButton, findPage, WhatIsNext, WhoKnows, type AlertProps } from './parts.tsx';

export function AlertPage({ id }: { readonly id: string }) {
  const resource = useResource(route('/v1/alerts/{id}', { id }), ALERTS_REFRESH);
  const { data: alert } = resource;
  const path = alert?.record === 'warning' ? route('/v1/warnings/{id}', { id }) : null;
  const { data: warning } = useResource(path, ALERTS_REFRESH);
  const mayWrite = useMay('incidents:write');
  if (alert === null) return <PageState of={resource} />;
  const { title, reason, target, resolvedAt, since, record } = alert;
  return (
    <>
      <PageHead
        over={<Link to={paths.alerts}>Alerts</Link>}
        title={<bdi>{title}</bdi>}
        lead={
          <p>
            <bdi>{reason === null ? target : withLocalTimes(reason)}</bdi> ·{' '}
            {resolvedAt === null ? 'since' : 'resolved'} <Moment at={resolvedAt ?? since} />
          </p>
        }
        actions={
          <>
            {mayWrite && resolvedAt === null && <Actions alert={alert} warning={warning} />}
            {record === 'incident' && (
              <Link to={findPage(alert)} className="button">
                View incident
              </Link>
            )}
          </>
        }
      />
      <Section title="Details">
        <Details alert={alert} warning={warning} />
      </Section>
      <Section title="Notifications">
        <Notified alerts={alert.receivers} monitor={alert.monitor} />
      </Section>
    </>
  );
}

interface Props extends AlertProps {
  readonly warning: WarningResource | null;
}

function Actions({ alert, warning }: Props) {
  const monitors =
    alert.record === 'warning' ? (warning?.monitors ?? []) : [alert.monitor ?? []].flat();
  const isNotice = alert.kind === 'notice' || alert.kind === 'blind';
  const subject = {
    monitors,
    words: isNotice ? 'notices of this topic' : plural(monitors.length, 'monitor'),
  };
  return (
    <>
      {alert.state === 'firing' && <AcknowledgeButton alert={alert} label="Acknowledge alert" />}
      <EscalateButton alert={alert} onChange={reloadAll} />
      <AckControls alert={alert} onChange={reloadAll} />
      {warning !== null && <InboundActions warning={warning} onChange={reloadAll} />}
      {monitors.length > 0 && (
        <SilenceButton className="" subject={subject} onChange={reloadAll}>
          Silence {subject.words}
        </SilenceButton>
      )}
    </>
  );
}

function Details({ alert, warning }: Props) {
  const { acknowledged, resolvedAt, members } = alert;
  const {
    advice = null,
    monitors = [],
    monitorCount = 0,
    regions = [],
    resolution,
  } = warning ?? {};
  const nameOf = useNamesOf(monitors);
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
        ...(warning === null ? [] : listInboundFacts(warning)),
        alert.kind !== 'source' && { name: 'Kind', value: warning?.kind ?? alert.kind },
        alert.kind !== 'source' && {
          name: 'Runbook',
          value: (
            <a href={alert.runbook} rel="noreferrer">
              Open runbook
            </a>
          ),
        },
        members.count > 0 && {
          name: 'Also down',
          value:
            members.first.map(({ name }) => name).join(', ') +
            (members.count > members.first.length ? ', …' : ''),
        },
        warning?.slo !== undefined && {
          name: 'SLO',
          value: <Link to={paths.slo(warning.slo)}>View error budget</Link>,
        },
        monitors.length > 0 && { name: 'Monitors', value: [links, more] },
        regions.length > 0 && { name: 'Regions', value: regions.join(', ') },
        { name: 'Opened', value: <Moment at={alert.since} /> },
        acknowledged === null && { name: 'Who knows', value: <WhoKnows alert={alert} /> },
        acknowledged !== null && {
          name: 'Acknowledged',
          value: (
            <>
              <Moment at={acknowledged.at} /> by <Person actor={acknowledged.by} />
              <AckUntil alert={alert} />
              {acknowledged.note !== null && <bdi> · {acknowledged.note}</bdi>}
            </>
          ),
        },
        resolvedAt === null && { name: 'Next', value: <WhatIsNext alert={alert} /> },
        resolvedAt !== null && {
          name: 'Resolved',
          value: (
            <>
              <Moment at={resolvedAt} />
              {resolution && <bdi> · {resolution}</bdi>}
            </>
          ),
        },
      ]}
    />
  );
}
