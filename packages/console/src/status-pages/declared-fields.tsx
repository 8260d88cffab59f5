/** The impact, the components and the measured incidents of a declared incident. */
import { route } from '@trustmonitor/client';
import type { DeclaredIncident } from '@trustmonitor/protocol';
import type { ReactNode } from 'react';
import { useFirstPage, useResource } from '../api/resource.ts';
import { Link } from '../navigation.tsx';
import { Choice, ErrorMessage } from '../parts/basics.tsx';
import { Checkbox } from '../parts/field.tsx';
import { Moment } from '../parts/time.tsx';
import { paths } from '../routes.ts';
import { IMPACTS, optionsOf } from './labels.ts';

export type Scope = Pick<DeclaredIncident, 'impact' | 'components' | 'incidents'>;

interface FieldsProps {
  readonly page: string;
  readonly scope: Scope;
  readonly onChange: (scope: Scope) => void;
}

const RECENT = 100;
/** Resolved incidents that are offered, besides all open ones. */
const MAX_RESOLVED = 8;

export function DeclaredFields({ page, scope, onChange }: FieldsProps) {
  const shown = useResource(route('/v1/status-pages/{id}/components', { id: page }));
  const recent = useFirstPage(route('/v1/incidents', { limit: RECENT }));
  const components = shown.data?.components ?? [];
  const measured = (recent.data ?? [])
    .filter(({ monitor }) => components.some(({ id }) => id === monitor))
    .filter(
      ({ id, state }, i) => state === 'open' || i < MAX_RESOLVED || scope.incidents.includes(id),
    );
  const box = (list: 'components' | 'incidents', id: string, label: ReactNode) => (
    <Checkbox
      key={id}
      label={label}
      checked={scope[list].includes(id)}
      onCheck={(isOn) =>
        onChange({
          ...scope,
          [list]: isOn ? [...scope[list], id] : scope[list].filter((one) => one !== id),
        })
      }
    />
  );
  return (
    <>
      <fieldset>
        <legend>Impact</legend>
        <Choice
          label="Impact"
          value={scope.impact}
          options={optionsOf(IMPACTS)}
          onValue={(impact) =>
            onChange({ ...scope, impact, incidents: impact === 'none' ? [] : scope.incidents })
          }
        />
      </fieldset>
      <fieldset>
        <legend>Affected components</legend>
        <ErrorMessage error={shown.error} retry={shown.reload} />
        <div className="boxes">
          {components.map(({ id, name }) => box('components', id, <bdi>{name}</bdi>))}
        </div>
        <p className="hint">
          With none selected, all subscribers are notified.{' '}
          <Link to={paths.statusPage(page)}>Add a component</Link>
        </p>
      </fieldset>
      {measured.length > 0 && scope.impact !== 'none' && (
        <fieldset>
          <legend>Merge measured incidents into it</legend>
          <div className="boxes">
            {measured.map(({ id, monitorName, openedAt, beganAt = openedAt, state }) =>
              box(
                'incidents',
                id,
                <span>
                  <bdi>{monitorName}</bdi>, <Moment at={beganAt} /> ({state})
                </span>,
              ),
            )}
          </div>
          <p className="hint">
            Customers get one incident. The measured downtime and its proof stay.
          </p>
        </fieldset>
      )}
    </>
  );
}
