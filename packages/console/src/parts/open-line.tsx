/** One line for something that is open: what it is, since when, who has it, and one button. */
import { route } from '@trustmonitor/client';
import type { IncidentAlert, IncidentResource } from '@trustmonitor/protocol';
import type { ReactNode } from 'react';
import { useResource } from '../api/resource.ts';
import { channelNameOf } from '../model/channel-name.ts';
import { Link } from '../navigation.tsx';
import { Mark, type Tone } from './mark.tsx';
import { isFailing } from './notified.tsx';
import { Person } from './person.tsx';
import { Since } from './time.tsx';

interface LineProps {
  readonly tone: Tone;
  readonly name: string;
  readonly to: string;
  readonly what: string;
  readonly since?: string;
  readonly who?: ReactNode;
  readonly action: ReactNode;
  /** A form that the button has opened. */
  readonly children?: ReactNode;
}

/** It belongs in an element of the class `open-lines`, whose columns it shares. */
export function OpenLine({ tone, name, to, what, since, who, action, children }: LineProps) {
  return (
    <article className={`open-line tone-${tone}`} aria-label={name}>
      <Mark tone={tone} />
      <h2 title={name}>
        <Link to={to}>
          <bdi>{name}</bdi>
        </Link>
      </h2>
      <p className="what" title={what}>
        <bdi>{what}</bdi>
      </p>
      <p className="lasting">{since !== undefined && <Since at={since} />}</p>
      <p className="who">{who}</p>
      <div className="act">{action}</div>
      {children}
    </article>
  );
}

interface WhoProps {
  readonly kind: 'incidents' | 'warnings';
  readonly alert: Pick<IncidentResource, 'id' | 'acknowledged'>;
}

/** Who has acknowledged an alert, or else whom it has reached. */
export function WhoHasIt({ kind, alert: { id, acknowledged } }: WhoProps) {
  const path = acknowledged === null ? route(`/v1/${kind}/{id}`, { id }) : null;
  const { data } = useResource(path, { everyMs: 5_000 });
  if (acknowledged !== null) {
    return (
      <>
        Acknowledged by <Person actor={acknowledged.by} />
      </>
    );
  }
  if (data === null) return null;
  const { words, isWrong } = describeReach(data.alerts);
  return (
    <bdi className={isWrong ? 'warn' : undefined} title={words}>
      {words}
    </bdi>
  );
}

/** Only a message that has arrived counts as a notification. */
function describeReach(alerts: readonly IncidentAlert[]): { words: string; isWrong: boolean } {
  const names = (some: readonly IncidentAlert[]) =>
    [...new Set(some.map(channelNameOf))].join(', ');
  const reached = alerts.filter(({ delivery }) => (delivery?.firstDeliveredAt ?? null) !== null);
  if (reached.length > 0) return { words: `Notified ${names(reached)}`, isWrong: false };
  const failing = alerts.filter(isFailing);
  if (failing.length > 0) return { words: `Could not notify ${names(failing)}`, isWrong: true };
  const queued = alerts.filter(({ delivery }) => delivery?.state === 'pending');
  if (queued.length > 0) return { words: `Notifying ${names(queued)}…`, isWrong: false };
  const hold = alerts.find(({ held }) => held !== null && held.kind !== 'escalation')?.held?.kind;
  if (hold === 'silence') return { words: 'Silenced', isWrong: false };
  if (hold !== undefined) return { words: 'Notifications held', isWrong: false };
  return { words: alerts.length === 0 ? 'Nobody is notified' : 'Not notified yet', isWrong: true };
}
