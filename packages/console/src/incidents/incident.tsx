/** The incident page: status, actions, timeline and proof. */
import { route } from '@trustmonitor/client';
import type { IncidentDetail } from '@trustmonitor/protocol';
import { useMemo } from 'react';
import { useRegions } from '../api/regions.ts';
import { useResource } from '../api/resource.ts';
import { DEMO_SHOP, TourIncident } from '../demo/tour.tsx';
import { SharedMachines } from '../parts/shared-machines.tsx';
import { attempt } from '../model/errors.ts';
import { matrixOf } from './matrix.ts';
import { readRecords, type ReadRecord } from '../model/statement.ts';
import { milestonesOf, timelineOf, wasFoundOver, type TimelineEvent } from '../model/timeline.ts';
import { whatChanged } from './what-changed.ts';
import { EXACT_TIME, SHORT_DATE, duration } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { Empty, ErrorMessage, Facts, PageState, Section } from '../parts/basics.tsx';
import { Icon } from '../parts/icon.tsx';
import { lazyPart } from '../parts/lazy.tsx';
import { Mark } from '../parts/mark.tsx';
import { useNameOf } from '../parts/person.tsx';
import { paths } from '../routes.ts';
import { IncidentCaptures } from './captures.tsx';
import { IncidentCause } from './cause.tsx';
import { IncidentHead, ShareWhileOpen } from './head.tsx';
import { IncidentNotifications } from './notifications.tsx';
import { describeUnnotified } from '../model/delivery.ts';
import { IncidentPicture } from './picture.tsx';
import { MAX_ROUNDS, useRounds } from './rounds.ts';
import { RelayedVotes, SecondOpinion } from './second-opinion.tsx';
import { VoteMatrix } from './vote-matrix.tsx';
import { MemberIncidents } from './member-incidents.tsx';

export const MeasuredUpdates = lazyPart(
  async () => (await import('../status-pages/updates.tsx')).MeasuredUpdates,
  null,
);

export function IncidentPage({ id }: { readonly id: string }) {
  const incident = useResource(route('/v1/incidents/{id}', { id }), {
    on: (event) => 'incident' in event && event.incident === id,
    everyMs: 5_000,
  });
  const { data, reload } = incident;
  const records = useMemo(() => (data === null ? null : attempt(() => readRecords(data))), [data]);
  return (
    <>
      <PageState of={incident} />
      {records instanceof Error && <ErrorMessage error={records} retry={reload} />}
      {data !== null && <IncidentHead incident={data} onDone={reload} />}
      {data !== null && records !== null && !(records instanceof Error) && (
        <Shown incident={data} records={records} onChange={reload} />
      )}
    </>
  );
}

interface ShownProps {
  readonly incident: IncidentDetail;
  readonly records: readonly ReadRecord[];
}

function Shown({ incident, records, onChange }: ShownProps & { readonly onChange: () => void }) {
  const { detailed, listed, lastGood } = useRounds(incident, records);
  const nameOf = useNameOf();
  const events = useMemo(
    () => timelineOf({ incident, records, rounds: detailed, nameOf }),
    [incident, records, detailed, nameOf],
  );
  const regions = useRegions().filter(({ region }) => incident.regions.includes(region));
  const changed = useMemo(() => whatChanged(lastGood, detailed[0] ?? null), [lastGood, detailed]);
  const isPast = wasFoundOver(incident, records);
  return (
    <div className="incident-body">
      {incident.monitor === DEMO_SHOP && <TourIncident incident={incident} />}
      {incident.memberIncidents ? (
        <MemberIncidents incident={incident} />
      ) : (
        <IncidentCause incident={incident} changed={changed} />
      )}
      {incident.secondOpinion && <SecondOpinion opinion={incident.secondOpinion} />}
      {incident.links && (
        <nav className="actions" aria-label="Your tools">
          {incident.links.map(({ label, url }) => (
            <a key={label} className="button" href={url} rel="noreferrer" target="_blank">
              {label}
            </a>
          ))}
        </nav>
      )}
      <Milestones events={events} incident={incident} isPast={isPast} />
      {/ \(browser[,)]/.test(incident.target) && <IncidentCaptures id={incident.id} />}
      <div className="columns">
        <div>
          {!incident.memberIncidents && <IncidentPicture incident={incident} events={events} />}
          <IncidentNotifications incident={incident} isPast={isPast} onChange={onChange} />
          <MeasuredUpdates id={incident.id} state={incident.state} />
        </div>
        <Section title="Timeline" aside={<ShareWhileOpen incident={incident} />}>
          <Timeline events={events.filter(({ kind }) => kind !== 'round')} />
        </Section>
      </div>
      <SharedMachines regions={regions} />
      {incident.unsigned !== 'all' && (
        <Proof incident={incident} records={records} listed={listed} />
      )}
    </div>
  );
}

interface MilestonesProps {
  readonly events: readonly TimelineEvent[];
  readonly incident: IncidentDetail;
  readonly isPast: boolean;
}

/** The time to each milestone. */
function Milestones({ events, incident, isPast }: MilestonesProps) {
  const { alerts, state, unsigned, acknowledged } = incident;
  const missing = {
    failed: null,
    record: null,
    notified: alerts.length === 0 && !isPast ? 'no channel' : describeUnnotified(alerts, state),
    witnessed: unsigned === 'all' ? null : 'pending',
    acknowledged: state === 'open' ? 'not yet' : null,
    resolved: 'not yet',
  };
  return (
    <ol className="steps" aria-label="Steps since the first failure">
      {milestonesOf(events, acknowledged !== null).map(({ kind, name, event }) => {
        // Once the votes have expired, there is no first failure to count from.
        const value = event
          ? (kind !== 'failed' && afterOf(event)) || clockOf(event)
          : missing[kind];
        return (
          value !== null && (
            <li key={kind} className={event ? `done kind-${kind}` : 'open'}>
              <span className="name">{name}</span>
              <span className="value">{value}</span>
            </li>
          )
        );
      })}
    </ol>
  );
}

const clockOf = ({ at }: TimelineEvent): string => EXACT_TIME.format(new Date(at));

interface ProofProps extends ShownProps {
  readonly listed: Parameters<typeof matrixOf>[1];
}

/** The evidence behind the incident. */
function Proof({ incident, records, listed }: ProofProps) {
  const matrix = useMemo(() => matrixOf(records, listed, MAX_ROUNDS), [records, listed]);
  return (
    <details className="section proof">
      <summary>
        <Icon name="seal" /> Evidence <span>votes, rules and signatures</span>
      </summary>
      <Link to={paths.evidence(incident.id)} className="button">
        View evidence
      </Link>
      <h3>Votes by region and check</h3>
      <VoteMatrix matrix={matrix} />
      <RelayedVotes votes={records.flatMap(({ predicate }) => predicate.relayed ?? [])} />
      <h3>Decision</h3>
      <Decision records={records} incident={incident} />
    </details>
  );
}

function Decision({ records, incident }: ShownProps) {
  const last = records.at(-1)?.predicate;
  if (last === undefined) return null;
  const { policy, members, keyring, revision } = last;
  const groups = new Set(members.map(({ group }) => group)).size;
  return (
    <Facts
      facts={[
        { name: 'Target', value: <code>{incident.target}</code> },
        {
          name: 'Quorum',
          value:
            groups === 1
              ? 'one location decides'
              : `${policy.quorum} of ${groups} independent regions`,
        },
        {
          name: 'Confirmation',
          value: `${policy.confirmRounds} checks, at least ${duration(policy.confirmAfterMs)} apart`,
        },
        { name: 'Recovers after', value: `${policy.recoverRounds} checks` },
        { name: 'Version', value: `${revision} of ${incident.monitor}` },
        { name: 'Keys', value: `version ${keyring.version}` },
        { name: 'Incident', value: <code>{incident.id}</code> },
      ]}
    />
  );
}

export function Timeline({ events }: { readonly events: readonly TimelineEvent[] }) {
  if (events.length === 0) return <Empty>No data retained</Empty>;
  return (
    <ol className="timeline">
      {events.map((event, i) => (
        <li key={`${event.at} ${event.kind} ${i}`} className={`kind-${event.kind}`}>
          <time dateTime={event.at} title={event.at}>
            {isNewDay(event, events[i - 1]) && <b>{SHORT_DATE.format(new Date(event.at))} </b>}
            {clockOf(event)}
          </time>
          <span className="dot">
            <Dot event={event} />
          </span>
          <div>
            <p className="title">{event.title}</p>
            {event.detail !== '' && (
              <p className="detail" dir="auto">
                {event.detail}
              </p>
            )}
          </div>
        </li>
      ))}
    </ol>
  );
}

const isNewDay = ({ at }: TimelineEvent, before: TimelineEvent | undefined): boolean =>
  before !== undefined && new Date(at).toDateString() !== new Date(before.at).toDateString();

function afterOf({ afterMs }: TimelineEvent): string {
  if (afterMs === null) return '';
  return afterMs === 0 ? '0 s' : `${afterMs < 0 ? '−' : '+'}${duration(Math.abs(afterMs))}`;
}

function Dot({ event: { kind, tone, isUnsigned } }: { readonly event: TimelineEvent }) {
  const isSigned = kind === 'record' || kind === 'resolved' || kind === 'witnessed';
  if (isSigned && isUnsigned !== true) return <SealDot />;
  if (tone !== null) return <Mark tone={tone} label="" size={14} />;
  return (
    <svg width="14" height="14" viewBox="0 0 16 16" aria-hidden="true">
      <circle cx="8" cy="8" r="4" className="plain" />
    </svg>
  );
}

function SealDot() {
  return (
    <svg width="16" height="16" viewBox="0 0 16 16" aria-hidden="true">
      <path d="M8 .8l6 2.200v4.800c0 3.6-2.6 6-6 7.2-3.4-1.2-6-3.6-6-7.200V3z" className="seal" />
      <path d="M5.3 8l1.9 1.9 3.5-3.8" className="tick" />
    </svg>
  );
}
