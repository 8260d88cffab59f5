/** Whom an alert is routed to, and whether it has arrived. */
import { route } from '@trustmonitor/client';
import { describeHold, isMeantSilent, type IncidentAlert } from '@trustmonitor/protocol';
import { useResource } from '../api/resource.ts';
import { channelNameOf } from '../model/channel-name.ts';
import { isFailing } from '../model/delivery.ts';
import { capitalised, plural } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { Moment } from './time.tsx';
import { paths } from '../routes.ts';

interface Props {
  readonly alerts: readonly IncidentAlert[];
  readonly monitor: string | null;
}

export function Notified({ alerts, monitor }: Props) {
  if (alerts.length === 0) return <NoChannel monitor={monitor} />;
  return (
    <ul className="rows notified">
      {alerts
        .toSorted((a, b) => Number(isFailing(b)) - Number(isFailing(a)))
        .map((alert, i) => (
          <li key={i}>
            <div className="grow">
              <b>{channelNameOf(alert)}</b>
              {isFailing(alert) && <Failure {...alert} />}
              {alert.held !== null && <Held {...alert.held} />}
              {alert.held === null && alert.heldBefore && (
                <p className="muted">Held earlier: {describeHold(alert.heldBefore)}</p>
              )}
            </div>
            <Outcome {...alert} />
          </li>
        ))}
    </ul>
  );
}

function NoChannel({ monitor: id }: Pick<Props, 'monitor'>) {
  const { data, error } = useResource(id === null ? null : route('/v1/monitors/{id}', { id }));
  if (id !== null && data === null && error === null) return null;
  if (isMeantSilent(data)) return <p className="muted">This monitor is meant to wake nobody.</p>;
  return (
    <p className="muted">
      This monitor notifies no channel. <Link to={paths.newChannel}>Add a channel</Link>
    </p>
  );
}

function Outcome(alert: IncidentAlert) {
  const { firstToldAt, delivery } = alert;
  if (isFailing(alert)) return <b className="undelivered">Not delivered</b>;
  if (firstToldAt === null && alert.held?.kind === 'acknowledged') {
    return <span className="muted">Not needed: acknowledged</span>;
  }
  if (firstToldAt === null) return <span className="muted">Not notified</span>;
  const deliveredAt = delivery?.firstDeliveredAt ?? null;
  return (
    <span>
      {deliveredAt === null ? 'Queued' : 'Delivered'}{' '}
      <Moment at={deliveredAt ?? firstToldAt} show="clock" />
    </span>
  );
}

function Failure({ delivery }: IncidentAlert) {
  if (delivery === undefined) return null;
  const { state, attempts, lastError, firstDeliveredAt } = delivery;
  return (
    <>
      <p className="undelivered">
        {state === 'given_up' ? 'Gave up' : 'Still retrying'} after {plural(attempts, 'attempt')}
        {lastError !== null && `: ${lastError}`}
      </p>
      {firstDeliveredAt !== null && (
        <p className="muted">
          Another message of this alert arrived at <Moment at={firstDeliveredAt} show="clock" />
        </p>
      )}
    </>
  );
}

function Held(held: NonNullable<IncidentAlert['held']>) {
  const { kind, until } = held;
  if (kind === 'acknowledged') return null;
  if (kind !== 'escalation') {
    return (
      <p className="muted">
        {capitalised(describeHold(held))}
        {until !== null && (
          <>
            , until <Moment at={until} show="clock" />
          </>
        )}
      </p>
    );
  }
  return (
    <p className="muted">
      Escalation
      {until !== null && (
        <>
          {' '}
          at <Moment at={until} show="clock" />
        </>
      )}
      , unless acknowledged
    </p>
  );
}
