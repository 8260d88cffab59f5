/** What was sent to a channel, and whether it arrived. */
import type { DeliveryResource } from '@trustmonitor/protocol';
import { clockOf, eventWords } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { Mark, type Tone } from '../parts/mark.tsx';
import { Ago } from '../parts/time.tsx';
import { paths } from '../routes.ts';

interface Props {
  /** Newest first. */
  readonly deliveries: readonly DeliveryResource[];
}

function describeState({ state, lastError }: DeliveryResource): [Tone, string] {
  if (state === 'delivered') return ['up', 'Delivered'];
  if (state === 'given_up') return ['down', 'Not delivered'];
  return lastError === null ? ['pending', 'Queued'] : ['down', 'Failing'];
}

const nameDelivery = ({ subject, type }: DeliveryResource): string => subject ?? eventWords(type);

/** The newest one that was tried, since those behind it in the queue say nothing about the channel. */
const findLastTried = (deliveries: Props['deliveries']): DeliveryResource | undefined =>
  deliveries.find(({ state, lastError }) => state !== 'pending' || lastError !== null) ??
  deliveries[0];

export function hasLastFailed(deliveries: Props['deliveries']): boolean {
  const last = findLastTried(deliveries);
  return last !== undefined && describeState(last)[0] === 'down';
}

export function LastDelivery({ deliveries }: Props) {
  const last = findLastTried(deliveries);
  if (last === undefined) return <p className="last-delivery muted">Nothing sent yet</p>;
  const [tone, words] = describeState(last);
  const what = (tone === 'down' ? last.lastError : null) ?? nameDelivery(last);
  return (
    <p className="last-delivery">
      <Mark tone={tone} label="" size={14} />
      <span className={tone === 'down' ? 'lost' : undefined}>
        {words} {last.endedAt !== null && <Ago at={last.endedAt} />}
      </span>
      <bdi className="muted" title={what}>
        {what}
      </bdi>
    </p>
  );
}

export function Deliveries({ deliveries }: Props) {
  return (
    <ul className="rows">
      {deliveries.map((delivery) => {
        const { id, state, incident, createdAt, attempts, lastError } = delivery;
        const [tone, words] = describeState(delivery);
        const name = <bdi>{nameDelivery(delivery)}</bdi>;
        return (
          <li key={id}>
            <Mark tone={tone} label={words} size={14} />
            <div className="grow">
              {incident === null ? name : <Link to={paths.incident(incident)}>{name}</Link>}
              {state !== 'delivered' && lastError !== null && <p className="muted">{lastError}</p>}
            </div>
            <time className="muted" dateTime={createdAt} title={createdAt}>
              {attempts > 1 && `${attempts} attempts · `}
              {clockOf(new Date(createdAt))}
            </time>
          </li>
        );
      })}
    </ul>
  );
}
