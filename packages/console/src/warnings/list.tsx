/** Rows of warnings, and the section that shows the open ones on other pages. */
import { route } from '@trustmonitor/client';
import type { WarningResource } from '@trustmonitor/protocol';
import { write } from '../api/client.ts';
import { useFirstPage } from '../api/resource.ts';
import { Link } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Section } from '../parts/basics.tsx';
import { Mark } from '../parts/mark.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';
import { showToast } from '../model/toast.ts';

export const WARNINGS_REFRESH = { everyMs: 10_000 };
const SHOWN = 5;
const COUNTED = 50;

/** Any route pages for these. */
export const PAGING: WarningResource['severity'][] = ['critical', 'error'];
const QUIET: typeof PAGING = ['warning', 'info'];

const isUrgent = ({ severity }: WarningResource): boolean => PAGING.includes(severity);

export const unacknowledgedFirst = (warnings: readonly WarningResource[]): WarningResource[] =>
  warnings.toSorted((a, b) => Number(a.acknowledged !== null) - Number(b.acknowledged !== null));

/** Without a monitor, those that page are left to `FiringAlerts`. */
export function OpenWarnings({ monitor }: { readonly monitor?: string }) {
  const filter = monitor === undefined ? { severity: QUIET } : { monitor };
  const path = useMay('incidents:read')
    ? route('/v1/warnings', { state: 'open', limit: COUNTED, ...filter })
    : null;
  const { data, reload } = useFirstPage(path, WARNINGS_REFRESH);
  if (data === null || data.length === 0) return null;
  const only = monitor === undefined ? '' : `?monitor=${encodeURIComponent(monitor)}`;
  const count = data.length === COUNTED ? `${COUNTED} or more` : data.length;
  const shown = unacknowledgedFirst(data).slice(0, SHOWN);
  return (
    <Section
      title="Warnings"
      aside={
        <Link to={`${paths.warnings}${only}`}>Show all{data.length > SHOWN && ` (${count})`}</Link>
      }
    >
      <WarningList warnings={shown} onChange={reload} />
    </Section>
  );
}

export const describeWarning = ({ inbound, severity, reason }: WarningResource): string =>
  inbound === undefined ? reason : `Alert from ${inbound.source} · ${severity}`;

interface ListProps {
  readonly warnings: readonly WarningResource[];
  readonly onChange: () => void;
}

export function WarningList({ warnings, onChange }: ListProps) {
  return (
    <ul className="rows">
      {warnings.map((warning) => (
        <li key={warning.id} className="incident-row">
          <Mark
            tone={warning.state === 'open' ? (isUrgent(warning) ? 'down' : 'degraded') : 'up'}
            label={warning.state}
          />
          <div className="grow">
            <Link to={paths.warning(warning.id)} className="name">
              <bdi>{warning.summary}</bdi>
            </Link>
            <p className="muted">
              <Moment at={warning.openedAt} /> · <bdi>{describeWarning(warning)}</bdi>
              {warning.monitorCount > 1 && ` · ${warning.monitorCount} monitors`}
              {warning.resolvedAt !== null && (
                <>
                  {' '}
                  · Resolved <Moment at={warning.resolvedAt} />
                </>
              )}
              {warning.acknowledged !== null && (
                <>
                  {' '}
                  · Acknowledged by <bdi>{warning.acknowledged.by}</bdi>
                </>
              )}
            </p>
          </div>
          <AcknowledgeWarning warning={warning} onChange={onChange} />
        </li>
      ))}
    </ul>
  );
}

interface AcknowledgeProps extends Pick<ListProps, 'onChange'> {
  readonly warning: WarningResource;
}

export function AcknowledgeWarning({ warning, onChange }: AcknowledgeProps) {
  const mayWrite = useMay('incidents:write');
  if (!mayWrite || warning.state !== 'open' || warning.acknowledged !== null) return null;
  const acknowledge = async (): Promise<void> => {
    await write('POST', route('/v1/warnings/{id}/ack', { id: warning.id }), {});
    onChange();
    showToast(`${warning.inbound ? 'Alert' : 'Warning'} acknowledged. Reminders stop.`);
  };
  return (
    <ActionButton
      className={isUrgent(warning) ? 'primary' : ''}
      work={acknowledge}
      autoFocus={window.location.hash === '#acknowledge'}
    >
      Acknowledge {warning.inbound ? 'alert' : 'warning'}
    </ActionButton>
  );
}
