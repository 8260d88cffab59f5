/** Rows of warnings, and the lines that show the open ones on other pages. */
import { route } from '@trustmonitor/client';
import type { WarningResource } from '@trustmonitor/protocol';
import { acknowledgeWarning } from '../api/actions.ts';
import { reloadAll, useFirstPage } from '../api/resource.ts';
import { MAX_COUNTED } from '../model/words.ts';
import { Link } from '../navigation.tsx';
import { ActionButton } from '../parts/act.tsx';
import { Mark } from '../parts/mark.tsx';
import { OpenLine, WhoHasIt } from '../parts/open-line.tsx';
import { Person } from '../parts/person.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { useMay } from '../session.tsx';

export const WARNINGS_REFRESH = { everyMs: 10_000 };

/** Any route pages for these. */
export const PAGING: WarningResource['severity'][] = ['critical', 'error'];
const QUIET: typeof PAGING = ['warning', 'info'];

const isUrgent = ({ severity }: WarningResource): boolean => PAGING.includes(severity);

export const unacknowledgedFirst = (warnings: readonly WarningResource[]): WarningResource[] =>
  warnings.toSorted((a, b) => Number(a.acknowledged !== null) - Number(b.acknowledged !== null));

/** The open warnings of a monitor or an SLO. Without one, those that do not page. */
export function useOpenWarnings(
  of?: { monitor: string } | { slo: string },
): readonly WarningResource[] {
  const filter = of ?? { severity: QUIET };
  const path = useMay('incidents:read')
    ? route('/v1/warnings', { state: 'open', limit: MAX_COUNTED, ...filter })
    : null;
  return unacknowledgedFirst(useFirstPage(path, WARNINGS_REFRESH).data ?? []);
}

export function WarningLine({ warning }: { readonly warning: WarningResource }) {
  const to = paths.warning(warning.id);
  const mayAcknowledge = useMay('incidents:write') && warning.acknowledged === null;
  return (
    <OpenLine
      tone={isUrgent(warning) ? 'down' : 'degraded'}
      name={warning.summary}
      to={to}
      what={describeWarning(warning)}
      since={warning.openedAt}
      who={<WhoHasIt kind="warnings" alert={warning} />}
      action={
        mayAcknowledge ? (
          <AcknowledgeWarning warning={warning} onChange={reloadAll} isShort />
        ) : (
          <Link to={to} className="button">
            View
          </Link>
        )
      }
    />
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
                  · Acknowledged by <Person actor={warning.acknowledged.by} />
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
  /** Where its line already says what it is. */
  readonly isShort?: boolean;
}

export function AcknowledgeWarning({ warning, onChange, isShort = false }: AcknowledgeProps) {
  const mayWrite = useMay('incidents:write');
  if (!mayWrite || warning.state !== 'open' || warning.acknowledged !== null) return null;
  return (
    <ActionButton
      className={isUrgent(warning) ? 'primary' : ''}
      work={() => acknowledgeWarning(warning).then(onChange)}
      autoFocus={window.location.hash === '#acknowledge'}
    >
      Acknowledge{!isShort && ((warning.inbound ?? warning.slo) ? ' alert' : ' warning')}
    </ActionButton>
  );
}
